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
}
