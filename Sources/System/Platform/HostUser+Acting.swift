// Root's commands that work in another user's files.

internal import CLinux
internal import Glibc

extension HostUser {
    /// Does `work` with this user's rights, so that the files it makes are this user's.
    ///
    /// The whole process changes its user meanwhile: this is for commands, not for daemons.
    ///
    /// - Throws: ``SystemError`` unless the process is root's or this user's; what `work` throws.
    package func act<Result>(_ work: () async throws -> Result) async throws -> Result {
        let (user, group) = (geteuid(), getegid())
        guard user != userID else { return try await work() }
        defer { precondition(seteuid(user) == 0 && setegid(group) == 0, "errno \(errno)") }
        guard setegid(groupID) == 0, seteuid(userID) == 0 else {
            throw SystemError.last(while: "become the user \(name)")
        }
        return try await work()
    }

    /// Whose the file at `path` is, by numbers alone; `nil` if it is not there.
    package static func owner(of path: String) -> Self? {
        var facts = stat()
        guard unsafe stat(path, &facts) == 0 else { return nil }
        return Self(userID: facts.st_uid, groupID: facts.st_gid)
    }

    /// A user by numbers alone, which is enough for work in files.
    package init(userID: UInt32, groupID: UInt32) {
        self.init(
            name: "\(userID)",
            userID: userID,
            groupID: groupID,
            groups: [],
            home: "",
            shell: ""
        )
    }
}
