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
    /// More runs than this are not counted.
    private static let countLimit = 20_000

    let instants: ClosedRange<Instant>
    let orderedAt: Instant
    /// What the job kept then; that it keeps more now brings nothing back.
    let keep: Retention
    /// What jitter added then to the instants before the job.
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

    /// After how many runs one of its own may be pruned.
    func keptRuns(under present: Retention) -> Int { min(keep.runs, present.runs, Self.countLimit) }

    /// `claims`: When the job's newest runs were claimed.
    func mayBePruned(under present: Retention, claims: [Instant], at now: Instant) -> Bool {
        let start = orderedAt.advanced(by: .zero - Self.slack)
        return start.duration(to: now) >= min(keep.age, present.age)
            || claims.count { $0 >= start } >= keptRuns(under: present)
    }

    /// Where its instants before `birth` lie under another delay; `nil` if none has moved.
    func moved(to present: Duration, before birth: Instant) -> ClosedRange<Instant>? {
        let first = instants.lowerBound.advanced(by: present - delay)
        let last = min(birth, instants.upperBound.advanced(by: present - delay))
        return present != delay && first <= last ? first...last : nil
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
