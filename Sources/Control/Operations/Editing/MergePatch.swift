// RFC 7396.

internal import Fields
internal import Vocabulary

/// JSON merge patch.
enum MergePatch {
    /// `document` as it is written, with `patch` applied; a short form counts as its mapping.
    static func apply<Spec: Document>(_ patch: Value, to document: Spec) -> Value {
        let target = document.written
        return apply(Spec.format.shape.completing(patch, of: target), to: target)
    }

    /// `target` with `patch` applied; `null` removes a member.
    static func apply(_ patch: Value, to target: Value) -> Value {
        guard case .object(let changes) = patch else { return patch }
        var members = target.object ?? [:]
        for (name, change) in changes {
            if change == .null {
                members.removeValue(forKey: name)
            } else {
                members[name] = apply(change, to: members[name] ?? .null)
            }
        }
        return .object(members)
    }
}
