// Operations on a store in memory, with a stopped clock and nodes that only listen.

import StoreFixtures
import CronEval
import Gossip
import JobList
import ListFixtures
import LockLease
import Operations
import Platform
import Synchronization
import Testing
import Sealing
import Vocabulary

/// The operations under test, with their store, clock and nodes.
final class ServiceFixture: Sendable {
    static let start = Instant(unixSeconds: 1_767_225_600)  // 2026-01-01T00:00:00Z

    let store: InMemoryLeaseStore
    let replica: Replica
    let operations: Operations
    let fleet = ListeningFleet()
    let clock = StoppedClock()
    private let folder: ListFolder

    /// `storeFollowsClock`: Whether the store's time moves with ``clock``.
    ///
    /// `followsRenames`: Whether ``operations`` reads runs under current names, as a member does.
    init(storeFollowsClock: Bool = false, followsRenames: Bool = false) throws {
        let folder = try ListFolder()
        let store = InMemoryLeaseStore { [clock] in storeFollowsClock ? clock.now : Self.start }
        replica = try Replica(ReplicaSettings(path: folder.database))
        operations = Operations(
            store: followsRenames ? store.namingJobs(by: replica.jobNames) : store,
            replica: replica,
            tailer: StoreTailer(store: store, list: replica),
            zones: ZoneCatalog(load: ZoneInfoFiles.bytes(named:)),
            clock: clock,
            fleet: fleet
        )
        (self.folder, self.store) = (folder, store)
    }

    /// Creates a job and returns its record.
    @discardableResult
    func makeJob(
        _ name: String,
        _ spec: Value = ["shell": "true", "schedule": "0 * * * *"]
    ) async throws -> ObjectRecord {
        try await operations.jobs.add(name, spec, as: .editor).record
    }

    func pause(of name: String) async throws -> Pause? {
        try await operations.editor.job(name, tenant: Caller.editor.tenant).job.pause
    }

    /// Claims a pending start in a new session; each call needs a different node `name`.
    func claim(
        _ pendingStart: PendingStart,
        by name: String = "n1"
    ) async throws -> (grant: Grant, session: SessionID) {
        let node = NodeIdentity(name: NodeName(name), bootID: "b", processID: 1, address: "")
        let session = try await store.openSession(node, term: .seconds(60))
        let job = try #require(await store.object(pendingStart.name))
        var chance = SeededGenerator(seed: .random(in: 0...UInt64.max))
        let run = RunID.make(at: Self.start, using: &chance)
        let item = ClaimItem(
            job: job.uid,
            revision: job.revision,
            subject: .pendingStart(pendingStart.id, run: run)
        )
        let outcomes = try await store.claim(session, id: RequestID(run.text), items: [item])
        guard case .won(let grants)? = outcomes.first, let grant = grants.first else {
            throw Unclaimed(outcomes: outcomes)
        }
        return (grant, session)
    }

    /// Records all of the job's scheduled times until now as skipped because of a pause.
    func skipUntilNow(_ name: String) async throws {
        let node = NodeIdentity(name: NodeName("n9"), bootID: "b", processID: 1, address: "")
        let session = try await store.openSession(node, term: .seconds(60))
        let job = try await operations.editor.job(name, tenant: Caller.editor.tenant).record
        let from = try #require(await store.cursors(of: [job.uid])[job.uid])
        let skip = SkipRange(from: from, through: clock.now, count: 1, reason: .paused)
        let item = ClaimItem(
            job: job.uid,
            revision: job.revision,
            subject: .scheduledTimes(from: from, to: clock.now, runs: [], skips: [skip])
        )
        let outcomes = try await store.claim(session, id: .random, items: [item])
        try await store.closeSession(session)
        guard case .won? = outcomes.first else { throw Unclaimed(outcomes: outcomes) }
    }

    /// The starts that wait, oldest instant first.
    func waiting() async -> [PendingStart] {
        await store.pendingStarts(in: nil, limit: 100).sorted {
            $0.key.scheduledTime < $1.key.scheduledTime
        }
    }

    /// Has a node run the first start that waits, to the end `state`.
    @discardableResult
    func runNext(_ state: RunState) async throws -> RunID {
        let pendingStart = try #require(await waiting().first)
        let run = try await claim(pendingStart, by: "node\(pendingStart.id.rawValue)")
        try await finish(run, as: state)
        return run.grant.run
    }

    struct Unclaimed: Error {
        let outcomes: [ClaimOutcome]
    }

    func finish(_ run: (grant: Grant, session: SessionID), as state: RunState) async throws {
        let end = Completion(
            run: run.grant.run,
            fence: run.grant.fence,
            state: state,
            exit: .code(state == .succeeded ? 0 : 9),
            ending: .unexplained,
            retryDelay: .seconds(60)
        )
        _ = await store.finish(run.session, completions: [end])
    }
}

/// Why `operation` is not allowed for its caller; empty if it succeeds.
///
/// Any other failure is an issue.
func refusal<Answer>(of operation: () async throws -> Answer) async -> String {
    do {
        _ = try await operation()
        return ""
    } catch let problem as Problem where problem.kind == .notAllowed {
        return problem.detail
    } catch {
        Issue.record(error)
        return "\(error)"
    }
}

extension Caller {
    static let editor = Caller(name: "li", tenant: "acme", role: .editor)
    static let stranger = Caller(name: "eve", tenant: "other", role: .admin)
}

/// A stopped clock that lets a test act while an edit reads the time.
final class StoppedClock: EditTime {
    private let interruption = Mutex<(@Sendable () async -> Void)?>(nil)

    private let time = Mutex(ServiceFixture.start)

    var now: Instant { time.withLock { $0 } }

    func advance(by duration: Duration) { time.withLock { $0 = $0.advanced(by: duration) } }

    func timestamp() async -> Instant {
        let work = interruption.withLock { work in
            defer { work = nil }
            return work
        }
        await work?()
        return now
    }

    func requireAccurateClock() {}

    /// Runs `work` once, when the next edit asks for its timestamp.
    func interrupt(with work: @escaping @Sendable () async -> Void) {
        interruption.withLock { $0 = work }
    }
}

/// Nodes that note what they are told.
final class ListeningFleet: Fleet {
    private let heard = Mutex<[String]>([])
    /// The members of release 0.2.0.
    let outdated = Mutex<[NodeName]>([])

    /// Runs once, after the next announcement of starts.
    let afterNextStarts = Mutex<(@Sendable () async -> Void)?>(nil)
    let removed = Mutex<Set<NodeName>>([])
    let keys = Mutex(Vault(.random()))
    var vault: Vault { keys.withLock { $0 } }
    let nodes = [NodeName("n1"), NodeName("n2")]
    /// What the nodes have been told, in order.
    var notifications: [String] { heard.withLock { $0 } }

    func lacking(_ feature: ClusterFeature) -> [NodeName] {
        // `flows` came with release 0.2.0, so outdated members lack exactly the later features.
        feature.since > ClusterFeature.flows.since ? outdated.withLock { $0 } : []
    }

    func hasRemoved(_ member: NodeName) -> Bool { removed.withLock { $0.contains(member) } }

    func announceMessage() {}

    func announce(_ batch: ChangeBatch) {
        let names = batch.records.map(\.key.name).joined(separator: " ")
        heard.withLock { $0.append("changed \(names)") }
    }

    func send(_ order: KillOrder, to node: NodeName) async {
        heard.withLock { $0.append("kill on \(node)") }
    }

    func announce(_ hint: TimerHint) async { heard.withLock { $0.append("timers") } }
    func announceStarts() async {
        heard.withLock { $0.append("starts") }
        await afterNextStarts.withLock { $0.take() }?()
    }
}

/// Calls a service, and throws its error as the router would report it.
func asReported<Answer>(_ operation: () async throws -> Answer) async throws(Problem) -> Answer {
    do { return try await operation() } catch { throw error.problem }
}
