// How much room a disk has left for what matters more than output.

internal import CLinux
internal import Glibc

/// Output of tasks gives way first: the list, the journal and the store need the last of a disk.
package enum DiskSpace {
    /// What is kept free of output: a quarter of a small disk, and never more than this.
    package static let reserve: Int64 = 64 << 20

    /// Whether no more than the reserve is free on the disk of `path`; `false` if nobody can say.
    ///
    /// Takes about a microsecond.
    ///
    /// `owed`: How many bytes are still to be written of what was taken already.
    package static func isScarce(at path: String, owing owed: Int64 = 0) -> Bool {
        bytes(at: path).map { isScarce(free: $0.free - owed, of: $0.total) } ?? false
    }

    /// How large the disk of `path` is, and how much of it is free; `nil` if nobody can say.
    package static func bytes(at path: String) -> (free: Int64, total: Int64)? {
        var status = statvfs()
        guard unsafe statvfs(path, &status) == 0, status.f_blocks > 0 else { return nil }
        let block = Int64(clamping: status.f_frsize)
        let total = Int64(clamping: status.f_blocks).multipliedReportingOverflow(by: block)
        let free = Int64(clamping: status.f_bavail).multipliedReportingOverflow(by: block)
        return (
            free.overflow ? .max : free.partialValue, total.overflow ? .max : total.partialValue
        )
    }

    /// What the SQLite database at `path` has written ahead, and copies into itself later.
    package static func owed(by path: String) -> Int64 {
        var status = stat()
        return unsafe stat(path + "-wal", &status) == 0 ? Int64(status.st_size) : 0
    }

    package static func isScarce(free: Int64, of total: Int64) -> Bool {
        free < min(reserve, total / 4)
    }
}
