// A runner's startup settings and file locations.

package import HTTPClient
package import LogSink
internal import Platform
package import Vocabulary

/// The settings of a runner.
package struct RunnerSettings: Sendable {
    package var name: NodeName
    package var dataFolder: String
    /// How long a runner with no node and no runs waits before exiting.
    package var idleTimeout = Duration.seconds(30)
    package var host = RunnerHost()
    /// The proxy for HTTP tasks and messages.
    package var proxy = ProxyChoice.environment
    package var protocolVersions = runnerProtocolVersions
    /// The settings for running under systemd; `nil` if the node started the runner.
    package var service: RunnerService?

    package init(name: NodeName, dataFolder: String) {
        self.name = name
        self.dataFolder = dataFolder
    }

    /// The log store that the node configured, or else the local file.
    var logStore: LogStoreURL {
        get throws(LogError) {
            if let service { return service.logStore ?? .local(in: dataFolder) }
            let bytes: [UInt8]?
            do { bytes = try FileStore.readIfPresent(path(of: .logStore)) } catch {
                throw .unavailable("\(error)")
            }
            guard let bytes, !bytes.isEmpty else { return .local(in: dataFolder) }
            return try LogStoreURL(String(decoding: bytes, as: UTF8.self))
        }
    }

    /// The log store's URL, from the operator's file or else from the latest node's settings.
    func logStoreSetting() throws -> FileSetting<String> {
        let text = try logStore.text
        if let service { return FileSetting(text, path: service.logStorePath) }
        // Nodes of older releases write no such file.
        let source = try FileStore.readIfPresent(path(of: .logStoreSource))
        let file = String(decoding: source ?? [], as: UTF8.self)
        return FileSetting(text, path: file.isEmpty ? path(of: .logStore) : file)
    }

    /// Whether a runner started now would have a different program or settings.
    var isOutdated: Bool {
        get throws(SystemError) {
            if let service { return service.isOutdated() }
            // Nodes of older releases write no such file.
            let wanted = try FileStore.readIfPresent(path(of: .host))
            return wanted.map { $0 != host.fileBytes } ?? false
        }
    }

    func path(of file: RunnerFile) -> String { file.path(in: dataFolder) }

    /// The folder with the runner's socket and status files.
    var socketFolder: String { RunnerFile.folder(in: dataFolder) }
}

/// The additional settings of a runner that systemd starts in its own unit.
///
/// Such a runner keeps running without a node, and exits to be restarted when outdated and idle.
package struct RunnerService: Sendable {
    /// The log store, set here because the runner starts before its node; `nil` for the local file.
    let logStore: LogStoreURL?
    /// The file that ``logStore`` comes from, if any.
    let logStorePath: String?
    /// How long runs may take to finish when the runner is stopped.
    let grace: Duration
    /// Whether its program or its settings have been replaced since it started.
    let isOutdated: @Sendable () -> Bool

    package init(
        logStore: LogStoreURL?,
        logStorePath: String? = nil,
        grace: Duration,
        isOutdated: @escaping @Sendable () -> Bool
    ) {
        self.logStore = logStore
        self.logStorePath = logStorePath
        self.grace = grace
        self.isOutdated = isOutdated
    }
}

/// The host owner's settings for tasks, as given on the command line.
package struct RunnerHost: Equatable, Sendable {
    /// The default path of the host rule, an optional file that restricts what tasks may do here.
    package static let standardRulePath = "/etc/rota/host.rule"

    /// The host rule's file, which must exist; `nil` uses the default one if present.
    package var rulePath: String?
    /// The folders that secrets may be in; empty: ``SecretResolver/standardFolder``.
    package var secretFolders: [String] = []
    /// The networks denied or explicitly allowed to HTTP tasks; empty for the defaults.
    package var addresses = ""
    /// The default user for tasks; `nil` means the runner's own user.
    package var taskUser: String?
    /// The arguments that give a runner its proxy.
    package var proxyArguments: [String] = []

    package init() {}

    package var ruleFile: String { rulePath ?? Self.standardRulePath }

    /// These settings as arguments for a runner's command line.
    package var arguments: [String] {
        var words: [String] = []
        if let rulePath { words += ["--host-rule", rulePath] }
        if let taskUser { words += ["--task-user", taskUser] }
        for folder in secretFolders { words += ["--secrets", folder] }
        if !addresses.isEmpty { words += ["--task-addresses", addresses] }
        return words + proxyArguments
    }

    /// What a node writes into ``RunnerFile/host``: the arguments, each followed by a NUL byte.
    package var fileBytes: [UInt8] { arguments.flatMap { Array($0.utf8) + [0] } }

    /// Reads the current rule from its file.
    ///
    /// - Throws: ``HostRuleError`` if the file is untrusted or invalid, or if an explicitly named
    ///   file is missing, since the owner intended some rule.
    package func readRule() throws(HostRuleError) -> HostRule {
        if let rule = try HostRuleFile.read(ruleFile) { return rule }
        guard let rulePath else { return HostRule() }
        let problem = "there is no such file. Create it, or omit --host-rule"
        throw HostRuleError(path: rulePath, line: nil, problem: problem)
    }
}

/// A file in the folder that a node shares with its runner.
package enum RunnerFile: String {
    case lock
    /// The runner's pid, for operators and for tools that must stop it.
    case pid
    /// The parent of the runs' cgroups, for operators and cleanup tools.
    case cgroup
    /// The log store's error, which exists only while the failure lasts.
    case logFailure = "log-failure"
    /// The time at which `log-limit` last removed logs.
    case logLimit = "log-limit-reached"
    /// Holds the uid of the job whose open logs keep all logs over their limit, while any do.
    case logOffender = "log-offender"
    /// A marker that exists while an outdated runner waits to become idle.
    case outdated
    /// The task settings of the most recently started node.
    case host
    /// The node's log store URL, which may contain a password.
    case logStore = "log-store"
    /// The path of the node's `log-store-file`; empty if it has none.
    case logStoreSource = "log-store-source"

    package static let socketName = "door"

    package static func folder(in dataFolder: String) -> String { dataFolder + "/runner" }

    /// The file beside that folder that names the session which the node resumes after a restart.
    package static func sessionPath(in dataFolder: String) -> String { dataFolder + "/session" }

    package func path(in dataFolder: String) -> String {
        Self.folder(in: dataFolder) + "/" + rawValue
    }
}
