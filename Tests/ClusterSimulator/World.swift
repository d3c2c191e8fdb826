// Virtual time, one random number generator, and the queue of future events.

internal import LockLease
internal import Manifests
internal import GossipSimulator
internal import Vocabulary

/// The simulated world: nodes, store, master, and the event queue that drives them.
///
/// True time is in whole milliseconds since the beginning. Nothing here reads a clock or depends on
/// the order of a dictionary, so a seed determines the whole history.
final class World {
    /// Something that happens to a node, or to the world itself.
    struct Entry {
        /// −1: the world.
        let node: Int
        /// The `life` of the node's process that it is meant for; a later process drops it.
        let life: Int
        let tag: StaticString
        let run: () -> Void
    }

    /// The sender of the calls that come from no node: those of the master and of people.
    static let masterIndex = -1

    let seed: UInt64
    /// The instant at true time 0.
    let epoch: Instant
    var setup: Setup
    let mutant: Mutant?  // The bug that is injected on purpose, if any.
    /// What the nodes have stored about their peers.
    var peerLists: [SessionID: PeerList] = [:]
    /// The time during which the store is unavailable to all nodes, and nothing else is wrong.
    var plainFailover: Range<Int64> = 0..<0
    var chance: SeededGenerator
    private(set) var now: Int64 = 0
    private(set) var events = 0
    /// A digest of everything that happened, and when.
    private(set) var trace: UInt64 = 0
    private var eventOrder = EventOrder()
    /// The queued entries, at the places that `eventOrder` assigns and reuses.
    private var entrySlots: [Entry?] = []

    var nodes: [SimulatedNode] = []
    var store: StoreService
    var master: SimulatedMaster?
    var network = Network()
    let evidence: Evidence
    var inspector: Inspector
    var alerting: Alerting?
    var judge: Judge?
    var fault: LastingFault?
    var repairing: Repairing?
    var timerClients: TimerClients?
    /// Called with each claim that the store has just decided.
    var onClaim: ([ClaimItem], [ClaimOutcome]) -> Void = { _, _ in }
    var startWaits = PendingStartWaits()
    /// The jobs of the workload `flows`.
    var graph: JobGraph?
    /// Claims whose sender has seen room in the pool.
    var sawRoom: Set<RequestID> = []
    /// The decoded jobs, by the digest of their bodies.
    var bodies: [Digest: Job] = [:]
    /// The human-readable trace, if one was requested.
    var lines: [Line]?

    struct Line {
        let at: Int64
        let text: String
    }

    init(seed: UInt64, setup: Setup, mutant: Mutant?) {
        self.seed = seed
        self.setup = setup
        self.mutant = mutant
        epoch = setup.epoch
        chance = SeededGenerator(seed: seed ^ 0xC1C5_7E25_1A0B_0001)
        evidence = Evidence()
        inspector = Inspector()
        store = StoreService(requestMemory: setup.requestMemory)
    }

    // MARK: Chance

    func draw(_ range: ClosedRange<Int64>) -> Int64 { .random(in: range, using: &chance) }
    func draw(_ range: ClosedRange<Int>) -> Int { .random(in: range, using: &chance) }
    /// Draws `true` with a probability of `percent`.
    func happens(_ percent: Int) -> Bool { percent > 0 && draw(0...99) < percent }
    func pick<Element>(_ list: [Element]) -> Element { list[draw(0...list.count - 1)] }
    /// Draws from `range`, with small values far more often than large ones.
    func skewed(_ range: ClosedRange<Int64>) -> Int64 {
        // The upper bound is halved for as long as a coin toss says so.
        var high = range.upperBound
        while high > range.lowerBound * 2 + 1, draw(0...1) == 0 { high /= 2 }
        return draw(range.lowerBound...max(range.lowerBound, high))
    }

    // MARK: Time

    func instant(_ time: Int64) -> Instant {
        Instant(unixMilliseconds: epoch.unixMilliseconds + time)
    }

    func time(of instant: Instant) -> Int64 {
        instant.unixMilliseconds - epoch.unixMilliseconds
    }

    /// Lets something happen to the world in `delay`.
    func after(_ delay: Int64, _ tag: StaticString, _ run: @escaping () -> Void) {
        add(Entry(node: -1, life: 0, tag: tag, run: run), in: delay)
    }

    /// Schedules an event for `node`, which is dropped if it has died and deferred while it is
    /// paused.
    func after(
        _ delay: Int64,
        on node: SimulatedNode,
        _ tag: StaticString,
        _ run: @escaping () -> Void
    ) {
        add(Entry(node: node.index, life: node.life, tag: tag, run: run), in: delay)
    }

    private func add(_ entry: Entry, in delay: Int64) {
        let place = eventOrder.add(at: now + max(0, delay))
        if place == entrySlots.count { entrySlots.append(entry) } else { entrySlots[place] = entry }
    }

    /// Runs until `end`.
    func run(until end: Int64) {
        while let next = eventOrder.next, next <= end, let (due, place) = eventOrder.pop() {
            now = max(now, due)
            guard let entry = entrySlots[place] else { continue }
            entrySlots[place] = nil
            dispatch(entry)
        }
        now = max(now, end)
    }

    private func dispatch(_ entry: Entry) {
        guard entry.node >= 0 else { return perform(entry) }
        let node = nodes[entry.node]
        guard node.isUp, node.life == entry.life else { return }
        // An entry waits while the node is paused, and behind those that are already waiting.
        guard !node.isFrozen, node.inbox.isEmpty else { return node.inbox.append(entry) }
        perform(entry)
    }

    /// Delivers the events that arrived while a node was paused, as long as it keeps running.
    func drainInbox(of node: SimulatedNode) {
        var done = 0
        while done < node.inbox.count, node.isUp, !node.isFrozen {
            let entry = node.inbox[done]
            done += 1
            if entry.life == node.life { perform(entry) }
        }
        node.inbox.removeFirst(min(done, node.inbox.count))
    }

    private func perform(_ entry: Entry) {
        events += 1
        // Combine the time, the node and the tag's length into one word for the digest.
        let mark = UInt64(bitPattern: now) ^ UInt64(truncatingIfNeeded: entry.node) << 48
        mix(mark ^ UInt64(entry.tag.utf8CodeUnitCount) << 40)
        entry.run()
    }

    /// Takes something that happened into the digest.
    func mix(_ value: UInt64) { trace = SeededGenerator.mixed(trace ^ value) }

    func logLine(_ text: @autoclosure () -> String) {
        guard lines != nil else { return }
        lines?.append(Line(at: now, text: text()))
    }
}

/// The parameters that a seed determines before the scenario starts.
struct Setup {
    var epoch = Instant(unixSeconds: 1_763_702_400)
    var nodes = 5
    var troubles: [Trouble] = []
    /// How long faults are injected.
    var length: Int64 = .hours(2)
    /// The sessions' term, from which many other time limits are derived.
    var term: Int64 = .seconds(10)
    /// Whether the store knows at once that a process is gone.
    var isOnOneHost = false
    var slots = 50
    var jobs = 30
    /// Turned off only to show that the judge notices it.
    var listsOverdueWork = true
    var requestMemory = Duration.seconds(900)

    func has(_ trouble: Trouble) -> Bool { troubles.contains(trouble) }
}
