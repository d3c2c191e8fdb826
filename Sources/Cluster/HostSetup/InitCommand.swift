internal import Certificates
internal import ClusterAccess
package import CommandTable
package import LockLease
internal import Membership
internal import Operations
internal import Platform
package import Sealing
internal import StoreOpening
internal import Vocabulary

/// `rota-master init`: creates a cluster, with this as its first host.
package enum InitCommand {
    private static let isolation = Option.flag(
        "isolate-tenants",
        "Have all hosts serve only default, and the tenants of rota-node tenant add"
    )

    package static let command = Command(
        "init",
        "Creates a new cluster on this host, and starts it",
        details: """
            Creates the store, the cluster key, a certificate authority, settings for a master and \
            a node, and an admin token, which it saves in a rota context. On a terminal it prompts \
            for the store. SQLite, the default, supports only this one host. PostgreSQL also holds \
            the logs. Keep the recovery file that it writes. Repeating the command changes nothing.
            """,
        options: HostInstaller.options + [isolation],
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

    /// Creates an admin token in a store, given the master's URL, and the first user if needed.
    package typealias MakeAdmin =
        @Sendable (any LeaseStore, String) async throws -> (token: AccessToken, link: String?)

    package static func run(
        _ invocation: Invocation,
        makeAdmin: @escaping MakeAdmin
    ) async throws -> Int32 {
        var host = try HostInstaller(invocation, for: .master)
        try host.chooseAddress()
        let (layout, isolates) = (host.plan.layout, invocation.flag(isolation.name))
        if let installed = host.installed {
            try host.requireSame(as: installed, for: .master)
            try host.reportUnchanged()
            let rule = try layout.configuredRuleFile()
            if isolates, try !HostRuleText(at: rule).hasServeLine {
                print("! --\(isolation.name) is only for new clusters. Add a serve line to \(rule)")
            }
            return 0
        }
        host.plan.isolatesTenants = isolates
        let given =
            try host.givenStore ?? promptForStore() ?? "sqlite://\(layout.dataFolder)/store.db"
        if case .postgres = try StoreURL(given) { host.plan.keepsLogsInStore = true }
        if let problem = try StoreSetting(given).ignoredOptions.first {
            throw MemberError("store: \(problem)")
        }
        try host.runInstaller()
        try host.makeFolders()
        let ring = KeyRing(first: .random())
        let authority = try AuthorityCommand.makeAuthority()
        let trusted = authority.certificate.pem
        var recovery = RecoveryFile(keys: ring.text, storeURL: given)
        recovery.authority = (trusted, authority.key.pem)
        recovery.keepsLogsInStore = host.plan.keepsLogsInStore
        let request: Value = [
            "recovery": .string(recovery.identity.publicKey.base64),
            "master": .string(host.plan.masterURL), "isolates": .bool(isolates),
        ]
        // Run `step` as the service would; `url` is the store's URL for the members.
        let (url, created) = try await host.run(step(makeAdmin), request, onStoreAt: given)
        (recovery.storeURL, recovery.storeFiles) = (url, try StoreFiles.contents(namedIn: url))
        print("✓ created the store")
        let recoveryPath = try RecoveryCommands.write(recovery, into: layout.settingsFolder)
        try await AdminContext.save(created.text("token"), authority: trusted, for: host.plan)
        try host.install(ring, storeURL: url, authority: trusted, authorityKey: authority.key.pem)
        print(RecoveryCommands.advice(for: recoveryPath))
        if let link = created["link"]?.string { print("Sign in as admin (one-time link): \(link)") }
        let isSingleHost = url.hasPrefix("sqlite:") || host.plan.address?.isLoopback == true
        print(
            isSingleHost
                ? "This cluster is for one host. Next: rota status" : "Next: rota cluster invite"
        )
        return 0
    }

    /// Creates the store, with the recovery file's public key and the first administrator.
    package static func step(_ makeAdmin: @escaping MakeAdmin) -> ServiceStep {
        ServiceStep("init") { request in
            guard let identity = PublicIdentity(base64: request.text("recovery")) else {
                throw MemberError("the recovery file's public key is invalid")
            }
            let store = try openStore(request.text("store"))
            try await requireUnused(store)
            try await withStoreRetries {
                try await RecoveryCommands.register(identity, in: store, by: "init")
            }
            try await Ledger(store).setIsolatesTenants(request["isolates"] == true)
            let (token, link) = try await makeAdmin(store, request.text("master"))
            return .sparse(["token": .string(token.text), "link": link.map(Value.string) ?? .null])
        }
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
        let answer = try TextFileDecoder.read(try Terminal.read(limit: Terminal.lineBytes))
        return String(answer.trimmed).nonEmpty
    }

    /// Rejects a store in use: a second key would split the cluster into two isolated halves.
    private static func requireUnused(_ store: any LeaseStore) async throws {
        _ = try await withStoreRetries { try await store.identify() }
        // The empty name sorts before all members, so the next object is a member if any exists.
        let start = MemberDocument.key(of: NodeName(""))
        let first = try await store.snapshot(after: start, limit: 1).records.first?.key
        guard let first, first.tenant == start.tenant, first.kind == start.kind else { return }
        throw MemberError(
            "a cluster already uses this store; \(first.name) is a member. Use another store, or "
                + "join that cluster: rota cluster invite --role master. If it has lost its "
                + "masters: rota-master recover --help"
        )
    }
}
