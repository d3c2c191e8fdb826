package import Gossip
package import Vocabulary

/// The jobs of one tenant, ordered by next due time; pure.
///
/// Memory grows with the jobs: a name, a uid and a time each. Updates and removals leave stale
/// entries in the heap, which are skipped. Once those outnumber the jobs, the heap is rebuilt.
package struct UpcomingTable: Sendable {
    package struct DueJob: Equatable, Sendable {
        package let due: Instant
        package let name: String
    }

    private struct Slot: Sendable {
        var name: String  // Empty if the slot is vacant.
        /// The next due time; `nil` if none is known.
        var due: Instant?
        var hasCalendar: Bool
        /// The index of the job's requirements in the table's `terms`; -1 if they are unknown.
        var terms: Int32 = 0
    }

    package struct Entry: Comparable, Sendable {
        package let due: Instant
        let slot: Int32

        package static func < (lhs: Self, rhs: Self) -> Bool {
            (lhs.due, lhs.slot) < (rhs.due, rhs.slot)
        }
    }

    private var slots: [Slot] = []
    private var indexes: [String: Int32] = [:]
    private var vacant: [Int32] = []
    private var heap: [Entry] = []
    /// The distinct requirements that jobs have of nodes; many jobs share the same few.
    private var terms: [JobRequirements] = []
    private var termIndexes: [JobRequirements: Int32] = [:]

    /// How many jobs there are, those that are never due included.
    package var count: Int { indexes.count }

    /// The size of `heap` or `terms` beyond which its stale entries are removed.
    private var compactionThreshold: Int { 2 * slots.count + 64 }

    /// Adds or updates a job; `terms` is what it requires of nodes, or `nil` if unknown.
    mutating func put(
        _ name: String,
        due: Instant?,
        hasCalendar: Bool,
        terms: JobRequirements? = nil
    ) {
        var slot = Slot(name: name, due: due, hasCalendar: hasCalendar)
        slot.terms = terms.map { number(of: $0) } ?? -1
        let position: Int32
        if let known = indexes[name] {
            position = known
            slots[Int(position)].terms = slot.terms
            guard slots[Int(position)].due != due || slots[Int(position)].hasCalendar != hasCalendar
            else { return }  // At most the requirements have changed, so the heap stays as it is.
            slots[Int(position)] = slot
        } else if let free = vacant.popLast() {
            position = free
            slots[Int(position)] = slot
        } else {
            position = Int32(slots.count)
            slots.append(slot)
        }
        indexes[name] = position
        if let due { insert(Entry(due: due, slot: position)) }
        compactIfNeeded()
    }

    package mutating func remove(_ name: String) {
        guard let position = indexes.removeValue(forKey: name) else { return }
        slots[Int(position)] = Slot(name: "", due: nil, hasCalendar: false)
        vacant.append(position)
        compactIfNeeded()
    }

    /// The sorted names of the jobs whose requirements satisfy `isWanted`.
    ///
    /// - Complexity: O(jobs), and one call of `isWanted` per distinct set of requirements.
    package func names(where isWanted: (JobRequirements) -> Bool) -> [String] {
        let wanted = terms.map(isWanted)
        guard wanted.contains(true) else { return [] }
        return slots.filter { $0.terms >= 0 && !$0.name.isEmpty && wanted[Int($0.terms)] }
            .map(\.name).sorted()
    }

    /// The time zones that the jobs use.
    ///
    /// - Complexity: O(jobs).
    package var zones: Set<String> {
        let used = Set(slots.lazy.filter { !$0.name.isEmpty && $0.terms >= 0 }.map(\.terms))
        return Set(used.compactMap { terms[Int($0)].terms.zone })
    }

    /// Returns the index of `wanted` in `terms`, adding it if it is new.
    private mutating func number(of wanted: JobRequirements) -> Int32 {
        if let known = termIndexes[wanted] { return known }
        if terms.count > compactionThreshold { pruneTerms() }
        let position = Int32(terms.count)
        terms.append(wanted)
        termIndexes[wanted] = position
        return position
    }

    /// Drops the requirements that no job has any more.
    private mutating func pruneTerms() {
        let old = terms
        (terms, termIndexes) = ([], [:])
        for index in slots.indices where slots[index].terms >= 0 {
            slots[index].terms = number(of: old[Int(slots[index].terms)])
        }
    }

    /// Invalidates the due time of every job that uses a calendar.
    ///
    /// - Complexity: O(jobs).
    mutating func invalidateCalendarJobs() { invalidate(\.hasCalendar) }

    /// Invalidates the due time of every job.
    ///
    /// - Complexity: O(jobs).
    mutating func invalidateAll() { invalidate { !$0.name.isEmpty } }

    private mutating func invalidate(_ isStale: (Slot) -> Bool) {
        for (index, slot) in slots.enumerated() where isStale(slot) {
            slots[index].due = .startOfTime
            insert(Entry(due: .startOfTime, slot: Int32(index)))
        }
        compactIfNeeded()
    }

    /// The name of a job whose due time has passed at `now`, or was invalidated.
    ///
    /// The same job is returned until it is given a later time or removed.
    package mutating func firstOutdated(at now: Instant) -> String? {
        while let first = heap.first, first.due <= now {
            if isCurrent(first) { return slots[Int(first.slot)].name }
            removeFirst()
        }
        return nil
    }

    /// Whether the due time of the job `name` has passed at `now`, or was invalidated.
    func isOutdated(_ name: String, at now: Instant) -> Bool {
        indexes[name].flatMap { slots[Int($0)].due }.map { $0 <= now } ?? false
    }

    /// The jobs due after `now`, soonest first and each once, at O(log jobs) per step.
    ///
    /// Jobs whose due time has passed or was invalidated are omitted, as the next one is unknown.
    func inOrder(after now: Instant) -> Order {
        Order(table: self, now: now, frontier: heap.isEmpty ? [] : [0])
    }

    private func isCurrent(_ entry: Entry) -> Bool { slots[Int(entry.slot)].due == entry.due }

    /// Iterates over the heap in order; `frontier` holds the unvisited children of visited entries.
    package struct Order: Sendable {
        fileprivate let table: UpcomingTable
        fileprivate let now: Instant
        fileprivate var frontier: [Int]
        fileprivate var last: Entry?

        package mutating func next() -> DueJob? {
            let heap = table.heap
            while let position = frontier.popLast() {
                for child in [2 * position + 1, 2 * position + 2] where child < heap.count {
                    // The frontier is short, and sorted with the soonest entry last.
                    let entry = heap[child]
                    let index = frontier.firstIndex { heap[$0] < entry } ?? frontier.count
                    frontier.insert(child, at: index)
                }
                let entry = heap[position]
                // A job that was put twice with the same time has two equal entries.
                guard entry.due > now, table.isCurrent(entry), entry != last else { continue }
                last = entry
                return DueJob(due: entry.due, name: table.slots[Int(entry.slot)].name)
            }
            return nil
        }
    }
}

// MARK: - The heap

extension UpcomingTable {
    private mutating func compactIfNeeded() {
        guard heap.count > compactionThreshold else { return }
        // A sorted array is a valid heap.
        heap = slots.enumerated().compactMap { index, slot in
            slot.due.map { Entry(due: $0, slot: Int32(index)) }
        }.sorted()
    }

    private mutating func insert(_ entry: Entry) {
        heap.append(entry)
        var index = heap.count - 1
        while index > 0, heap[index] < heap[(index - 1) / 2] {
            heap.swapAt(index, (index - 1) / 2)
            index = (index - 1) / 2
        }
    }

    private mutating func removeFirst() {
        let last = heap.removeLast()
        guard !heap.isEmpty else { return }
        heap[0] = last
        var index = 0
        while true {
            var smallest = index
            for child in [2 * index + 1, 2 * index + 2]
            where child < heap.count && heap[child] < heap[smallest] {
                smallest = child
            }
            guard smallest != index else { return }
            heap.swapAt(index, smallest)
            index = smallest
        }
    }
}
