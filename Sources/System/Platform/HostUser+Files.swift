// A daemon's work in the files of a task's user.

internal import CLinux
internal import Glibc

extension HostUser {
    /// Does `work` with this user's rights to files, on this thread alone; what it makes is the
    /// user's.
    ///
    /// It takes the right to change users, and none to give files away or to pass over their modes.
    /// The kernel makes no core file of a process that has done this for another user.
    ///
    /// - Throws: ``SystemError`` without that right; what `work` throws.
    /// - SeeAlso: setfsuid(2).
    package func withFileRights(_ work: () throws(SystemError) -> Void) throws(SystemError) {
        let own = (user: geteuid(), group: getegid())
        guard userID != own.user else { return try work() }
        defer { precondition(clinux_use_files_as(own.user, own.group), "still \(name) to files") }
        guard clinux_use_files_as(userID, groupID) else {
            throw SystemError(code: EPERM, while: "use files as the user \(name)")
        }
        try work()
    }
}
