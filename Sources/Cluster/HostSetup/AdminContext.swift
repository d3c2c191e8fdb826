internal import ClusterAccess
internal import Membership
internal import Platform

/// Saves the context (URL, admin token and CA certificate) for `rota` on a new master's host.
enum AdminContext {
    static func save(_ token: String, authority: String, for plan: HostPlan) async throws {
        try await save(ClusterContext(urls: [masterURL(plan)], token: token, authority: authority))
    }

    /// Saves the context of a master that joins `masters`, but leaves a user's current one current.
    ///
    /// A failure is printed and not thrown, since the master works without a context.
    static func save(
        joining masters: [String],
        authority: String,
        for plan: HostPlan,
        token: () async throws -> String
    ) async {
        let own = masterURL(plan)
        let urls = [own] + masters.map { "https://" + $0 }.filter { $0 != own }
        do {
            let context = ClusterContext(urls: urls, token: try await token(), authority: authority)
            try await save(context, selecting: false)
        } catch {
            print("! cannot save a context: \(error). See rota context add --help")
        }
    }

    /// Returns the master's loopback URL, which stays valid if the host's address changes.
    private static func masterURL(_ plan: HostPlan) -> String {
        let host = plan.address.flatMap { $0.isLoopback ? $0.host : nil } ?? "127.0.0.1"
        return "https://" + SocketAddress.join(host, plan.port)
    }

    /// Saves the context for the current user and, under sudo, also for the invoking user.
    private static func save(_ context: ClusterContext, selecting: Bool = true) async throws {
        let environment = ProcessVariables.all
        let person =
            HostUser.ownID == 0 ? try environment["SUDO_USER"].flatMap(HostUser.named) : nil
        // `sudo -E` keeps the invoking user's home, where a root-owned file would block that user.
        let folders = UserFolders(person == nil ? environment : [:], home: HostUser.own.home)
        try save(context, in: folders, selecting: selecting)
        guard let person, person.userID != 0 else { return }
        do {
            var result: Result<Void, any Error> = .success(())
            try person.withFileRights {
                result = Result {
                    try save(context, in: UserFolders([:], home: person.home), selecting: selecting)
                }
            }
            try result.get()
        } catch {
            print("! cannot save a context for \(person.name): \(error). Use sudo rota")
        }
    }

    private static func save(
        _ context: ClusterContext,
        in folders: UserFolders,
        selecting: Bool
    ) throws {
        let path = folders.contextFile
        let found = FileStore.exists(path) ? ContextFile(try FileStore.read(path)) : ContextFile()
        guard var file = found else {
            throw MemberError("\(path) is not a valid context file. Move or delete it")
        }
        let former = file.current
        let name = file.add(context, like: "local")
        if !selecting { file.current = former ?? name }
        try FileStore.makeFolder(folders.configuration, mode: 0o700)
        try FileStore.replace(path, with: file.bytes)
        print("✓ saved an admin token in \(path), as context \(name)")
        if file.current != name { print("  Use it: rota context use \(name)") }
    }
}
