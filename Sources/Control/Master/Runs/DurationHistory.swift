// How long a job usually takes, and whether that has changed; pure.

internal import API
internal import LockLease
internal import Vocabulary

/// The durations of a job's good runs.
struct DurationHistory {
    /// One run, or the mean of one day.
    struct Sample {
        let time: Instant
        let milliseconds: Int64
    }

    /// Of so many of the last runs the median is what is usual.
    static let usualCount = 10
    /// A trend needs so many samples on either side, and both of these differences.
    private static let leastSamples = 5
    private static let leastPercent = 20
    private static let leastMilliseconds: Int64 = 500

    /// Oldest first.
    private let samples: [Sample]

    init(_ samples: [Sample]) { self.samples = samples.sorted { $0.time < $1.time } }

    /// Those of `runs` that have succeeded.
    init(runs: [RunRecord]) {
        self.init(
            runs.compactMap { run -> Sample? in
                guard run.state == .succeeded, !run.values.isMark, let end = run.finishedAt else {
                    return nil
                }
                return Sample(
                    time: run.claimedAt,
                    milliseconds: max(0, run.claimedAt.duration(to: end).milliseconds)
                )
            }
        )
    }

    /// The mean of each day's good runs, since a frequent job keeps only hours of them.
    ///
    /// A few long runs lift a mean far above the median, so no history has both days and runs.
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

    /// In milliseconds; `nil` without a good run.
    var usual: Int64? { samples.isEmpty ? nil : Self.median(samples.suffix(Self.usualCount)) }

    /// The change that still lasts, at the one of `edits` that divides the samples best.
    ///
    /// A week before `now` counts as one more such place. Samples before `start` are left out.
    func trend(
        over edits: [JobStatsView.Edit],
        from start: Instant,
        at now: Instant
    ) -> JobStatsView.Trend? {
        let samples = samples.drop { $0.time < start }
        // Of places that divide alike the first wins: the version that the runs really had.
        let places: [(version: Int64?, time: Instant)] =
            edits.reversed().map { ($0.version, $0.at) } + [
                (nil, now.advanced(by: .seconds(-7 * 86_400)))
            ]
        let splits = places.map { place in
            let before = samples.prefix { $0.time < place.time }
            let after = samples.dropFirst(before.count)
            return (
                version: place.version, before: before, after: after,
                spread: Self.spread(before) + Self.spread(after)
            )
        }
        guard let best = splits.min(by: { $0.spread < $1.spread }),
            min(best.before.count, best.after.count) >= Self.leastSamples
        else { return nil }
        let old = Self.median(best.before)
        let new = Self.median(best.after)
        let latest = Self.median(samples.suffix(3))
        let percent = Int((Double(new - old) * 100 / Double(max(1, old))).rounded())
        guard abs(percent) >= Self.leastPercent, abs(new - old) >= Self.leastMilliseconds,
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

    /// The sum of their distances from their median.
    private static func spread(_ samples: ArraySlice<Sample>) -> Int64 {
        let middle = median(samples)
        return samples.reduce(0) { $0 + abs($1.milliseconds - middle) }
    }
}
