import Foundation
import Platform
import Testing

@Suite struct DiskSpaceTests {
    @Test func `a part of every disk is kept free of output`() {
        // The reserve is 64 MiB, or a quarter of the disk if that is less.
        let (mega, giga): (Int64, Int64) = (1 << 20, 1 << 30)
        #expect(DiskSpace.isLow(free: 63 * mega, of: 100 * giga))
        #expect(!DiskSpace.isLow(free: 64 * mega, of: 100 * giga))
        #expect(DiskSpace.isLow(free: mega, of: 6 * mega))
        #expect(!DiskSpace.isLow(free: 2 * mega, of: 6 * mega))
        #expect(!DiskSpace.isLow(at: "/no/such/folder"))
    }

    @Test func `a database's write-ahead log counts twice`() throws {
        // The log already occupies the disk, and is also pending, as the database will copy it.
        let path = NSTemporaryDirectory() + "logs-\(UUID().uuidString).db"
        defer { try? FileManager.default.removeItem(atPath: path + "-wal") }
        #expect(DiskSpace.pendingBytes(by: path) == 0)
        try Data(count: 300).write(to: URL(filePath: path + "-wal"))
        #expect(DiskSpace.pendingBytes(by: path) == 300)
        #expect(DiskSpace.isLow(at: NSTemporaryDirectory(), pending: .max / 2))
    }
}
