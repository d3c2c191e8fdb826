internal import Vocabulary

/// Hashes a job's seed into its value for a cron field's `H`, and into its start delay (jitter).
enum Spread {
    /// FNV-1a over the seed, a zero byte and the field's name, then a mixer; see `StableHash`.
    static func hash(seed: String, field: ScheduleField) -> UInt64 {
        StableHash.of("\(seed)\0\(field.rawValue)")
    }

    /// A delay in whole milliseconds, from zero to below `jitter`, which is capped at a day.
    ///
    /// - Throws: If there is jitter but no seed.
    static func delay(upTo jitter: Duration, seed: String?) throws(ScheduleError) -> Duration {
        guard jitter.milliseconds > 0 else { return .zero }
        guard let seed else { throw .jitterSeedRequired }
        return delay(upTo: jitter, of: seed)
    }

    static func delay(upTo jitter: Duration, of seed: String) -> Duration {
        let span = min(jitter.milliseconds, 86_400_000)
        guard span > 0 else { return .zero }
        return .milliseconds(Int64(StableHash.of("\(seed)\0jitter") % UInt64(span)))
    }
}
