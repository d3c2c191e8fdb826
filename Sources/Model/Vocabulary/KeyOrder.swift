/// The display order of the keys in a mapping and in its nested mappings.
package struct KeyOrder: Sendable, ExpressibleByArrayLiteral {
    /// Returns the order within the member `key` of `mapping`, or `nil` to inherit the outer order.
    package typealias Inner = @Sendable (_ key: String, _ mapping: [String: Value]) -> KeyOrder?

    private let ranks: [String: Int]
    private let inner: Inner

    /// `keys` come first, in this order; all others follow by name.
    package init(_ keys: [String], inner: @escaping Inner = { _, _ in nil }) {
        ranks = Dictionary(zip(keys, 0...)) { first, _ in first }
        self.inner = inner
    }

    /// Creates an order that puts `keys` first at every nesting level.
    package init(arrayLiteral keys: String...) {
        self.init(keys)
    }

    /// The members of `mapping` in order, each with the order inside it.
    package func members(
        of mapping: [String: Value]
    ) -> [(key: String, value: Value, order: KeyOrder)] {
        mapping.sorted { (ranks[$0.key] ?? .max, $0.key) < (ranks[$1.key] ?? .max, $1.key) }
            .map { ($0.key, $0.value, inner($0.key, mapping) ?? self) }
    }
}
