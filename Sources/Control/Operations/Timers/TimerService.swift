package import API
internal import Gossip
package import LockLease
internal import Sealing
package import Vocabulary

/// Sets, cancels, retries and reads timers, including those that webhooks create.
package struct TimerService: OperationService {
    package let editor: Editor
    let rejections: RejectionService
    let timerBatcher: TimerBatcher
    let deliveries: HookRecorder

    /// The most attempts to change the timers of a job that is being edited.
    private static let attemptLimit = 4

    /// Applies `items` to the timers of the job `name` in one commit; one invalid item rejects all.
    ///
    /// Retries and batch cancellations are audited. With a `requestToken`, repeating the request
    /// changes nothing. The timers' spans will link to `link`, and the timers are kept from workers
    /// that are older than the caller's `builds`.
    ///
    /// - Returns: One result for each item.
    /// - Throws: If the job does not exist or takes no timers; a field error below `#/items/N`.
    /// - Complexity: One commit, which other callers share.
    package func changeTimers(
        of name: String,
        _ items: [TimerItem],
        as caller: Caller,
        requestToken: UInt64? = nil,
        link: TraceContext? = nil,
        builds: AppBuilds = AppBuilds()
    ) async throws -> [TimerResponse] {
        if caller.role != .worker { try caller.require(.changeTimers) }
        guard (1...TimerBatchRequest.limit).contains(items.count) else {
            throw Problem.field("items", Problems.timers.timerBatchSize(TimerBatchRequest.limit))
        }
        let outdated = fleet.lacking(.exactPayloads)
        if !outdated.isEmpty, items.contains(where: \.request.needsExactPayloads) {
            let feature = "a payload with a number beyond 64 bits or an unpaired Unicode surrogate"
            throw Problems.edits.releaseLacksFeature(name, feature, outdated, "read")
        }
        func auditEntry(for operation: TimerItem.Operation, ifAtLeast least: Int) -> [LedgerWrite] {
            let keys = items.filter { $0.operation == operation }.compactMap(\.key)
            guard keys.count >= least else { return [] }
            let named = keys.prefix(10).map { "timer: \($0.sanitized)" }
            let diff = named + (keys.count > named.count ? ["count: \(keys.count)"] : [])
            return audit("timer.\(operation.word)", name, by: caller, diff: diff)
        }
        var writes = auditEntry(for: .retry, ifAtLeast: 1) + auditEntry(for: .rerun, ifAtLeast: 1)
        // Applications cancel constantly, but a batch cancellation by a person is rare and serious.
        if caller.app == nil {
            writes += auditEntry(for: .cancel, ifAtLeast: 2) + auditEntry(for: .move, ifAtLeast: 2)
        }
        let now = clock.now
        let firstToken = requestToken ?? SecureRandom.seed()
        let isKeyed = requestToken != nil
        let job = caller.job(name)
        var changes: [TimerChange] = []
        let responses = try await changeTimers(of: job, as: caller, posting: writes) {
            spec,
            record in
            var context = TimerContext(job: name, spec: spec, now: now, link: link, builds: builds)
            if items.contains(where: { $0.request.payload != nil }) {
                context.payloadForm = try await timerBatcher.payloadForm(of: record)
            }
            changes = try items.enumerated().map { index, item in
                let own = firstToken &+ UInt64(index)
                do {
                    return try item.change(in: context, requestToken: own, isKeyed: isKeyed)
                } catch { throw error.problem.rebased(from: "#", to: "#/items/\(index)") }
            }
            return changes
        }
        return try await resolveRefusals(
            in: responses,
            to: changes,
            of: job,
            as: caller,
            posting: writes
        )
    }

    /// The UID of the job `name`, for accessing its timers.
    ///
    /// - Throws: If the job does not exist, or is outside the scope of the caller's app token.
    package func jobOfTimers(_ name: String, as caller: Caller) async throws -> UID {
        try await accessibleJob(caller.job(name), as: caller).uid
    }

    /// Reads the timer `key` of the job `name`.
    ///
    /// - Throws: If the job or the timer does not exist.
    package func timer(
        _ key: String,
        of name: String,
        as caller: Caller
    ) async throws -> TimerRecord {
        let id = TimerID(try TimerKey(given: key), of: try await jobOfTimers(name, as: caller))
        let timer = try await store.timer(id)
        guard let timer else { throw Problems.timers.noSuchTimer(name, key) }
        return timer
    }

    /// The timer of its group for which the waiting `timer` of the job `name` waits, if any.
    package func timer(
        aheadOf timer: TimerRecord,
        of name: String,
        as caller: Caller
    ) async throws -> TimerRecord? {
        guard timer.state == .waiting, let group = timer.groupEntry?.group else { return nil }
        let job = try timerBatcher.job(of: await accessibleJob(caller.job(name), as: caller))
        let limit = job.spec.timers?.groupLimit ?? TimerPage.countLimit
        let first = try await store.timers(.group(group, limit: limit + 1))
        let ahead = first.prefix { $0.id != timer.id }
        // With `limit` timers ahead, it waits for a place; otherwise only for a waiting timer.
        return ahead.count >= limit ? ahead.first : ahead.first { $0.state == .waiting }
    }

    /// Passes a job's timers in `state` to `accept` in time order, until it returns `false`.
    ///
    /// `count` only sets the size of each read from the store; it is not a limit.
    package func readTimers(
        of job: UID,
        _ state: TimerState,
        after start: TimerPosition?,
        expecting count: Int,
        accept: (TimerRecord) -> Bool
    ) async throws {
        // One more than expected shows whether the list goes on.
        let pageSize = min(max(count, 0), TimerPage.countLimit - 1) + 1
        let first = TimerQuery.page(job, state, after: start, limit: pageSize)
        try await store.scanTimers(from: first, while: accept)
    }

    /// Commits `changes`, computed from the job version that is current at the commit.
    ///
    /// The replica is tried first, so an error is final only after a refresh. Without a `caller`
    /// the request is unauthenticated, and those refreshes are rate-limited to protect the store.
    func changeTimers(
        of key: ObjectKey,
        as caller: Caller? = nil,
        posting writes: [LedgerWrite] = [],
        _ changes: (JobSpec, ObjectRecord) async throws -> [TimerChange]
    ) async throws -> [TimerResponse] {
        var responses: [TimerResponse] = []
        for attempt in 0..<Self.attemptLimit {
            if attempt > 0 { try await editor.catchUp() }
            let record: ObjectRecord
            let wanted: [TimerChange]
            do {
                record = try await accessibleJob(key, as: caller, fromReplica: attempt == 0)
                let spec = try timerBatcher.job(of: record).spec
                guard spec.timers != nil else { throw Problems.timers.jobWithoutTimers(key.name) }
                let all = try await changes(spec, record)
                // An earlier attempt may have committed some changes before the job was edited.
                wanted = Array(all.dropFirst(responses.count))
                guard try await editor.restoreProblem() == nil else {
                    throw Problems.timers.timersBeingRestored()
                }
            } catch  where attempt == 0 && (caller != nil || timerBatcher.allowsRefresh()) {
                continue
            }
            guard !wanted.isEmpty else { return responses }
            let unwritten = responses.isEmpty ? writes : []  // The writes are posted only once.
            let made = try await timerBatcher.send(wanted, of: record, posting: unwritten)
            responses += made
            if made.count == wanted.count { return responses }
        }
        throw Problems.timers.timerJobChanging(key.name)
    }

    /// Reads the job `key` if the caller's token covers it.
    ///
    /// An app's token covers the app's jobs, and its worker token the jobs that the app executes.
    /// For other names, the error does not reveal whether the job exists.
    func accessibleJob(
        _ key: ObjectKey,
        as caller: Caller?,
        fromReplica: Bool = false
    ) async throws -> ObjectRecord {
        func read() async throws -> ObjectRecord {
            guard fromReplica else {
                return try await editor.record(key, orRenamedBy: caller?.app)
            }
            if let record = try await editor.replica.object(key), !record.isDeleted {
                return record
            }
            // Only a webhook ever sees this error; other callers fall back to the store.
            throw Problems.timers.noSuchHook()
        }
        guard let caller, let app = caller.app else { return try await read() }
        if caller.role != .worker, AppScope(app: app).owns(key.name, nil) {
            return try await read()
        }
        do {
            let record = try await read()
            // An outbox takes its app from its job's lowercase name, so that form matches too.
            let owner = try timerBatcher.job(of: record).spec.task.app
            if owner == app { return record }
            if caller.role != .worker, owner?.lowercased() == app { return record }
        } catch  where error.problem.kind == .notFound {}
        throw Problems.timers.timersOutsideApp(app, key.name.sanitized)
    }
}
