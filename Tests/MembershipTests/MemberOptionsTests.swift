// What a member reads from the files that its command line names.

import CommandTable
import Foundation
import Membership
import Platform
import Testing

@Suite final class MemberOptionsTests {
    private let folder = NSTemporaryDirectory() + "options-" + UUID().uuidString

    init() throws {
        try FileStore.makeFolder(folder + "/my data")
    }

    deinit {
        try? FileManager.default.removeItem(atPath: folder)
    }

    private func storeURL(saying text: String) throws -> String {
        let path = folder + "/store.url"
        try FileStore.replace(path, with: Array(text.utf8))
        let table = CommandTable(
            program: "t",
            version: "1",
            summary: "s",
            commands: [Command("", "Tries", options: MemberOptions.storeOptions)]
        )
        guard case .run(let invocation) = try table.parse(["--store-file", path]) else { return "" }
        return try MemberOptions.storeURL(invocation)
    }

    @Test func `a store setting in a file is equivalent to --store`() throws {
        let url = "sqlite://\(folder)/my data/store.db"
        for saved in [url, url + "\n", "\u{FEFF}# ours\r\n \(url)\r\n\r\n"] {
            #expect(try storeURL(saying: saved) == url)
        }
        let error = #expect(throws: MemberError.self) { try storeURL(saying: "\(url)\nmore\n") }
        #expect(error?.description.contains("line 2 has a second value") == true)
    }

    @Test func `a store at the path without spaces, as old releases made it, is reported`() throws {
        let former = folder + "/mydata"
        try FileStore.makeFolder(former)
        try FileStore.replace(former + "/store.db", with: [])
        let url = "sqlite://\(folder)/my data/store.db"
        let error = #expect(throws: MemberError.self) { try storeURL(saying: url) }
        #expect(error?.description.contains("Write sqlite://\(former)/store.db") == true)
        try FileStore.replace(folder + "/my data/store.db", with: [])
        #expect(try storeURL(saying: url) == url)
    }
}
