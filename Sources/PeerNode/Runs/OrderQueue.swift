// The orders that a node has not put on the line to its runner yet.

internal import LockLease
internal import Runner
internal import Vocabulary

/// Lets orders onto the line a few at a time, tenants by turns.
///
/// What is on the line cannot be overtaken. So orders wait here, where trust and kills pass them,
/// and after every ``window`` bytes the runner has to show that it has read them.
struct OrderQueue {
    /// An order as it goes over the line.
    struct Line: Sendable {
        let order: RunOrder
        let bytes: [UInt8]
    }

    /// The runner has less than this to read, and one order more.
    static let window = 64 << 10
    /// How many orders are encoded together, at most.
    private static let batch = 64

    /// May still have orders that were removed.
    private var byTenant: [String: ArraySlice<RunOrder>] = [:]
    /// The tenants with orders; the first is next.
    private var turns: [String] = []
    private var waiting: Set<RunID> = []
    private var unconfirmedBytes = 0

    /// How many bytes may be sent before the runner has to confirm them.
    var room: Int { Self.window - unconfirmedBytes }
    var isEmpty: Bool { waiting.isEmpty }

    func contains(_ run: RunID) -> Bool { waiting.contains(run) }

    mutating func add(_ order: RunOrder) {
        guard waiting.insert(order.grant.run).inserted else { return }
        if byTenant[order.name.tenant] == nil { turns.append(order.name.tenant) }
        byTenant[order.name.tenant, default: []].append(order)
    }

    /// The orders that are to go next; they wait until they are removed.
    var next: [RunOrder] {
        let queues = turns.prefix(Self.batch).compactMap { byTenant[$0] }
        guard !queues.isEmpty else { return [] }
        let heads = queues.map { Array($0.prefix(Self.batch / queues.count)) }
        return (0..<(heads.map(\.count).max() ?? 0))
            .flatMap { place in heads.compactMap { $0.dropFirst(place).first } }
            .filter { contains($0.grant.run) }
    }

    /// Takes `order` out, which ends its tenant's turn; answers whether it has waited.
    mutating func remove(_ order: RunOrder) -> Bool {
        guard waiting.remove(order.grant.run) != nil else { return false }
        let tenant = order.name.tenant
        var rest = byTenant.removeValue(forKey: tenant) ?? []
        while let first = rest.first, !contains(first.grant.run) { rest.removeFirst() }
        turns.removeAll { $0 == tenant }
        if !rest.isEmpty {
            byTenant[tenant] = rest
            turns.append(tenant)
        }
        return true
    }

    mutating func sent(_ line: Line) {
        unconfirmedBytes += line.bytes.count
    }

    /// The runner has read all that was sent.
    mutating func confirmed() {
        unconfirmedBytes = 0
    }

    /// The first of `orders`, up to the one that fills `room`.
    ///
    /// - Complexity: O(their bytes), which is too long for a loop unless all are brief.
    static func lines(of orders: [RunOrder], filling room: Int) -> [Line] {
        var lines: [Line] = []
        var room = room
        for order in orders where room > 0 {
            let bytes = RunnerRequest.start(order).line
            lines.append(Line(order: order, bytes: bytes))
            room -= bytes.count
        }
        return lines
    }
}
