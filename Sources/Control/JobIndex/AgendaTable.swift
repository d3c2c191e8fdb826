// Computes which jobs start in a time range, and which starts pauses remove; pure.

package import API
package import CronEval
package import Vocabulary

/// Keeps the jobs that start first in a time range, out of any number that are added.
package struct AgendaTable {
    private static let listedTimesLimit = 50
    private static let tick = Duration.milliseconds(1)

    private let span: Range<Instant>
    private let limit: Int
    private var found: [AgendaView.Job] = []
    /// Once jobs have been dropped, the time before which a job must start to be kept.
    package private(set) var cutoff: Instant?

    package init(_ span: Range<Instant>, limit: Int = PageLimits.items) {
        self.span = span
        self.limit = limit
    }

    /// The jobs in order of first start; those whose starts are all paused come last.
    package var items: [AgendaView.Job] {
        Array(found.sorted { ($0.first, $0.job) < ($1.first, $1.job) }.prefix(limit))
    }

    /// Whether ``items`` includes every added job that is due.
    package var isComplete: Bool { cutoff == nil && found.count <= limit }

    /// The `jobs` that start before the range ends or have pauses, ordered by next start.
    package func candidates(among jobs: [JobSummary]) -> [JobSummary] {
        jobs.filter {
            ($0.next ?? .endOfTime) < span.upperBound || $0.pause != nil
                || !$0.plannedPauses.isEmpty
        }
        .sorted { ($0.next ?? .endOfTime, $0.key.name) < ($1.next ?? .endOfTime, $1.key.name) }
    }

    /// Adds a job's starts within the range.
    ///
    /// - Complexity: O(its pauses), however often it is due.
    package mutating func add(_ name: String, _ job: Job, _ schedule: Schedule) {
        var item = AgendaView.Job()
        item.job = name
        item.timeZone = schedule.zoneName
        var start = span.lowerBound
        // Each period covers `start..<end`; it includes its `through`, so `end` is one tick later.
        for period in job.periods where start <= period.through && start < span.upperBound {
            let end =
                period.through < span.upperBound
                ? period.through + Self.tick : span.upperBound
            defer { start = end }
            let count = schedule.count(in: start..<end)
            guard !period.isPaused else {
                item.suppressedStarts += count
                continue
            }
            item.starts += count
            var last = start - Self.tick  // `next(after:)` must be able to return `start` itself.
            while item.scheduledTimes.count < Self.listedTimesLimit,
                let due = schedule.next(after: last),
                due < end
            {
                item.scheduledTimes.append(due)
                last = due
            }
        }
        guard item.starts + item.suppressedStarts > 0 else { return }
        found.append(item)
        guard found.count > 2 * limit else { return }  // Trim only now and then, as it sorts.
        found = items
        cutoff = found.last?.first
    }
}

extension AgendaView.Job {
    fileprivate var first: Instant { scheduledTimes.first ?? .endOfTime }
}

/// The current and planned pauses that have an end, each with the jobs that share it.
package struct SharedPauses {
    private struct Key: Hashable {
        /// The start; `nil` once begun, since jobs paused together have slightly different starts.
        let from: Instant?
        let until: Instant
        let reason: String
    }

    /// The pauses, earliest first.
    package private(set) var items: [AgendaView.SharedPause] = []
    /// Whether all pauses and all their jobs are named.
    package private(set) var isComplete = true

    /// Groups the pauses of `jobs`, leaving out those with one of `reasons`.
    ///
    /// `nameLimit` limits the job names of all pauses together.
    package init(
        of jobs: [JobSummary],
        besides reasons: Set<String> = [],
        at now: Instant,
        nameLimit: Int = 10_000
    ) {
        var shared: [Key: [(name: String, since: Instant)]] = [:]
        for job in jobs {
            let present = job.pause.map { pause in
                pause.parts.map {
                    Pause(reason: $0.reason, since: min(now, pause.since), until: $0.until)
                }
            }
            for pause in (present ?? []) + job.plannedPauses {
                guard let until = pause.until, until > now, !reasons.contains(pause.reason) else {
                    continue
                }
                let from = pause.since > now ? pause.since : nil
                let key = Key(from: from, until: until, reason: pause.reason)
                shared[key, default: []].append((job.key.name, pause.since))
            }
        }
        var all = shared.map { key, members in
            AgendaView.SharedPause { item in
                item.from = members.map(\.since).min() ?? now
                item.until = key.until
                item.reason = key.reason
                item.jobs = Set(members.map(\.name)).sorted()
            }
        }
        all.sort { ($0.from, $0.until, $0.reason) < ($1.from, $1.until, $1.reason) }
        var remaining = nameLimit
        for var item in all {
            isComplete = item.jobs.count <= remaining && items.count < PageLimits.items
            guard remaining > 0, items.count < PageLimits.items else { break }
            item.jobs = Array(item.jobs.prefix(remaining))
            remaining -= item.jobs.count
            items.append(item)
        }
    }
}
