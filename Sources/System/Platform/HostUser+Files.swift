// Lets a daemon access files as a task's user.

internal import CLinux
internal import Glibc
internal import Vocabulary

extension HostUser {
    /// Runs `work` on this thread with this user's file permissions; the user owns what it creates.
    ///
    /// This needs the privilege to change user, but not those to change file owners or override
    /// modes. The kernel writes no core dump for a process that has done this for another user.
    ///
    /// - Throws: ``SystemError`` without that privilege, and any error from `work`.
    /// - SeeAlso: setfsuid(2).
    package func withFileRights(_ work: () throws(SystemError) -> Void) throws(SystemError) {
        let own = (user: geteuid(), group: getegid())
        guard userID != own.user else { return try work() }
        var ownGroups = [gid_t](repeating: 0, count: Int(max(0, getgroups(0, nil))))
        guard unsafe getgroups(Int32(ownGroups.count), &ownGroups) >= 0,
            unsafe clinux_use_groups(groups, groups.count)
        else { throw SystemError(code: errno, while: "take on the groups of the user \(name)") }
        defer {
            precondition(
                unsafe clinux_use_files_as(own.user, own.group)
                    && clinux_use_groups(ownGroups, ownGroups.count),
                "cannot switch the file system user back from \(name)"
            )
        }
        guard clinux_use_files_as(userID, groupID) else {
            throw SystemError(code: EPERM, while: "access files as the user \(name)")
        }
        try work()
    }

    /// Whether this user can open the file at `path`.
    package func canRead(_ path: String) -> Bool {
        ifSuccessful {
            try withFileRights { () throws(SystemError) in
                _ = try FileStore.beginning(of: path, limit: 1)
            }
        } != nil
    }
}
