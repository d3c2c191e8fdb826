// What `ScanReader` and `ObligationFinder` read, from the model of the store.

internal import StoreFixtures
internal import Notifier
internal import CronEval
internal import Gossip
internal import LockLease
internal import Verdicts
internal import Vocabulary
import Manifests

extension World {
    /// What is past its time and not excused, by the product's rules.
    var obligations: [Obligation] {
        let cutoff = storeClock - Timings().obligationDelay
        let open = store.model.openRuns
        let starts = store.model.triggerOutlook(perJob: 1, at: storeClock).due
            .filter { $0.notBefore <= cutoff }.compactMap { dueStart($0, among: open) }
        let living = Set(store.model.sessions.filter { $0.isLive && !$0.isGone }.map(\.id))
        let ofRuns = open.filter { $0.claimedAt <= cutoff }.compactMap { run in
            job(run.name).flatMap {
                Obligation(
                    ofOpen: run,
                    $0.job.spec,
                    editedAt: .epoch,
                    isOrphaned: !living.contains(run.session),
                    by: cutoff
                )
            }
        }
        return (starts + unclaimedTimes(by: cutoff)).map {
            $0.obligation(among: gossipMembers, by: cutoff)
        }.filter { !$0.isExcused } + ofRuns
    }

    /// The jobs that have timers, each with its trouble.
    var timerSnapshots: [JobSnapshot] {
        store.model.timerSummary(at: storeClock).jobs.sorted { $0.key < $1.key }.compactMap {
            uid,
            timers in
            guard let key = timers.name, let job = job(key)?.job else { return nil }
            var snapshot = JobSnapshot(
                key,
                uid: uid,
                job,
                unclaimed: nil,
                starts: [],
                at: storeClock
            )
            snapshot.timers = TimerIncident(timers, of: job, at: storeClock)
            return snapshot
        }
    }

    private func dueStart(_ trigger: Trigger, among open: [RunRecord]) -> DueStart? {
        guard let (uid, job) = job(trigger.name) else { return nil }
        var start = DueStart(trigger.key, trigger.cause, of: trigger.name, job.spec)
        if let pool = job.spec.flow.pool, poolUse >= Self.poolLimit {
            start.blocker = .fullPool(pool, limit: Self.poolLimit)
        }
        start.isJobRunning = open.contains { $0.key.job == uid }
        start.hasWaitingShards = store.model.waiting.contains {
            $0.key.job == uid && $0.cause.isShard
        }
        return start
    }

    private func unclaimedTimes(by cutoff: Instant) -> [DueStart] {
        (graph?.members ?? [:]).sorted { $0.key < $1.key }.compactMap { name, member in
            let spec = member.job.spec
            guard let key = master?.key(name), let text = spec.schedule,
                let cursor = store.model.cursor(of: member.uid),
                let schedule = try? Schedule(
                    parsing: text,
                    zone: spec.timeZone,
                    in: SimulatedNode.zones,
                    seed: member.uid.text
                ),
                let time = schedule.next(after: cursor), time <= cutoff
            else { return nil }
            return DueStart(RunKey(job: member.uid, scheduledTime: time), nil, of: key, spec)
        }
    }
}
