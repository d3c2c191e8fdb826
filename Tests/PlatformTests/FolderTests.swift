// Folders that only their owner may access.

import Foundation
import Platform
import Testing

@Suite final class FolderTests {
    private let base = NSTemporaryDirectory() + "folders-" + UUID().uuidString

    deinit {
        try? FileManager.default.removeItem(atPath: base)
    }

    @Test func `a private folder is restricted to its owner, even if it was open before`() throws {
        try FileStore.makePrivateFolder(base + "/new/n1")
        #expect(FileStore.mode(of: base + "/new/n1") == 0o700)
        try FileStore.makeFolder(base + "/old", mode: 0o755)
        try FileStore.makePrivateFolder(base + "/old")
        #expect(FileStore.mode(of: base + "/old") == 0o700)
    }

    @Test func `a world-accessible folder stays so`() throws {
        let path = base + "/tmp"
        try FileStore.makeFolder(path)
        try FileManager.default.setAttributes([.posixPermissions: 0o1777], ofItemAtPath: path)
        try FileStore.makePrivateFolder(path)
        #expect(FileStore.mode(of: path) == 0o1777)
    }
}
