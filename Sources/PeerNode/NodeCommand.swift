internal import API
internal import MemberAPI
package import CommandTable
internal import Gossip
internal import HTTPClient
internal import HostSetup
internal import LogSink
internal import Membership
internal import Platform
internal import Runner
internal import Scheduler
internal import Vocabulary

/// `rota-node` from its command line to its exit code.
package enum NodeCommand {
    package static let table = CommandTable(
        program: "rota-node",
        version: rotaVersion,
        summary:
            "A node of a Rota cluster: holds the job list, claims runs, executes and logs them",
        groups: [CommandGroup("tenant", "The tenants that this host serves")],
        commands: [
            Command(
                "",
                "Runs a node until it is stopped",
                details: """
                    TERM and INT stop it gracefully: it stops claiming, lets runs finish for \
                    --grace, kills the rest, and records every outcome. HUP stops it immediately \
                    and leaves its runs to the next node process.
                    """,
                options: MemberProgram.node.options,
                examples: [
                    Example(
                        """
                        rota-node --name n1 --data /var/lib/rota --store \
                        sqlite:///var/lib/rota/store.db --cluster-key-file /etc/rota/cluster.key
                        """,
                        "A cluster on one host"
                    )
                ]
            ),
            JoinCommand.command(of: .node), TenantCommand.command, RunnerCommand.command,
            LocalDoctor.command,
        ]
    )

    package static func main(_ arguments: [String]) async -> Int32 {
        // This command is internal, so it is not in the table.
        if arguments == [SQLProcess.subcommand] { return await SQLProcess.run() }
        return await MemberProgram.node.main(arguments, table: table, steps: [JoinCommand.step]) {
            invocation in
            switch invocation.path.first {
            case "join": try await JoinCommand.run(invocation, as: .node)
            case "tenant": try TenantCommand.run(invocation)
            case RunnerCommand.name: try await RunnerCommand.run(invocation)
            case "doctor":
                await LocalDoctor.run(invocation, as: .node, ownChecks: checkLogStore) {
                    try settings($0, MemberOptions($0)).member
                }
            default: try await run(invocation)
            }
        }
    }

    private static func checkLogStore(_ given: Invocation) async throws -> [CheckResult] {
        guard case .postgres(let url) = try logStore(given) else { return [] }
        return await CheckResult.ofLogStore(at: url, as: .runner)
    }

    private static func settings(
        _ invocation: Invocation,
        _ shared: MemberOptions
    ) throws -> NodeSettings {
        var settings = NodeSettings(shared.settings)
        settings.tags = try NodeTags.parse(invocation.texts("tag"))
        if invocation.text("ephemeral") == "yes" {
            guard invocation.text("after-stop") != "listed" else {
                throw MemberError.invalid(
                    "after-stop",
                    "listed",
                    "An ephemeral node is always forgotten. Remove one setting"
                )
            }
            settings.tags.merge(Member.Transience.ephemeral.tags) { $1 }
        } else if invocation.text("after-stop") == "forgotten" {
            settings.tags.merge(Member.Transience.forgottenAfterStop.tags) { $1 }
        }
        if let slots = invocation.number("slots") {
            // An explicit limit is exact, so an HTTP task keeps its slot while it awaits a server.
            (settings.slots, settings.slowCallLimit) = (slots, 0)
        }
        if let rate = invocation.number("catch-up-rate") { settings.scheduling.catchUpRate = rate }
        if let term = invocation.duration("session-term") {
            guard term >= .milliseconds(500) else {
                throw MemberError("--session-term is shorter than 500ms. Write 500ms or more")
            }
            settings.session.term = term
        }
        if let text = invocation.text("log-limit") {
            guard let bytes = SizeText.parse(text), bytes >= 1 << 20 else {
                throw MemberError("--log-limit is \"\(text)\". Write 1MB or more, as in 20GB")
            }
            settings.retention.totalBytes = Int64(bytes)
        }
        settings.logStore = try logStore(invocation)
        settings.logStorePath = logStorePath(invocation)
        settings.collector = try collector(invocation)
        settings.collector?.proxy = shared.proxy.choice
        settings.callbackURL = try invocation.text("callback-url").map(callbackURL)
        settings.host = try host(invocation)
        settings.startsRunner = invocation.text("runner") != "service"
        return settings
    }

    private static func run(_ invocation: Invocation) async throws -> Int32 {
        OpenFileLimit.raise()
        let shared = try MemberOptions(invocation)
        let settings = try settings(invocation, shared)
        let log = DaemonLog(name: shared.name.text, minimumLevel: shared.logLevel)
        if CheckResult.isInImage { try warnOfImage(settings.host, in: log) }
        let stopping = StopSignals()
        let node = try await Node.make(settings, log: log)
        log.info(
            "node.started",
            ["http": "\(node.port)", "gossip": "\(node.gossipPort)", "version": rotaVersion]
        )
        await node.run(until: stopping.requests, grace: grace(invocation))
        return 0
    }

    /// Warns that a container does not isolate tasks, unless their user or programs are restricted.
    private static func warnOfImage(_ host: RunnerHost, in log: DaemonLog) throws {
        let own = HostUser.own.name
        guard host.taskUser.isNil(or: own), try host.readRule().programs == nil else { return }
        let fields: KeyValuePairs = [
            "effect": """
            tasks run as the node's user and can read the cluster key, so anybody who may edit \
            jobs controls the cluster; a job's limits apply to each process, not to a whole run
            """,
            "next": "allow only trusted programs, with a program line in \(host.ruleFile)",
        ]
        log.warning("tasks.not-isolated", fields)
    }

    static func grace(_ invocation: Invocation) -> Duration {
        invocation.duration("grace") ?? .seconds(20)
    }

    /// Returns the host's restrictions on tasks from the options, after validating them.
    static func host(_ invocation: Invocation) throws -> RunnerHost {
        var host = RunnerHost()
        host.rulePath = invocation.text("host-rule")
        host.secretFolders = invocation.texts("secrets")
        host.addresses = invocation.text("task-addresses") ?? ""
        host.taskUser = invocation.text("task-user")
        host.proxyArguments = try ProxySettings(invocation).arguments
        // Fail now, rather than later when the runner cannot start.
        if let user = host.taskUser, try HostUser.named(user) == nil {
            throw MemberError(
                "--task-user is \(user.quoted), but there is no such user. Create it first"
            )
        }
        _ = try MemberError.blaming("task-addresses") { try AddressRule(host.addresses) }
        _ = try host.readRule()
        return host
    }

    static func logStorePath(_ invocation: Invocation) -> String? {
        invocation.text("log-store") == nil ? invocation.text("log-store-file") : nil
    }

    static func logStore(_ invocation: Invocation) throws -> LogStoreURL? {
        if let text = invocation.text("log-store") {
            return try MemberError.blaming("log-store") { try LogStoreURL(text) }
        }
        guard let path = logStorePath(invocation) else { return nil }
        return try LogStoreURL(try MemberOptions.setting("log-store-file", in: path))
    }

    private static func collector(_ invocation: Invocation) throws -> Collector? {
        guard let endpoint = invocation.text("otlp-endpoint") else { return nil }
        let path = invocation.text("otlp-headers-file")
        let lines = try path.map { path in
            try MemberError.blaming("otlp-headers-file") {
                try TextFileDecoder.read(try FileStore.read(path, limit: 16_384))
            }
        }
        return try Collector(endpoint: endpoint, headerLines: lines ?? "", from: path)
    }

    private static func callbackURL(_ text: String) throws(MemberError) -> String {
        guard text.utf8.count <= 1_024, text.utf8.allSatisfy({ (0x21...0x7E).contains($0) }),
            let match = text.wholeMatch(of: #/(https?://[^/?#@]+(?:/[^/?#]+)*)/*/#)
        else {
            throw .invalid("callback-url", text, "Write a URL such as https://example.org/web1")
        }
        return String(match.1)  // This is the URL without its trailing slashes.
    }
}
