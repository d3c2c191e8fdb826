// Imports of texts and of folders that exist only in a test.

import CronEval
import Documents
import Platform
import Testing
import Vocabulary

@testable import Imports

extension ImportKind {
    private static let zones = ZoneCatalog(load: ZoneInfoFiles.bytes(named:))

    /// `files`: Texts by their whole paths; `nil` is one that cannot be read.
    func plan(
        at path: String,
        _ files: [String: String?],
        _ options: Options = Options()
    ) throws -> Plan {
        var disk = UnitFiles()
        disk.text = { files[$0] ?? nil }
        disk.names = { folder in
            files.keys.filter { $0.hasPrefix(folder + "/") }
                .map { String($0.dropFirst(folder.count + 1).prefix { $0 != "/" }) }
        }
        return try plan(of: disk.text(path), at: path, among: disk, options, zones: Self.zones)
    }

    func jobs(in text: String, _ options: Options = Options()) throws -> [ImportedJob] {
        try plan(at: "/a.timer", ["/a.timer": text], options).jobs
    }

    func job(in text: String, _ options: Options = Options()) throws -> ImportedJob {
        try #require(jobs(in: text, options).first)
    }

    func job(of document: Value) throws -> ImportedJob {
        try job(in: String(decoding: JSON.bytes(document), as: UTF8.self))
    }
}
