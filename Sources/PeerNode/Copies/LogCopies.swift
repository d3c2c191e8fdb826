internal import LogSink
internal import Vocabulary

/// Stores the log copies that neighbours send, in a file of their own.
struct LogCopies: Sendable {
    /// How many copies are kept beyond a job's `keep.runs`, since they may come from several nodes.
    static let margin = 1_000
    /// The age after which a copy that is still open is assumed never to complete.
    private static let openAge = Duration.seconds(30 * 86_400)
    /// The size limit in bytes for the copy of one log, whatever its job allows.
    static let logLimit = 64 << 20

    let sink: SQLiteLogSink

    var reader: any LogReader { sink }

    init(dataFolder: String) throws(LogError) {
        sink = try SQLiteLogSink(path: dataFolder + "/copies.db", holdsCopies: true)
    }

    /// Appends a page that was read from `offset`, and returns the copy's new end offset.
    ///
    /// A page that starts beyond the copy's end is ignored, and its sender resumes from that end.
    ///
    /// `keep` is the job's log retention, which applies within the limits for copies.
    ///
    /// - Returns: `nil` if the page cannot be part of any log; nothing is stored then.
    func store(
        _ page: LogPage,
        from offset: Int64,
        of run: RunID,
        job: UID,
        keep options: Retention
    ) async throws(LogError) -> Int64? {
        guard let part = LogPart(page, from: offset) else { return nil }
        return try await sink.copy(part, of: run, job: job, keep: Self.clamped(options))
    }

    /// Adds short logs, with the node that wrote them if it is known, in one commit.
    func store(_ logs: [WholeLog], from origin: NodeName? = nil) async throws(LogError) {
        let logs = logs.map { log in modified(log) { $0.keep = Self.clamped(log.keep) } }
        try await sink.add(logs, from: origin)
    }

    /// Adds a part of a log sent to replace a lost copy; its age counts from the original `time`.
    func store(_ log: SavedLog, keep: Retention, time: Instant) async throws(LogError) {
        let end = try await sink.copy(log.part, of: log.run, job: log.job, keep: Self.clamped(keep))
        guard end >= log.part.next else { throw .gap(log.run, from: end, to: log.part.offset) }
        if !log.facts.isEmpty { try await sink.record(log.facts, of: log.run) }
        try await sink.setOrigin(log.node, of: [log.run])
        if log.part.isLast { try await sink.backdate(log.run, to: time) }
    }

    /// The retention of the copies of a job whose own logs are kept by `options`.
    static func clamped(_ options: Retention) -> Retention {
        var keep = options
        keep.runs = min(max(0, options.runs), .max - margin) + margin
        keep.logBytes = min(options.logBytes, Self.logLimit)
        return keep
    }

    /// Removes old copies and those beyond `totalBytes`, and returns the number removed.
    ///
    /// `tenants` maps jobs to tenants, so that the tenant with the most copies is pruned first.
    func prune(
        at now: Instant,
        totalBytes: Int64 = .max,
        tenants: ([UID]) async throws -> [UID: String] = { _ in [:] }
    ) async throws -> Int {
        try await sink.close(openedBefore: now - Self.openAge)
        var policy = NodeRetention().policy(at: now)
        policy.totalBytes = totalBytes
        policy.tenants = try await tenants(sink.jobsWithoutTenant())
        return try await sink.prune(policy).count
    }
}
