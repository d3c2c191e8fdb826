internal import Glibc
internal import Vocabulary

/// Reads TZif files of the system's time zone database.
package enum ZoneInfoFiles {
    private static let systemFolder = "/usr/share/zoneinfo"

    /// The host's zone folder, which its updates keep current, or else Rota's bundled copy.
    private static var folder: String {
        guard let own = OwnProgram.folder, !FileStore.exists(systemFolder + "/Europe/Berlin") else {
            return systemFolder
        }
        return own + "/lib/zoneinfo"
    }

    /// The TZif bytes of the zone called `name`, or `nil` if the database has none.
    ///
    /// Names that could escape the folder are rejected. Legacy names such as `US/Pacific`, which
    /// Debian 13 packages separately, are resolved through the links in `tzdata.zi`.
    package static func bytes(named name: String) -> [UInt8]? {
        let parts = name.split(separator: "/", omittingEmptySubsequences: false)
        let isSafe = parts.allSatisfy { !$0.isEmpty && !$0.hasPrefix(".") }
        guard isSafe, name.utf8.count <= 64 else { return nil }
        return file(named: name) ?? target(of: name).flatMap(file(named:))
    }

    private static func file(named name: String) -> [UInt8]? {
        let bytes = ifSuccessful { try FileStore.read("\(folder)/\(name)", limit: 1 << 20) }
        return bytes.flatMap { $0.starts(with: "TZif".utf8) ? $0 : nil }
    }

    /// Resolves a legacy zone name from a line such as `L America/Los_Angeles US/Pacific`; zic(8).
    private static func target(of name: String) -> String? {
        let bytes = ifSuccessful { try FileStore.read("\(folder)/tzdata.zi", limit: 4 << 20) }
        return target(of: name, in: bytes ?? [])
    }

    package static func target(of name: String, in database: [UInt8]) -> String? {
        let wanted = Array(name.utf8)
        for line in database.split(separator: 0x0A) where line.first == UInt8(ascii: "L") {
            let fields = line.split(separator: 0x20)
            guard fields.count == 3, fields[2].elementsEqual(wanted) else { continue }
            return String(decoding: fields[1], as: UTF8.self)
        }
        return nil
    }

    /// The release of the database, such as `2025b`, or `unknown`.
    package static var version: String {
        let bytes = ifSuccessful { try FileStore.beginning(of: "\(folder)/tzdata.zi", limit: 64) }
        let line = (bytes ?? []).prefix { $0 != 0x0A }
        return String(decoding: line, as: UTF8.self).split(separator: " ").last.map(String.init)
            ?? "unknown"
    }
}
