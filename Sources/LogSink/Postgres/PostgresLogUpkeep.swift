// Removes old logs from the central log store, on behalf of all its writers.

internal import Platform
internal import Postgres
internal import Vocabulary

/// Brings ``PostgresLogInventory`` up to date, and removes the logs that it shows to be surplus.
///
/// It runs short transactions on a thread of its own, and leaves the connection to the writers for
/// at least half of the time. All progress is stored, so any sink can continue after any other.
actor PostgresLogUpkeep {
    private typealias Inventory = PostgresLogInventory

    private struct Log {
        let id: Int64
        let job: String
        let bytes: Int64
        let isRecent: Bool
    }

    private struct Round {
        let policy: LogRetention
        /// The deadline; remaining work is left to the next round, a minute after this one began.
        let end = ContinuousClock.now + .seconds(50)

        var hasTime: Bool { ContinuousClock.now < end && !Task.isCancelled }
        var now: Parameter { .integer(policy.now.unixMilliseconds) }
    }

    /// The size in bytes at which a transaction stops removing further logs.
    private static let bytesAtOnce: Int64 = 8 << 20

    private let loop: EventLoop
    private let client: PostgresLogClient
    private let prunerID = Int64.random(in: 0...Int64.max)

    nonisolated var unownedExecutor: UnownedSerialExecutor {
        unsafe loop.asUnownedSerialExecutor()
    }

    init(_ url: SchemaAddress, pool: ConnectionPool) {
        client = PostgresLogClient(url, pool: pool)
        loop = EventLoop(name: "rota-log-prune")
    }

    deinit {
        loop.stop()
    }

    /// Stores the tenants of `policy`, and prunes once (a round) unless another writer does so.
    func prune(_ policy: LogRetention) async throws(LogError) -> PrunedLogs {
        var pruned = PrunedLogs()
        let responses = try send([
            PostgresLogQueries.remember(policy.tenants),
            .once(Inventory.takeTurn, [.integer(prunerID)]),
        ])
        guard let settled = responses[1].first?.integer(0),
            let audited = responses[1].first?.integer(1)
        else { return pruned }  // No row means that another writer has the turn.
        let round = Round(policy: policy)
        try await countOpenLogs(in: round)
        try await countNewLogs(after: settled, in: round)
        try await audit(after: audited, in: round)
        var expired = 0
        while round.hasTime {
            let logs = try find(Inventory.expiredLogs, [round.now])
            if logs.isEmpty { break }
            expired += try await remove(logs, in: round)
        }
        var shares = LogShares(try uses(ifOver: policy.totalBytes), limit: policy.totalBytes)
        while round.hasTime, !shares.nextJobs.isEmpty {
            let logs = shares.choose(among: try oldestLogs(of: shares.nextJobs))
            pruned.overLimit += try await remove(
                logs.map { Log(id: $0.id.number, job: $0.job, bytes: $0.bytes, isRecent: false) },
                in: round
            )
        }
        if round.hasTime { pruned.offender = shares.offender }
        pruned.count = expired + pruned.overLimit
        return pruned
    }

    /// Refreshes the inventory entries of logs that were open, and may have grown or closed.
    private func countOpenLogs(in round: Round) async throws(LogError) {
        var last: Int64 = 0
        while round.hasTime {
            let logs = try find(Inventory.openLogs, [.integer(last)])
            guard let end = logs.last else { return }
            try await reconcile(logs, afterRunning: nil, in: round)
            last = end.id
        }
    }

    /// Adds the logs after the id `start` to the inventory, and stores where to continue next time.
    ///
    /// That id (`settled`) stays before the logs opened in the last 90 s. They are read again, as a
    /// log with a lower id, or the tenant of their job, may not have been committed yet.
    private func countNewLogs(after start: Int64, in round: Round) async throws(LogError) {
        var (last, settled) = (start, start)
        while round.hasTime {
            let logs = try find(Inventory.newLogs, [.integer(last), round.now])
            guard let end = logs.last else { return }
            let hasReachedRecentLog = settled != last  // Only a recent log holds `settled` back.
            if !hasReachedRecentLog { settled = logs.prefix { !$0.isRecent }.last?.id ?? settled }
            let progress = Step.once("UPDATE log_upkeep SET settled = $1", [.integer(settled)])
            try await reconcile(logs, afterRunning: progress, in: round)
            guard logs.count == Inventory.page else { return }
            last = end.id
        }
    }

    /// Checks the next page of all logs, which finds any that was committed very late.
    private func audit(after start: Int64, in round: Round) async throws(LogError) {
        let logs = try find(Inventory.allLogs, [.integer(start)])
        var next: Int64 = 0  // After the last page, the audit starts over.
        if logs.count == Inventory.page, let last = logs.last { next = last.id }
        let progress = Step.once("UPDATE log_upkeep SET audited = $1", [.integer(next)])
        try await reconcile(logs, afterRunning: progress, in: round)
    }

    /// The space that each job takes; none while all together take at most `limit`.
    private func uses(ifOver limit: Int64) throws(LogError) -> [LogShares.Use] {
        let state = try send([.once(Inventory.isOverLimit, [.integer(limit)])])[0].first
        let (isOverLimit, isOutdated) = (state?.flag(0) == true, state?.flag(1) == true)
        guard isOverLimit else { return [] }
        let recount = isOutdated ? Inventory.recount : []
        let rows = try send((recount + [Inventory.uses]).map { .once($0) })[recount.count]
        return rows.map { row in
            // These columns are never null, and neither are those of the other queries.
            .init(job: row.text(0) ?? "", tenant: row.text(1) ?? "", bytes: row.integer(2) ?? 0)
        }
    }

    private func oldestLogs(of jobs: [String]) throws(LogError) -> [LogShares.Log] {
        try send([.once(Inventory.oldestLogs, [.texts(jobs)])])[0].map { row in
            LogShares.Log(
                id: ExpiredLog(number: row.integer(0) ?? 0, run: RunID(row.text(1) ?? "")),
                job: row.text(2) ?? "",
                bytes: row.integer(3) ?? 0,
                closedAt: row.integer(4) ?? 0
            )
        }
    }

    /// Removes `logs` in short transactions while the round lasts, and returns how many it removed.
    private func remove(_ logs: [Log], in round: Round) async throws(LogError) -> Int {
        var (rest, removed) = (logs[...], 0)
        while round.hasTime, !rest.isEmpty {
            var bytes: Int64 = 0
            let batch = rest.prefix(ExpiredLog.step).prefix { log in
                defer { bytes += log.bytes }
                return bytes < Self.bytesAtOnce
            }
            let removal = Step.once(Inventory.remove, [.integers(batch.map(\.id))])
            removed += try await reconcile(Array(batch), afterRunning: removal, in: round)
            rest = rest.dropFirst(batch.count)
        }
        return removed
    }

    /// Runs `change` and updates the inventory in one transaction; returns the change's row count.
    ///
    /// It then sleeps for as long as that took, which leaves the connection to the writers.
    @discardableResult
    private func reconcile(
        _ logs: [Log],
        afterRunning change: Step?,
        in round: Round
    ) async throws(LogError) -> Int {
        let jobs: [Parameter] = [
            .texts(logs.map(\.job)), .integer(max(0, round.policy.runsPerJob)),
            .integer(round.policy.age.storedAge),
        ]
        let steps: [Step?] = [
            Step.once(Inventory.lock), change,
            Step.once(Inventory.reconcile, [.integers(logs.map(\.id))]),
            Step.once(Inventory.schedule, jobs),
        ]
        let start = ContinuousClock.now
        let count = try send(steps.compactMap { $0 })[1].count  // Step 1 is `change`, if any.
        await Task.pause(for: start.duration(to: .now))
        return count
    }

    private func find(_ query: String, _ values: [Parameter]) throws(LogError) -> [Log] {
        try send([.once(query, values)])[0].map { row in
            let (id, job, bytes) = (row.integer(0) ?? 0, row.text(1) ?? "", row.integer(2) ?? 0)
            return Log(id: id, job: job, bytes: bytes, isRecent: row.flag(3) == true)
        }
    }

    private func send(_ steps: [Step]) throws(LogError) -> [Rows] {
        Array(try client.runWithRetry([Step(Inventory.settings)] + steps).dropFirst())
    }
}
