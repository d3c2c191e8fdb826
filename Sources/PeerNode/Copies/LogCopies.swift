// Copies of other nodes' logs, in a file of their own.

internal import LogSink
internal import Platform
internal import Vocabulary

/// Keeps what neighbours hand over of their logs.
struct LogCopies: Sendable {
    /// Copies of finished logs go after so long, or when their job's logs do.
    static let ageInSeconds = 7 * 86_400
    private static let age = Duration.seconds(ageInSeconds)
    /// A copy that is still open after so long will never be complete.
    private static let openAge = Duration.seconds(30 * 86_400)
    /// What a neighbour's job may have kept of one log here.
    static let logLimit = 64 << 20

    private let sink: SQLiteLogSink

    /// What is kept here.
    var reader: any LogReader { sink }

    init(dataFolder: String) throws(LogError) {
        sink = try SQLiteLogSink(path: dataFolder + "/copies.db")
    }

    /// Adds a page that was read from `offset` on; answers where the copy ends now.
    ///
    /// A page that starts beyond the end of the copy is not taken: its sender goes on at the end.
    ///
    /// `keep`: What the job says of its logs, which counts here as far as copies are kept at all.
    ///
    /// - Returns: `nil` for a page that no log has; nothing of it is taken.
    func take(
        _ page: LogPage,
        from offset: Int64,
        of run: RunID,
        job: UID,
        keep options: Retention
    ) async throws(LogError) -> Int64? {
        guard let part = LogPart(page, from: offset) else { return nil }
        return try await sink.copy(part, of: run, job: job, keep: Self.granting(options))
    }

    /// Adds short logs, in one commit.
    func take(_ logs: [WholeLog]) async throws(LogError) {
        var logs = logs
        for place in logs.indices { logs[place].keep = Self.granting(logs[place].keep) }
        try await sink.add(logs)
    }

    private static func granting(_ options: Retention) -> Retention {
        var keep = Retention()
        keep.runs = .max
        keep.age = min(options.age, Self.age)
        keep.logBytes = min(options.logBytes, Self.logLimit)
        return keep
    }

    /// Removes old copies, and those beyond `totalBytes`; answers how many went.
    ///
    /// `tenants` looks up whose jobs these are, so that the tenant with most copies loses first.
    func prune(
        at now: Instant,
        totalBytes: Int64 = .max,
        tenants: ([UID]) async throws -> [UID: String] = { _ in [:] }
    ) async throws -> Int {
        try await sink.close(openedBefore: now.advanced(by: .zero - Self.openAge))
        var policy = LogRetention(age: Self.age, runsPerJob: .max, totalBytes: totalBytes, now: now)
        policy.tenants = try await tenants(sink.jobsWithoutTenant())
        return try await sink.prune(policy).count
    }
}
