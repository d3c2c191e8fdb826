// RFC 7396.

internal import Fields
internal import Manifests
internal import Vocabulary

/// JSON merge patch.
enum MergePatch {
    /// `document` as it is written, with `patch` applied; short forms are written out first.
    static func apply<Spec: Document>(_ patch: Value, to document: Spec) -> Value {
        let target = document.written
        let shape = Spec.format.shape
        let kept = shape.fields.outlasting(patch, of: target)
        return apply(shape.completing(patch, of: kept), to: target)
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
