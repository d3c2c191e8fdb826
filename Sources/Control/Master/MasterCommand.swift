internal import API
internal import MemberAPI
internal import Operations
internal import SignIn
package import CommandTable
internal import HostSetup
internal import LockLease
internal import Membership
internal import Platform
internal import Sealing
internal import StoreOpening
internal import Vocabulary

/// The entry point of `rota-master`, which parses and runs its commands.
package enum MasterCommand {
    package static let table = CommandTable(
        program: "rota-master",
        version: rotaVersion,
        summary: "A master of a Rota cluster: edits jobs, kills runs and serves the API",
        groups: [
            CommandGroup("key", "The key that all members share"),
            CommandGroup("authority", "The certificate authority that members and clients trust"),
            CommandGroup("recovery", "The file that restores secrets and lost masters"),
            CommandGroup("token", "Tokens for people and programs"),
            CommandGroup("user", "People who sign in"),
            CommandGroup("store", "Direct access to the store, even while the cluster is stopped"),
        ],
        commands: [
            InitCommand.command, JoinCommand.command(of: .master), RecoveryCommands.recoverCommand,
            LocalDoctor.command,
            Command(
                "serve",
                "Runs a master until it is stopped",
                options: MemberProgram.master.options,
                examples: [
                    Example(
                        """
                        rota-master serve --name m1 --data /var/lib/rota-master --store \
                        sqlite:///var/lib/rota/store.db --cluster-key-file /etc/rota/cluster.key
                        """,
                        "Run a master on the same host as its nodes"
                    )
                ]
            ),
            Command(
                "key generate",
                "Prints a new cluster key",
                examples: [
                    Example(
                        "rota-master key generate",
                        "Print a key; save it in a file of mode 0600"
                    )
                ]
            ),
            AuthorityCommand.command, RecoveryCommands.createCommand, UserCommand.link,
        ] + TokenCommands.all + StoreCommands.all
    )

    /// Runs the program and returns its exit code.
    package static func main(_ arguments: [String]) async -> Int32 {
        // These parts of commands work on the store, and can be run as the service's user.
        let steps = [
            InitCommand.step(makeAdmin), JoinCommand.step, RecoveryCommands.step(makeAdmin),
            MoveCommand.step, tokenStep,
        ]
        return await MemberProgram.master.main(arguments, table: table, steps: steps) {
            invocation in
            switch invocation.path {
            case ["init"]: return try await InitCommand.run(invocation, makeAdmin: makeAdmin)
            case ["join"]:
                return try await JoinCommand.run(invocation, as: .master, tokenStep: tokenStep)
            case ["recover"]:
                return try await RecoveryCommands.recover(invocation, makeAdmin: makeAdmin)
            case ["recovery", "create"]: return try await RecoveryCommands.create(invocation)
            case ["doctor"]:
                return await LocalDoctor.run(invocation, as: .master, ownChecks: checkLogStore) {
                    try MemberOptions($0).settings.addingLogStore(of: $0)
                }
            case ["authority", "generate"]: return try AuthorityCommand.run(invocation)
            case ["user", "link"]: return try await UserCommand.run(invocation)
            case ["key", "generate"]:
                print(SecretKey.random().base64)
                return 0
            case let path where path.first == "token":
                return try await TokenCommands.run(invocation)
            case let path where path.first == "store":
                return try await StoreCommands.run(invocation)
            default: return try await serve(invocation)
            }
        }
    }

    private static func checkLogStore(_ given: Invocation) async throws -> [CheckResult] {
        let settings = try MemberOptions(given).settings.addingLogStore(of: given)
        guard let url = settings.sharedLogStore?.initial else { return [] }
        return await CheckResult.ofLogStore(at: url, as: .store)
    }

    private static func serve(_ invocation: Invocation) async throws -> Int32 {
        OpenFileLimit.raise()
        let shared = try MemberOptions(invocation)
        let log = DaemonLog(name: shared.name.text, minimumLevel: shared.logLevel)
        let stopping = StopSignals()
        let master = try await Master.make(
            try shared.settings.addingLogStore(of: invocation),
            api: try APISettings(invocation),
            log: log
        )
        log.info(
            "master.started",
            [
                "http": "\(master.port)", "gossip": "\(master.gossipPort)",
                "version": rotaVersion,
            ]
        )
        if let link = await master.createFirstUser() {
            log.warning("user.first", ["name": "admin", "link": link])
        }
        await master.run(until: stopping.requests)
        return 0
    }

    private static let tokenStep = ServiceStep("token") { request in
        let store = try openStore(request.text("store"))
        return [
            "token": .string(try await makeAdminToken(in: store, named: request.text("name")).text)
        ]
    }

    private static func makeAdminToken(
        in store: any LeaseStore,
        named name: String
    ) async throws -> AccessToken {
        try await TokenCommands.create(name: name, tenant: "*", role: .admin) { store }
    }

    private static func makeAdmin(
        in store: any LeaseStore,
        at url: String
    ) async throws -> (token: AccessToken, link: String?) {
        let token = try await makeAdminToken(in: store, named: "admin")
        let code = try await Accounts(store: store) { SystemClock.wall }.createFirstUser(
            by: .command("init")
        )
        return (token, code.map { Sessions.Site(master: "", ownURL: url, publicURL: nil).link($0) })
    }
}
