internal import API
internal import LockLease
internal import Vocabulary

/// The durations of a job's successful runs: what is usual, and whether that has changed.
struct DurationHistory {
    /// One run, or the mean of one day.
    struct Sample {
        let time: Instant
        let milliseconds: Int64
    }

    /// The number of recent runs whose median is the usual duration.
    static let usualCount = 10
    /// A trend needs this many samples on each side, and both of the minimum differences below.
    private static let minimumSamples = 5
    private static let minimumPercent = 20
    private static let minimumMilliseconds: Int64 = 500
    /// The newest samples, which must be nearer to the new duration than to the old one.
    private static let latestCount = 3

    /// Oldest first.
    private let samples: [Sample]

    init(_ samples: [Sample]) { self.samples = samples.sorted { $0.time < $1.time } }

    init(runs: [RunRecord]) {
        self.init(
            runs.compactMap { run -> Sample? in
                guard run.state == .succeeded, !run.values.isMarkedOutcome, let end = run.finishedAt
                else {
                    return nil
                }
                return Sample(
                    time: run.claimedAt,
                    milliseconds: max(0, run.claimedAt.duration(to: end).milliseconds)
                )
            }
        )
    }

    /// Creates a history of daily means, each at noon UTC, for jobs whose runs are pruned in hours.
    ///
    /// A few long runs lift a mean far above the median, so no history mixes days and runs.
    init(days: [(day: CivilDate, totals: RunTotals)]) {
        self.init(
            days.filter { $0.totals.successes.count > 0 }.map { day, totals in
                Sample(
                    time: Instant(unixSeconds: day.daysSinceEpoch * 86_400 + 43_200),
                    milliseconds: totals.successes.sum / totals.successes.count
                )
            }
        )
    }

    /// The usual duration in milliseconds; `nil` if no run has succeeded.
    var usual: Int64? { samples.isEmpty ? nil : Self.median(samples.suffix(Self.usualCount)) }

    /// A lasting change in duration, attributed to the edit that best splits the samples.
    ///
    /// The time a week before `now` is also tried as a split. Samples before `start` are ignored.
    func trend(
        over edits: [JobStatsView.Edit],
        from start: Instant,
        at now: Instant
    ) -> JobStatsView.Trend? {
        let samples = samples.drop { $0.time < start }
        // Among equally good splits the first wins, which is the version that the runs really had.
        let splitPoints: [(version: Int64?, time: Instant)] =
            edits.reversed().map { ($0.version, $0.at) } + [(nil, now - .seconds(7 * 86_400))]
        let splits = splitPoints.map { point in
            let before = samples.prefix { $0.time < point.time }
            let after = samples.dropFirst(before.count)
            return (
                version: point.version, before: before, after: after,
                spread: Self.spread(before) + Self.spread(after)
            )
        }
        guard let best = splits.min(by: { $0.spread < $1.spread }),
            min(best.before.count, best.after.count) >= Self.minimumSamples
        else { return nil }
        let old = Self.median(best.before)
        let new = Self.median(best.after)
        let latest = Self.median(samples.suffix(Self.latestCount))
        let percent = Int((Double(new - old) * 100 / Double(max(1, old))).rounded())
        guard abs(percent) >= Self.minimumPercent, abs(new - old) >= Self.minimumMilliseconds,
            abs(latest - new) < abs(latest - old)
        else { return nil }
        return JobStatsView.Trend { trend in
            trend.version = best.version
            trend.percent = percent
        }
    }

    private static func median(_ samples: ArraySlice<Sample>) -> Int64 {
        samples.isEmpty ? 0 : samples.map(\.milliseconds).sorted()[samples.count / 2]
    }

    /// The sum of the samples' distances from their median.
    private static func spread(_ samples: ArraySlice<Sample>) -> Int64 {
        let middle = median(samples)
        return samples.reduce(0) { $0 + abs($1.milliseconds - middle) }
    }
}
