// `rota-master init`: the first host of a new cluster.

internal import Certificates
internal import ClusterAccess
package import CommandTable
package import LockLease
internal import Membership
internal import Platform
package import Sealing
internal import StoreOpening
internal import Vocabulary

/// Creates a cluster.
package enum InitCommand {
    package static let command = Command(
        "init",
        "Creates a new cluster on this host, and starts it",
        details: """
            Creates the store, the cluster key, a certificate authority, settings for a master and \
            a node, and an admin token, which it saves in a rota context. On a terminal it prompts \
            for the store. SQLite, the default, supports only this one host.
            """,
        options: HostInstaller.options,
        examples: [
            Example(
                "rota-master init",
                "Create a cluster; run this as root after installing the packages"
            ),
            Example(
                "rota-master init --store postgres://rota@db1/rota",
                "Create the first host of a fleet, with PostgreSQL as its store"
            ),
        ]
    )

    /// Runs the command.
    ///
    /// `makeAdmin` receives the new store and the master's URL. It creates the first admin user and
    /// token, and returns the token and a one-time sign-in link.
    package static func run(
        _ invocation: Invocation,
        makeAdmin: (any LeaseStore, String) async throws -> (token: AccessToken, link: String?)
    ) async throws -> Int32 {
        var host = try HostInstaller(invocation, for: .master)
        let layout = host.plan.layout
        guard !FileStore.exists(layout.keyFile) else {
            throw MemberError(
                "this host is already set up: \(layout.keyFile) exists. To check it: rota doctor "
                    + "--local"
            )
        }
        let url =
            try host.givenStore ?? promptForStore() ?? "sqlite://\(layout.dataFolder)/store.db"
        _ = try StoreURL(url)
        host.chooseAddress()
        try host.prepareHost()
        let address = SocketAddress.join(
            host.plan.address?.host ?? Machine.hostName,
            host.plan.port
        )
        let (token, link) = try await host.user.impersonate {
            let store = try openStore(url)
            try await requireUnused(store)
            return try await makeAdmin(store, "https://\(address)")
        }
        print("✓ created the store")
        let ring = KeyRing(first: .random())
        let authority = try AuthorityCommand.makeAuthority()
        let trusted = authority.certificate.pem
        try await save(
            ClusterContext(urls: [masterURL(host.plan)], token: token.text, authority: trusted)
        )
        try host.write(ring, storeURL: url, authority: trusted, authorityKey: authority.key.pem)
        try host.start()
        if let link { print("Sign in as admin (one-time link): \(link)") }
        let isSingleHost = url.hasPrefix("sqlite:") || host.plan.address?.isLoopback == true
        print(
            isSingleHost
                ? "This cluster is for one host. Next: rota status" : "Next: rota cluster invite"
        )
        return 0
    }

    private static func promptForStore() throws -> String? {
        guard Terminal.isTerminal(.input), Terminal.isTerminal(.errors) else { return nil }
        let question = """
            Which store should the cluster use?
              for a fleet    postgres://USER:PASSWORD@HOST/DATABASE or etcd://HOST:2379/rota
              for one host   just press Enter
            Store:\u{20}
            """
        Terminal.write(Array(question.utf8), to: .errors)
        let answer = String(try TextFileDecoder.read(try Terminal.read(limit: 4_096)).trimmed)
        return answer.isEmpty ? nil : answer
    }

    /// Rejects a store in use: a second key would split the cluster into two isolated halves.
    private static func requireUnused(_ store: any LeaseStore) async throws {
        _ = try await withStoreRetries { try await store.identify() }
        let start = MemberDocument.key(of: NodeName(""))
        let first = try await store.snapshot(after: start, limit: 1).records.first?.key
        guard let first, first.tenant == start.tenant, first.kind == start.kind else { return }
        throw MemberError(
            "a cluster already uses this store; \(first.name) is a member. Use another store, or "
                + "join that cluster: rota cluster invite --role master"
        )
    }

    /// Returns the master's loopback URL, which stays valid if the host's address changes.
    private static func masterURL(_ plan: HostPlan) -> String {
        let host = plan.address.flatMap { $0.isLoopback ? $0.host : nil } ?? "127.0.0.1"
        return "https://" + SocketAddress.join(host, plan.port)
    }

    /// Saves the context for the current user and, under sudo, also for the invoking user.
    private static func save(_ context: ClusterContext) async throws {
        let environment = Terminal.environment
        let person =
            HostUser.ownID == 0 ? try environment["SUDO_USER"].flatMap(HostUser.named) : nil
        // `sudo -E` keeps the invoking user's home, where a root-owned file would block that user.
        let folders = UserFolders(person == nil ? environment : [:], home: HostUser.own.home)
        try save(context, in: folders)
        guard let person, person.userID != 0 else { return }
        do {
            try await person.impersonate {
                try save(context, in: UserFolders([:], home: person.home))
            }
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
