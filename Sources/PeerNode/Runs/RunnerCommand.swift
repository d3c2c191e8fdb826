internal import CommandTable
internal import HostSetup
internal import MemberAPI
internal import Membership
internal import Platform
internal import Runner
internal import Vocabulary

/// `rota-node runner`, as a node or systemd starts it.
enum RunnerCommand {
    /// The first word of its command line.
    static let name = "runner"

    /// The node settings that also apply to its runner.
    private static let settings: Set = [
        "config", "name", "data", "log-level", "host-rule", "secrets", "task-addresses",
        "task-user", "runner", "log-store", "log-store-file", "grace", "proxy", "proxy-file",
        "no-proxy",
    ]

    static let command = Command(
        name,
        "Runs the tasks of a node; the node or systemd starts it",
        details: """
            The runner outlives its node, so tasks keep running when the node is killed or \
            upgraded. TERM ends its runs.
            """,
        options: MemberProgram.node.options.filter { settings.contains($0.name) },
        examples: [
            Example(
                "rota-node runner --name n1 --data /var/lib/rota",
                "Start it the way a node does"
            ),
            Example(
                "rota-node runner --config /etc/rota/node.conf --runner service",
                "Start it the way its systemd unit does"
            ),
        ]
    )

    static func arguments(for settings: NodeSettings, log: DaemonLog) -> [String] {
        [
            "rota-node", name, "--name", settings.member.name.text,
            "--data", settings.member.dataFolder, "--log-level", "\(log.minimumLevel)",
        ] + settings.host.arguments
    }

    static func run(_ invocation: Invocation) async throws -> Int32 {
        guard let folder = invocation.text("data") else {
            throw MemberError("--data is missing. A node normally starts its runner automatically")
        }
        let level = invocation.text("log-level").flatMap(DaemonLog.Level.init(word:))
        var settings = RunnerSettings(
            name: try MemberOptions.name(invocation.text("name")),
            dataFolder: folder
        )
        settings.host = try NodeCommand.host(invocation)
        settings.proxy = try ProxySettings(invocation).choice
        if invocation.text("runner") == "service" { settings.service = try service(invocation) }
        return try await RunnerProcess.run(
            settings,
            log: DaemonLog(name: settings.name.text, minimumLevel: level ?? .info)
        )
    }

    /// Sets up a runner under systemd, which is outdated once its binary or settings change.
    private static func service(_ invocation: Invocation) throws -> RunnerService {
        let paths = ["config", "log-store-file"].compactMap(invocation.text)
        let read: @Sendable () -> [[UInt8]?] = {
            paths.map { path in ifSuccessful { try FileStore.read(path) } }
        }
        let first = read()
        return RunnerService(
            logStore: try NodeCommand.logStore(invocation),
            logStorePath: NodeCommand.logStorePath(invocation),
            grace: NodeCommand.grace(invocation)
        ) {
            OwnProgram.isReplaced || read() != first
        }
    }
}
