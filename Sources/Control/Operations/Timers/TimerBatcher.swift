internal import LockLease
internal import Manifests
internal import Platform
internal import Synchronization
internal import Vocabulary

/// Batches many callers' changes to timers into few commits.
///
/// Few commits per job are in flight, and requests that arrive meanwhile go into the next.
final class TimerBatcher: OperationService {
    typealias Result = Swift.Result<[TimerResponse], Problem>

    private struct QueueKey: Hashable {
        let job: UID
        let revision: Revision
        let tenant: String
    }

    /// How long a tenant's quota and usage are cached.
    private static let quotaCacheLifetime = Duration.seconds(1)
    private static let changesPerCommit = 1_000.0
    private static let bytesPerCommit = Double(4 << 20)
    private static let jobCacheLimit = 256
    private static let formCacheLimit = 16_384
    private static let refreshInterval = Duration.milliseconds(100)

    let editor: Editor
    let formerNames = FormerNameCache()
    private let commits = SharedCommits<QueueKey, [TimerChange], Result>()
    /// How many more timers each tenant may set (`nil`: any), and until when that is cached.
    private let capacities = Mutex<[String: (count: Int?, until: MonotonicInstant)]>([:])
    private let jobs = Mutex<[Digest: Job]>([:])
    private let forms = Mutex<[UID: (revision: Revision, form: PayloadForm)]>([:])
    private let lastRefresh = Mutex<MonotonicInstant?>(nil)

    private let space: TimerSpace

    init(_ editor: Editor) {
        self.editor = editor
        space = TimerSpace(editor.store)
    }

    /// Decodes the job in `record`, caching the result for all callers.
    func job(of record: ObjectRecord) throws -> Job {
        if let known = jobs.withLock({ $0[record.digest] }) { return known }
        let job = try Editor.decode(record)
        jobs.withLock { jobs in
            if jobs.count >= Self.jobCacheLimit { jobs = [:] }
            jobs[record.digest] = job
        }
        return job
    }

    /// The form in which the job in `record` gets payloads; it is read once for each revision.
    func payloadForm(of record: ObjectRecord) async throws -> PayloadForm {
        if let known = forms.withLock({ $0[record.uid] }), known.revision == record.revision {
            return known.form
        }
        let form = try await payloadForms.form(of: record.uid)
        forms.withLock { forms in
            if forms.count >= Self.formCacheLimit { forms = [:] }
            forms[record.uid] = (record.revision, form)
        }
        return form
    }

    /// Whether an unauthenticated request may refresh the job list from the store now.
    ///
    /// Returning `true` counts as a refresh, and blocks further ones for ``refreshInterval``.
    func allowsRefresh(at now: MonotonicInstant = SystemClock.monotonic) -> Bool {
        lastRefresh.withLock { last in
            if let last, last.duration(to: now) < Self.refreshInterval { return false }
            last = now
            return true
        }
    }

    /// Commits `changes` and returns their results.
    ///
    /// If `job` has since been edited or deleted, the results cover only a prefix, possibly empty.
    func send(
        _ changes: [TimerChange],
        of job: ObjectRecord,
        posting writes: [LedgerWrite]
    ) async throws -> [TimerResponse] {
        try await space.requireRoom(for: changes, of: job)
        let key = QueueKey(job: job.uid, revision: job.revision, tenant: job.key.tenant)
        guard writes.isEmpty else {
            return try await commit([changes], key, posting: writes)[0].get()
        }
        let bytes = changes.reduce(0) { $0 + ($1.data?.byteCount ?? 0) }
        let share = CommitShare(
            max(Double(changes.count) / Self.changesPerCommit, Double(bytes) / Self.bytesPerCommit),
            keys: changes.flatMap(\.keys)
        )
        return try await commits.submit(
            changes,
            taking: share,
            for: key,
            commitLimit: { self.commitLimit(of: key.tenant) },
            commit: { await self.commit($0, key, posting: []) }
        ).get()
    }

    /// How many commits may be in flight; under a quota one, as each must know what the last added.
    private func commitLimit(of tenant: String) -> Int {
        guard let known = capacities.withLock({ $0[tenant] }) else { return 1 }
        let hasNoQuota = known.count == nil && SystemClock.monotonic < known.until
        return hasNoQuota ? store.concurrentTimerChanges : 1
    }

    /// Commits `requests`; if the store refuses them, they are divided, but never within one.
    private func commit(
        _ requests: [[TimerChange]],
        _ key: QueueKey,
        posting writes: [LedgerWrite]
    ) async -> [Result] {
        var capacity: Int
        do { capacity = try await self.capacity(of: key.tenant) ?? .max } catch {
            return requests.map { _ in .failure(error.problem) }
        }
        let outcomes = await BatchSplit(requests).finish { part throws(StoreError) in
            let changes = Array(part.joined())
            let order = TimerOrder(
                .change(changes, revision: key.revision, capacity: capacity),
                of: key.job
            )
            // The store recognizes a webhook delivery that we repeat, but not always one that its
            // sender repeats. So deliveries are retried here if their outcome is unknown.
            let outcome = try await repeatingUnknownOutcome(if: changes.allSatisfy(\.isDelivery)) {
                () throws(StoreError) in try await store.timers(order, posting: writes)
            }
            capacity -= outcome.added
            capacities.withLock { $0[key.tenant]?.count? -= outcome.added }
            if let hint = TimerHint(outcome.dueSoon, of: key.job) { await fleet.announce(hint) }
            var responses = outcome.responses[...]
            return part.map { changes in
                defer { responses = responses.dropFirst(changes.count) }
                return Array(responses.prefix(changes.count))
            }
        }
        return outcomes.map { $0.mapError(Problem.init) }
    }

    /// The remaining timer quota of `tenant`; other members' additions show up a second later.
    private func capacity(of tenant: String) async throws -> Int? {
        let now = SystemClock.monotonic
        if let known = capacities.withLock({ $0[tenant] }), now < known.until { return known.count }
        var count: Int?
        if let limit = try await store.timerQuota(of: tenant) {
            count = limit - (try await editor.use(of: .timers, in: tenant))
        }
        capacities.withLock { capacities in
            capacities = capacities.filter { now < $1.until }
            capacities[tenant] = (count, SystemClock.monotonic + Self.quotaCacheLifetime)
        }
        return count
    }
}
