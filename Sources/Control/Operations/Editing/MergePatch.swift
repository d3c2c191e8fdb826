internal import Fields
internal import Manifests
internal import Vocabulary

/// JSON merge patches, as defined by RFC 7396.
enum MergePatch {
    /// Returns the encoded `document` with `patch` applied, taking shorthand values into account.
    ///
    /// For example, patching `retries: 3` with `retries: {backoff: 5s}` keeps the limit of 3, which
    /// plain RFC 7396 would discard.
    static func apply<Spec: Document>(_ patch: Value, to document: Spec) -> Value {
        let target = document.encoded
        let shape = Spec.format.shape
        let kept = shape.fields.removingShortForms(patch, of: target)
        return target.patched(by: shape.completing(patch, of: kept))
    }
}
