internal import LogSink
internal import MemberAPI
internal import Platform
internal import Synchronization
internal import Vocabulary

/// Stores the logs that a restore sends to this node, in a file of their own.
///
/// A restored log has no original, so it is kept separately from neighbours' copies, which are
/// deleted when space is short.
final class RestoredLogs: Sendable {
    let path: String
    /// The open file; most nodes never have one.
    private let opened = Mutex<SQLiteLogSink?>(nil)

    init(path: String) { self.path = path }

    private func open() throws(LogError) -> SQLiteLogSink {
        try opened.withLock { opened throws(LogError) in
            let sink =
                if let opened { opened } else { try SQLiteLogSink(path: path, holdsCopies: true) }
            opened = sink
            return sink
        }
    }

    /// Returns the file, if any log was ever restored to this node.
    func existing() throws(LogError) -> SQLiteLogSink? {
        guard FileStore.exists(path) else { return nil }
        return try open()
    }

    /// The route through which a master sends restored logs.
    var route: Route {
        .storingLogs(at: LogRestore.path) { [self] call in
            guard let logs = SavedLog.all(in: try call.document()["logs"] ?? .null) else {
                throw Problems.nodes.restoredLogsMalformed()
            }
            for log in logs { try await add(log) }
            return [:]
        }
    }

    /// Returns a reader for the log of `run`, if it was restored to this node.
    func reader(of run: RunID) async -> (any LogReader)? {
        guard let sink = ifSuccessful({ try existing() }),
            await ifSuccessful({ try await sink.facts(of: run) }) != nil
        else { return nil }
        return sink
    }

    /// Removes logs after the default `keep.age`, or after their jobs' `ages` if those are longer.
    func prune(
        at now: Instant,
        ages: @Sendable ([UID]) async throws -> [UID: Duration]
    ) async throws {
        guard let sink = try existing() else { return }
        try await sink.close(openedBefore: now - Retention().age)
        try await sink.extendRetention(at: now, ages: ages)
        var policy = NodeRetention().policy(at: now)
        policy.totalBytes = .max  // Restored logs are never removed to free space.
        _ = try await sink.prune(policy)
    }

    private func add(_ log: SavedLog) async throws(LogError) {
        // The job's limits have cut the log already, so these are high enough to have no effect.
        var keep = Retention()
        keep.runs = .max
        keep.logBytes = 1 << 40
        let sink = try open()
        let end = try await sink.copy(log.part, of: log.run, job: log.job, keep: keep)
        guard end >= log.part.next else { throw .gap(log.run, from: end, to: log.part.offset) }
        try await sink.setOrigin(log.node, of: [log.run])
        if !log.facts.isEmpty { try await sink.record(log.facts, of: log.run) }
    }
}
