// An in-memory log store, for testing code that writes or reads logs.

package import LogSink
internal import Platform
package import Vocabulary

/// Keeps logs until the process ends.
package actor InMemoryLogSink: LogSink {
    private struct Log {
        let job: UID
        let keep: Retention
        var layout: LogLayout
        var chunks: [LogChunk] = []
        var closedAt: Instant?
        var hasFailed = false
        var facts = RunFacts()
    }

    private let loop: EventLoop
    private let clock: @Sendable () -> Instant
    private var tenants: [UID: String] = [:]
    private var logs: [RunID: Log] = [:]
    private var waiters = LogWaiters()

    package nonisolated var unownedExecutor: UnownedSerialExecutor {
        unsafe loop.asUnownedSerialExecutor()
    }

    /// - Parameter clock: Supplies the closing time of each log, on which retention is based.
    package init(clock: @escaping @Sendable () -> Instant = { SystemClock.wall }) {
        loop = EventLoop(name: "rota-log")
        self.clock = clock
    }

    deinit {
        loop.stop()
    }

    package func open(_ run: RunID, job: UID, keep: Retention) async throws(LogError) {
        guard logs[run] == nil else { return }
        logs[run] = Log(job: job, keep: keep, layout: LogLayout(limit: keep.logBytes))
    }

    package func append(
        _ batch: LogBatch,
        to run: RunID,
        at offset: Int64?
    ) async throws(LogError) -> Int64 {
        guard var log = logs[run] else { throw .noSuchLog(run) }
        guard log.closedAt == nil else { throw .closed(run) }
        guard let newLines = log.layout.newLines(in: batch, at: offset) else {
            throw .gap(run, from: log.layout.end, to: offset ?? 0)
        }
        log.layout.add(newLines)
        let change = log.layout.change
        for chunk in change.writes {
            // A write with the start of the last chunk replaces that chunk.
            if log.chunks.last?.start == chunk.start { log.chunks.removeLast() }
            log.chunks.append(chunk)
        }
        log.chunks.removeAll { change.dropped.contains($0.start) }
        log.layout.markStored()
        logs[run] = log
        waiters.grew(run, to: log.layout.end)
        return log.layout.end
    }

    package func record(_ facts: RunFacts, of run: RunID) async throws(LogError) {
        guard logs[run] != nil else { throw .noSuchLog(run) }
        logs[run]?.facts = facts
    }

    package func facts(of run: RunID) async throws(LogError) -> RunFacts {
        guard let log = logs[run] else { throw .noSuchLog(run) }
        return log.facts
    }

    package func close(_ run: RunID, hasFailed: Bool) async throws(LogError) {
        guard let log = logs[run] else { throw .noSuchLog(run) }
        guard log.closedAt == nil else { return }
        logs[run]?.closedAt = clock()
        logs[run]?.hasFailed = hasFailed
        waiters.ended(run)
    }

    package func read(
        _ run: RunID,
        from offset: Int64,
        limit: Int
    ) async throws(LogError) -> LogPage {
        guard let log = logs[run] else { throw .noSuchLog(run) }
        var page = LogPageBuilder(
            from: offset,
            limit: limit,
            end: log.layout.end,
            missing: log.layout.missing,
            isComplete: log.closedAt != nil,
            hasFailed: log.hasFailed
        )
        for chunk in log.chunks where chunk.end > page.start {
            guard page.add(chunk) else { break }
        }
        return page.page
    }

    package func wait(for run: RunID, beyond offset: Int64, timeout: Duration) async {
        guard let log = logs[run], log.closedAt == nil, log.layout.end <= offset else { return }
        await withCheckedContinuation { continuation in
            let number = waiters.add(continuation, for: run, beyond: offset)
            loop.call(at: SystemClock.monotonic + timeout) { [weak self] in
                self?.assumeIsolated { $0.waiters.expire(number, of: run) }
            }
        }
    }

    package func prune(_ policy: LogRetention) async throws(LogError) -> PrunedLogs {
        let before = logs.count
        for (_, runs) in Dictionary(grouping: logs.keys, by: { logs[$0]?.job }) {
            pruneJob(runs.sorted(by: >), policy)
        }
        tenants.merge(policy.tenants) { $1 }
        var pruned = PrunedLogs()
        let shares = shares(of: policy.totalBytes)
        while total > policy.totalBytes, let run = nextToRemove(beyond: shares) {
            remove(run)
            pruned.overLimit += 1
        }
        // If the total is still a tenth too large, name the job that is furthest beyond its share.
        if total - policy.totalBytes > policy.totalBytes / 10 {
            pruned.offender = shares.jobs.map { (bytes(of: [$0]) - $1, $0) }.max(by: <)?.1
        }
        pruned.count = before - logs.count
        return pruned
    }

    /// The most bytes that any one tenant may keep, and the most that each job may keep.
    private typealias Shares = (tenant: Int64, jobs: [UID: Int64])

    private var total: Int64 { logs.values.reduce(0) { $0 + $1.layout.kept } }

    private var jobsByTenant: [String?: [UID]] {
        Dictionary(grouping: Set(logs.values.map(\.job))) { tenants[$0] }
    }

    private func bytes(of jobs: [UID]) -> Int64 {
        logs.values.filter { jobs.contains($0.job) }.reduce(0) { $0 + $1.layout.kept }
    }

    private func shares(of limit: Int64) -> Shares {
        let tenant = FairShare.level(of: limit, among: jobsByTenant.values.map(bytes))
        var shares: [UID: Int64] = [:]
        for jobs in jobsByTenant.values {
            let share = FairShare.level(of: tenant, among: jobs.map { bytes(of: [$0]) })
            for job in jobs { shares[job] = share }
        }
        return (tenant, shares)
    }

    /// The oldest closed log of the largest job of the largest tenant, both beyond their shares.
    private func nextToRemove(beyond shares: Shares) -> RunID? {
        let closed = logs.filter { $0.value.closedAt != nil }.sorted(by: Self.closedEarlier)
        // Each tenant beyond its share has at most one candidate, paired with the tenant's size.
        let candidates = jobsByTenant.values.compactMap { jobs -> (run: RunID, bytes: Int64)? in
            let over = closed.filter {
                jobs.contains($1.job) && bytes(of: [$1.job]) > shares.jobs[$1.job, default: 0]
            }
            let most = over.map { bytes(of: [$1.job]) }.max()
            guard bytes(of: jobs) > shares.tenant else { return nil }
            return over.first { bytes(of: [$1.job]) == most }.map { ($0.key, bytes(of: jobs)) }
        }
        // Among tenants of equal size, the log that was closed first is chosen.
        let largest = candidates.filter { $0.bytes == candidates.map(\.bytes).max() }.map(\.run)
        return closed.map(\.key).first(where: largest.contains)
    }

    /// Removes one job's logs that exceed the age or count limit; `runs` must be newest first.
    private func pruneJob(_ runs: [RunID], _ policy: LogRetention) {
        guard let newest = runs.first, let keep = logs[newest]?.keep else { return }
        let oldest = policy.now - min(policy.age, keep.age)
        let limit = max(0, min(policy.runsPerJob, keep.runs))
        // Failed logs and the others are counted separately against the limit.
        for series in Dictionary(grouping: runs, by: { logs[$0]?.hasFailed }).values {
            for (position, run) in series.enumerated() {
                guard let closedAt = logs[run]?.closedAt else { continue }
                if position >= limit || closedAt < oldest { remove(run) }
            }
        }
    }

    private func remove(_ run: RunID) {
        logs[run] = nil
        waiters.ended(run)
    }

    private static func closedEarlier(_ lhs: (RunID, Log), _ rhs: (RunID, Log)) -> Bool {
        (lhs.1.closedAt ?? .epoch, lhs.0) < (rhs.1.closedAt ?? .epoch, rhs.0)
    }
}
