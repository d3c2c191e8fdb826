// A node's startup settings.

package import LogSink
package import Membership
package import Runner
package import Scheduler
internal import Vocabulary

/// The settings of one `rota-node`.
package struct NodeSettings: Sendable {
    package var member: MemberSettings
    package var tags: [String: String] = [:]
    /// How many runs this node takes at once.
    package var slots = 64
    /// How many slow HTTP calls need no slot; none if the user has set ``slots``.
    package var slowCallLimit = 256
    package var session = SessionSettings()
    package var retention = NodeRetention()
    package var host = RunnerHost()
    /// Whether the node starts its runner, rather than leaving that to systemd.
    package var startsRunner = true
    /// Where the output of runs is kept, such as `postgres://rota@db/rota`; `nil`: in a file here.
    package var logStore: LogStoreURL?
    /// The file that ``logStore`` comes from, if any.
    var logStorePath: String?
    package var scheduling = SchedulerSettings()
    /// The trace collector to which runs are exported as spans.
    var collector: Collector?
    /// The public base URL for callbacks, without a trailing slash.
    var callbackURL: String?

    package init(_ member: MemberSettings) {
        self.member = member
    }

    /// The base of callback URLs as runners take it, in which `http://` is implied.
    func callbackBase(ownAddress: String) -> String {
        if let callbackURL { return String(callbackURL.trimmingPrefix("http://")) }
        return member.tls == nil ? ownAddress : "https://" + ownAddress
    }

    /// Whether the log store is a server that all nodes write to.
    var sharesLogs: Bool { if case .postgres = logStore { true } else { false } }

    func path(of file: RunnerFile) -> String { file.path(in: member.dataFolder) }
}

/// How much output a node keeps.
package struct NodeRetention: Sendable {
    /// The size limit in bytes for all logs together; default 4 GiB.
    package var totalBytes: Int64 = 4 << 30

    /// The size limit in bytes for copies of other nodes' logs.
    var copyBytes: Int64 { totalBytes / 4 }

    /// Only the total is limited here; each job's `keep` decides the number and age of its logs.
    func policy(at now: Instant) -> LogRetention {
        LogRetention(
            age: .seconds(100 * 365 * 86_400),
            runsPerJob: Int(Int32.max),
            totalBytes: totalBytes,
            now: now
        )
    }
}
