/// A queue of claimable work, in which an item waits for at most one item of each other tenant.
///
/// - SeeAlso: Nagle, "On Packet Switches with Infinite Storage", RFC 970.
struct FairQueue: Sendable {
    /// The queue of each tenant; empty queues are removed.
    private var queues: [String: BinaryHeap<ReadyItem>] = [:]
    /// The tenants with a queue, the next one first.
    private var turns: [String] = []
    private(set) var count = 0

    var isEmpty: Bool { turns.isEmpty }

    mutating func insert(_ item: ReadyItem) {
        if !queues.keys.contains(item.tenant) { turns.append(item.tenant) }
        queues[item.tenant, default: BinaryHeap()].insert(item)
        count += 1
    }

    /// The first item of the tenant whose turn it is.
    mutating func popFirst() -> ReadyItem? {
        guard !isEmpty else { return nil }
        let tenant = turns.removeFirst()
        let item = queues[tenant]?.popFirst()
        if queues[tenant]?.isEmpty == false { turns.append(tenant) } else { queues[tenant] = nil }
        count -= 1
        return item
    }

    mutating func removeAll() -> [ReadyItem] {
        defer { self = Self() }
        return turns.flatMap { queues[$0]?.all ?? [] }
    }
}
