internal import LockLease
internal import Runner
internal import Vocabulary

/// Holds the orders not yet sent to the runner, and sends a few at a time, round robin by tenant.
///
/// Nothing can overtake data already on the connection, so orders wait here, where session renewals
/// and kills can pass them. The runner must acknowledge every ``window`` bytes.
struct OrderQueue {
    /// The orders of one message, with its wire encoding.
    struct Line: Sendable {
        let orders: [RunOrder]
        let bytes: [UInt8]
    }

    /// The limit on unacknowledged bytes, which one final order may exceed.
    static let window = 64 << 10
    /// How many orders are encoded together, at most.
    private static let batch = OrderBatch.countLimit

    /// The queue of each tenant, which may still contain removed orders.
    private var byTenant: [String: ArraySlice<RunOrder>] = [:]
    private var turns = TenantTurns()
    private var waiting: Set<RunID> = []
    private var unconfirmedBytes = 0

    /// How many bytes may be sent before the runner has to confirm them.
    var capacity: Int { Self.window - unconfirmedBytes }
    var isEmpty: Bool { waiting.isEmpty }

    func contains(_ run: RunID) -> Bool { waiting.contains(run) }

    mutating func add(_ order: RunOrder) {
        guard waiting.insert(order.grant.run).inserted else { return }
        if byTenant[order.name.tenant] == nil { turns.add(order.name.tenant) }
        byTenant[order.name.tenant, default: []].append(order)
    }

    /// The orders to send next, an equal share from each tenant in turn; they stay queued.
    var next: [RunOrder] {
        let tenants = turns.waiting.prefix(Self.batch)
        var queues = tenants.compactMap { byTenant[$0]?.prefix(Self.batch / tenants.count) }
        var orders: [RunOrder] = []
        orders.reserveCapacity(min(waiting.count, Self.batch))
        while !queues.isEmpty {
            for index in queues.indices {
                // Small orders stay together in a turn, so that they can share a message.
                let count = max(1, queues[index].prefix(while: \.isSmall).count)
                orders += queues[index].prefix(count).lazy.filter { contains($0.grant.run) }
                queues[index] = queues[index].dropFirst(count)
            }
            queues.removeAll(where: \.isEmpty)
        }
        return orders
    }

    /// Removes `order` and ends its tenant's turn; returns whether it was queued.
    mutating func remove(_ order: RunOrder) -> Bool {
        guard waiting.remove(order.grant.run) != nil else { return false }
        endTurn(of: order.name.tenant)
        return true
    }

    private mutating func endTurn(of tenant: String) {
        var rest = byTenant.removeValue(forKey: tenant) ?? []
        // Drop the removed orders at the front. A tenant with orders left goes to the back.
        while let first = rest.first, !contains(first.grant.run) { rest.removeFirst() }
        turns.remove(tenant)
        if !rest.isEmpty {
            byTenant[tenant] = rest
            turns.add(tenant)
        }
    }

    /// Removes the orders of `line`, or none if one has left the queue since it was encoded.
    mutating func removeOrders(of line: Line) -> Bool {
        guard line.orders.allSatisfy({ contains($0.grant.run) }) else { return false }
        var tenants: [String] = []
        for order in line.orders {
            waiting.remove(order.grant.run)
            if tenants.last != order.name.tenant { tenants.append(order.name.tenant) }
        }
        for tenant in tenants { endTurn(of: tenant) }
        return true
    }

    mutating func recordSent(_ line: Line) {
        unconfirmedBytes += line.bytes.count
    }

    /// Records that the runner has read everything that was sent.
    mutating func recordConfirmation() {
        unconfirmedBytes = 0
    }

    /// Encodes the leading `orders`, up to and including the message that fills `capacity`.
    ///
    /// - Complexity: O(their bytes), which is too slow for an event loop unless all are short.
    static func encode(of orders: [RunOrder], filling capacity: Int, inBatches: Bool) -> [Line] {
        var lines: [Line] = []
        var (rest, capacity) = (orders[...], capacity)
        while let first = rest.first, capacity > 0 {
            let batch = inBatches ? OrderBatch(leading: rest) : nil
            let bytes = (batch.map(RunnerRequest.startBatch) ?? .start(first)).line
            lines.append(Line(orders: batch?.orders ?? [first], bytes: bytes))
            rest.removeFirst(batch?.orders.count ?? 1)
            capacity -= bytes.count
        }
        return lines
    }
}
