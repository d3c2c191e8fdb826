/// Bounds the work for each tenant in one round of a loop that serves all tenants.
///
/// Every tenant gets the same `limit`, however many there are, and the round leaves out what is
/// beyond it. The last item may exceed the limit, so that a large one is never stuck.
package struct RoundShare: Sendable {
    private let limit: Int
    private var used: [String: Int] = [:]

    /// Creates a share of `limit` items or bytes for each tenant.
    package init(limit: Int) { self.limit = limit }

    package func hasRoom(for tenant: String) -> Bool { used[tenant, default: 0] < limit }

    /// Counts `amount` against the share of `tenant`, or gives it back if it is negative.
    package mutating func add(_ amount: Int, for tenant: String) {
        used[tenant, default: 0] += amount
    }

    /// Counts `amount` if `tenant` has room, and returns whether it had.
    package mutating func take(_ amount: Int = 1, for tenant: String) -> Bool {
        guard hasRoom(for: tenant) else { return false }
        add(amount, for: tenant)
        return true
    }

    /// Rotates `items` one place further than in the last round, so that none is always left out.
    ///
    /// `first` is the index of the item that goes first; the caller keeps it between rounds.
    package static func rotated<Item>(_ items: [Item], first: inout Int) -> ArraySlice<Item> {
        first = items.isEmpty ? 0 : (first + 1) % items.count
        return items[first...] + items[..<first]
    }
}
