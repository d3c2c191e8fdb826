// Lets commands run by root work on another user's files.

internal import CLinux
internal import Glibc

extension HostUser {
    /// Runs `work` as this user, who then owns the files that it creates.
    ///
    /// The whole process changes its effective user meanwhile, so this is for commands, not
    /// daemons.
    ///
    /// - Throws: ``SystemError`` unless the process runs as root or this user, and any error from
    ///   `work`.
    package func impersonate<Result>(_ work: () async throws -> Result) async throws -> Result {
        let (user, group) = (geteuid(), getegid())
        guard user != userID else { return try await work() }
        defer { precondition(seteuid(user) == 0 && setegid(group) == 0, "errno \(errno)") }
        guard setegid(groupID) == 0, seteuid(userID) == 0 else {
            throw SystemError.last(while: "become the user \(name)")
        }
        return try await work()
    }

    /// The owner of the file at `path`, with numeric ids only; `nil` if the file does not exist.
    package static func owner(of path: String) -> Self? {
        FileStore.status(of: path).map { Self(userID: $0.st_uid, groupID: $0.st_gid) }
    }

    /// Creates a user from numeric ids alone, which is enough for file access.
    package init(userID: UInt32, groupID: UInt32) {
        self.init(name: "\(userID)", userID: userID, groupID: groupID)
    }
}
