internal import CLinux
internal import Glibc

/// Adopts and reaps orphans, for a process that is responsible for all its descendants.
package enum ChildReaper {
    /// Makes this process the new parent of any descendant that is orphaned from now on.
    ///
    /// - Throws: ``SystemError`` if the kernel refuses, which is not expected.
    /// - SeeAlso: PR_SET_CHILD_SUBREAPER in prctl(2).
    package static func adoptOrphans() throws(SystemError) {
        try checked(clinux_become_subreaper(), to: "become the subreaper for orphaned processes")
    }

    /// Whether a child has exited and awaits reaping; far cheaper than reading `/proc`.
    package static var hasEndedChild: Bool {
        var info = unsafe siginfo_t()
        guard unsafe waitid(P_ALL, 0, &info, WEXITED | WNOHANG | WNOWAIT) == 0 else { return false }
        return unsafe info.si_signo != 0
    }

    /// Reaps every exited child that is not in `leaders`.
    ///
    /// Other exit statuses are lost, so use it only in a process that tracks every child it starts.
    ///
    /// - Parameters:
    ///   - snapshot: A snapshot taken after the last leader was started.
    ///   - leaders: The ids of processes whose exit status is still needed.
    package static func reapStrays(in snapshot: ProcessSnapshot, sparing leaders: Set<Int32>) {
        reap(snapshot.endedStrays(sparing: leaders))
    }

    /// Reaps those of `entries` that are children of this process and have ended.
    static func reap(_ entries: [ProcessEntry]) {
        for entry in entries where entry.isZombie && entry.parent == getpid() {
            waitpid(entry.processID, nil, WNOHANG)
        }
    }

    /// Blocks until the child `processID` has exited, and reaps it.
    static func wait(for processID: Int32) {
        while waitpid(processID, nil, 0) < 0, errno == EINTR {}
    }
}
