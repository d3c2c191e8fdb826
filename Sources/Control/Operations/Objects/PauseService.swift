// Pausing and resuming jobs.

internal import LockLease
internal import Manifests
package import Vocabulary

package struct PauseService: OperationService {
    package let editor: Editor

    /// Pauses a job: future scheduled times are skipped, and runs in progress continue.
    ///
    /// A job that is already paused runs again when both pauses have ended. A job can be paused
    /// even if this member cannot parse its spec.
    ///
    /// A future `start` requires `end`; `nil` or a past time means now. Without `end`, the pause
    /// lasts until it is resumed, which can be done for a single `reason`.
    ///
    /// - Throws: If the job does not exist, the precondition fails, or `#/reason` or `#/until` is
    ///   invalid.
    /// - Complexity: One read of the store and one commit, up to ten times while others change the
    ///   job, unless a version is expected.
    package func pause(
        _ name: String,
        reason: String = "",
        from start: Instant? = nil,
        until end: Instant? = nil,
        expecting expectation: ObjectExpectation = .anything,
        as caller: Caller,
        _ intent: Intent = .once
    ) async throws -> ObjectRecord {
        do {
            let update = try await pausing(
                name,
                reason: reason,
                from: start,
                until: end,
                expectation,
                as: caller
            )
            return try await editor.update(update, as: caller, intent).record
        } catch {
            throw error.problem.rebased(from: "#/pause", to: "#")
        }
    }

    func pausing(
        _ name: String,
        reason: String,
        from start: Instant?,
        until end: Instant?,
        _ expectation: ObjectExpectation,
        as caller: Caller
    ) async throws -> ObjectUpdate {
        try caller.require(.pauseJob)
        if let end, end <= clock.now {
            throw Problems.edits.pauseInPast(end).at("#/until", Problems.edits.futureTimeRequired())
        }
        if let start, start > clock.now {
            guard let end, end > start else {
                throw Problem.field("until", Problems.starts.plannedPauseNeedsEnd(start))
            }
            try editor.requirePlannable(start, for: name)
        }
        // A client undoes a resume or a deletion by sending the pauses that the job had. The pause
        // of an existing window, or of the job's app, must then go back to that owner.
        let ofWindows =
            end == nil ? [] : try await editor.windows(in: caller.tenant).flatMap(\.pause.parts)
        return editingPause(of: caller.job(name), expectation) { job, moment in
            let ofApp = job.spec.task.app.map { [Pause.Part.ofApp($0), .undeclared(by: $0)] }
            let owned = (ofWindows + (ofApp ?? [])).first { $0.reason == reason }
            var part = owned ?? Pause.Part(reason: reason)
            part.until = end
            guard let start, start > moment else {
                return job.paused(by: [part], at: moment)
            }
            return try job.admitting(Pause([part], since: start), as: name, at: moment)
        }
    }

    /// Ends a job's pauses, or only the one for `reason`; skipped runs stay skipped.
    ///
    /// - Returns: The updated job, unchanged if it was not paused.
    /// - Throws: If the job does not exist or the precondition fails.
    /// - Complexity: As ``pause(_:reason:from:until:expecting:as:_:)``.
    package func resume(
        _ name: String,
        from reason: String? = nil,
        expecting expectation: ObjectExpectation = .anything,
        as caller: Caller,
        _ intent: Intent = .once
    ) async throws -> ObjectRecord {
        let update = try resuming(name, from: reason, expectation, as: caller)
        return try await editor.update(update, as: caller, intent).record
    }

    func resuming(
        _ name: String,
        from reason: String?,
        _ expectation: ObjectExpectation,
        as caller: Caller
    ) throws -> ObjectUpdate {
        try caller.require(.resumeJob)
        return editingPause(of: caller.job(name), expectation) { job, moment in
            guard job.pause != nil || job.isPaused(at: moment) else { return nil }
            return job.resumed(from: reason, at: moment)
        }
    }

    /// Disables or enables a job for a client of another scheduler's API, which Rota emulates.
    ///
    /// Disabling is stored as a pause with a reserved reason. Enabling removes only that pause.
    ///
    /// - Returns: The pause that holds the job afterwards, if any.
    @discardableResult
    package func setDisabled(
        _ isDisabled: Bool,
        job name: String,
        as caller: Caller
    ) async throws -> Pause? {
        try caller.require(isDisabled ? .pauseJob : .resumeJob)
        let update = editingPause(of: caller.job(name), .anything) { job, moment in
            let changed = job.setting(.disabledByClient, to: isDisabled, at: moment)
            return changed == job ? nil : changed
        }
        let record = try await editor.update(update, as: caller, .once).record
        return try Editor.salvage(record).job.pause(at: clock.now)
    }

    /// Cancels a job's pauses that have not begun, optionally filtered by `reason` and `start`.
    ///
    /// - Throws: If the job does not exist or the precondition fails.
    package func cancelPlannedPauses(
        of name: String,
        for reason: String? = nil,
        from start: Instant? = nil,
        expecting expectation: ObjectExpectation = .anything,
        as caller: Caller,
        _ intent: Intent = .once
    ) async throws -> ObjectRecord {
        let update = try cancellingPlannedPauses(
            of: name,
            for: reason,
            from: start,
            expectation,
            as: caller
        )
        return try await editor.update(update, as: caller, intent).record
    }

    func cancellingPlannedPauses(
        of name: String,
        for reason: String?,
        from start: Instant?,
        _ expectation: ObjectExpectation,
        as caller: Caller
    ) throws -> ObjectUpdate {
        try caller.require(.resumeJob)
        return editingPause(of: caller.job(name), expectation) { job, moment in
            let rest = job.withoutPlannedPauses(for: reason, from: start, at: moment)
            // Nothing was cancelled if `rest`, which omits begun pauses, has all the future ones.
            let futureCount = job.plannedPauses.count { $0.since > moment }
            return rest.plannedPauses.count == futureCount ? nil : rest
        }
    }

    /// The scheduled times that a downstream job skipped during its latest pause, unless retried.
    ///
    /// For these times, the chain of dependent jobs stopped at this job. The result is empty for a
    /// job that is not started by other jobs.
    ///
    /// - Complexity: Two reads of the store for a job that follows others.
    package func interruptedTimes(of record: ObjectRecord) async throws -> [Instant] {
        guard let job = record.validJob, job.spec.isFollower else { return [] }
        let now = clock.now
        let periods = job.periods
        let starts = [.startOfTime] + periods.map(\.through)
        let spans = zip(starts, periods).map { (start: $0, period: $1) }
        let paused = spans.last { $0.period.isPaused && $0.start < now }
        // One pause may span several periods, so it began when the last unpaused one ended.
        let beforePause = spans.last { !$0.period.isPaused && $0.start < (paused?.start ?? now) }
        let since = beforePause?.period.through
        return try await stoppedTimes(of: record, in: (since ?? .startOfTime)..<Instant.endOfTime)
    }

    /// The scheduled times for which a chain stopped at `job` because it was paused, oldest first.
    ///
    /// Only skips that happened during `span`, and outside all of `others`, are included.
    func stoppedTimes(
        of job: ObjectRecord,
        in span: Range<Instant>,
        notIn others: [Range<Instant>] = []
    ) async throws -> [Instant] {
        let scheduledTimes = try await store.stepInstants(of: job.uid)
        let keys = scheduledTimes.map { RunKey(job: job.uid, scheduledTime: $0) }
        let steps = try await store.steps(of: keys)
        return zip(scheduledTimes, steps).compactMap { scheduledTime, step in
            guard let step, step.isSkippedByPause else { return nil }
            // The store's clock may differ slightly from the clock that stamped the edit.
            let time = step.pausedAt ?? clock.now
            let near = (time - .seconds(1))...(time + .seconds(1))
            if others.contains(where: { $0.contains(time) }) { return nil }
            return span.overlaps(near) ? scheduledTime : nil
        }
    }

    /// Edits a job's pause state, even if this member cannot parse its spec.
    ///
    /// `change` returns `nil` if there is nothing to do.
    private func editingPause(
        of key: ObjectKey,
        _ expectation: ObjectExpectation,
        _ change: @escaping @Sendable (Job, _ moment: Instant) throws -> Job?
    ) -> ObjectUpdate {
        editor.updating(key, expectation) { record, moment in
            let (job, errors) = try Editor.salvage(record)
            guard let changed = try change(job, moment) else { return ObjectUpdate.Plan() }
            let expecting = try expectation.edit(of: record.key, on: record)
            // A job with errors keeps its stored fields, except for those that a pause changes.
            let body = errors.isEmpty ? nil : JobDocument.encodeBody(changed, over: record.body)
            let edit = Editor.put(changed, over: record, expecting: expecting)
                .mappingBody { body ?? $0 }
            // Pauses and past schedules are rewritten, so only errors elsewhere are tolerated.
            let rewritten = ["#/pause", "#/planned_pauses", "#/eras"]
            let known = errors.filter { !rewritten.contains(where: $0.pointer.hasPrefix) }
            return ObjectUpdate.Plan(edit: edit, tolerated: known)
        }
    }
}

extension Job {
    /// Returns this job with the future `pause` added; throws, citing `name`, if it has too many.
    func admitting(_ pause: Pause, as name: String, at moment: Instant) throws -> Job {
        let planned = planning(pause, at: moment)
        guard planned.plannedPauses.count <= Self.plannedPauseLimit else {
            throw Problems.starts.tooManyPlannedPauses(name, Self.plannedPauseLimit)
        }
        return planned
    }
}
