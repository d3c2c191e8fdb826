// Batches timer changes from many callers into few commits.

internal import JobList
internal import LockLease
internal import Manifests
internal import Platform
internal import Synchronization
internal import Vocabulary

/// Keeps one commit per job in flight, and batches requests that arrive meanwhile into the next.
final class TimerBatcher: Sendable {
    private typealias Result = Swift.Result<[TimerResponse], Problem>

    private struct Request {
        let changes: [TimerChange]
        let answer: CheckedContinuation<Result, Never>
    }

    private struct Line: Hashable {
        let job: UID
        let revision: Revision
        let tenant: String
    }

    private static let batchLimit = 1_000
    private static let batchBytes = 4 << 20
    /// How long a tenant's quota and usage are cached.
    private static let quotaCacheLifetime = Duration.seconds(1)
    private static let jobLimit = 256
    private static let lookInterval = Duration.milliseconds(100)

    private let editor: Editor
    /// The queued requests; a key is present as long as its commits are being sent.
    private let lines = Mutex<[Line: [Request]]>([:])
    private let rooms = Mutex<[String: (count: Int, until: MonotonicInstant)]>([:])
    private let jobs = Mutex<[Digest: Job]>([:])
    private let lastLook = Mutex<MonotonicInstant?>(nil)

    init(_ editor: Editor) { self.editor = editor }

    /// Decodes the job in `record`, caching the result for all callers.
    func job(of record: ObjectRecord) throws(Problem) -> Job {
        if let known = jobs.withLock({ $0[record.digest] }) { return known }
        let job = try Editor.decode(record)
        jobs.withLock { jobs in
            if jobs.count >= Self.jobLimit { jobs = [:] }
            jobs[record.digest] = job
        }
        return job
    }

    /// Whether the rate limit lets an unauthenticated request refresh the job list from the store.
    func allowsRefresh(at now: MonotonicInstant = SystemClock.monotonic) -> Bool {
        lastLook.withLock { last in
            if let last, last.duration(to: now) < Self.lookInterval { return false }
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
    ) async throws(Problem) -> [TimerResponse] {
        let line = Line(job: job.uid, revision: job.revision, tenant: job.key.tenant)
        guard writes.isEmpty else { return try await commit(changes, line, posting: writes) }
        let result: Result = await withCheckedContinuation { answer in
            let isFirst = lines.withLock { lines -> Bool in
                defer { lines[line, default: []].append(Request(changes: changes, answer: answer)) }
                return lines[line] == nil
            }
            // Use a separate task, so that one caller's cancellation cannot abort the shared
            // commit.
            if isFirst { Task { await sendAll(line) } }
        }
        return try result.get()
    }

    private func sendAll(_ line: Line) async {
        while let batch = nextBatch(of: line) {
            do throws(Problem) {
                var answers = try await commit(batch.flatMap(\.changes), line, posting: [])[...]
                for request in batch {
                    let own = Array(answers.prefix(request.changes.count))
                    answers = answers.dropFirst(request.changes.count)
                    request.answer.resume(returning: .success(own))
                }
            } catch {
                for request in batch { request.answer.resume(returning: .failure(error)) }
            }
        }
    }

    private func nextBatch(of line: Line) -> [Request]? {
        lines.withLock { lines in
            var count = 0
            var bytes = 0
            let batch = Array(
                (lines[line] ?? []).prefix { request in
                    defer {
                        count += request.changes.count
                        for case .set(let setting) in request.changes.map(\.request) {
                            bytes += setting.data.byteCount
                        }
                    }
                    return count == 0
                        || count + request.changes.count <= Self.batchLimit
                            && bytes < Self.batchBytes
                }
            )
            lines[line]?.removeFirst(batch.count)
            if batch.isEmpty { lines[line] = nil }
            return batch.isEmpty ? nil : batch
        }
    }

    private func commit(
        _ changes: [TimerChange],
        _ line: Line,
        posting writes: [LedgerWrite]
    ) async throws(Problem) -> [TimerResponse] {
        let room = try await room(of: line.tenant)
        let order = TimerOrder(.change(changes, revision: line.revision, capacity: room), of: line.job)
        let outcome: TimerOutcome
        do throws(StoreError) {
            outcome = try await editor.store.timers(order, posting: writes)
        } catch { throw Problem(error) }
        rooms.withLock { $0[line.tenant]?.count -= outcome.added }
        if let hint = TimerHint(outcome.dueSoon, of: line.job) { await editor.fleet.tell(hint) }
        return outcome.responses
    }

    /// The remaining timer quota of `tenant`; other members' additions show up a second later.
    private func room(of tenant: String) async throws(Problem) -> Int {
        let now = SystemClock.monotonic
        if let known = rooms.withLock({ $0[tenant] }), now < known.until { return known.count }
        var count = Int.max
        if let limit = try await editor.store.timerQuota(of: tenant) {
            count = limit - (try await editor.use(of: .timers, in: tenant))
        }
        rooms.withLock { rooms in
            rooms = rooms.filter { now < $1.until }
            rooms[tenant] = (count, SystemClock.monotonic.advanced(by: Self.quotaCacheLifetime))
        }
        return count
    }
}
