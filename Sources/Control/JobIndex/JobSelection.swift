package import API
package import Vocabulary

/// Selects the first jobs after a cursor from all that are added, without sorting them all; pure.
package struct JobSelection {
    private typealias SortKey = (time: Int64, key: ObjectKey)

    package let order: JobOrder
    private let sort: String
    private let isDescending: Bool
    private let limit: Int
    private var after: SortKey?
    /// The first jobs so far, up to one more than the limit.
    private var first: [SortKey] = []
    /// The number of jobs added.
    package private(set) var total = 0

    /// Creates a selection in the order named by `sort`, which a leading `-` reverses.
    package init(sort: String, cursor: String?, limit: Int) throws {
        isDescending = sort.hasPrefix("-")
        guard let order = JobOrder(rawValue: String(sort.dropFirst(isDescending ? 1 : 0))) else {
            throw Problems.search.sortInvalid(sort.escapingInvisibles)
        }
        (self.order, self.sort, self.limit) = (order, sort, limit)
        guard let parts = cursor?.split(separator: ":", maxSplits: 3) else { return }
        guard parts.count == 4, parts[0] == sort, let time = Int64(parts[1]) else {
            throw Problems.search.cursorOfOtherOrder()
        }
        after = (time, ObjectKey(tenant: String(parts[3]), kind: .job, name: String(parts[2])))
    }

    package var keys: [ObjectKey] { first.prefix(limit).map(\.key) }

    /// For each of ``keys``, the cursor that continues after it.
    package var cursors: [String] {
        first.prefix(limit).map { "\(sort):\($0.time):\($0.key.name):\($0.key.tenant)" }
    }

    /// The cursor of the next page; `nil` if this is the last.
    package var next: String? { first.count > limit ? cursors.last : nil }

    /// Adds a job; jobs that lack the time being sorted on come last, in both directions.
    package mutating func add(_ facts: JobFacts) {
        total += 1
        let time: Instant? =
            switch order {
            case .name: .epoch
            case .next: facts.job.next
            case .last: facts.last?.claimed
            case .updated: facts.job.updated
            }
        let sortKey = (time?.unixMilliseconds ?? (isDescending ? .min : .max), facts.job.key)
        // Keep the job only if it is among the first so far, and comes after the cursor.
        guard first.count <= limit || precedes(sortKey, first[limit]),
            after.map({ precedes($0, sortKey) }) ?? true
        else { return }
        first.insert(sortKey, at: first.firstIndex { precedes(sortKey, $0) } ?? first.count)
        if first.count > limit + 1 { first.removeLast() }
    }

    private func precedes(_ one: SortKey, _ other: SortKey) -> Bool {
        isDescending ? other < one : one < other
    }
}
