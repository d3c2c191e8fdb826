// JSON merge patches, as defined by RFC 7396.

internal import Fields
internal import Manifests
internal import Vocabulary

/// JSON merge patch.
enum MergePatch {
    /// Applies `patch` to the encoded `document`, expanding short forms first.
    static func apply<Spec: Document>(_ patch: Value, to document: Spec) -> Value {
        let target = document.encoded
        let shape = Spec.format.shape
        let kept = shape.fields.removingShortForms(patch, of: target)
        return target.patched(by: shape.completing(patch, of: kept))
    }
}
