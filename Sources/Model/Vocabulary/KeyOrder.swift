// In which order people like to read the members of a document.

/// The order of a mapping's keys, and of those of the mappings in it.
package struct KeyOrder: Sendable, ExpressibleByArrayLiteral {
    /// Answers the order inside the member `key` of `mapping`; `nil`: the same as outside.
    package typealias Inner = @Sendable (_ key: String, _ mapping: [String: Value]) -> KeyOrder?

    private let ranks: [String: Int]
    private let inner: Inner

    /// `keys` come first, in this order; all others follow by name.
    package init(_ keys: [String], inner: @escaping Inner = { _, _ in nil }) {
        ranks = Dictionary(zip(keys, 0...)) { first, _ in first }
        self.inner = inner
    }

    /// The same `keys` in every mapping.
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
