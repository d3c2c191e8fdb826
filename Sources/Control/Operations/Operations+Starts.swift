// Starts by hand, and taking back what waits to start.

internal import Manifests
internal import LockLease
internal import Manifests
internal import Platform
package import Vocabulary

extension Operations {
    static let chainParameterBytes = 256 << 10

    /// Has a job started now, beside its schedule; the first node with a free slot takes it.
    ///
    /// - Parameters:
    ///   - name: The job.
    ///   - parameters: Their values by name, where they are not to be the defaults.
    ///   - inputs: What its kind of task takes besides.
    ///   - expectation: What it is to be like.
    ///   - caller: Who starts it.
    ///   - id: Under the same one again nothing new starts, and the first answer comes again.
    /// - Returns: What waits for a node now.
    /// - Throws: That there is no such job, that it cannot be read or is not as expected, that it
    ///   is running and forbids overlap, or that it comes after an approval that is others';
    ///   that too many of its starts wait.
    /// - Complexity: Two reads of the store for the job, one for each before it, and one write.
    package func start(
        _ name: String,
        parameters: Value? = nil,
        inputs: [String: String] = [:],
        expecting expectation: ObjectExpectation = .anything,
        as caller: Caller,
        _ id: RequestID = .random
    ) async throws(Problem) -> Trigger {
        try caller.demand(.startJob)
        let (record, job) = try await editor.job(name, tenant: caller.tenant)
        try expectation.check(record)
        let given = try job.spec.inputs(ofParameters: parameters)
        try await demandTaken(given.under(InputName.parameterPrefix), behind: job, caller)
        return try await start(record, given.merging(inputs) { $1 }, caller, id)
    }

    /// Refuses `parameters` that would reach a job of the chain which does not take them.
    ///
    /// - Complexity: With parameters, one read of the store for each job of the chain.
    private func demandTaken(
        _ parameters: [String: String],
        behind first: Job,
        _ caller: Caller
    ) async throws(Problem) {
        guard !parameters.isEmpty, !first.spec.isFollower else { return }
        var rest = first.links.followers.keys.sorted()
        var seen = Set(rest)
        while let name = rest.popLast() {
            guard let record = try await editor.current(caller.job(name)),
                let job = JobDocument.salvage(record.body)?.job, job.spec.isFollower
            else { continue }
            rest += job.links.followers.keys.sorted().filter { seen.insert($0).inserted }
            // Each job keeps them, and one commit may reach all.
            guard seen.count * parameters.byteCount <= Self.chainParameterBytes else {
                let fault = Refusals.starts.parametersTooLargeForChain(Self.chainParameterBytes)
                throw .fault(fault, at: "#/parameters")
            }
            for (parameter, value) in parameters.sorted(by: { $0.key < $1.key }) {
                guard let declared = job.spec.flow.parameters[parameter] else { continue }
                guard TokenScope.app(caller.app, reaches: name) else {
                    throw Refusals.apps.chainBeyondApp()
                }
                guard let advice = declared.advice(on: value) else { continue }
                let fault = Refusals.starts.followerRefusesParameter(parameter, name, advice)
                throw .fault(fault, at: "#/parameters/\(parameter)")
            }
        }
    }

    /// Takes back every start of a job that waits: by hand, retries, what is queued, backfills.
    ///
    /// - Returns: Those taken back; one that a node was faster with is not among them.
    /// - Throws: That there is no such job, or that it is not as expected.
    /// - Complexity: Two reads of the store, and one write for each start.
    package func cancelStarts(
        of name: String,
        expecting expectation: ObjectExpectation = .anything,
        as caller: Caller
    ) async throws(Problem) -> [Trigger] {
        try await cancel(try await startsToCancel(of: name, expectation, caller), caller)
    }

    /// Takes back the first starts of a job that wait: `limit`, or as many as `time` allows.
    ///
    /// At least one is tried, so whoever asks until none is left comes to an end.
    ///
    /// - Returns: Those taken back, and how many were not tried.
    /// - Throws: That there is no such job, or that it is not as expected.
    /// - Complexity: Two reads of the store, and one write for each start.
    package func cancelStarts(
        of name: String,
        limit: Int,
        within time: Duration = WaitingStarts.cancellingTime,
        expecting expectation: ObjectExpectation = .anything,
        as caller: Caller
    ) async throws(Problem) -> (cancelled: [Trigger], left: Int) {
        let waiting = try await startsToCancel(of: name, expectation, caller)
        let deadline = SystemClock.monotonic.advanced(by: time)
        var cancelled: [Trigger] = []
        var left = waiting.count
        for trigger in waiting.prefix(limit) {
            cancelled += try await cancel([trigger], caller)
            left -= 1
            if SystemClock.monotonic >= deadline { break }
        }
        return (cancelled, left)
    }

    private func startsToCancel(
        of name: String,
        _ expectation: ObjectExpectation,
        _ caller: Caller
    ) async throws(Problem) -> [Trigger] {
        try caller.demand(.cancelStarts)
        let record = try await editor.record(caller.job(name))
        try expectation.check(record)
        return try await ask { store async throws(StoreError) in
            try await store.waitingTriggers(of: record.uid)
        }
    }

    /// Takes back one start that waits; `id` is its number, as a list of them shows it.
    ///
    /// - Throws: That none waits under that number: it may have begun.
    /// - Complexity: O(starts that wait in the tenant), and one write.
    package func cancelStart(
        _ id: String,
        as caller: Caller
    ) async throws(Problem) -> [Trigger] {
        try caller.demand(.cancelStarts)
        let all = try await ask { store async throws(StoreError) in
            try await store.waitingTriggers(in: caller.tenant, limit: .max)
        }
        let cancelled = try await cancel(all.filter { "\($0.id.rawValue)" == id }, caller)
        guard !cancelled.isEmpty else {
            throw Refusals.starts.noSuchStart(id.plain, caller.tenant)
        }
        return cancelled
    }

    private func start(
        _ record: ObjectRecord,
        _ inputs: [String: String],
        _ caller: Caller,
        _ id: RequestID
    ) async throws(Problem) -> Trigger {
        guard PingTask(record.body) == nil else {
            throw Refusals.starts.pingNotStarted(record.key.name)
        }
        try await demandApprover(before: [record], caller)
        try await demandRoomToWait(of: record)
        let job = record.key
        let trigger = try await ask { store async throws(StoreError) in
            try await store.trigger(
                job,
                id: id,
                author: caller.name,
                inputs: inputs,
                posting: audit(
                    "job.start",
                    job.name,
                    by: caller,
                    diff: inputs.map { "\($0): \($1)" }.sorted()
                )
            )
        }
        await fleet.tellOfStarts()
        return trigger
    }

    /// Takes back those of `triggers` that nobody has claimed yet.
    private func cancel(_ triggers: [Trigger], _ caller: Caller) async throws(Problem) -> [Trigger]
    {
        var cancelled: [Trigger] = []
        for trigger in triggers {
            let entry = audit(
                "job.cancel",
                trigger.name.name,
                by: caller,
                diff: ["instant: \(trigger.key.instant)"]
            )
            let found = try await ask { store async throws(StoreError) in
                try await store.cancel(trigger.id, of: trigger.key.job, posting: entry)
            }
            if let found { cancelled.append(found) }
        }
        return cancelled
    }
}
