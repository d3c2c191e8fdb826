// Short forms of mappings, and how merge patches apply to them.

package import Vocabulary

/// The meaning of a value that is written in place of a field's mapping.
package enum ShortForm: Equatable, Sendable {
    /// The field of this name: `retries: 3` is `retries: {limit: 3}`.
    case field(String)
    /// One name or a list of names, each with this value: `after: a` is `after: {a: succeeded}`.
    case names(each: Value)

    package func members(of short: Value) -> [String: Value] {
        switch self {
        case .field(let name): return [name: short]
        case .names(let value):
            let names = (short.array ?? [short]).compactMap(\.string)
            return Dictionary(names.map { ($0, value) }) { first, _ in first }
        }
    }
}

extension Shape {
    /// Adds to a merge `patch` the expansion of each short form in `present` that it modifies.
    ///
    /// RFC 7396 discards a non-mapping value where the patch has a mapping, so `retries: {backoff:
    /// 5s}` would lose the limit of `retries: 3`. Completing a patch a second time changes nothing.
    package func completing(_ patch: Value, of present: Value?) -> Value {
        guard var changes = patch.object else { return patch }
        let fields = fields
        for (name, change) in changes {
            guard let inner = change.object, let old = present?[name] else { continue }
            let field = fields.first { $0.name == name }
            if old.object != nil {
                // A name that is not a field is a key of a map, and has the shape of its entries.
                changes[name] = (field?.shape ?? .oneOf(entries)).completing(change, of: old)
            } else if let field {
                changes[name] = .object(field.completing(inner, ofShort: old))
            }
        }
        return .object(changes)
    }
}

extension FieldDescription {
    /// Returns `changes` plus those members of the expanded `short` value that it does not replace.
    fileprivate func completing(_ changes: [String: Value], ofShort short: Value) -> [String: Value]
    {
        var kept = shortForm?.members(of: short) ?? [:]
        let alternatives = shape.fields.filter(\.isAlternative)
        // An alternative in the patch replaces the old one, as `argv` replaces `command`.
        if alternatives.contains(where: { (changes[$0.name] ?? .null) != .null }) {
            for alternative in alternatives { kept[alternative.name] = nil }
        }
        return changes.merging(kept) { change, _ in change }
    }
}
