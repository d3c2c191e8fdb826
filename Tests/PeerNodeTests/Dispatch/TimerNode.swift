// A node's dispatcher with an in-memory store, and one job that has timers.

import StoreFixtures
import CronEval
import JobList
import LockLease
import Runner
import Scheduler
import Testing
import Vocabulary

@testable import PeerNode

/// Carries out at once what the machine asks for timers, and keeps what it starts.
struct TimerNode {
    static let uid = UID("0011223344556677aa")
    static let start = Instant(unixSeconds: 1_780_272_000)

    var store = ModelStore()
    private(set) var elapsed = Duration.zero
    private(set) var started: [RunOrder] = []
    private(set) var killed: [RunID] = []
    /// The times at which, as the runner was told, a run's successor could begin.
    private(set) var successors: [Instant] = []
    /// How often it has read the store's summary of timers.
    private(set) var summaries = 0
    private(set) var claims = 0
    /// Whether the answer to the next claim is lost.
    var losesAnswer = false
    /// Whether the machine is told at once that an end is recorded.
    var confirmsEnds = true
    let session: SessionID
    private var machine: DispatchMachine
    private var alarm: MonotonicInstant?
    private let definition: JobDefinition
    let revision: Revision
    private let skew: Duration

    /// `skew`: How far its wall clock is ahead of the store's.
    init(
        slots: Int = 8,
        slowCallLimit: Int = 0,
        beside others: [String] = [],
        skew: Duration = .zero,
        _ change: (inout Job) -> Void = { _ in }
    ) throws {
        var job = Job(spec: JobSpec(task: .shell(ShellTask(command: "true"))))
        job.spec.timers = TimerSpec()
        change(&job)
        let key = ObjectKey(tenant: "default", kind: .job, name: "job")
        let edit = ObjectEdit(
            key: key,
            expecting: .any,
            uid: Self.uid,
            change: .put(body: [], policy: ClaimPolicy(job))
        )
        let record = try store.commit([edit], id: RequestID("1"), author: "ann", at: Self.start)
            .records[0]
        definition = JobDefinition(name: key, digest: record.digest, spec: job.spec)
        revision = record.revision
        self.skew = skew
        session = try store.openSession(Self.identity("n1"), term: .seconds(10), at: Self.start)
        let name = NodeName("n1")
        let scheduler = SchedulerMachine(
            me: name,
            settings: SchedulerSettings(),
            zones: ZoneCatalog { _ in nil },
            seed: 1
        )
        machine = DispatchMachine(
            me: name,
            scheduler: scheduler,
            slots: slots,
            slowCallLimit: slowCallLimit
        )
        try handle(.began)
        // The session stays trusted for an hour without renewals.
        try handle(.trusted(session, until: MonotonicInstant(sinceBoot: .seconds(3_600))))
        try handle(.scheduler(.members((["n1"] + others).map { Candidate(name: NodeName($0)) })))
        try handle(
            .scheduler(
                .put([
                    JobEntry(
                        uid: Self.uid,
                        name: key,
                        revision: revision,
                        job: job,
                        createdAt: Self.start
                    )
                ])
            )
        )
    }

    static func identity(_ name: String) -> NodeIdentity {
        NodeIdentity(name: NodeName(name), bootID: "b", processID: 1, address: "")
    }

    var clock: Instant { Self.start.advanced(by: elapsed) }

    func timers(_ state: TimerState) -> [TimerRecord] {
        store.timers(.page(Self.uid, state, after: nil, limit: .max))
    }

    /// Sets timers as another member would; `isAnnounced`: whether its announcement arrives.
    mutating func set(_ count: Int = 1, in delay: Duration, isAnnounced: Bool = true) throws {
        let changes = (0..<count).map {
            TimerChange(
                .set(TimerSetting(.after(delay), requestToken: 0)),
                TimerKey("\(elapsed) \(delay) \($0)")
            )
        }
        let outcome = try order(.change(changes, revision: revision, capacity: .max))
        if isAnnounced, let hint = TimerHint(outcome.dueSoon, of: Self.uid) {
            try handle(.timers(.hint(hint)))
        }
    }

    /// Claims the due timers directly in the store, without telling the machine.
    mutating func claim(as session: SessionID) throws {
        try order(
            .claim(TimerClaim(by: session, revision: revision, nonce: ClaimNonce(1), limit: 99))
        )
    }

    @discardableResult
    mutating func order(_ action: TimerOrder.Action) throws -> TimerOutcome {
        try store.execute(TimerOrder(action, of: Self.uid), at: clock)
    }

    /// Lets `time` pass, and wakes the machine at each alarm on the way.
    mutating func wait(_ time: Duration) throws {
        let end = elapsed + time
        while let next = alarm, next <= MonotonicInstant(sinceBoot: end) {
            alarm = nil
            elapsed = max(elapsed, MonotonicInstant(sinceBoot: .zero).duration(to: next))
            try handle(.timers(.deadlineReached))
        }
        elapsed = end
    }

    mutating func end(_ order: RunOrder, as state: RunState = .succeeded) throws {
        try handle(.ended([RunReport(order.grant, state, nil, .unexplained)]))
    }

    mutating func handle(_ event: DispatchMachine.Event) throws {
        let now = Moment(
            wall: clock.advanced(by: skew),
            monotonic: MonotonicInstant(sinceBoot: elapsed)
        )
        var events: [TimerEvent] = []
        for action in machine.handle(event, at: now) {
            switch action {
            case .start(let order): started.append(order)
            case .successor(_, let time): successors.append(time)
            case .finish(let run):
                events += try finish(
                    TimerEnd(run.completion(chance: 0), of: try #require(run.timer))
                )
            case .timers(let action): events += try perform(action)
            default: break
            }
        }
        for event in events { try handle(.timers(event)) }
    }

    /// Records `end` in the store, and returns the confirmation and any hint of timers due soon.
    private mutating func finish(_ end: TimerEnd) throws -> [TimerEvent] {
        let hint = TimerHint(try order(.finish([end])).dueSoon, of: Self.uid)
        guard confirmsEnds else { return [] }
        return [.recorded(Self.uid, runs: [end.completion.run])]
            + [hint].compactMap { $0.map(TimerEvent.hint) }
    }

    private mutating func perform(_ action: TimerAction) throws -> [TimerEvent] {
        switch action {
        case .wake(let time): alarm = time
        case .kill(let order): killed.append(order.run)
        case .close(_, let end): return try finish(end)
        case .readSummary:
            summaries += 1
            return [.summary(store.timerSummary(at: clock))]
        case .claim(let job, let claim):
            claims += 1
            let outcome = try order(.claim(claim))
            return [
                // The store has carried out the claim even if its answer is lost.
                exchange(&losesAnswer, with: false)
                    ? .failed(job, isUnknown: true) : .claimed(job, outcome, definition)
            ]
        case .audit(let job, let through):
            var running = RunningTimers()
            running.add(timers(.running), through: through)
            running.liveSessions = Set(store.sessions.filter(\.isLive).map(\.id))
            return [.audited(job, running)]
        }
        return []
    }
}
