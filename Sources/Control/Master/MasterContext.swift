internal import JobIndex
internal import Compat
internal import SignIn
internal import CronEval
internal import Gossip
internal import JobList
internal import LockLease
internal import MemberAPI
internal import Membership
internal import Operations
internal import Platform
internal import Vocabulary

/// All components of a master, none of which holds state that a node needs.
struct MasterContext: Sendable {
    let settings: MasterSettings
    let api: APISettings
    /// Signs users in and identifies callers; unrelated to the nodes' sessions in the store.
    let sessions: Sessions
    let lastRuns: LastRuns
    let jobJSONCache = JobJSONCache()
    let nodeWatch = NodeWatch()
    /// Checks for the metrics page, with a timeout, whether the store responds.
    let storeProbe = StoreProbe<StorePulse>()
    /// Counts the incidents for the metrics page, with a timeout.
    let incidentProbe = StoreProbe<IncidentCounts>()
    /// Collects the jobs' metrics, with a timeout.
    let jobProbe = StoreProbe<JobMetrics>()
    /// Where others dial this master, `host:port`.
    let address: String
    let log: DaemonLog
    let services: MemberServices
    /// Serves the event stream of job list changes, runs and membership.
    let events: TopicFeed
    let client: MemberClient
    /// The source from which any run's log can be read.
    let logs: LogProxy
    let operations: Operations
    /// This master's clock, corrected to agree with most other members.
    let clock: EditClock
    let requests = RequestCounters()
    let schedules: JobSchedules
    /// The in-memory index of all jobs, with the time at which each is next due.
    let upcoming: UpcomingJobs
    let limiter: RateLimiter
    /// The APIs that imitate other schedulers, for their existing clients.
    let compat: CompatAPI

    var store: any LeaseStore { services.store }
    var monitor: ActivityMonitor { services.monitor }
    var replica: Replica { services.replica }
    var feed: ChangeFeed { services.feed }
    /// Applies the store's changes to the replica, this master's copy of the job list.
    var tailer: StoreTailer { services.tailer }
    var gossip: GossipDriver { services.gossip }
    var keys: KeyManager { services.keys }
    var keyRing: KeyRing { keys.keys.ring }
    var zones: ZoneCatalog { schedules.zones }
    var calendars: CalendarCache { operations.calendarCache }
    var editor: Editor { operations.editor }

    /// The members that gossip knows, by name, without those that were removed for good.
    func listedMembers() async -> [Member] {
        var listed: [Member] = []
        for member in gossip.members where await !replica.hasRemoved(member) {
            if !member.isHidden { listed.append(member) }
        }
        return listed.sorted { $0.name < $1.name }
    }

    /// Where clients reach the masters, beginning with this one.
    func masterAddresses() async -> [String] {
        await [address] + replica.masterAddresses(among: gossip.members).filter { $0 != address }
    }

    /// The listed members, plus nodes that are known only from their sessions in the store.
    func allMembers() async throws -> [Member] {
        try await store.members(completing: listedMembers(), as: .suspect)
    }

    /// The one tenant that is named, or else all of them.
    func tenants(_ named: String?) async throws -> [String] {
        if let named { [named] } else { try await operations.tenants.list() }
    }

    /// The nodes' live sessions in the store; an open run of any other session is lost.
    func liveSessions() async throws -> Set<SessionID> {
        let views = try await store.sessions()
        return Set(views.filter { $0.isLive && !$0.isGone }.map(\.id))
    }

    func caller(_ call: Call) -> Caller { sessions.caller(of: call) }

    /// The audit log's entry for what `call` does to the cluster.
    func audit(_ action: String, _ subject: String, _ call: Call, diff: [String] = []) -> AuditEntry
    {
        AuditEntry(action, subject, by: caller(call).source, at: clock.now, diff: diff)
    }
}
