internal import LockLease
internal import Vocabulary

/// The scheduled times that one backfill request covered, kept after its runs are pruned; pure.
///
/// Without it, a time that was skipped or predates its job would appear never to have run once its
/// run is pruned. Unlike the list of backfills, it is included in backups.
struct BackfilledRange {
    private static let lifetime = Duration.seconds(5 * 366 * 86_400)
    /// How far the store's clock may lag behind a master's.
    private static let slack = Duration.seconds(5)
    /// The maximum number of runs that any store returns in one call.
    private static let countLimit = 10_000

    let scheduledTimes: ClosedRange<Instant>
    let requestedAt: Instant
    /// How many runs the job kept, and for how long, when the backfill was requested.
    let keep: Retention
    /// The jitter of the first scheduled time, as of the request.
    let delay: Duration

    static func prefix(of job: ObjectRecord) -> String {
        LedgerKind.backfilled.key("\(job.key.tenant) \(job.uid)/")
    }

    func writes(for job: ObjectRecord) -> [LedgerWrite] {
        var writer = ByteWriter()
        for time in [scheduledTimes.lowerBound, scheduledTimes.upperBound, requestedAt] {
            writer.put(time)
        }
        writer.put(Int64(keep.runs))
        writer.put(keep.age)
        writer.put(delay)
        let key =
            Self.prefix(of: job)
            + "\(requestedAt.unixMilliseconds)/\(scheduledTimes.lowerBound.unixMilliseconds)/"
        return [.put(key, writer.bytes), .expire(key, at: requestedAt + Self.lifetime)]
    }

    /// A lower bound on the claim time of the backfill's runs, by the store's clock.
    private var start: Instant { requestedAt - Self.slack }

    /// How many of the job's newest runs cannot have been pruned for exceeding the count limit.
    ///
    /// `least` is the lowest retention that the job has had since the backfill was requested.
    func keptRuns(under least: Retention) -> Int { min(keep.runs, least.runs, Self.countLimit) }

    /// Whether a backfilled run may have been pruned; `claims` are the newest runs' claim times.
    func mayBePruned(under least: Retention, claims: [Instant], at now: Instant) -> Bool {
        start.duration(to: now) >= min(keep.age, least.age)
            || claims.count { $0 >= start } >= keptRuns(under: least)
    }

    /// The range adjusted to the jitter that `timeline` now gives it; `nil` if that is unchanged.
    func moved(along timeline: JobTimeline) -> ClosedRange<Instant>? {
        let shift = timeline.delay(at: scheduledTimes.lowerBound) - delay
        guard shift != .zero else { return nil }
        return (scheduledTimes.lowerBound + shift)...(scheduledTimes.upperBound + shift)
    }
}

extension BackfilledRange {
    init(_ bytes: [UInt8]) throws(UnreadableValue) {
        var reader = ByteReader(bytes)
        let first = try reader.instant()
        scheduledTimes = first...max(first, try reader.instant())
        requestedAt = try reader.instant()
        var keep = Retention()
        keep.runs = Int(try reader.number())
        keep.age = try reader.duration()
        self.keep = keep
        delay = try reader.duration()
    }
}
