internal import Vocabulary

/// Caches the next due time of each scanned job; performs no I/O.
///
/// Scanning 100,000 jobs takes minutes, so this lets a job be checked when it is due.
struct UpcomingTimes: Sendable {
    struct Entry: Hashable, Sendable {
        let job: ObjectKey
        let uid: UID
        let time: Instant
        /// Whether `time` comes from the job's schedule, rather than being a deadline to recheck.
        var isScheduled = true
    }

    /// How far ahead times are tracked; later ones are left to a later round.
    private static let horizon = Duration.seconds(3_600)

    private var bySecond: [Int64: Set<Entry>] = [:]
    /// Each job's pending unscheduled recheck, so that a later scan adds no duplicate.
    private var rechecks: [UID: Instant] = [:]
    /// Jobs whose next time is unknown: they were edited, or their last time was run or skipped.
    private var outdated: Set<ObjectKey> = []

    mutating func markOutdated(_ jobs: some Sequence<ObjectKey>) { outdated.formUnion(jobs) }

    /// Removes and returns some of the jobs that have to be read for their next time.
    mutating func takeOutdated(limit: Int) -> [ObjectKey] {
        let jobs = Array(outdated.prefix(limit))
        outdated.subtract(jobs)
        return jobs
    }

    /// Adds `entry`, unless it was due by `cutoff` and so has already been checked.
    mutating func add(_ entry: Entry, after cutoff: Instant) {
        guard cutoff < entry.time, entry.time <= cutoff + Self.horizon else { return }
        if !entry.isScheduled {
            guard entry.time < (rechecks[entry.uid] ?? .endOfTime) else { return }
            rechecks[entry.uid] = entry.time
        }
        bySecond[entry.time.unixSeconds, default: []].insert(entry)
    }

    /// Removes and returns up to `limit` of the oldest entries that were due before `cutoff`.
    mutating func take(before cutoff: Instant, limit: Int) -> [Entry] {
        var due: [Entry] = []
        for second in bySecond.keys.filter({ $0 < cutoff.unixSeconds }).sorted()
        where due.count < limit {
            let chunk = Array(bySecond[second, default: []].prefix(limit - due.count))
            bySecond[second]?.subtract(chunk)
            if bySecond[second]?.isEmpty == true { bySecond[second] = nil }
            due += chunk
        }
        for entry in due where rechecks[entry.uid] == entry.time { rechecks[entry.uid] = nil }
        return due
    }
}
