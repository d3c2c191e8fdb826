// Copies of other nodes' logs, in a file of their own.

internal import LogSink
internal import Vocabulary

/// Stores the log copies that neighbours send.
struct LogCopies: Sendable {
    /// The maximum age of a finished log's copy; a job's shorter retention takes precedence.
    static let ageInSeconds = 7 * 86_400
    private static let age = Duration.seconds(ageInSeconds)
    /// The age after which a copy that is still open is assumed never to complete.
    private static let openAge = Duration.seconds(30 * 86_400)
    /// The size limit in bytes for the copy of one log, whatever its job allows.
    static let logLimit = 64 << 20

    private let sink: SQLiteLogSink

    var reader: any LogReader { sink }

    init(dataFolder: String) throws(LogError) {
        sink = try SQLiteLogSink(path: dataFolder + "/copies.db")
    }

    /// Appends a page that was read from `offset`, and returns the copy's new end offset.
    ///
    /// A page that starts beyond the end of the copy is ignored, and its sender resumes from that
    /// end.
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

    /// Adds short logs, in one commit.
    func store(_ logs: [WholeLog]) async throws(LogError) {
        try await sink.add(logs.map { log in modified(log) { $0.keep = Self.clamped($0.keep) } })
    }

    private static func clamped(_ options: Retention) -> Retention {
        var keep = Retention()
        keep.runs = .max
        keep.age = min(options.age, Self.age)
        keep.logBytes = min(options.logBytes, Self.logLimit)
        return keep
    }

    /// Removes old copies and those beyond `totalBytes`, and returns the number removed.
    ///
    /// `tenants` maps jobs to their tenants, so that the tenant with the most copies is pruned
    /// first.
    func prune(
        at now: Instant,
        totalBytes: Int64 = .max,
        tenants: ([UID]) async throws -> [UID: String] = { _ in [:] }
    ) async throws -> Int {
        try await sink.close(openedBefore: now - Self.openAge)
        var policy = LogRetention(age: Self.age, runsPerJob: .max, totalBytes: totalBytes, now: now)
        policy.tenants = try await tenants(sink.jobsWithoutTenant())
        return try await sink.prune(policy).count
    }
}
