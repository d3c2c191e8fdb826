// Pauses and their ends.

internal import Gossip
internal import LockLease
internal import Manifests
package import Vocabulary

extension Operations {
    /// Pauses a job: what would be due from now on is skipped, and runs under way go on.
    ///
    /// A job that is paused already runs again when both pauses have ended. Also a job whose spec
    /// nobody here can read is paused.
    ///
    /// - Parameters:
    ///   - name: The job.
    ///   - reason: Why, for whoever wonders; ``resume(_:from:expecting:as:_:)`` can end what was
    ///     paused for one reason alone.
    ///   - start: When it begins, for which it needs an `end`; `nil` or a time that is over: now.
    ///   - end: When it ends by itself, which must be to come; `nil`: when somebody resumes it.
    ///   - expectation: What the job is to be like.
    ///   - caller: Who pauses it.
    ///   - intent: Whether to do it, or only to see what it would come to.
    /// - Returns: The job as it is then.
    /// - Throws: That there is no such job, that it is not as expected, or what is wrong with
    ///   `#/reason` and `#/until`.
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
    ) async throws(Problem) -> ObjectRecord {
        try caller.demand(.pauseJob)
        if let end { try demandToCome(end) }
        if let start, start > clock.now {
            guard let end, end > start else {
                throw .field("until", Refusals.starts.plannedPauseNeedsEnd(start))
            }
            try demandPlannable(start, for: name)
        }
        // A client undoes a resume or a deletion by sending the pauses that the job had. The pause
        // of an existing window, or of the job's app, must then go back to that owner.
        let ofWindows =
            end == nil ? [] : try await windows(in: caller.tenant).flatMap(\.pause.parts)
        return try await rebased(expectation) { () async throws(Problem) in
            let moment = await clock.moment()
            do throws(Problem) {
                return try await editPause(of: name, expectation, caller, intent) {
                    job throws(Problem) in
                    let ofApp = job.spec.task.app.map {
                        [Pause.Part.ofApp($0), .undeclared(by: $0)]
                    }
                    let owned = (ofWindows + (ofApp ?? [])).first { $0.reason == reason }
                    var part = owned ?? Pause.Part(reason: reason)
                    part.until = end
                    guard let start, start > moment else {
                        return job.paused(by: [part], at: moment)
                    }
                    let pause = Pause([part], since: start)
                    return try job.admitting(pause, as: name, at: moment)
                }
            } catch {
                throw error.moved(from: "#/pause", to: "#")
            }
        }
    }

    /// Ends the pauses of a job, or only the one for `reason`; what was skipped stays skipped.
    ///
    /// - Returns: The job as it is then, which is as it was if it was not paused.
    /// - Throws: That there is no such job, or that it is not as expected.
    /// - Complexity: As ``pause(_:reason:until:expecting:as:_:)``.
    package func resume(
        _ name: String,
        from reason: String? = nil,
        expecting expectation: ObjectExpectation = .anything,
        as caller: Caller,
        _ intent: Intent = .once
    ) async throws(Problem) -> ObjectRecord {
        try caller.demand(.resumeJob)
        return try await rebased(expectation) { () async throws(Problem) in
            let moment = await clock.moment()
            return try await editPause(of: name, expectation, caller, intent) { job in
                job.pause == nil && !job.isPaused(at: moment)
                    ? nil : job.resumed(from: reason, at: moment)
            }
        }
    }

    /// Adds or removes the pause that belongs to clients of other schedulers; other pauses stay.
    ///
    /// - Returns: The pause that holds the job afterwards, if any.
    @discardableResult
    package func setDisabled(
        _ isDisabled: Bool,
        job name: String,
        as caller: Caller
    ) async throws(Problem) -> Pause? {
        try caller.demand(isDisabled ? .pauseJob : .resumeJob)
        let record = try await rebased(.anything) { () async throws(Problem) in
            let moment = await clock.moment()
            return try await editPause(of: name, .anything, caller, .once) { job in
                let changed = job.setting(.disabledByClient, to: isDisabled, at: moment)
                return changed == job ? nil : changed
            }
        }
        return try Editor.salvage(record).0.pause(at: clock.now)
    }

    /// Takes back the pauses of a job that have not begun, or only those for `reason`.
    ///
    /// `start`: Only those that begin then.
    ///
    /// - Throws: That there is no such job, or that it is not as expected.
    package func cancelPlannedPauses(
        of name: String,
        for reason: String? = nil,
        from start: Instant? = nil,
        expecting expectation: ObjectExpectation = .anything,
        as caller: Caller,
        _ intent: Intent = .once
    ) async throws(Problem) -> ObjectRecord {
        try caller.demand(.resumeJob)
        return try await rebased(expectation) { () async throws(Problem) in
            let moment = await clock.moment()
            return try await editPause(of: name, expectation, caller, intent) { job in
                let rest = job.withoutPlannedPauses(for: reason, from: start, at: moment)
                let toCome = job.plannedPauses.count { $0.since > moment }
                return rest.plannedPauses.count == toCome ? nil : rest
            }
        }
    }

    /// The instants of a chain that the last pause of the job has cut there, and that nobody has
    /// gone on with; oldest first.
    ///
    /// - Complexity: Two reads of the store for a job that follows others.
    package func cutInstants(of record: ObjectRecord) async throws(Problem) -> [Instant] {
        guard let job = ifValid({ try Editor.decode(record) }), job.spec.isFollower else {
            return []
        }
        let now = clock.now
        let stretches = job.stretches
        let starts = [.startOfTime] + stretches.map(\.through)
        let spans = Array(zip(starts, stretches))
        let paused = spans.last { $1.isPaused && $0 < now }
        // Several stretches may be one pause.
        let since = spans.last { !$1.isPaused && $0 < paused?.0 ?? now }?.1.through
        return try await instants(
            of: record.uid,
            cutIn: (since ?? .startOfTime)..<Instant.endOfTime
        )
    }

    /// The instants that were cut at `job` in that time, and are still; oldest first.
    func instants(
        of job: UID,
        cutIn span: Range<Instant>,
        butNotIn others: [Range<Instant>] = []
    ) async throws(Problem) -> [Instant] {
        try await ask { store async throws(StoreError) in
            let instants = try await store.stepInstants(of: job)
            let steps = try await store.steps(of: instants.map { RunKey(job: job, instant: $0) })
            return zip(instants, steps).compactMap { instant, step in
                guard let step, step.isCut else { return nil }
                // The store's clock may be a little off that of the edit.
                let time = step.cutAt ?? clock.now
                let near = time.advanced(by: .seconds(-1))...time.advanced(by: .seconds(1))
                return span.overlaps(near) && !others.contains { $0.contains(time) } ? instant : nil
            }
        }
    }

    /// Refuses a pause or a silence of `subject` that is to begin at `start`, if that cannot be.
    func demandPlannable(_ start: Instant, for subject: String) throws(Problem) {
        guard start <= clock.now.advanced(by: .seconds(366 * 86_400)) else {
            throw .field("from", Refusals.starts.plannedTooFar(start))
        }
        let outdated = fleet.lacking(.plannedQuiet)
        guard outdated.isEmpty else {
            throw Refusals.edits.releaseLacksFeature(subject, "a later beginning", outdated, "read")
        }
    }

    /// Refuses a pause that would be over already; `text` is its end as the caller wrote it.
    private func demandToCome(_ end: Instant) throws(Problem) {
        guard end <= clock.now else { return }
        throw Refusals.edits.pauseInPast(end).at("#/until", Refusals.edits.writeInstantToCome())
    }

    /// Changes what stands beside the spec, also of a job whose spec nobody here can read.
    ///
    /// `change` answers `nil` if there is nothing to do.
    private func editPause(
        of name: String,
        _ expectation: ObjectExpectation,
        _ caller: Caller,
        _ intent: Intent,
        _ change: (Job) throws(Problem) -> Job?
    ) async throws(Problem) -> ObjectRecord {
        let record = try await editor.record(caller.job(name))
        let (job, faults) = try Editor.salvage(record)
        guard let changed = try change(job) else {
            try expectation.check(record)
            return record
        }
        let expecting = try expectation.edit(of: record.key, on: record)
        let body = faults.isEmpty ? nil : JobDocument.encodeBody(changed, over: record.body)
        let edit = Editor.put(
            changed,
            body ?? JobDocument.encodeBody(changed),
            as: record.key,
            expecting: expecting ?? .version(record.version)
        )
        // Pause and past are written anew: only the others' faults may stay.
        let known = faults.filter { fault in
            !["#/pause", "#/planned_pauses", "#/eras"].contains { fault.pointer.hasPrefix($0) }
        }
        return try await editor.change(edit, as: caller, intent, knowing: known)
    }
}

extension Job {
    /// The job called `name` with one more planned pause, unless it has too many.
    func admitting(_ pause: Pause, as name: String, at moment: Instant) throws(Problem) -> Job {
        let planned = planning(pause, at: moment)
        guard planned.plannedPauses.count <= Self.plannedPauseLimit else {
            throw Refusals.starts.tooManyPlannedPauses(name, Self.plannedPauseLimit)
        }
        return planned
    }
}
