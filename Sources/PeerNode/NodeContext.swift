// The components of a running node, and the events that pass between them.

internal import Compat
internal import Notifier
internal import CronEval
internal import HTTPService
internal import JobList
internal import LockLease
internal import LogSink
internal import MemberAPI
internal import Membership
internal import Platform
internal import Synchronization
internal import Runner
internal import Vocabulary
internal import Operations

struct NodeContext: Sendable {
    let settings: NodeSettings
    let log: DaemonLog
    let loop: EventLoop
    var services: MemberServices
    /// The event streams that API clients can follow.
    let events: TopicFeed
    let logs: any LogReader
    /// Reads any run's log from this node or another, even if all masters are down.
    let logProxy: LogProxy
    let holder: LogHolder
    /// Copies new output to a neighbour; `nil` where all nodes keep their logs in one place.
    let copier: LogCopier?
    var runner: RunnerConnection
    let completions: Completions
    let spans: SpanExporter?
    let dispatcher: Dispatcher
    /// The time zone data that schedules are evaluated with.
    let zones: ZoneCatalog
    let sessions: SessionManager
    let counters = RunCounters()
    let eventQueue: Mailbox<NodeEvent>
    let client: MemberClient
    /// Hands runs to the application workers that poll this node.
    let broker: WorkerBroker
    let operations: Operations
    /// The endpoints that emulate other schedulers' APIs.
    let compat: CompatAPI
    let tenants: TenantWatch
    let health = NodeHealth()
    let storeProbe = StoreProbe<StorePulse>()
    let mailings: PendingSends
    let notifierWakeUp = NotifierWakeUp()
    let podWatches: PodWatches
    let startWatch = PendingStartWatch()
    /// Requests to save the session's ID to disk, so that a restarted node can resume it.
    let saveSessionTask = CoalescingTask<SessionID>()
    /// Requests to fetch the job list's latest edits from the store.
    let listTask = CoalescingTask<Void>()

    var store: any LeaseStore { services.store }
    var monitor: ActivityMonitor { services.monitor }
    var replica: Replica { services.replica }
    var feed: ChangeFeed { services.feed }
    /// Fetches edits from the store into `replica`, this node's copy of the job list.
    var tailer: StoreTailer { services.tailer }
    var gossip: GossipDriver { services.gossip }
    var keys: KeyManager { services.keys }
    var copies: LogCopies? { holder.copies }
    var restoredLogs: RestoredLogs { holder.restored }

    var logRepair: LogRepair {
        LogRepair(holder: holder, store: store, client: client) { [gossip] in gossip.members }
    }

    /// Returns the reader for another node's log: the copies here, or else a shared log store.
    func reader(ofCopy run: RunID) async throws(LogError) -> any LogReader {
        guard let copies else { return logs }
        guard settings.sharesLogs else { return copies.reader }
        return try await copies.sink.storedLengths(of: [run]).isEmpty ? logs : copies.reader
    }

    func caller(of call: Call) -> Caller {
        call.principal.caller(in: call.tenant, from: call.request.peer, at: name)
    }

    /// Returns the results of the node's readiness checks.
    func checks() async -> [(name: String, isPassing: Bool)] {
        [
            ("session", await dispatcher.isTrusted && !health.conditions.isSessionLossPublished),
            ("clock", !health.conditions.isClockSkewed),
            ("list-fresh", !health.conditions.isStale),
            (
                "runner",
                !health.conditions.isRunnerUnresponsive && health.conditions.hostError == nil
            ),
            ("disk", !health.conditions.isDiskFull),
            ("list", await replica.position().revision > .zero),
            ("tzdata", ZoneInfoFiles.bytes(named: "Europe/Berlin") != nil),
        ]
    }
}

final class RunCounters: Sendable {
    let byState = Mutex<[RunState: Int]>([:])
}

/// An event from one of a node's components to those that are created after it.
///
/// Gossip, runs and sessions are created before their consumers, and the mailbox for these events
/// is the one place that connects them.
enum NodeEvent: Sendable {
    case gossip(GossipUpdate)
    case session(SessionManager.Update)
    case runner(RunnerConnection.Update)
    case dispatcher(Dispatcher.Update)
    /// The set of apps that have workers on this node has changed.
    case apps
    /// The store has failures for the notifier.
    case failuresPosted
    /// The store has recorded completions of a job's timers, some of which may await a retry.
    case timersEnded(UID, TimerHint?, runs: [RunID])
}
