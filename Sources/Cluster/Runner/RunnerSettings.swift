// What a runner is told when it starts.

package import LogSink
internal import Platform
package import Vocabulary

/// The settings of one runner.
package struct RunnerSettings: Sendable {
    package var name: NodeName
    /// The folder of its node.
    package var dataFolder: String
    /// How long a runner without a node and without runs stays.
    package var patience = Duration.seconds(30)
    package var host = RunnerHost()
    /// The versions of its words with the node that it speaks.
    package var words = runnerProtocolVersions
    /// `nil`: its node has started it.
    package var service: RunnerService?

    package init(name: NodeName, dataFolder: String) {
        self.name = name
        self.dataFolder = dataFolder
    }

    /// The log store that the node has named, else its own file.
    var logStore: LogStoreURL {
        get throws(LogError) {
            if let service { return service.logStore ?? .local(in: dataFolder) }
            let path = RunnerPaths.logStoreFile(in: dataFolder)
            let bytes: [UInt8]?
            do { bytes = try FileStore.readIfPresent(path) } catch {
                throw .unavailable("\(error)")
            }
            guard let bytes, !bytes.isEmpty else { return .local(in: dataFolder) }
            return try LogStoreURL(String(decoding: bytes, as: UTF8.self))
        }
    }

    /// The log store's URL as the operator's file has it, or else as the latest node was given it.
    func logStoreSetting() throws -> FileSetting<String> {
        let text = try logStore.text
        if let service { return FileSetting(text, path: service.logStorePath) }
        // Nodes of older releases write no such file.
        let source = try FileStore.readIfPresent(RunnerPaths.logStoreSourceFile(in: dataFolder))
        let path = String(decoding: source ?? [], as: UTF8.self)
        return FileSetting(
            text,
            path: path.isEmpty ? RunnerPaths.logStoreFile(in: dataFolder) : path
        )
    }

    /// Whether a runner that started now would be another.
    var isOutdated: Bool {
        get throws(SystemError) {
            if let service { return service.isOutdated() }
            // Nodes of older releases write no such file.
            let wanted = try FileStore.readIfPresent(RunnerPaths.hostFile(in: dataFolder))
            return wanted.map { $0 != host.fileBytes } ?? false
        }
    }

    /// Where it is found, and what says that it is there.
    var doorFolder: String { RunnerPaths.folder(in: dataFolder) }
}

/// What is different about a runner that systemd starts, in a unit of its own.
///
/// It stays without a node, and it ends whenever it is outdated and idle, to be started anew.
package struct RunnerService: Sendable {
    /// It starts before its node, which therefore cannot tell it; `nil`: its own file.
    let logStore: LogStoreURL?
    /// The file that ``logStore`` comes from, if any.
    let logStorePath: String?
    /// How long runs may finish when it is told to stop.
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

/// What the host's owner has said about tasks, as words of a command line.
package struct RunnerHost: Equatable, Sendable {
    /// Where the rule is that nobody need have written.
    package static let standardRulePath = "/etc/rota/host.rule"

    /// A file with what tasks may do here, which must be there; `nil`: the standard one, if it is.
    package var rulePath: String?
    /// The folders that secrets may be in; empty: ``SecretResolver/standardFolder``.
    package var secretFolders: [String] = []
    /// Networks that HTTP tasks may not reach, or may after all; empty: the standard ones.
    package var addresses = ""
    /// As whom tasks run that name no user; `nil`: as the runner's own.
    package var taskUser: String?

    package init() {}

    /// Where the rule is looked for.
    package var ruleFile: String { rulePath ?? Self.standardRulePath }

    /// As a runner's command line says it.
    package var arguments: [String] {
        var words: [String] = []
        if let rulePath { words += ["--host-rule", rulePath] }
        if let taskUser { words += ["--task-user", taskUser] }
        for folder in secretFolders { words += ["--secrets", folder] }
        if !addresses.isEmpty { words += ["--task-addresses", addresses] }
        return words
    }

    /// What a node writes into ``RunnerPaths/hostFile(in:)``.
    package var fileBytes: [UInt8] { arguments.flatMap { Array($0.utf8) + [0] } }

    /// The rule as its file has it now.
    ///
    /// - Throws: ``HostRuleError`` if it is not to be trusted or understood, or a file that was
    ///   named is not there: somebody meant something by it.
    package func readRule() throws(HostRuleError) -> HostRule {
        guard let rulePath else {
            return try HostRuleFile.read(Self.standardRulePath) ?? HostRule()
        }
        guard let rule = try HostRuleFile.read(rulePath) else {
            throw HostRuleError(
                path: rulePath,
                line: nil,
                problem: "there is no such file. Write one, or leave --host-rule out"
            )
        }
        return rule
    }
}

/// Where a node and its runner meet.
package enum RunnerPaths {
    package static let socket = "door"

    package static func folder(in dataFolder: String) -> String { dataFolder + "/runner" }
    /// Names the process, for people and for what has to end it.
    static func processFile(in dataFolder: String) -> String {
        folder(in: dataFolder) + "/pid"
    }

    /// Names the cgroup below which its runs have theirs, for people and for what cleans up.
    package static func cgroupFile(in dataFolder: String) -> String {
        folder(in: dataFolder) + "/cgroup"
    }

    /// Names the session that the node resumes after a restart.
    package static func sessionFile(in dataFolder: String) -> String { dataFolder + "/session" }

    /// Says why the log store does not work; it is there only for as long as that lasts.
    package static func logFailureFile(in dataFolder: String) -> String {
        folder(in: dataFolder) + "/log-failure"
    }

    /// Has the time at which `log-limit` has last removed logs.
    package static func logLimitFile(in dataFolder: String) -> String {
        folder(in: dataFolder) + "/log-limit-reached"
    }

    /// Is there while an outdated runner waits for a moment without runs.
    package static func outdatedFile(in dataFolder: String) -> String {
        folder(in: dataFolder) + "/outdated"
    }

    /// What the node that was started last has been told about tasks.
    package static func hostFile(in dataFolder: String) -> String {
        folder(in: dataFolder) + "/host"
    }

    /// The log store's address, as the node was told it: it may hold a password.
    package static func logStoreFile(in dataFolder: String) -> String {
        folder(in: dataFolder) + "/log-store"
    }

    /// Holds the path of the node's `log-store-file`, and is empty if it has none.
    package static func logStoreSourceFile(in dataFolder: String) -> String {
        folder(in: dataFolder) + "/log-store-source"
    }

    static func lock(in dataFolder: String) -> String { folder(in: dataFolder) + "/lock" }
}
