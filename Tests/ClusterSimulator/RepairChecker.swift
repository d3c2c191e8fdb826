// The rules of a chain that people repair, from its runs and their orders alone.

internal import StoreFixtures
internal import LockLease
internal import Manifests
internal import Vocabulary

/// Tracks attempts independently, and never reads the store's steps.
///
/// The rules R1 to R5 are listed in `contributing/simulation.md`.
struct RepairChecker {
    /// One job at one instant.
    private struct Step: Hashable {
        let job: String
        let instant: Instant
    }

    private struct Attempt {
        let record: RunRecord
        /// When it was claimed or marked.
        let at: Int64
    }

    /// The last attempt at each part of a step.
    private struct LastAttempts {
        let states: [RunState]
        let newest: Attempt
        let endedAt: Int64

        var hasSucceeded: Bool { states.allSatisfy { $0 == .succeeded } }
    }

    /// The scheduled times whose whole chain was killed.
    var killed: Set<Instant> = []
    /// How many orders have changed something.
    var repairs = 0
    /// When the late success of a lost run has taken the place of its repetition.
    var lateSuccesses: [RunID: Int64] = [:]
    private unowned let world: World
    private var attempts: [Step: [Attempt]] = [:]
    /// When a next attempt was last ordered.
    private var orders: [Step: Int64] = [:]
    /// For each backfilled instant, the last one that must have left the chain before it begins.
    private var backfills: [Instant: Instant] = [:]
    private var lastClaim: Int64 = 0

    init(_ world: World) { self.world = world }

    mutating func ordered(_ job: String, _ instant: Instant) {
        orders[Step(job: job, instant: instant)] = world.now
    }

    mutating func backfilled(_ instants: [Instant], isParallel: Bool) {
        let lastAhead = isParallel ? .startOfTime : world.storeClock
        for instant in instants { backfills[instant] = lastAhead }
    }

    mutating func marked(_ record: RunRecord) {
        let step = Step(job: record.name.name, instant: record.key.scheduledTime)
        attempts[step, default: []].append(Attempt(record: record, at: world.now))
    }

    private func report(_ rule: String, _ step: Step, _ text: String) {
        // A store that was rolled back has lost steps, and reports that by other means.
        guard world.evidence.rollbacks == 0 else { return }
        world.evidence.report(rule, at: world.now, step.job, "at \(step.instant) \(text)")
    }

    private func lastAttempts(_ step: Step) -> LastAttempts? {
        guard let all = attempts[step], let newest = all.last else { return nil }
        // An outcome that was marked replaces all earlier attempts, of every shard.
        guard !newest.record.values.isMarkedOutcome else {
            return LastAttempts(states: [newest.record.state], newest: newest, endedAt: newest.at)
        }
        // Keep the last claim of each shard. A late success counts instead of the recorded state.
        let claims = all.compactMap { world.inspector.claimed[$0.record.id] }
        let last = Dictionary(claims.map { ($0.record.key.shard.index, $0) }) { $1 }.values
        return LastAttempts(
            states: last.map { lateSuccesses[$0.record.id] == nil ? $0.state : .succeeded },
            newest: newest,
            endedAt: last.map { lateSuccesses[$0.record.id] ?? $0.closedAt ?? world.now }.max() ?? 0
        )
    }

    /// What runs in the chain, and what waits for a node.
    private func work(in graph: JobGraph) -> (open: [Step], waiting: [PendingStart]) {
        let model = world.store.model
        let open = model.openRuns.map { Step(job: $0.name.name, instant: $0.key.scheduledTime) }
        return (
            open.filter { graph.members[$0.job] != nil },
            model.waiting.filter { graph.members[$0.name.name] != nil }
        )
    }

    // MARK: At each claim (R1, R2, R3)

    mutating func claimed(_ run: RunRecord, in graph: JobGraph, isSerial: Bool) {
        guard let job = graph.members[run.name.name]?.job else { return }
        let step = Step(job: run.name.name, instant: run.key.scheduledTime)
        guard attempts[step]?.contains(where: { $0.record.id == run.id }) != true else { return }
        let (open, waiting) = work(in: graph)
        if run.cause == .after {
            let busy =
                open + waiting.map { Step(job: $0.name.name, instant: $0.key.scheduledTime) }
            for (need, end) in job.spec.flow.after.sorted(by: { $0.key < $1.key }) {
                check(run, at: step, after: need, end, busy: Set(busy))
            }
        }
        let ofBackfill = run.cause.isBackfill ? backfills[step.instant] : nil
        // Scheduled times up to this one must have left the chain: all of them in a serial chain,
        // and none for a run that is not of a serial backfill.
        let lastAhead = isSerial ? .endOfTime : ofBackfill ?? .startOfTime
        // A time whose first job still waits has not entered the chain yet.
        let midway = waiting.filter { $0.name.name != Repairing.first }.map(\.key.scheduledTime)
        // Count only the open runs seen so far. Others that the same claim has granted are checked
        // when their turn comes.
        let earlier = open.filter { open in
            attempts[open]?.contains { world.inspector.claimed[$0.record.id]?.state == .open }
                == true
        }
        let takesTurns = lastAhead > .startOfTime
        // A run that takes turns must also wait for every time of a serial backfill.
        let ahead = (earlier.map(\.instant) + midway).filter { other in
            let isOfSerialBackfill = backfills[other, default: .startOfTime] > .startOfTime
            return other <= lastAhead || (takesTurns && isOfSerialBackfill)
        }
        if let other = ahead.first(where: { $0 != step.instant }) {
            report("R2", step, "it begins while \(other) is in the chain")
        }
        // A retry continues an existing scheduled time, so it must never be a first attempt.
        if case .manual = run.cause, run.key.attempt == 1, step.job == Repairing.first {
            report("R3", step, "a retry has an instant of its own")
        }
        attempts[step, default: []].append(Attempt(record: run, at: world.now))
        lastClaim = world.now
    }

    /// A follower begins after the last attempt of its `need`, and with that attempt's result.
    private func check(
        _ run: RunRecord,
        at step: Step,
        after need: String,
        _ end: RequiredOutcome,
        busy: Set<Step>
    ) {
        let before = Step(job: need, instant: step.instant)
        if busy.contains(before) { report("R1", step, "it begins while \(need) goes on") }
        guard end == .succeeded else { return }
        guard let last = lastAttempts(before), last.hasSucceeded else {
            return report("R1", step, "it begins although \(need) has not succeeded")
        }
        // An approval sets no result, and a result that is missing fails the run by name.
        if let given = run.values.inputs[InputName.result(Repairing.stamp, of: need)],
            last.states.count == 1, given != last.newest.record.id.text
        {
            report("R1", step, "it is given the result of a former attempt of \(need)")
        }
    }

    // MARK: When all is over (R3, R4, R5)

    func finish(_ graph: JobGraph) {
        let (open, waiting) = work(in: graph)
        let busy = Set(open.map(\.instant) + waiting.map(\.key.scheduledTime))
        // Report a start that has been due for three minutes in which nothing was claimed. With
        // `.narrow`, nodes take few runs at a time, so a long wait is no violation.
        if let pendingStart = waiting.first, open.isEmpty, world.now - lastClaim > .minutes(3),
            pendingStart.notBefore.duration(to: world.instant(world.now)) > .seconds(180),
            !world.setup.has(.narrow)
        {
            let step = Step(job: pendingStart.name.name, instant: pendingStart.key.scheduledTime)
            report("R5", step, "it still waits in an idle chain")
        }
        let instants = Set(attempts.keys.map(\.instant)).union(backfills.keys)
        for instant in instants.subtracting(busy).subtracting(killed).sorted() {
            for name in graph.order { finish(Step(job: name, instant: instant), in: graph) }
        }
    }

    /// Checks that the step's backfill and retry have run (R3), and that it ran after its needs
    /// (R4).
    private func finish(_ step: Step, in graph: JobGraph) {
        guard let (uid, job) = graph.members[step.job] else { return }
        // `began` is when this step last began, and `since` when the last of its needs ended.
        let began = attempts[step]?.last?.at ?? .min
        if backfills[step.instant] != nil, step.job == Repairing.first, began == .min {
            report("R3", step, "its backfill has not run")
        }
        let ends = job.spec.flow.after.keys.map {
            lastAttempts(Step(job: $0, instant: step.instant))
        }
        let since = ends.compactMap { $0?.endedAt }.max() ?? .min
        // An ordered retry must have begun, unless an earlier step ran again or a pause intervened.
        if let order = orders[step], began < order, since < order, !mayBePaused(uid, since: order),
            !isReopened(step, since: order, in: graph)
        {
            report("R3", step, "its retry has not run")
        }
        let isMet = !ends.isEmpty && ends.allSatisfy { $0?.hasSucceeded == true }
        // The success of an earlier job no longer counts if a pause has since skipped that job.
        let mayBeStale = graph.order.prefix { $0 != step.job }.contains { name in
            let last = attempts[Step(job: name, instant: step.instant)]?.last?.at ?? 0
            guard let uid = graph.members[name]?.uid else { return false }
            // The manual says that a chain may stop at a job whose `after` is changed meanwhile.
            let isRetied =
                name == Repairing.looseTie.job
                && world.inspector.edits[uid]?.contains {
                    (last...max(last, since)).contains($0.committedAt)
                } == true
            return isRetied || mayBePaused(uid, since: last, until: since)
        }
        // Report a step that last began before its needs succeeded, unless something explains it.
        guard isMet, began < since, !mayBeStale, !mayBePaused(uid, since: since),
            !isReopened(step, since: since, in: graph), !isEverTied(step.job, uid)
        else { return }
        report("R4", step, "it has not run after the last attempt of those before it")
    }

    /// Whether a pause of the job may have been in its way between `start` and `end`, or now.
    private func mayBePaused(_ uid: UID, since start: Int64, until end: Int64? = nil) -> Bool {
        let span = start - .minutes(3)...max(start, end ?? world.now) + .minutes(3)
        return (world.inspector.edits[uid] ?? []).contains { edit in
            edit.job?.pause != nil
                && (span.contains(edit.committedAt) || world.setup.hasWrongClocks)
        }
    }

    /// Whether a job earlier in the chain was ordered to run again, or has run, after `time`.
    private func isReopened(_ step: Step, since time: Int64, in graph: JobGraph) -> Bool {
        graph.order.prefix { $0 != step.job }.contains { name in
            let before = Step(job: name, instant: step.instant)
            let orderedAt = orders[before] ?? .min
            let attemptedAt = attempts[before]?.last?.at ?? .min
            return orderedAt > time || attemptedAt > time
        }
    }

    /// Whether the job ever had the `after` entry that edits add and remove.
    ///
    /// If so, it may have waited for a job that did not succeed.
    private func isEverTied(_ name: String, _ uid: UID) -> Bool {
        let (job, need) = Repairing.looseTie
        let edits = world.inspector.edits[uid] ?? []
        return name == job && edits.contains { $0.job?.spec.flow.after[need] != nil }
    }
}

extension Setup {
    /// Whether a pause may last longer than it says.
    fileprivate var hasWrongClocks: Bool {
        has(.storeClock) || has(.wildClock) || has(.masterClock)
    }
}
