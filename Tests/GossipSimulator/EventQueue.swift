// The event queue in virtual time: a binary heap of plain numbers beside an array of entries.

/// Entries by the time they are due, first come first served among equals.
package struct EventQueue<Entry> {
    private var order = EventOrder()
    private var entrySlots: [Entry?] = []

    package init() {}

    package var isEmpty: Bool { order.isEmpty }
    package var depth: Int { order.depth }

    /// When the next entry is due, in nanoseconds.
    package var next: Int64? { order.next }

    /// - Complexity: O(log of the entries there are).
    package mutating func add(_ entry: Entry, at due: Int64) {
        let place = order.add(at: due)
        if place == entrySlots.count { entrySlots.append(entry) } else { entrySlots[place] = entry }
    }

    package mutating func pop() -> (due: Int64, entry: Entry)? {
        guard let (due, place) = order.pop(), let entry = entrySlots[place] else { return nil }
        entrySlots[place] = nil
        return (due, entry)
    }
}

/// The order of an event queue, and the array slot of each of its entries.
///
/// It does not know the type of the entries, so a caller in another module that keeps the array
/// pays nothing for generics.
package struct EventOrder {
    /// Small and without references, since a heap moves its elements about.
    private struct Mark {
        let due: Int64
        let order: UInt64
        let place: Int

        func isBefore(_ other: Self) -> Bool {
            due == other.due ? order < other.order : due < other.due
        }
    }

    private var heap: [Mark] = []
    private var free: [Int] = []  // The slots of popped entries, which are reused.
    private var count: UInt64 = 0  // How many entries were ever added; it breaks ties.
    private var places = 0  // How many slots exist, used or free.

    package init() {}

    package var isEmpty: Bool { heap.isEmpty }
    package var depth: Int { heap.count }

    package var next: Int64? { heap.first?.due }

    /// Returns the entry's slot in the array: a free one, or the next new one.
    ///
    /// - Complexity: O(log of the entries there are).
    package mutating func add(at due: Int64) -> Int {
        count += 1
        let place: Int
        if let freed = free.popLast() {
            place = freed
        } else {
            place = places
            places += 1
        }
        siftUp(Mark(due: due, order: count, place: place))
        return place
    }

    /// Takes out what is due next; its place is free then.
    package mutating func pop() -> (due: Int64, place: Int)? {
        guard let top = heap.first, let last = heap.popLast() else { return nil }
        if !heap.isEmpty { sink(last) }
        free.append(top.place)
        return (top.due, top.place)
    }

    private mutating func siftUp(_ mark: Mark) {
        heap.append(mark)
        var child = heap.count - 1
        while child > 0 {
            let parent = (child - 1) / 2
            guard mark.isBefore(heap[parent]) else { break }
            heap[child] = heap[parent]
            child = parent
        }
        heap[child] = mark
    }

    private mutating func sink(_ mark: Mark) {
        var parent = 0
        while true {
            var least = 2 * parent + 1
            guard least < heap.count else { break }
            if least + 1 < heap.count, heap[least + 1].isBefore(heap[least]) { least += 1 }
            guard heap[least].isBefore(mark) else { break }
            heap[parent] = heap[least]
            parent = least
        }
        heap[parent] = mark
    }
}
