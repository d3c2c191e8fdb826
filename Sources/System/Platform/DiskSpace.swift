internal import CLinux
internal import Glibc

/// Keeps task output from using the last of a disk, which Rota's own data files need.
package enum DiskSpace {
    /// The number of bytes to keep free, or a quarter of the disk if that is less.
    package static let reserve: Int64 = 64 << 20

    /// Whether the disk of `path` has less than the reserve free; `false` if unknown.
    ///
    /// Takes about a microsecond. `pendingBytes` have been accepted but not yet written.
    package static func isLow(at path: String, pending pendingBytes: Int64 = 0) -> Bool {
        bytes(at: path).map { isLow(free: $0.free - pendingBytes, of: $0.total) } ?? false
    }

    /// The free bytes of the disk of `path` beyond the reserve, but at least 1/64 of all its free
    /// bytes; `nil` if unknown.
    package static func spareBytes(at path: String) -> Int64? {
        bytes(at: path).map { free, total in max(free - min(reserve, total / 4), free / 64) }
    }

    /// The free and total size of the disk of `path`, or `nil` if unknown.
    package static func bytes(at path: String) -> (free: Int64, total: Int64)? {
        var status = statvfs()
        guard unsafe statvfs(path, &status) == 0, status.f_blocks > 0 else { return nil }
        func size(_ blocks: UInt) -> Int64 {
            Int64(clamping: UInt128(blocks) * UInt128(status.f_frsize))
        }
        return (size(status.f_bavail), size(status.f_blocks))
    }

    /// The size of the write-ahead log that the SQLite database at `path` will copy into itself.
    package static func pendingBytes(by path: String) -> Int64 {
        FileSystemKind.size(of: path + "-wal") ?? 0
    }

    package static func isLow(free: Int64, of total: Int64) -> Bool {
        free < min(reserve, total / 4)
    }
}
