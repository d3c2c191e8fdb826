// What tasks and the fault injector record, in true time and independently of the product.

internal import StoreFixtures
internal import LockLease
internal import Runner
internal import Vocabulary

/// A violated invariant.
package struct Violation: Equatable, Sendable {
    /// Such as `I3`; the list is in contributing/simulation.md.
    package let invariant: String
    /// Milliseconds since the beginning.
    package let at: Int64
    /// The name of the job or node.
    package let subject: String
    package let text: String
}

/// The evidence of one scenario.
final class Evidence {
    struct Start {
        let run: RunID
        let key: RunKey
        let name: String
        let cause: Cause
        let fence: FencingToken
        let node: Int
        let session: SessionID?
        let at: Int64
        var endedAt: Int64?

        func hasEnded(by time: Int64) -> Bool { endedAt.map { $0 <= time } ?? false }
    }

    struct TimeSpan {
        let from: Int64
        let to: Int64

        func touches(_ from: Int64, _ to: Int64) -> Bool { self.from <= to && from <= self.to }
    }

    var violations: [Violation] = []
    private(set) var starts: [Start] = []
    private var startPlaces: [RunID: Int] = [:]
    var tasks: [RunID: SimulatedTask] = [:]
    private var tasksByHost: [Int: [SimulatedTask]] = [:]
    /// The digest of the job body that each run uses, and whether its node was stopped just before.
    var bodies: [RunID: (digest: Digest, isStopped: Bool)] = [:]
    /// Records that pruning took out.
    private(set) var archived: [RunRecord] = []
    /// Whether the time of faults is over.
    var isHealing = false

    /// Faults of the store, or of all nodes.
    private(set) var clusterFaults: [TimeSpan] = []
    private var nodeFaults: [Int: [TimeSpan]] = [:]
    /// Since when most clocks have been wrong alike.
    private var misledSince: Int64?
    /// Since when a node's clock has been so far off that the node must not claim runs.
    private var doubtfulSince: [Int: Int64] = [:]

    // The following are statistics, and not violations.
    /// Executions that overlapped because the older one's node was cut off, stopped or dead.
    var unfencedOverlaps = 0
    /// Starts that a rolled-back store allowed once more before anybody could notice.
    var repeatsAfterRollback = 0
    /// The claims of scheduled times, and how many of them won anything.
    var claims = 0
    var wonClaims = 0
    /// The claims that have only pending starts.
    var startClaims = 0
    var finishes = 0
    var renewals = 0
    var rollbacks = 0
    /// How long everything was down, in milliseconds.
    var blackout: Int64 = 0
    var healedAt: Int64 = 0

    func report(_ invariant: String, at: Int64, _ subject: String, _ text: String) {
        guard violations.count < 50 else { return }
        violations.append(Violation(invariant: invariant, at: at, subject: subject, text: text))
    }

    // MARK: Tasks

    func started(_ order: RunOrder, _ task: SimulatedTask, _ world: World) {
        let grant = order.grant
        let node = world.nodes[task.host]
        tasks[grant.run] = task
        world.judge?.taskBegan(order)
        tasksByHost[task.host, default: []].append(task)
        // A timer's run is passed to the timer clients, and is not among `starts`.
        if let key = grant.cause.timer { return world.timerClients?.started(grant, of: key) ?? () }
        let start = Start(
            run: grant.run,
            key: grant.key,
            name: order.name.name,
            cause: grant.cause,
            fence: grant.fence,
            node: task.host,
            session: node.session,
            at: world.now
        )
        world.inspector.started(start, on: node, world)
        startPlaces[grant.run] = starts.count
        starts.append(start)
        // Add the start to the scenario's trace hash.
        world.mix(UInt64(bitPattern: grant.fence.rawValue) ^ UInt64(grant.key.attempt))
    }

    func taskEnded(_ run: RunID, at now: Int64) {
        guard let place = startPlaces[run] else { return }
        starts[place].endedAt = now
    }

    /// Returns the tasks that are alive on `host`, and drops the others from its list.
    func living(on host: Int) -> [SimulatedTask] {
        let living = (tasksByHost[host] ?? []).filter(\.isAlive)
        tasksByHost[host] = living
        return living
    }

    /// Saves those of the records `before` a pruning that `store` no longer has.
    func archive(_ before: [RunRecord], keptBy store: ModelStore) {
        archived += before.filter { store.run($0.id) == nil }
    }

    /// Rolls back to when `count` records had been pruned: the others are in the store again, or
    /// never existed there.
    func unarchive(downTo count: Int) { archived.removeLast(archived.count - count) }

    // MARK: Troubles

    /// Records a fault of `node`, or of all nodes if it is `nil`.
    func trouble(_ node: Int?, from: Int64, to: Int64) {
        let stretch = TimeSpan(from: from, to: to)
        guard let node else { return clusterFaults.append(stretch) }
        nodeFaults[node, default: []].append(stretch)
    }

    /// Records whether most clocks are wrong in the same way, which counts as a fault of all nodes.
    func noteClockMajority(_ isMisled: Bool, at now: Int64, recovery: Int64) {
        if isMisled {
            misledSince = misledSince ?? now
        } else if let since = misledSince {
            misledSince = nil
            trouble(nil, from: since, to: now + recovery)
        }
    }

    /// Records whether the clock of `node` stops it from claiming, which counts as its fault.
    func noteClock(_ node: Int, isDoubtful: Bool, at now: Int64) {
        if isDoubtful {
            doubtfulSince[node] = doubtfulSince[node] ?? now
        } else if let since = doubtfulSince.removeValue(forKey: node) {
            trouble(node, from: since, to: now)
        }
    }

    /// Whether `node` had no fault of its own between `from` and `to`.
    func isCalm(_ node: Int, _ from: Int64, _ to: Int64) -> Bool {
        if let since = doubtfulSince[node], since <= to { return false }
        return !(nodeFaults[node] ?? []).contains { $0.touches(from, to) }
    }

    /// Whether no fault of the store or of all nodes lay between `from` and `to`.
    func isCalmForAll(_ from: Int64, _ to: Int64) -> Bool {
        !clusterFaults.contains { $0.touches(from, to) }
    }
}
