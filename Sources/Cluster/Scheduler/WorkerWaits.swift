internal import Vocabulary

/// The free slots of this node's workers, and the due runs that are not claimed until one is free.
struct WorkerWaits: Sendable {
    private var slots: [AppName: [WorkerSlots]] = [:]
    /// The runs won since the free slots were last reported.
    private var won: [WorkerRequirement: Int] = [:]
    /// The waiting items by the worker they need; no heap is empty.
    private var waiting: [WorkerRequirement: BinaryHeap<ReadyItem>] = [:]

    /// How many more runs in workers the node accepts, whatever their app.
    var nodeCapacity = Int(Int32.max)
    /// The runs that timer claims in flight may win.
    var reservedForTimers: [WorkerRequirement: Int] = [:]

    var isEmpty: Bool { waiting.isEmpty }
    var awaitedApps: Set<AppName> { Set(waiting.keys.map(\.app)) }

    mutating func update(_ all: [WorkerSlots]) {
        (slots, won) = (Dictionary(grouping: all, by: \.app), [:])
    }

    /// Deducts newly claimed runs from the free slots, until the next ``update(_:)``.
    mutating func count(won runs: Int, of need: WorkerRequirement) { won[need, default: 0] += runs }

    mutating func hold(_ item: ReadyItem, for need: WorkerRequirement) {
        waiting[need, default: BinaryHeap()].insert(item)
    }

    mutating func removeAll(waitingFor need: WorkerRequirement) -> [ReadyItem] {
        waiting.removeValue(forKey: need)?.all.sorted() ?? []
    }

    /// How many runs may be claimed, besides those that claims in flight have `reserved`.
    func capacity(for need: WorkerRequirement, besides reserved: [WorkerRequirement: Int]) -> Int {
        let able = slots(serving: need)
        // Runs that are won or reserved, and that these workers could serve, may take their slots.
        let competing = [won, reserved, reservedForTimers].joined().filter { other in
            able.contains { $0.serves(other.key) }
        }
        let free = able.reduce(0) { $0 + $1.free } - competing.reduce(0) { $0 + $1.value }
        let inFlight = [reserved, reservedForTimers].joined().reduce(0) { $0 + $1.value }
        return max(0, min(free, nodeCapacity - inFlight))
    }

    func slots(serving need: WorkerRequirement) -> [WorkerSlots] {
        slots[need.app]?.filter { $0.isPolling && $0.serves(need) } ?? []
    }

    /// The busy and free slots of the workers that meet `need`; `nil` if one has not told its own.
    func allSlots(serving need: WorkerRequirement) -> (count: Int, haveOtherHandlers: Bool)? {
        let able = slots[need.app]?.filter { $0.serves(need) } ?? []
        let counts = able.compactMap(\.capacity)
        guard !able.isEmpty, counts.count == able.count else { return nil }
        return (counts.reduce(0, +), able.contains { $0.handlers.count > 1 })
    }

    /// Removes and returns the items that now have a free slot, oldest first.
    mutating func release(besides reserved: [WorkerRequirement: Int]) -> [ReadyItem] {
        var released: [ReadyItem] = []
        for need in waiting.keys {
            for _ in 0..<capacity(for: need, besides: reserved) {
                guard let item = waiting[need]?.popFirst() else { break }
                released.append(item)
            }
            if waiting[need]?.isEmpty == true { waiting[need] = nil }
        }
        return released.sorted()
    }
}
