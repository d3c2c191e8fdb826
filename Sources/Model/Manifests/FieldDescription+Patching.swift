// Merge patches, including those that replace a short form instead of merging into it.

internal import Fields
package import Vocabulary

extension [FieldDescription] {
    /// Returns `present` without the shorthand values, such as `after: a`, that `patch` replaces.
    ///
    /// `after: {b: failed}` is a complete value, and replaces `after: a` as RFC 7396 says. A patch
    /// that contains `null` removes single names from the shorthand, which is therefore kept.
    package func removingShortForms(_ patch: Value, of present: Value?) -> Value? {
        guard var members = present?.object else { return present }
        for field in self {
            guard case .names = field.shortForm, members[field.name]?.object == nil,
                let changes = patch[field.name]?.object, !changes.values.contains(.null)
            else { continue }
            members[field.name] = nil
        }
        return .object(members)
    }
}

extension Value {
    /// This value with a merge `patch` applied, as RFC 7396 says; `null` removes a member.
    package func patched(by patch: Value) -> Value {
        guard case .object(let changes) = patch else { return patch }
        var members = object ?? [:]
        for (name, change) in changes {
            members[name] = change == .null ? nil : (members[name] ?? .null).patched(by: change)
        }
        return .object(members)
    }
}
