// Who may read a database.

import Foundation
import SQLite
import Testing

@Suite final class PrivateFileTests {
    private let path = NSTemporaryDirectory() + "private-" + UUID().uuidString + ".db"

    deinit {
        for name in [path, path + "-wal", path + "-shm"] {
            try? FileManager.default.removeItem(atPath: name)
        }
    }

    private var modes: [Int] {
        [path, path + "-wal", path + "-shm"].compactMap { name in
            let facts = try? FileManager.default.attributesOfItem(atPath: name)
            return facts?[.posixPermissions] as? Int
        }
    }

    @Test func `only its owner may read a new database, and the files beside it`() throws {
        let connection = try Connection(path: path)
        try connection.execute("PRAGMA journal_mode=WAL; CREATE TABLE t(a)")
        #expect(modes == [0o600, 0o600, 0o600])
    }

    @Test func `a database that others could read is made private`() throws {
        let connection = try Connection(path: path)
        try connection.execute("PRAGMA journal_mode=WAL; CREATE TABLE t(a)")
        for name in [path, path + "-wal", path + "-shm"] {
            try FileManager.default.setAttributes([.posixPermissions: 0o644], ofItemAtPath: name)
        }
        PrivateFile.restrict(path)
        #expect(modes == [0o600, 0o600, 0o600])
        try connection.execute("INSERT INTO t VALUES(1)")
    }
}
