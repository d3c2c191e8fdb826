internal import API
internal import CronEval
internal import LockLease
internal import MemberAPI
internal import Messages
internal import Operations
internal import Vocabulary

/// Finds open runs that have caused later runs to be skipped, or whose Pod no node is watching.
struct BlockingRuns: Sendable {
    /// How many of the job's skipped times are read to find one that the open run caused.
    ///
    /// A few are enough, since nearly all skips during a run are caused by that run.
    private static let skipLimit = 10

    let master: MasterContext

    /// The entries for the blocking runs among `running`, longest running first.
    func entries(among running: [RunRecord]) async throws -> [CurrentIncidents.Entry] {
        let now = master.clock.now
        var entries: [CurrentIncidents.Entry] = []
        var jobs: Set<UID> = []
        // Consider one run per job: an unwatched one, or else the oldest, which is listed last.
        for run in running.filter(\.isUnwatched) + running.reversed()
        where jobs.insert(run.key.job).inserted {
            if !run.isUnwatched, try await !isBlocking(run, at: now) { continue }
            let what =
                run.isUnwatched
                ? Reasons.endings.podUnwatched()
                : Reasons.health.jobBlocked(run.claimedAt, run.node)
            let hint = run.isUnwatched ? "rota doctor" : "rota run kill \(run.id)"
            var view = AttentionView(.blocking, job: run.name.name, what, hint: hint)
            view.run = run.id
            entries.append(
                .init(run.topic(run.isUnwatched ? .lost : .notStarted), view, since: run.claimedAt)
            )
        }
        return entries
    }

    private func isBlocking(_ run: RunRecord, at now: Instant) async throws -> Bool {
        guard let record = try await master.replica.object(run.name), !record.isDeleted,
            record.uid == run.key.job, let job = record.validJob,
            job.spec.overlap == .forbid, job.pause(at: now) == nil
        else { return false }
        // Most runs end before the next one is due, so that the store need not be asked.
        let start = run.claimedAt + (job.spec.flow.cooldown ?? .zero)
        let next = try await master.schedules.schedule(of: record, job)?.next(after: start)
        guard let next, next <= now else { return false }
        let skips = try await master.store.skips(
            of: record.uid,
            from: run.claimedAt,
            through: now,
            limit: Self.skipLimit
        )
        return skips.contains { $0.reason == .overlap }
    }
}
