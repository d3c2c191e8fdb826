internal import Vocabulary

/// Keeps a new log in the node's own file while PostgreSQL has no connection left; reads from both.
///
/// A log stays in the store in which it was opened. Logs from before the node was given a server
/// therefore remain readable too, until retention removes them.
struct FallbackLogStore<Server: LogReader, Local: LogReader>: LogReader {
    let server: Server
    let local: Local

    func read(_ run: RunID, from offset: Int64, limit: Int) async throws(LogError) -> LogPage {
        try await reader(of: run).read(run, from: offset, limit: limit)
    }

    func facts(of run: RunID) async throws(LogError) -> RunFacts {
        try await reader(of: run).facts(of: run)
    }

    func lengths(of runs: [RunID]) async throws(LogError) -> [RunID: LogLength] {
        let found = await ifSuccessful { try await local.lengths(of: runs) } ?? [:]
        let others = runs.filter { found[$0] == nil }
        guard !others.isEmpty else { return found }
        return try await server.lengths(of: others).merging(found) { $1 }
    }

    func wait(for run: RunID, beyond offset: Int64, timeout: Duration) async {
        await reader(of: run).wait(for: run, beyond: offset, timeout: timeout)
    }

    /// A local file that cannot be read counts as empty, so that it never blocks the server's logs.
    private func isLocal(_ run: RunID) async -> Bool {
        await ifSuccessful { try await local.facts(of: run) } != nil
    }

    private func reader(of run: RunID) async -> any LogReader {
        if await isLocal(run) { local } else { server }
    }
}

extension FallbackLogStore: LogSink where Server: LogSink, Local: LogSink {
    var isShared: Bool { server.isShared }

    func open(_ run: RunID, job: UID, keep: Retention) async throws(LogError) {
        do throws(LogError) {
            try await sink(of: run).open(run, job: job, keep: keep)
        } catch .tooManyConnections {
            try await local.open(run, job: job, keep: keep)
        }
    }

    func add(_ logs: [WholeLog]) async throws(LogError) {
        do throws(LogError) {
            try await server.add(logs)
        } catch .tooManyConnections {
            try await local.add(logs)
        }
    }

    func append(_ batch: LogBatch, to run: RunID, at offset: Int64?) async throws(LogError) -> Int64
    {
        try await sink(of: run).append(batch, to: run, at: offset)
    }

    func record(_ facts: RunFacts, of run: RunID) async throws(LogError) {
        try await sink(of: run).record(facts, of: run)
    }

    func close(_ run: RunID, hasFailed: Bool) async throws(LogError) {
        try await sink(of: run).close(run, hasFailed: hasFailed)
    }

    func prune(_ policy: LogRetention) async throws(LogError) -> PrunedLogs {
        let locally: PrunedLogs
        do { locally = try await local.prune(policy) } catch {
            // A damaged local file must not let the server fill up.
            _ = try await server.prune(policy)
            throw error
        }
        var pruned = try await server.prune(policy)
        pruned.count += locally.count
        pruned.overLimit += locally.overLimit
        return pruned
    }

    private func sink(of run: RunID) async -> any LogSink {
        if await isLocal(run) { local } else { server }
    }
}
