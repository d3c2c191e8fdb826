internal import Vocabulary

/// A queue of claimable work, in which tenants take turns.
struct FairQueue: Sendable {
    /// The queue of each tenant; empty queues are removed.
    private var queues: [String: BinaryHeap<ReadyItem>] = [:]
    private var turns = TenantTurns()
    private(set) var count = 0

    var isEmpty: Bool { count == 0 }

    mutating func insert(_ item: ReadyItem) {
        if !queues.keys.contains(item.tenant) { turns.add(item.tenant) }
        queues[item.tenant, default: BinaryHeap()].insert(item)
        count += 1
    }

    /// The first item of the tenant whose turn it is.
    mutating func popFirst() -> ReadyItem? {
        guard let tenant = turns.next() else { return nil }
        let item = queues[tenant]?.popFirst()
        if queues[tenant]?.isEmpty == false { turns.add(tenant) } else { queues[tenant] = nil }
        count -= 1
        return item
    }

    mutating func removeAll() -> [ReadyItem] {
        defer { self = Self() }
        return turns.waiting.flatMap { queues[$0]?.all ?? [] }
    }
}
