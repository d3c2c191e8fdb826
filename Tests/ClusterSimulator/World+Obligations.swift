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
    /// The overdue work, by the product's rules: that of open runs, and unexcused waiting work.
    var obligations: [Obligation] {
        let cutoff = storeClock - Timings().obligationDelay
        let open = store.model.openRuns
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
        let jobs = (graph?.members.keys.sorted() ?? []).compactMap { master?.key($0) }
        let waiting = snapshots(of: jobs, withSchedules: true).flatMap {
            $0.obligations(by: cutoff)
        }
        return waiting.filter { !$0.isExcused } + ofRuns
    }

    /// The jobs that have timers, each with its problem.
    var timerSnapshots: [JobSnapshot] {
        store.model.timerSummary(at: storeClock).jobs.sorted { $0.key < $1.key }.compactMap {
            uid,
            timers in
            guard let key = timers.name, let job = job(key)?.job else { return nil }
            var snapshot = JobSnapshot(key, uid: uid, job, at: storeClock)
            snapshot.timers = TimerIncident(timers, of: job, at: storeClock)
            return snapshot
        }
    }

    /// What decides whether the work of the jobs `keys` can start, as `WaitReader` reads it.
    func waits(of keys: [ObjectKey]) -> [JobWaits] {
        let known = keys.compactMap { key in job(key).map { (key: key, uid: $0.uid, job: $0.job) } }
        let dryRun = store.model.dryRunClaims(
            ClaimQuery(jobs: Set(known.map(\.uid))),
            at: storeClock
        )
        var nodes = NodeFacts(gossipMembers)
        nodes.hasSeveralTenants = false
        let open = Dictionary(grouping: store.model.openRuns, by: \.node)
        for node in self.nodes {
            nodes.holders[node.name] = open[node.name, default: []].map(NodeFacts.Holder.init)
        }
        return known.compactMap { key, uid, job in
            dryRun.jobs[uid].map {
                JobWaits(of: key, uid: uid, job, store: $0, nodes: nodes, at: storeClock)
            }
        }
    }

    /// The jobs `keys` as `JobScan` finds them.
    func snapshots(of keys: [ObjectKey], withSchedules: Bool = false) -> [JobSnapshot] {
        waits(of: keys).map { waits in
            var snapshot = JobSnapshot(waits.name, uid: waits.uid, waits.job, at: storeClock)
            snapshot.record(waits.placement, among: waits.nodes.members)
            snapshot.record(waits, with: withSchedules ? unclaimedTime(of: waits) : [])
            return snapshot
        }
    }

    /// The job's first scheduled time that is neither run nor skipped, if it has a schedule.
    func unclaimedTime(of waits: JobWaits) -> [Diagnosis.Work] {
        let spec = waits.job.spec
        let schedule = spec.schedule.flatMap {
            try? Schedule(
                parsing: $0,
                zone: spec.timeZone,
                in: SimulatedNode.zones,
                seed: waits.uid.text
            )
        }
        return schedule?.next(after: waits.store.cursor).map { [.scheduledTime($0)] } ?? []
    }
}
