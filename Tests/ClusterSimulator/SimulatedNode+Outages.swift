// Simulates how `RunManager` applies `OutageRule`, and checks that no task is ended without need.
//
// I24 and I26 are invariants, which `contributing/simulation.md` lists.

internal import StoreFixtures
internal import LockLease
internal import PeerNode
internal import Runner
internal import Vocabulary
import Manifests

extension SimulatedNode {
    /// Lets the tasks of `session` run until `until`, and applies the outage rule from then on.
    func rely(on session: SessionID?, until: MonotonicInstant?) {
        runnerTrust = nil
        guard let session, let until, world.mutant != .outageEndsNone else { return }
        let term = Duration.milliseconds(world.setup.term)
        let trust = SessionTrust(session: session, until: until, term: term)
        runnerTrust = trust
        checkOutage(trust, OutageRule(trust, at: wall, monotonic), in: delay(until: until))
    }

    /// Answers the dispatcher's survey with the job definitions and, if needed, the jobs that run.
    func fill(in question: JobSurvey) {
        var survey = question
        survey.definitions = known
        guard !survey.upstream.isEmpty else {
            return world.after(0, on: self, "survey") { [unowned self] in handle(.surveyed(survey))
            }
        }
        ask(.runs(world.store.model.openRuns.map(\.id))) { [unowned self] reply in
            guard case .runs(let open) = reply else { return }
            survey.running = Set(open.map(\.key.job))
            handle(.surveyed(survey))
        }
    }

    /// Runs `work` after `delay`, and after the events that have waited during a stall.
    func afterWaitingExits(_ delay: Int64, _ tag: StaticString, _ work: @escaping () -> Void) {
        world.after(delay, on: self, tag) { [unowned self] in
            if world.mutant == .deadlineBeforeExit {
                work()
            } else {
                world.after(0, on: self, tag, work)
            }
        }
    }

    /// After `delay` and then every 250 ms, ends the tasks of `trust` that have no time left.
    private func checkOutage(_ trust: SessionTrust, _ rule: OutageRule, in delay: Int64) {
        afterWaitingExits(delay, "outage") { [unowned self] in
            guard runnerTrust == trust, !runs.isEmpty else { return }
            for run in runs.keys.sorted() where runs[run]?.isOverdue == false {
                guard let order = runs[run]?.order, order.session == trust.session else { continue }
                let left = rule.timeLeft(for: order, atMost: .seconds(1), at: wall, monotonic)
                guard left == .zero || world.mutant == .outageEndsAll else { continue }
                checkNeed(toEnd: order)
                runs[run]?.isOverdue = true
                handle(.sessionLost(grace: trust.grace), for: run)
            }
            checkOutage(trust, rule, in: 250)
        }
    }

    /// Reports a task that is ended without need.
    ///
    /// I24 covers only the scheduled runs of jobs that were never edited, while clocks are about
    /// right.
    private func checkNeed(toEnd order: RunOrder) {
        let (spec, key) = (order.spec, order.grant.key)
        if world.plainFailover.contains(world.now) {
            world.evidence.report(
                "I26",
                at: world.now,
                order.name.name,
                "\(key) was ended in a plain failover"
            )
        }
        guard order.grant.cause == .schedule, world.inspector.edits[key.job]?.count == 1,
            world.setup.hasTrueClocks, world.evidence.rollbacks == 0,
            let cron = spec.schedule.flatMap({ SlowCron($0, zone: spec.timeZone) })
        else { return }
        // The next run counts as due soon within half a term (from TERM to KILL), plus 3 s for
        // the margin and the error of the clock.
        let soon = world.instant(world.now + world.setup.term / 2 + 3_000).unixMilliseconds
        let isDueSoon = !cron.due(after: key.scheduledTime.unixMilliseconds, through: soon).isEmpty
        // A start may be pending if the job had one at the last update, or there was no update.
        let mayWait = waitingStarts.map { $0[key.job] != nil } ?? true
        let isLimited = spec.overlap != .allow(limit: nil) || spec.flow.isSerial
        let mayOverlapNextRun = isLimited && (isDueSoon || mayWait)
        // Ending the task is justified if another run could begin in its place: a repetition, a
        // run of its pool, the job's next run, or a job that follows it.
        if spec.nodeLoss != .lost || spec.flow.pool != nil || mayOverlapNextRun { return }
        guard !startsAnotherJob(order.name.name, endingAs: .lost) else { return }
        let text = "\(key) was ended in an outage, though nothing could begin in its place"
        world.evidence.report("I24", at: world.now, order.name.name, text)
    }

    /// Whether a job downstream would start; a follower that does not start counts as skipped.
    private func startsAnotherJob(_ name: String, endingAs state: RunState) -> Bool {
        (world.graph?.members ?? [:]).contains { follower, member in
            guard let end = member.job.spec.flow.after[name] else { return false }
            return end.isMet(by: state) || startsAnotherJob(follower, endingAs: .skipped)
        }
    }
}

extension Setup {
    /// Whether all clocks of nodes and store stay within a second of the true time.
    var hasTrueClocks: Bool { ![Trouble.wildClock, .rate, .storeClock].contains(where: has) }
}
