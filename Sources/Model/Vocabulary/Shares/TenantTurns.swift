/// The order in which tenants are served: an item waits for at most one item of each other tenant.
///
/// - SeeAlso: Nagle, "On Packet Switches with Infinite Storage", RFC 970.
package struct TenantTurns: Sendable {
    /// The tenants that wait, the next one first.
    package private(set) var waiting: [String] = []

    package init() {}

    /// Lets `tenant`, which is not waiting yet, wait behind all others.
    package mutating func add(_ tenant: String) { waiting.append(tenant) }

    /// Removes the tenant whose turn it is; it must be added again for its next item.
    package mutating func next() -> String? { waiting.isEmpty ? nil : waiting.removeFirst() }

    package mutating func remove(_ tenant: String) { waiting.removeAll { $0 == tenant } }

    /// Orders items that are all known: each tenant's first by `key`, then each one's second, etc.
    package static func ordered<Item>(
        _ itemsOfTenants: some Sequence<[Item]>,
        by key: (Item) -> some Comparable
    ) -> [Item] {
        itemsOfTenants.flatMap { items in items.sorted { key($0) < key($1) }.enumerated() }
            .sorted { ($0.offset, key($0.element)) < ($1.offset, key($1.element)) }
            .map(\.element)
    }
}
