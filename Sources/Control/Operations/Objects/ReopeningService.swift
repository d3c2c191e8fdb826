// Undoes what a clock that was ahead has done to a job's future.

package import Vocabulary
package import CronEval
internal import Gossip
internal import LockLease
internal import Manifests

/// Lets the scheduled times and pending starts of a job run that a wrong clock has put off.
package struct ReopeningService: OperationService {
    /// The most skips that are examined; the times of later ones stay decided.
    private static let skipLimit = 10_000
    private static let startsPerCommit = 50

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
    ) async throws -> ObjectRecord {
        try caller.require(.editJob)
        return try await editor.retryingConflicts(expectation) {
            let (record, job) = try await editor.job(name, tenant: caller.tenant)
            try expectation.check(record)
            guard case .change(let id) = intent else { return record }  // A dry run ends here.
            let now = clock.now
            try await makeStartsDue(of: record, job.spec, at: now, as: caller)
            try await repairCalendars(of: job, at: now, as: caller)
            guard let cursor = try await store.cursors(of: [record.uid])[record.uid],
                job.decided(by: cursor, aheadOf: now) != nil
            else { return record }
            // The cursor is moved back if it is ahead, and so are the dates of the job's edits.
            let plan = cursor > now ? try await plan(record, job, from: cursor, at: now) : nil
            var reopened = job.withoutEdits(after: now)
            reopened.decidedAhead += plan?.decided ?? []
            guard reopened != job || plan != nil else { return record }
            try editor.requireSupport(for: .reopenedTimes)
            var edit = Editor.put(reopened, over: record)
            edit.reopening = plan
            let trail = EditTrail(by: caller.source, at: now).writes(for: edit, replacing: record)
            let batch = try await editor.commit([edit], id: id, as: caller, posting: trail)
            return batch.records.first ?? record
        }
    }

    /// Returns `nil` if no time can be reopened.
    private func plan(
        _ record: ObjectRecord,
        _ job: Job,
        from cursor: Instant,
        at now: Instant
    ) async throws -> Reopening? {
        let limit = Self.skipLimit
        let skips = try await store.skips(of: record.uid, from: now, through: cursor, limit: limit)
        // A `history` skip proves nothing, since the time may have run before the restore.
        var unrun = skips.filter { $0.reason != .history }.map {
            TimeRange(after: $0.from, through: $0.through)
        }
        // An edit moves the cursor past the last scheduled time; nothing has run in between.
        let timeline = try await editor.timeline(of: record, job)
        let last = timeline.timeIgnoringCalendars(atOrBefore: cursor)
        if job.uncertainThrough.isNil(orAtMost: now) {
            unrun.append(TimeRange(after: max(now, last ?? now), through: cursor))
        }
        if record.createdAt > now { unrun.append(TimeRange(after: now, through: record.createdAt)) }
        let taken = try await takenTimes(of: record, since: unrun.map(\.after).min() ?? now)
        let plan = Reopening(from: cursor, unrun: unrun, taken: taken, at: now)
        return plan.open.isEmpty ? nil : plan
    }

    /// The times that a backfill or a mark has dealt with, or that have a run for another reason.
    private func takenTimes(of job: ObjectRecord, since: Instant) async throws -> [TimeRange] {
        var work = try await store.pendingStarts(of: job.uid).map { (key: $0.key, cause: $0.cause) }
        var marked: [Instant] = []
        var page = RunFilter.matching(job: job.uid, limit: 1_000)
        page.from = since
        while case let runs = try await store.runs(page), let last = runs.last {
            work += runs.map { (key: $0.key, cause: $0.cause) }
            marked += runs.filter(\.values.isMarkedOutcome).map(\.key.scheduledTime)
            page.before = last.id
        }
        // A manual or webhook start has a time of its own, so it uses up no scheduled time.
        let manual = work.filter { $0.cause.hasOwnTime && $0.key.attempt == 1 }
            .map(\.key.scheduledTime)
        let times = Set(work.map(\.key.scheduledTime)).subtracting(manual).union(marked)
        let backfilled = try await backfills.backfilledRanges(of: job)
        return (backfilled.map(\.scheduledTimes) + times.map { $0...$0 }).map {
            TimeRange(after: $0.lowerBound - .milliseconds(1), through: $0.upperBound)
        }
    }

    /// Lets the present definitions of the job's calendars apply from `now` on.
    private func repairCalendars(of job: Job, at now: Instant, as caller: Caller) async throws {
        for name in job.spec.rules.calendar?.names ?? [] {
            let key = ObjectKey(tenant: caller.tenant, kind: .calendar, name: name)
            guard let record = try await editor.current(key), var body = record.validCalendar,
                try CalendarDocument.decode(record).lastChange.isAhead(of: now)
            else { continue }
            try editor.requireSupport(for: .reopenedTimes)
            // An era is a former definition. Those that end in the future become one that ends now.
            let former = body.eras.first { $0.until > now }?.calendar ?? body.spec.calendar
            body.eras = body.eras.filter { $0.until < now }.suffix(CalendarBody.eraLimit - 1)
            body.eras.append(DatedCalendar.Era(calendar: former, until: now))
            let bytes = CalendarDocument.encodeBody(body)
            let edit = Editor.put(bytes, as: key, expecting: .unchanged(record))
            _ = try await editor.change(edit, as: caller, .once)
        }
    }

    private func makeStartsDue(
        of job: ObjectRecord,
        _ spec: JobSpec,
        at now: Instant,
        as caller: Caller
    ) async throws(StoreError) {
        let starts = try await store.pendingStarts(of: job.uid).filter {
            $0.isAhead(of: now, spec)
        }
        for chunk in starts.slices(ofAtMost: Self.startsPerCommit) {
            let entry = audit("job.reopen", job.key.name, by: caller)
            let order = FlowOrder.makeDue(job.uid, Set(chunk.map(\.id)))
            _ = try await store.applyFlowOrder(order, posting: entry)
        }
        if !starts.isEmpty { await fleet.announceStarts() }
    }
}

extension Job {
    /// The time up to which the job's schedule is decided from `now` on, if that is far ahead.
    package func decided(by cursor: Instant, aheadOf now: Instant) -> Instant? {
        let kept = decidedAhead.first { $0.contains(now) }?.through
        let end = max(cursor, eras.last?.until ?? cursor, kept ?? cursor)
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

extension PendingStart {
    /// Whether the start is due later than its job, which has `spec`, can have asked for.
    package func isAhead(of now: Instant, _ spec: JobSpec) -> Bool {
        // The end of a wait for upstream jobs depends on their times, and has to stay after them.
        guard cause != .after else { return false }
        var delay = spec.flow.cooldown ?? .zero
        if key.attempt > 1 {
            // A server or a handler may ask for any delay.
            guard spec.task.kind != .http, spec.task.kind != .worker else { return false }
            delay += spec.retries.backoffLimit
        }
        // A day is added, since an edit may have shortened the delay after the start was queued.
        if !key.scheduledTime.isAhead(of: now), !cause.isBackfill { delay += .seconds(86_400) }
        return notBefore.isAhead(of: now + delay)
    }
}

extension DatedCalendar {
    /// The time from which the present definition applies.
    package var lastChange: Instant { eras.last?.until ?? since }
}
