// A mapping whose names are the cases of an enum.

package import Vocabulary

/// A mapping that its reader and its writer address by one `Key`, so that a name is spelt once.
///
/// It is for what no table of fields suits: a document whose members depend on one of them, whose
/// type has no defaults to begin reading with, or which is on the path of every run.
package struct KeyedMapping<Key: RawRepresentable<String>>: ExpressibleByDictionaryLiteral {
    /// That of a literal; a member that is `nil` there is left out.
    package typealias Value = Vocabulary.Value?

    private var members: [String: Vocabulary.Value] = [:]

    /// The members of `value`; what is no mapping has none.
    package init(_ value: Vocabulary.Value) { members = value.object ?? [:] }

    package init(dictionaryLiteral members: (Key, Value)...) {
        self.members.reserveCapacity(members.count)
        for (key, member) in members { self[key] = member }
    }

    /// The member called `key`; `null` is one.
    package subscript(key: Key) -> Vocabulary.Value? {
        get { members[key.rawValue] }
        set { members[key.rawValue] = newValue }
    }

    /// The text of the member called `key`, or empty.
    package func text(_ key: Key) -> String { self[key]?.string ?? "" }

    /// The same with the members of `other`, which replace those of their names.
    package func with(_ other: Self) -> Self { Self(value.with(other.members)) }

    /// As it is written, with those members that it was read with and has no key for.
    package var value: Vocabulary.Value { .object(members) }
}
