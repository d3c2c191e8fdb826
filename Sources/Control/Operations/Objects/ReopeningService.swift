// Undoes what a clock that was ahead has done to a job's future.

package import Vocabulary
internal import Gossip
internal import LockLease
internal import Manifests

/// Lets the scheduled times and pending starts of a job run that a wrong clock has put off.
package struct ReopeningService: OperationService {
    /// The most skips that are examined; the times of later ones stay decided.
    private static let skipLimit = 10_000

    package let editor: Editor

    package init(editor: Editor) { self.editor = editor }

    /// Reopens the job's future times that have provably not run, and makes its starts due that
    /// were queued for a time too far ahead.
    ///
    /// The caller vouches for the clock. A time that has run, or may have, stays decided.
    ///
    /// - Returns: The updated job, unchanged if nothing is ahead of the clock.
    /// - Throws: If the job does not exist, the precondition fails, or a member is too old.
    package func reopen(
        _ name: String,
        expecting expectation: ObjectExpectation = .anything,
        as caller: Caller,
        _ intent: Intent = .once
    ) async throws(Problem) -> ObjectRecord {
        try caller.require(.editJob)
        return try await editor.retryingConflicts(expectation) {
            let (record, job) = try await editor.job(name, tenant: caller.tenant)
            try expectation.check(record)
            guard case .change(let id) = intent else { return record }
            let now = clock.now
            try await makeStartsDue(of: record, job.spec, at: now, as: caller)
            guard let cursor = try await store.cursors(of: [record.uid])[record.uid],
                job.decided(by: cursor, aheadOf: now) != nil
            else { return record }
            try editor.requireSupport(for: .reopenedTimes)
            let plan = cursor > now ? try await plan(for: record, from: cursor, at: now) : nil
            var reopened = job.withoutEdits(after: now)
            reopened.decidedAhead += plan?.decided ?? []
            var edit = Editor.put(reopened, over: record)
            edit.reopening = plan
            let trail = EditTrail(by: caller.source, at: now).writes(for: edit, replacing: record)
            let batch = try await editor.commit([edit], id: id, as: caller, posting: trail)
            return batch.records.first ?? record
        }
    }

    private func plan(
        for job: ObjectRecord,
        from cursor: Instant,
        at now: Instant
    ) async throws -> Reopening {
        let skips = try await store.skips(
            of: job.uid,
            from: now,
            through: cursor,
            limit: Self.skipLimit
        )
        // A `history` skip proves nothing, since the time may have run before the restore.
        var unrun = skips.filter { $0.reason != .history }.map {
            TimeRange(after: $0.from, through: $0.through)
        }
        if job.createdAt > now { unrun.append(TimeRange(after: now, through: job.createdAt)) }
        var taken = try await store.waitingTriggers(of: job.uid).map(\.key)
        var page = RunFilter.matching(job: job.uid, limit: 1_000)
        page.from = unrun.map(\.after).min() ?? now
        while case let runs = try await store.runs(page), let last = runs.last {
            taken += runs.map(\.key)
            page.before = last.id
        }
        // Only a backfill can have run a time that the schedule has skipped.
        let backfilled = try await BackfillService(editor: editor).backfilledRanges(of: job).map(
            \.scheduledTimes
        )
        unrun.removeAll { range in
            backfilled.contains { $0.lowerBound <= range.through && range.after < $0.upperBound }
        }
        return Reopening(from: cursor, unrun: unrun, taken: taken.map(\.scheduledTime), at: now)
    }

    private func makeStartsDue(
        of job: ObjectRecord,
        _ spec: JobSpec,
        at now: Instant,
        as caller: Caller
    ) async throws(StoreError) {
        let starts = try await store.waitingTriggers(of: job.uid).filter {
            $0.isAhead(of: now, spec)
        }
        for chunk in starts.slices(ofAtMost: 50) {
            let entry = audit("job.reopen", job.key.name, by: caller, diff: [])
            _ = try await store.applyFlowOrder(
                .makeDue(job.uid, Set(chunk.map(\.id))),
                posting: entry
            )
        }
        if !starts.isEmpty { await fleet.announceStarts() }
    }
}

extension Job {
    /// The time up to which the job's schedule is decided, if that is far ahead of `now`.
    package func decided(by cursor: Instant, aheadOf now: Instant) -> Instant? {
        let end = max(cursor, eras.last?.until ?? cursor)
        return end.isAhead(of: now) ? end : nil
    }

    /// The job as if the edits that are dated after `now` had been made at that time.
    fileprivate func withoutEdits(after now: Instant) -> Job {
        var job = self
        job.eras = eras.filter { $0.until <= now }
        if var next = eras.first(where: { $0.until > now }), job.eras.last?.until != now {
            next.until = now
            job.eras.append(next)
        }
        job.pause?.since = min(now, pause?.since ?? now)
        return job
    }
}

extension Trigger {
    /// Whether the start is due later than its job, which has `spec`, can have asked for.
    package func isAhead(of now: Instant, _ spec: JobSpec) -> Bool {
        var delay = spec.flow.cooldown ?? .zero
        if cause == .after { delay += spec.flow.within }
        if key.attempt > 1 {
            // A server or a handler may ask for any delay.
            guard spec.task.kind != .http, spec.task.kind != .worker else { return false }
            delay += spec.retries.backoffLimit
        }
        return notBefore.isAhead(of: now + delay)
    }
}
