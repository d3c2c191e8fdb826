// Signs the `rota` command of a new master's host in as an administrator.

internal import ClusterAccess
internal import Membership
internal import Platform
internal import Vocabulary

/// Saves the context (URL, token and CA certificate) with which `rota` reaches the local master.
enum AdminContext {
    static func save(_ token: String, authority: String, for plan: HostPlan) async throws {
        try await save(
            ClusterContext(urls: [masterURL(plan)], token: token, authority: authority)
        )
    }

    /// Returns the master's loopback URL, which stays valid if the host's address changes.
    private static func masterURL(_ plan: HostPlan) -> String {
        let host = plan.address.flatMap { $0.isLoopback ? $0.host : nil } ?? "127.0.0.1"
        return "https://" + SocketAddress.join(host, plan.port)
    }

    /// Saves the context for the current user and, under sudo, also for the invoking user.
    private static func save(_ context: ClusterContext) async throws {
        let environment = ProcessVariables.all
        let person =
            HostUser.ownID == 0 ? try environment["SUDO_USER"].flatMap(HostUser.named) : nil
        // `sudo -E` keeps the invoking user's home, where a root-owned file would block that user.
        let folders = UserFolders(person == nil ? environment : [:], home: HostUser.own.home)
        try save(context, in: folders)
        guard let person, person.userID != 0 else { return }
        do {
            var result: Result<Void, any Error> = .success(())
            try person.withFileRights {
                result = Result { try save(context, in: UserFolders([:], home: person.home)) }
            }
            try result.get()
        } catch {
            print("! cannot save a context for \(person.name): \(error). Use sudo rota")
        }
    }

    private static func save(_ context: ClusterContext, in folders: UserFolders) throws {
        let path = folders.contextFile
        guard
            var file = FileStore.exists(path)
                ? ContextFile(try FileStore.read(path)) : ContextFile()
        else {
            throw MemberError("\(path) is not a valid context file. Move or delete it")
        }
        let name = file.add(context, like: "local")
        try FileStore.makeFolder(folders.configuration, mode: 0o700)
        try FileStore.replace(path, with: file.bytes)
        print("✓ saved an admin token in \(path), as context \(name)")
    }
}
