package import Vocabulary

/// A mapping whose names are the cases of `Key`, so that its reader and writer spell each once.
///
/// Use it where a field table does not fit: for a document in which one member determines the
/// others, whose type has no defaults to start decoding from, or which is on every run's hot path.
package struct KeyedMapping<Key: RawRepresentable<String>>: ExpressibleByDictionaryLiteral {
    /// The value type in a dictionary literal; members that are `nil` are omitted.
    package typealias Value = Vocabulary.Value?

    private var members: [String: Vocabulary.Value] = [:]

    /// Takes the members of `value`, or none if it is not a mapping.
    package init(_ value: Vocabulary.Value) { members = value.object ?? [:] }

    package init(dictionaryLiteral members: (Key, Value)...) {
        self.members = Dictionary(minimumCapacity: members.count)
        for (key, member) in members {
            if let member { self.members[key.rawValue] = member }
        }
    }

    /// The member called `key`; an explicit `null` counts as present.
    package subscript(key: Key) -> Vocabulary.Value? {
        get { members[key.rawValue] }
        set { members[key.rawValue] = newValue }
    }

    /// The text of the member called `key`, or empty.
    package func text(_ key: Key) -> String { self[key]?.string ?? "" }

    /// The text of the member called `key`, unless it is missing or empty.
    package func nonEmptyText(_ key: Key) -> String? { text(key).nonEmpty }

    /// The items of the member called `key`, or none.
    package func items(_ key: Key) -> [Vocabulary.Value] { self[key]?.array ?? [] }

    /// Returns a copy merged with `other`, whose members take precedence.
    package func with(_ other: Self) -> Self { Self(value.with(other.members)) }

    /// The mapping as a document, including any members that `Key` has no case for.
    package var value: Vocabulary.Value { .object(members) }
}
