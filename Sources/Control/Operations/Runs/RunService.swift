// Manual starts, and cancelling pending starts.

internal import Gossip
internal import LockLease
internal import Manifests
internal import Platform
package import Vocabulary

/// Starts, approves and kills runs and chains.
package struct RunService: OperationService {
    package let editor: Editor

    /// Starts a job now, outside its schedule, on the first node with a free slot.
    ///
    /// `parameters` override the defaults, and `inputs` are specific to the kind of task. Repeating
    /// `id` starts nothing new and returns the first result.
    ///
    /// - Throws: If the job does not exist, cannot be parsed, fails the precondition, is running
    ///   and forbids overlap, follows an approval that the caller may not give, or has too many
    ///   pending starts.
    /// - Complexity: Two reads of the store for the job, one for each upstream job, and one write.
    package func start(
        _ name: String,
        parameters: Value? = nil,
        inputs: [String: String] = [:],
        expecting expectation: ObjectExpectation = .anything,
        as caller: Caller,
        _ id: RequestID = .random
    ) async throws -> PendingStart {
        try caller.require(.startJob)
        let (record, job) = try await editor.job(name, tenant: caller.tenant)
        try expectation.check(record)
        return try await enqueue(record, job, parameters, inputs: inputs, as: caller, id)
    }

    /// Checks and stores a manual start, for a caller who has access to the job.
    func enqueue(
        _ record: ObjectRecord,
        _ job: Job,
        _ parameters: Value?,
        inputs: [String: String] = [:],
        as caller: Caller,
        _ id: RequestID
    ) async throws -> PendingStart {
        let given = try job.spec.inputs(ofParameters: parameters)
        try await requireAccepted(given.under(InputName.parameterPrefix), downstreamOf: job, caller)
        guard PingTask(record.body) == nil else {
            throw Problems.starts.pingNotStarted(record.key.name)
        }
        try await requireApprover(before: [record], caller)
        try await requireQueueCapacity(of: record)
        let all = given.merging(inputs) { $1 }
        let diff = all.map { "\($0): \($1)" }.sorted()
        let key = record.key
        let entry = audit("job.start", key.name, by: caller, diff: diff)
        let pendingStart = try await store.addManualStart(
            key,
            id: id,
            author: caller.name,
            inputs: all,
            posting: entry
        )
        await fleet.announceStarts()
        return pendingStart
    }

    /// Throws if a downstream job would receive `parameters` that it does not accept.
    ///
    /// - Complexity: With parameters, one read of the store for each job of the chain.
    private func requireAccepted(
        _ parameters: [String: String],
        downstreamOf first: Job,
        _ caller: Caller
    ) async throws {
        guard !parameters.isEmpty, !first.spec.isFollower else { return }
        var rest = first.links.followers.keys.sorted()
        var seen = Set(rest)
        while let name = rest.popLast() {
            guard let job = try await editor.current(caller.job(name))?.salvagedJob,
                job.spec.isFollower
            else { continue }
            rest += job.links.followers.keys.sorted().filter { seen.insert($0).inserted }
            // The size is limited, since one commit may store the parameters for every job.
            guard seen.count * parameters.byteCount <= Limits.chainParameterBytes else {
                let reason = Problems.starts.parametersTooLargeForChain(Limits.chainParameterBytes)
                throw Problem.invalid(reason, at: "#/parameters")
            }
            for (parameter, value) in parameters.sorted(by: { $0.key < $1.key }) {
                guard let declared = job.spec.flow.parameters[parameter] else { continue }
                // The caller needs access to each job that declares one of the parameters.
                let isOwn = caller.role == .worker && job.spec.task.app == caller.app
                guard isOwn || caller.filter.admits(name) else {
                    throw Problems.apps.chainOutsideApp()
                }
                guard let advice = declared.advice(on: value) else { continue }
                let reason = Problems.starts.followerRefusesParameter(parameter, name, advice)
                throw Problem.invalid(reason, at: "#/parameters/\(parameter)")
            }
        }
    }

    /// Cancels all pending starts of a job: manual starts, retries, queued runs and backfills.
    ///
    /// - Returns: The cancelled starts, excluding any that a node claimed first.
    /// - Throws: If the job does not exist or the precondition fails.
    /// - Complexity: Two reads of the store, and one write for each start.
    package func cancelStarts(
        of name: String,
        expecting expectation: ObjectExpectation = .anything,
        as caller: Caller
    ) async throws -> [PendingStart] {
        try await cancel(try await startsToCancel(of: name, expectation, caller), caller)
    }

    /// Cancels a job's first `limit` pending starts, or as many as `time` allows.
    ///
    /// At least one is tried, so repeated calls always make progress.
    ///
    /// - Returns: The cancelled starts, and the number that were not tried.
    /// - Throws: If the job does not exist or the precondition fails.
    /// - Complexity: Two reads of the store, and one write for each start.
    package func cancelStarts(
        of name: String,
        limit: Int,
        within time: Duration = WaitingStarts.cancelTimeLimit,
        expecting expectation: ObjectExpectation = .anything,
        as caller: Caller
    ) async throws -> (cancelled: [PendingStart], left: Int) {
        let waiting = try await startsToCancel(of: name, expectation, caller)
        let deadline = SystemClock.monotonic + time
        var cancelled: [PendingStart] = []
        var left = waiting.count
        for pendingStart in waiting.prefix(limit) {
            cancelled += try await cancel([pendingStart], caller)
            left -= 1
            if SystemClock.monotonic >= deadline { break }
        }
        return (cancelled, left)
    }

    private func startsToCancel(
        of name: String,
        _ expectation: ObjectExpectation,
        _ caller: Caller
    ) async throws -> [PendingStart] {
        try caller.require(.cancelStarts)
        let record = try await editor.record(caller.job(name))
        try expectation.check(record)
        return try await store.pendingStarts(of: record.uid)
    }

    /// Cancels one pending start, by the `id` shown in listings.
    ///
    /// - Throws: If no pending start has that id, possibly because it has begun.
    /// - Complexity: One look-up of the store, and one write.
    package func cancelStart(_ id: String, as caller: Caller) async throws -> [PendingStart] {
        try caller.require(.cancelStarts)
        var found: [PendingStart] = []
        if let number = Int64(id) {
            let filter = PendingStartFilter.id(PendingStartID(number))
            found = try await store.pendingStarts(filter, limit: 1)
                .pendingStarts
        }
        let cancelled = try await cancel(found.filter { caller.sees($0.name) }, caller)
        guard !cancelled.isEmpty else {
            throw Problems.starts.noSuchStart(id.sanitized, caller.tenant)
        }
        return cancelled
    }

    /// Cancels the `pendingStarts` that are still unclaimed, and returns those.
    private func cancel(
        _ pendingStarts: [PendingStart],
        _ caller: Caller
    ) async throws -> [PendingStart] {
        var cancelled: [PendingStart] = []
        // Members before 0.5.0 cannot read who cancelled a time, so it is omitted for them.
        let author = fleet.lacking(.cancelledTimes).isEmpty ? caller.name : nil
        for pendingStart in pendingStarts {
            let diff = ["instant: \(pendingStart.key.scheduledTime)"]
            let entry = audit("job.cancel", pendingStart.name.name, by: caller, diff: diff)
            let (id, job) = (pendingStart.id, pendingStart.key.job)
            let found = try await store.cancel(id, of: job, by: author, posting: entry)
            if let found { cancelled.append(found) }
        }
        return cancelled
    }
}
