// What is remembered of a backfill when its runs are gone; pure.

internal import LockLease
internal import Vocabulary

/// Instants that one order of a backfill was about.
///
/// Without it, one that came before its job or was skipped would look as if it had never run, once
/// its run is pruned. Unlike the list of backfills, a backup has it.
struct BackfilledStretch {
    private static let term = Duration.seconds(5 * 366 * 86_400)
    /// By so much the store's clock may be behind a master's.
    private static let slack = Duration.seconds(5)
    /// No store answers more runs at once.
    private static let countLimit = 10_000

    let instants: ClosedRange<Instant>
    let orderedAt: Instant
    /// What the job kept then; that it keeps more now brings nothing back.
    let keep: Retention
    /// What jitter added then to its first instant.
    let delay: Duration

    static func prefix(of job: ObjectRecord) -> String {
        LedgerKind.backfilled.key("\(job.key.tenant) \(job.uid)/")
    }

    func writes(for job: ObjectRecord) -> [LedgerWrite] {
        var writer = CompactWriter()
        for instant in [instants.lowerBound, instants.upperBound, orderedAt] { writer.put(instant) }
        writer.put(Int64(keep.runs))
        writer.put(keep.age)
        writer.put(delay)
        let key =
            Self.prefix(of: job)
            + "\(orderedAt.unixMilliseconds)/\(instants.lowerBound.unixMilliseconds)/"
        return [.put(key, writer.bytes), .expire(key, at: orderedAt.advanced(by: Self.term))]
    }

    /// No run of it was claimed before this, by the store's clock.
    private var start: Instant { orderedAt.advanced(by: .zero - Self.slack) }

    /// After how many runs one of its own may be pruned; `least`: what the job has kept since.
    func keptRuns(under least: Retention) -> Int { min(keep.runs, least.runs, Self.countLimit) }

    /// `claims`: When the job's newest runs were claimed.
    func mayBePruned(under least: Retention, claims: [Instant], at now: Instant) -> Bool {
        start.duration(to: now) >= min(keep.age, least.age)
            || claims.count { $0 >= start } >= keptRuns(under: least)
    }

    /// Where its instants lie if the job has forgotten their jitter; `nil` if none has moved.
    func moved(along timeline: JobTimeline) -> ClosedRange<Instant>? {
        let shift = timeline.delay(at: instants.lowerBound) - delay
        guard shift != .zero else { return nil }
        return instants.lowerBound.advanced(by: shift)...instants.upperBound.advanced(by: shift)
    }
}

extension BackfilledStretch {
    init(_ bytes: [UInt8]) throws(UnreadableValue) {
        var reader = CompactReader(bytes)
        let first = try reader.instant()
        instants = first...max(first, try reader.instant())
        orderedAt = try reader.instant()
        var keep = Retention()
        keep.runs = Int(try reader.number())
        keep.age = try reader.duration()
        self.keep = keep
        delay = try reader.duration()
    }
}
