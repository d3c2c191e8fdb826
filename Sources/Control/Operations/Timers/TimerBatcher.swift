// The way from many callers to the store's timers, in few commits.

internal import JobList
internal import LockLease
internal import Manifests
internal import Platform
internal import Synchronization
internal import Vocabulary

/// Sends one commit of a job at a time, and puts what comes meanwhile together in the next.
final class TimerBatcher: Sendable {
    private typealias Result = Swift.Result<[TimerAnswer], Problem>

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
    /// For so long a tenant's quota and its use are not read again.
    private static let roomMemory = Duration.seconds(1)
    private static let jobLimit = 256
    private static let lookInterval = Duration.milliseconds(100)

    private let editor: Editor
    /// A line is here for as long as it is being sent.
    private let lines = Mutex<[Line: [Request]]>([:])
    private let rooms = Mutex<[String: (count: Int, until: MonotonicInstant)]>([:])
    private let jobs = Mutex<[Digest: Job]>([:])
    private let lastLook = Mutex<MonotonicInstant?>(nil)

    init(_ editor: Editor) { self.editor = editor }

    /// The job of `record`, which is decoded once for all its callers.
    func job(of record: ObjectRecord) throws(Problem) -> Job {
        if let known = jobs.withLock({ $0[record.digest] }) { return known }
        let job = try Editor.decode(record)
        jobs.withLock { jobs in
            if jobs.count >= Self.jobLimit { jobs = [:] }
            jobs[record.digest] = job
        }
        return job
    }

    /// Whether a request that has proved nothing may have the store asked for a newer list.
    func admitsLook(at now: MonotonicInstant = SystemClock.monotonic) -> Bool {
        lastLook.withLock { last in
            if let last, last.duration(to: now) < Self.lookInterval { return false }
            last = now
            return true
        }
    }

    /// Answers for the first changes only, or for none, if `job` has been edited or deleted since.
    func send(
        _ changes: [TimerChange],
        of job: ObjectRecord,
        posting writes: [LedgerWrite]
    ) async throws(Problem) -> [TimerAnswer] {
        let line = Line(job: job.uid, revision: job.revision, tenant: job.key.tenant)
        guard writes.isEmpty else { return try await commit(changes, line, posting: writes) }
        let result: Result = await withCheckedContinuation { answer in
            let isFirst = lines.withLock { lines -> Bool in
                defer { lines[line, default: []].append(Request(changes: changes, answer: answer)) }
                return lines[line] == nil
            }
            // A task of its own: a caller who leaves must not take the others' commit along.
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
                        for case .set(let setting) in request.changes.map(\.options) {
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
    ) async throws(Problem) -> [TimerAnswer] {
        let room = try await room(of: line.tenant)
        let order = TimerOrder(.change(changes, revision: line.revision, room: room), of: line.job)
        let outcome: TimerOutcome
        do throws(StoreError) {
            outcome = try await editor.store.timers(order, posting: writes)
        } catch { throw Problem(error) }
        rooms.withLock { $0[line.tenant]?.count -= outcome.added }
        if let hint = TimerHint(outcome.soon, of: line.job) { await editor.fleet.tell(hint) }
        return outcome.answers
    }

    /// How many more timers `tenant` may have; what others add is seen a second later.
    private func room(of tenant: String) async throws(Problem) -> Int {
        let now = SystemClock.monotonic
        if let known = rooms.withLock({ $0[tenant] }), now < known.until { return known.count }
        var count = Int.max
        if let limit = try await editor.store.timerQuota(of: tenant) {
            count = limit - (try await editor.use(of: .timers, in: tenant))
        }
        rooms.withLock { rooms in
            rooms = rooms.filter { now < $1.until }
            rooms[tenant] = (count, SystemClock.monotonic.advanced(by: Self.roomMemory))
        }
        return count
    }
}
