internal import CLinux
internal import Glibc
internal import Synchronization

/// How many files this process may have open: the soft limit of `ulimit -n`.
///
/// It is often 1,024, for the sake of programs that use select(2). A member needs more, and a task
/// may be such a program.
package enum OpenFileLimit {
    private static let wanted = 65_536
    /// The limit that this process started with, if it has since been raised.
    private static let original = Mutex<Int?>(nil)

    /// Raises the limit of this process to its hard limit, but not beyond 65,536.
    ///
    /// A limit that is higher stays, and so does one that the kernel refuses to change.
    package static func raise() {
        let present = sysconf(Int32(_SC_OPEN_MAX))
        guard (0..<wanted).contains(present) else { return }
        original.withLock { $0 = $0 ?? present }
        _ = clinux_set_open_files(getpid(), UInt64(wanted))
    }

    /// Gives `process` the limit that this process had before ``raise()``.
    package static func restore(in process: Int32) {
        guard let count = original.withLock({ $0 }) else { return }
        _ = clinux_set_open_files(process, UInt64(count))
    }
}
