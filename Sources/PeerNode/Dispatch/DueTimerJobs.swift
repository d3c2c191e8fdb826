internal import Platform
internal import Vocabulary

/// Orders jobs by when their timers become due, and those that are due by their last turn.
///
/// Due jobs are grouped by the slots that they compete for: those of an app's workers, or the
/// node's own, for which the app is `nil`.
struct DueTimerJobs: Sendable {
    private struct Entry<Rank: Comparable & Sendable>: Comparable {
        let rank: Rank
        let job: UID

        static func < (lhs: Self, rhs: Self) -> Bool { (lhs.rank, lhs.job) < (rhs.rank, rhs.job) }
    }

    private enum Position {
        case upcoming(Instant, turn: Int)
        case due(AppName?, turn: Int)
    }

    private var positions: [UID: Position] = [:]
    private var upcoming: [Entry<Instant>] = []
    /// The due jobs of each group; no group is empty.
    private var due: [AppName?: [Entry<Int>]] = [:]

    /// The time at which the next job becomes due.
    var nextTime: Instant? { upcoming.first?.rank }

    /// The groups that have due jobs, in the order of their first jobs.
    var groups: [AppName?] { due.sorted { $0.value[0] < $1.value[0] }.map(\.key) }

    func count(in group: AppName?) -> Int { due[group]?.count ?? 0 }

    /// Returns the due job at `index` in `group`, in which the least recently served comes first.
    func job(at index: Int, in group: AppName?) -> UID? {
        index < count(in: group) ? due[group]?[index].job : nil
    }

    /// Sets when `job` becomes due, or removes it if `time` is `nil`; lower turns are served first.
    mutating func set(_ job: UID, dueAt time: Instant?, turn: Int) {
        switch positions.removeValue(forKey: job) {
        case .upcoming(let time, _): upcoming.removeSorted(Entry(rank: time, job: job))
        case .due(let group, let turn):
            due[group]?.removeSorted(Entry(rank: turn, job: job))
            if count(in: group) == 0 { due[group] = nil }
        case nil: break
        }
        guard let time else { return }
        positions[job] = .upcoming(time, turn: turn)
        upcoming.insertSorted(Entry(rank: time, job: job))
    }

    /// Moves the jobs that have become due by `clock` into their groups.
    mutating func advance(to clock: Instant, group: (UID) -> AppName?) {
        let count = upcoming.partitioningIndex { $0.rank > clock }
        guard count > 0 else { return }
        for entry in upcoming.prefix(count) {
            guard case .upcoming(_, let turn) = positions[entry.job] else { continue }
            let group = group(entry.job)
            positions[entry.job] = .due(group, turn: turn)
            due[group, default: []].insertSorted(Entry(rank: turn, job: entry.job))
        }
        upcoming.removeFirst(count)
    }
}

extension Array where Element: Comparable {
    fileprivate mutating func insertSorted(_ element: Element) {
        insert(element, at: partitioningIndex { $0 > element })
    }

    /// Removes `element`, which this sorted array must contain.
    fileprivate mutating func removeSorted(_ element: Element) {
        remove(at: partitioningIndex { $0 >= element })
    }
}
