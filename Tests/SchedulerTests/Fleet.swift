// Many schedulers and one store in virtual time, with faults drawn from a seed.

import CronEval
import GossipSimulator
import LockLease
import Scheduler
import Vocabulary

/// The rates of faults.
struct FleetFaults {
    /// In percent of the calls to the store.
    ///
    /// With `unknownBefore` a claim is lost, and with `unknownAfter` the answer to it.
    var refused = 0
    var unknownBefore = 0
    var unknownAfter = 0
    var readsFailed = 0
    /// In percent of the notes sent to each node.
    var notesLost = 0
    /// The longest a note takes, in milliseconds.
    var noteDelay: Int64 = 30
    /// The most a node's wall clock is off, in milliseconds.
    var clockOffset: Int64 = 0
}

/// The simulation: nodes, their messages, and what the checks need to know.
struct Fleet {
    struct Node {
        var machine: SchedulerMachine
        var session: Int
        var isUp = true
        /// Counts restarts, so that messages to a previous process are dropped.
        var life = 0
        /// It is paused until then, and its messages wait.
        var stalledUntil: Int64 = 0
        var offset: Int64 = 0
        /// How many runs it has started and not finished.
        var open = 0
        var known: [UID: Revision] = [:]
        /// The jobs of each claim that is in flight.
        var claiming: [RequestID: [UID]] = [:]
        /// The claims whose outcome was unknown, so that the store may have accepted them.
        ///
        /// Such a claim stays in `claiming` even if its repetition is refused.
        var unsettled: Set<RequestID> = []
        var wakeUpTimer = WakeUpTimer()
    }

    enum Message {
        case event(SchedulerEvent)
        case put(UID)
        case members
        case pendingStarts
        case claim(RequestID, [ClaimItem], session: Int)
        case read([UID])
        case finished
        case renew
        case wake(MonotonicInstant)
        case crash(length: Int64)
        case restart
    }

    struct Envelope {
        let node: Int
        /// The process of the node that the message is for; `nil` for any.
        let life: Int?
        let message: Message
    }

    static let begin: Int64 = 1_000_000_000_000
    static let slots = 20
    static let zones = ZoneCatalog(load: { _ in nil })

    var now: Int64 = 0
    var store = FleetStore()
    var nodes: [Node] = []
    var faults = FleetFaults()
    /// While it lasts, every call to the store fails.
    var outage: ClosedRange<Int64>?
    var random: SeededGenerator
    private var queue = EventQueue<Envelope>()

    var starts: [RunKey: Int] = [:]
    var runIDs: Set<RunID> = []
    var lateness: [Int64] = []
    var notes = 0
    var wakes = 0
    var reads = 0
    var violations: [String] = []
    /// A hash of when and where messages were delivered, to check that a seed repeats its run.
    var trace: UInt64 = 0

    init(nodes count: Int, seed: UInt64, faults: FleetFaults = FleetFaults()) {
        random = SeededGenerator(seed: seed)
        self.faults = faults
        for index in 0..<count {
            nodes.append(makeNode(index))
            let bound = faults.clockOffset
            nodes[index].offset = .random(in: -bound...bound, using: &random)
        }
        for index in 0..<count { welcome(index) }
    }

    static func instant(_ milliseconds: Int64) -> Instant {
        Instant(unixMilliseconds: begin + milliseconds)
    }

    static func name(_ index: Int) -> NodeName { NodeName("node-\(index)") }

    var storeNow: Instant { Self.instant(now) }

    private mutating func makeNode(_ index: Int) -> Node {
        Node(
            machine: SchedulerMachine(
                me: Self.name(index),
                settings: SchedulerSettings(),
                zones: Self.zones,
                seed: random.next()
            ),
            session: store.openSession(at: storeNow)
        )
    }

    /// Sends a new or restarted node all that it needs to begin.
    private mutating func welcome(_ index: Int) {
        announceMembers(within: 5)
        for uid in store.jobs.keys.sorted() { send(to: index, within: 20, .put(uid)) }
        send(to: index, within: 5, .event(.slots(free: Self.slots)))
        send(to: index, within: 5, .renew)
        send(to: index, within: 5, .pendingStarts)
    }

    private mutating func announceMembers(within delay: Int64) {
        for index in nodes.indices where nodes[index].isUp {
            send(to: index, within: delay, .members)
        }
    }

    // MARK: What happens from outside

    /// Commits a job's new state; each node receives it after its own delay.
    ///
    /// `period` is the schedule's interval in seconds, or `nil` for a job without a schedule.
    mutating func edit(
        _ uid: UID,
        period: Int64?,
        isPaused: Bool,
        _ change: (inout JobSpec) -> Void
    ) {
        let revision = store.nextRevision()
        var row =
            store.jobs[uid]
            ?? FleetStore.JobRow(
                entry: .init(revision: revision, job: job(every: 1)),
                cursor: storeNow,
                edits: []
            )
        var job = row.entry.job
        // The schedule that this edit replaces is kept as an era, which ends now.
        if let last = row.edits.last {
            job.eras.append(
                Era(
                    schedule: last.period.map { "@every \($0)s" },
                    timeZone: "UTC",
                    isPaused: last.isPaused,
                    until: storeNow
                )
            )
            job.eras = Array(job.eras.suffix(JobSpec.eraLimit))
        }
        job.spec.schedule = period.map { "@every \($0)s" }
        change(&job.spec)
        job.pause = isPaused ? Pause(reason: "", since: storeNow) : nil
        row.entry = .init(revision: revision, job: job)
        row.edits.append(.init(at: storeNow, period: period, isPaused: isPaused))
        store.jobs[uid] = row
        for index in nodes.indices { send(to: index, within: 300, .put(uid)) }
    }

    mutating func delete(_ uid: UID) {
        let (now, revision) = (storeNow, store.nextRevision())
        store.jobs[uid]?.deletedAt = now
        store.jobs[uid]?.entry.revision = revision
        for index in nodes.indices { send(to: index, within: 300, .put(uid)) }
    }

    mutating func pendingStart(_ uid: UID, number: Int64) {
        let name = ObjectKey(tenant: "t", kind: .job, name: uid.text)
        store.pendingStarts.append(
            PendingStart(
                id: PendingStartID(number),
                key: RunKey(job: uid, scheduledTime: storeNow.advanced(by: .microseconds(1_500))),
                name: name,
                cause: .manual(by: "somebody"),
                notBefore: storeNow
            )
        )
        announceStarts()
    }

    private mutating func announceStarts() {
        for index in nodes.indices where nodes[index].isUp {
            send(to: index, within: 200, .pendingStarts)
        }
    }

    mutating func crash(_ index: Int, in delay: Int64, for length: Int64) {
        send(to: index, in: delay, .crash(length: length))
    }

    mutating func stall(_ index: Int, for length: Int64) {
        nodes[index].stalledUntil = now + length
    }

    // MARK: Messages

    private mutating func send(
        to node: Int,
        in delay: Int64,
        anyLife: Bool = false,
        _ message: Message
    ) {
        let currentLife = node < nodes.count ? nodes[node].life : 0
        let life = anyLife ? nil : currentLife
        queue.add(Envelope(node: node, life: life, message: message), at: now + max(delay, 0))
    }

    /// Sends `message` after a random time of up to `delay` milliseconds.
    private mutating func send(to node: Int, within delay: Int64, _ message: Message) {
        send(to: node, in: .random(in: 1...max(delay, 1), using: &random), message)
    }

    /// Runs until `end` milliseconds after the beginning.
    mutating func run(until end: Int64) {
        while let due = queue.next, due <= end, let next = queue.pop()?.entry {
            now = max(now, due)
            if let life = next.life, life != nodes[next.node].life { continue }
            let stall = nodes[next.node].stalledUntil - now
            if stall > 0, isForNode(next.message) {
                send(to: next.node, in: stall, next.message)
            } else {
                trace = SeededGenerator.mixed(trace ^ UInt64(now) ^ UInt64(next.node) << 48)
                deliver(next.message, to: next.node)
            }
        }
        now = end
    }

    /// Whether the node itself handles `message`, which must then wait while the node is paused.
    ///
    /// A request in flight reaches the store although its sender is paused.
    private func isForNode(_ message: Message) -> Bool {
        switch message {
        case .claim, .read, .crash, .restart: false
        case .event, .put, .members, .pendingStarts, .finished, .renew, .wake: true
        }
    }

    private mutating func deliver(_ message: Message, to index: Int) {
        switch message {
        case .event(let event): handle(event, on: index)
        case .put(let uid): deliverJob(uid, to: index)
        case .members:
            let up = nodes.indices.filter { nodes[$0].isUp }
            let members = up.map {
                Candidate(name: Self.name($0), tags: ["even": "\($0 % 2 == 0)"])
            }
            handle(.members(members), on: index)
        case .pendingStarts: handle(.pendingStarts(store.pendingStarts), on: index)
        case .claim(let id, let items, let session): claim(id, items, session, from: index)
        case .read(let uids): read(uids, from: index)
        case .finished:
            nodes[index].open -= 1
            handle(.slots(free: Self.slots - nodes[index].open), on: index)
        case .renew: renew(index)
        case .wake(let due):
            wakes += 1
            if nodes[index].wakeUpTimer.fire(due) { handle(.deadlineReached, on: index) }
        case .crash(let length):
            nodes[index].isUp = false
            nodes[index].life += 1
            announceMembers(within: 4_000)
            send(to: index, in: length, anyLife: true, .restart)
        case .restart:
            let (life, offset) = (nodes[index].life + 1, nodes[index].offset)
            nodes[index] = makeNode(index)
            nodes[index].life = life
            nodes[index].offset = offset
            welcome(index)
        }
    }

    private mutating func deliverJob(_ uid: UID, to index: Int) {
        guard let row = store.jobs[uid] else { return }
        nodes[index].known[uid] = row.entry.revision
        guard row.deletedAt == nil else { return handle(.removed([uid]), on: index) }
        handle(
            .put([
                JobEntry(
                    uid: uid,
                    name: ObjectKey(tenant: "t", kind: .job, name: uid.text),
                    revision: row.entry.revision,
                    job: row.entry.job,
                    createdAt: row.edits.first?.at ?? .epoch
                )
            ]),
            on: index
        )
    }

    // MARK: The store's side

    private var isStoreAway: Bool { outage?.contains(now) ?? false }

    /// Renews the node's session every 2.5 s, or replaces a lost one; the node trusts it for 6 s.
    private mutating func renew(_ index: Int) {
        send(to: index, in: 2_500, .renew)
        guard !isStoreAway else { return }
        let sent = MonotonicInstant(sinceBoot: .milliseconds(now))
        if !store.renew(nodes[index].session, at: storeNow) {
            handle(.trusted(until: nil), on: index)
            nodes[index].claiming = [:]
            nodes[index].unsettled = []
            nodes[index].session = store.openSession(at: storeNow)
        }
        send(to: index, within: 10, .event(.trusted(until: sent.advanced(by: .seconds(6)))))
    }

    private mutating func claim(
        _ id: RequestID,
        _ items: [ClaimItem],
        _ session: Int,
        from index: Int
    ) {
        let dice = Int.random(in: 0..<100, using: &random)
        // The faults take consecutive ranges of `dice`. In an outage, half of the claims are
        // refused.
        let lost = faults.refused + faults.unknownBefore
        let isRefusedByOutage = isStoreAway && dice < 50
        if dice < faults.refused || isRefusedByOutage {
            return send(to: index, within: 20, .event(.claimRefused(id)))
        }
        if dice < lost || isStoreAway {
            return send(to: index, within: 20, .event(.claimUnknown(id)))
        }
        let startsBefore = store.pendingStarts.count
        let outcomes = store.claim(session, id, items, at: storeNow)
        if store.pendingStarts.count != startsBefore { announceStarts() }
        guard let outcomes, session == nodes[index].session else {
            return send(to: index, within: 20, .event(.claimRefused(id)))
        }
        let isAnswerLost = dice < lost + faults.unknownAfter
        let answer: SchedulerEvent = isAnswerLost ? .claimUnknown(id) : .claimed(id, outcomes)
        send(to: index, within: 20, .event(answer))
    }

    private mutating func read(_ uids: [UID], from index: Int) {
        reads += 1
        let dice = Int.random(in: 0..<100, using: &random)
        guard !isStoreAway, dice >= faults.readsFailed else {
            return send(to: index, within: 20, .event(.cursorsUnavailable(uids)))
        }
        var cursors: [UID: Instant] = [:]
        for uid in uids { cursors[uid] = store.jobs[uid]?.cursor }
        send(to: index, within: 20, .event(.cursors(cursors)))
    }

    // MARK: The nodes' side

    mutating func handle(_ event: SchedulerEvent, on index: Int) {
        switch event {
        case .claimed(let id, _): nodes[index].claiming[id] = nil
        case .claimUnknown(let id): nodes[index].unsettled.insert(id)
        case .claimRefused(let id):
            if !nodes[index].unsettled.contains(id) { nodes[index].claiming[id] = nil }
        default: break
        }
        let moment = Moment(
            wall: Self.instant(now + nodes[index].offset),
            monotonic: MonotonicInstant(sinceBoot: .milliseconds(now))
        )
        var wakes = 0
        var claims = 0
        for action in nodes[index].machine.handle(event, at: moment) {
            switch action {
            case .claim(let id, let items):
                claims += 1
                inspect(id, items, of: index, at: moment)
                send(to: index, within: 20, .claim(id, items, session: nodes[index].session))
            case .start(let grant): start(grant, on: index)
            case .readCursors(let uids): send(to: index, within: 20, .read(uids))
            case .settle(let notes):
                self.notes += 1
                sendEvent(.settled(notes), from: index)
            case .pass(let notes): sendEvent(.passed(notes, by: Self.name(index)), from: index)
            case .ran(let lastNodes): sendEvent(.ran(lastNodes), from: index)
            case .wake(let instant):
                wakes += 1
                wake(index, at: instant, moment)
            case .refresh(let uids):
                for uid in uids { send(to: index, within: 50, .put(uid)) }
            }
        }
        // One event may lead to at most one wake-up and one claim.
        if wakes > 1 || claims > 1 { violations.append("\(wakes) wakes, \(claims) claims") }
    }

    /// Checks the rules that a claim must obey when it is sent, whatever the store would answer.
    private mutating func inspect(
        _ id: RequestID,
        _ items: [ClaimItem],
        of index: Int,
        at moment: Moment
    ) {
        let isNew = nodes[index].claiming[id] == nil
        nodes[index].claiming[id] = items.compactMap { item in
            switch item.subject {
            case .scheduledTimes: item.job
            case .pendingStart: nil
            }
        }
        if nodes[index].claiming.count > 2 { violations.append("three claims at once") }
        // A repeated claim was checked when it was first sent.
        guard isNew else { return }
        var planned = 0
        for item in items {
            if let known = nodes[index].known[item.job], item.revision < known {
                violations.append("\(item.job) claimed under \(item.revision), knew \(known)")
            }
            switch item.subject {
            case .scheduledTimes(_, let to, let runs, _):
                planned += runs.count
                if to > moment.wall { violations.append("\(item.job) claimed ahead of time") }
                let busy = nodes[index].claiming.values.joined().filter { $0 == item.job }
                if busy.count > 1 {
                    violations.append("\(item.job) claimed twice at once")
                }
            case .pendingStart: planned += 1
            }
        }
        if planned > Self.slots - nodes[index].open { violations.append("more runs than slots") }
    }

    private mutating func start(_ grant: Grant, on index: Int) {
        starts[grant.key, default: 0] += 1
        if !runIDs.insert(grant.run).inserted { violations.append("\(grant.run) started twice") }
        lateness.append(now - (grant.key.scheduledTime.unixMilliseconds - Self.begin))
        nodes[index].open += 1
        if nodes[index].open > Self.slots { violations.append("node \(index) is overfull") }
        send(to: index, within: 900, .finished)
    }

    private mutating func sendEvent(_ news: SchedulerEvent, from index: Int) {
        for other in nodes.indices where other != index && nodes[other].isUp {
            guard Int.random(in: 0..<100, using: &random) >= faults.notesLost else { continue }
            send(to: other, within: faults.noteDelay, .event(news))
        }
    }

    private mutating func wake(_ index: Int, at instant: Instant, _ moment: Moment) {
        let delay = moment.wall.duration(to: instant)
        if delay <= .zero { violations.append("woken in the past") }
        if let due = nodes[index].wakeUpTimer.request(after: delay, from: moment.monotonic) {
            send(to: index, in: moment.monotonic.duration(to: due).milliseconds, .wake(due))
        }
    }
}
