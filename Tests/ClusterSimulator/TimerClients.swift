// A job with timers, applications that set and cancel them, and the checks of what becomes of them.

internal import StoreFixtures
internal import LockLease
internal import Manifests
internal import PeerNode
internal import Runner
internal import Vocabulary

/// Sets timers, and replaces or cancels them right at their time.
///
/// Violations are reported under these rules:
/// - T1: No round of a timer starts more often than the job's retries allow.
/// - T2: A timer whose cancel was confirmed never starts.
/// - T3: Every acknowledged timer is kept and comes to an end, and is done only after a start.
/// - T4: A claim has a higher fence than the last, and is not early.
/// - T5: A pool's rate and limit hold, and its places are freed.
/// - T6: A group's limit and order hold.
final class TimerClients {
    private static let name = "job-timers"
    private static let pool = ObjectKey(tenant: "t", kind: .pool, name: "shop")
    private static let poolLimit = 6
    private static let startsPerSecond = 5

    unowned let world: World
    private let uid: UID
    private let spec: JobSpec
    private var count = 0
    /// The timers for which the store has answered a change, and those it confirmed as cancelled.
    private var acknowledged: Set<TimerKey> = []
    private var cancelled: Set<TimerKey> = []
    /// How often a task has begun for each round of each timer.
    private(set) var starts: [TimerKey: [String: Int]] = [:]
    private var fences: [TimerKey: FencingToken] = [:]
    private var claimTimes: [Int64] = []
    /// The timers of groups that the store has accepted and never claimed, oldest first.
    private var unclaimed: [TimerKey] = []

    init(_ world: World) {
        self.world = world
        uid = UID(Digest(high: StableHash.of(Self.name), low: world.chance.next()).description)
        var behaviour = TaskBehaviour()
        behaviour.longest = world.pick([300, 8_000])
        behaviour.failsInPercent = world.pick([0, 20])
        var spec = JobSpec(task: .shell(ShellTask(command: behaviour.command)))
        spec.timers = TimerSpec()
        spec.timers?.groupLimit = world.pick([nil, 1, 2])
        spec.retries.limit = world.pick([0, 1])
        spec.flow.pool = world.happens(50) ? Self.pool.name : nil
        self.spec = spec
        let rate = PoolLimit.write(rate: StartRate("\(Self.startsPerSecond)/s"), for: Self.pool)
        try? world.store.model.post(
            [PoolLimit.write(Self.poolLimit, for: Self.pool), rate],
            at: world.storeClock
        )
        world.master?.create(try? JobGraph([Self.name: (uid, Job(spec: spec))]))
        keepBusy()
    }

    private func keepBusy() {
        world.after(world.draw(100...Int64.seconds(60)), "timers") { [unowned self] in
            guard !world.evidence.isHealing else { return }
            for _ in 0..<world.draw(1...8) { setTimer() }
            keepBusy()
        }
    }

    private func setTimer() {
        count += 1
        let key = TimerKey("timer-\(count)")
        let delay = world.pick([0, 50, 2_000, 30_000] as [Int64])
        var setting = TimerSetting(.after(.milliseconds(delay)), requestToken: world.chance.next())
        if spec.timers?.groupLimit != nil {
            setting.data.group = world.pick([nil, TimerKey("a"), TimerKey("b")])
        }
        send(.set(setting), key)
        var replacement = TimerSetting(
            .after(.milliseconds(world.draw(0...100))),
            requestToken: world.chance.next()
        )
        replacement.replaces = true
        replacement.data.group = setting.data.group
        // A follow-up is sent within about 20 ms of the due time, so that it races with the claim.
        let followUps: [TimerChange.Request?] = [nil, .cancel, .cancel, .set(replacement)]
        guard let request = world.pick(followUps) else { return }
        world.after(max(0, delay + world.draw(-20...20)), "timers") { [unowned self] in
            send(request, key)
        }
    }

    /// Sends a change until it is answered, three times at most.
    private func send(_ request: TimerChange.Request, _ key: TimerKey, tries: Int = 3) {
        let wasWaiting = timer(key)?.state == .waiting
        var outcome: TimerOutcome?
        let work = { [unowned self] () throws(StoreError) in
            let job = world.store.model.object(ObjectKey(tenant: "t", kind: .job, name: Self.name))
            let change = TimerOrder.Action.change(
                [TimerChange(request, key)],
                revision: job?.revision ?? .zero,
                capacity: .max
            )
            outcome = try world.store.model.execute(
                TimerOrder(change, of: uid),
                at: world.storeClock
            )
            if [.created, .replaced].contains(outcome?.responses.first?.result) {
                // A replaced timer goes to the end of the order of acceptance.
                unclaimed = unclaimed.filter { $0 != key } + [key]
            }
        }
        world.send(.work(isWriting: true, work), from: World.masterIndex) { [unowned self] reply in
            guard case .done = reply, let outcome, let answer = outcome.responses.first else {
                if tries > 1 { send(request, key, tries: tries - 1) }
                return
            }
            world.logLine("\(key): \(answer.result)")
            // This deliberate bug trusts the state from before the request, which T2 must detect.
            let isMistaken =
                world.mutant == .cancelByEarlierLook && request == .cancel && wasWaiting
            if answer.result == .cancelled || isMistaken { cancelled.insert(key) }
            acknowledged.insert(key)
            world.announceTimers(outcome, of: uid, from: nil)
        }
    }

    private func timer(_ key: TimerKey) -> TimerRecord? {
        let id = TimerID(key, of: uid)
        return world.store.model.timers(.withHash(id.keyHash)).first { $0.id == id }
    }

    // MARK: Checks

    private func report(_ rule: String, _ key: TimerKey, _ text: String) {
        world.evidence.report(rule, at: world.now, key.text, text)
    }

    /// Checks the timers among `grants`, which the store has just made.
    ///
    /// The checks of time and rate are skipped if the fault `storeClock` makes that clock wrong.
    func claimed(_ grants: [Grant]) {
        for grant in grants {
            guard let key = grant.cause.timer else { continue }
            if grant.fence <= fences[key, default: FencingToken(0)] {
                report("T4", key, "its fence has not grown")
            }
            if grant.key.scheduledTime > world.storeClock, !world.setup.has(.storeClock) {
                report("T4", key, "it was claimed before its time")
            }
            fences[key] = grant.fence
            checkGroup(of: key)
            guard spec.flow.pool != nil else { continue }
            claimTimes = (claimTimes + [world.now]).filter { $0 > world.now - 1_000 }
            if claimTimes.count > Self.startsPerSecond, !world.setup.has(.storeClock) {
                report("T5", key, "it was claimed beyond its pool's rate")
            }
            if world.store.model.timers(.page(uid, .running, after: nil, limit: .max)).count
                > Self.poolLimit
            {
                report("T5", key, "it was claimed beyond its pool's limit")
            }
        }
    }

    private func checkGroup(of key: TimerKey) {
        guard let own = timer(key), let group = own.group, let limit = spec.timers?.groupLimit
        else { return }
        let all = world.store.model.timers(.all(after: nil, limit: .max))
        let others = all.filter { $0.group == group && $0.id != own.id }
        // Under a limit of one, a timer that waits for its next attempt keeps its place.
        let holders = others.count { other in
            let keepsPlace = limit == 1 && other.state == .waiting && other.hasStarted
            return other.state == .running || keepsPlace
        }
        if holders >= limit { report("T6", key, "it was claimed beyond its group's limit") }
        // A first claim must follow the due times, and for equal ones the order of acceptance.
        guard let place = unclaimed.firstIndex(of: key) else { return }
        let isOvertaking = others.contains { other in
            guard other.state == .waiting, other.started == 0,
                let index = unclaimed.firstIndex(of: other.id.key)
            else { return false }
            return (other.plan.due, index) < (own.plan.due, place)
        }
        if isOvertaking, own.started == 1 { report("T6", key, "it has overtaken one of its group") }
        unclaimed.remove(at: place)
    }

    /// A task has begun.
    func started(_ grant: Grant, of key: TimerKey) {
        let round = grant.inputs[InputName.round] ?? "1"
        starts[key, default: [:]][round, default: 0] += 1
        let startCount = starts[key]?[round] ?? 0
        if startCount > 1 + spec.retries.limit {
            report("T1", key, "it has started more often than its job allows")
        }
    }

    /// All faults ended a while ago.
    func finish() {
        for key in cancelled.sorted() where starts[key] != nil {
            report("T2", key, "its cancel was in time, and it has started")
        }
        for key in acknowledged.sorted() {
            let state = timer(key)?.state
            let isDoneWithoutStart = state == .done && starts[key] == nil
            if state == nil || state == .waiting || state == .running || isDoneWithoutStart {
                report(
                    "T3",
                    key,
                    "it is \(state?.rawValue ?? "gone"), after \(starts[key]?.count ?? 0) rounds"
                )
            }
        }
        if world.store.model.ledger[TimerUsage.key(pool: Self.pool)] != nil {
            report("T5", TimerKey(Self.name), "a place of its pool is still taken")
        }
    }
}

extension World {
    /// Announces the timers that `outcome` has left due soon; some announcements are lost.
    func announceTimers(_ outcome: TimerOutcome, of job: UID, from sender: Int?) {
        guard let hint = TimerHint(outcome.dueSoon, of: job) else { return }
        for node in nodes where node.isUp {
            carry(from: sender ?? node.index, to: node, "hint") { [unowned node] in
                node.handle(.timers(.hint(hint)))
            }
        }
    }
}
