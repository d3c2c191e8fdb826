// Starts that an application's code requests, and their outcomes.

internal import LockLease
package import Vocabulary

/// The state of one requested execution of a job, across all its attempts and shards.
package enum StartProgress: Equatable, Sendable {
    /// The first or a further attempt has yet to begin.
    case waiting
    case running(RunID)
    /// No attempt follows this run, whose log has the results.
    case ended(RunState, RunRecord)
    /// The stored outcome of all shards, or of a start without run records.
    case summarized(RunState, failed: RunRecord?, reason: String, results: [String: String])
}

extension RunService {
    /// Starts a job of the caller's app like a manual start, unless an operator holds it back.
    ///
    /// A pause refuses it, and so does a job outside the app in its `after`. A request that has
    /// started the job before returns that start instead of a refusal.
    package func startFromCode(
        _ name: String,
        parameters: Value? = nil,
        as caller: Caller,
        _ id: RequestID = .random
    ) async throws -> PendingStart {
        let record = try await jobOfApp(name, caller)
        do {
            let job = try Editor.decode(record)
            if job.isPaused(at: clock.now) { throw Problems.starts.codeStartsPausedJob(name) }
            try await requireNoForeignJob(before: record, job.spec, caller)
            return try await enqueue(record, job, parameters, as: caller, id)
        } catch {
            if error.problem.isTransient { throw error }
            let first = try await store.recordedStart(of: id, author: caller.name)
            guard let first else { throw error }
            return first
        }
    }

    /// Throws if the job depends on one outside the caller's app, which this start would bypass.
    private func requireNoForeignJob(
        before record: ObjectRecord,
        _ spec: JobSpec,
        _ caller: Caller
    ) async throws {
        guard let scope = AppScope(caller) else { return }
        for name in spec.flow.after.keys {
            if scope.owns(name, try await editor.current(caller.job(name))?.jobSpec) { continue }
            // If the start would skip an approval, throw that more specific error instead.
            try await requireApprover(before: [record], caller)
            throw Problems.starts.codeSkipsForeignJob(record.key.name)
        }
    }

    /// Returns the progress of the start at `time` of a job of the caller's app.
    ///
    /// - Throws: If there is no such start, which includes one that was cancelled before it ran.
    /// - Complexity: Two reads of the store while it runs, and at most eight once it has ended.
    package func progress(
        of name: String,
        at time: Instant,
        as caller: Caller
    ) async throws -> StartProgress {
        let key = RunKey(job: try await jobOfApp(name, caller).uid, scheduledTime: time)
        guard let progress = try await store.progress(of: key) else {
            throw Problems.starts.noStartAtTime(name, time)
        }
        return progress
    }

    /// Reads a job that the caller's app runs, without revealing which other jobs exist.
    private func jobOfApp(_ name: String, _ caller: Caller) async throws -> ObjectRecord {
        guard ObjectKey.isValid(name: name) else {
            throw Problem.invalid(Problems.starts.startNameInvalid(), at: "#/job")
        }
        guard let app = caller.app else {
            try caller.require(.startJob)
            return try await editor.record(caller.job(name), orRenamedBy: nil)
        }
        try caller.requireWorkerAccess(of: app)
        do {
            let record = try await editor.record(caller.job(name), orRenamedBy: app)
            if record.salvagedJob?.spec.task.app == app { return record }
        } catch  where error.problem.kind == .notFound {}
        // A missing job and another app's job get the same error.
        throw Problems.timers.timersOutsideApp(app, name)
    }
}

extension LeaseStore {
    /// Derives the progress from the runs, pending starts and shard totals; `nil` if none exist.
    fileprivate func progress(of key: RunKey) async throws(StoreError) -> StartProgress? {
        let time = key.scheduledTime
        let filter = RunFilter.matching(job: key.job, from: time, through: time)
        let before = try await runs(filter)
        if let open = before.first(where: \.state.isOpen) { return .running(open.id) }
        let pending = try await pendingStarts(of: key.job)
        if pending.contains(where: { $0.key.scheduledTime == time }) { return .waiting }
        // An attempt that was claimed between the two reads is in neither of them.
        let last = try await runs(filter).max { $0.fence < $1.fence }
        if let last, !before.contains(where: { $0.id == last.id }) { return .running(last.id) }
        if let last, !last.cause.isShard { return .ended(last.state.asLastAttempt, last) }
        // Otherwise the step of the shards decides; `passed` means that it ended without a run.
        guard let step = try await shardedStep(of: key), step.phase != .passed else { return nil }
        guard step.isFinished else { return last.map { .running($0.id) } ?? .waiting }
        let failed = try await failedPart(of: step, key)
        let reason = failed?.reason ?? step.reason
        return .summarized(step.state, failed: failed, reason: reason, results: step.results)
    }
}
