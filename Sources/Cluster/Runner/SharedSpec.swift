package import Vocabulary

/// A job's spec, which any number of orders share.
///
/// An order is copied many times on its way, and copying a spec touches each of its many fields.
package final class SharedSpec: Equatable, Sendable {
    package let spec: JobSpec
    /// The spec's templates, if this process has compiled them in advance.
    let templates: CompiledTemplates?
    /// The text from which the spec was decoded, if it is short enough for an ``OrderBatch``.
    let text: String?

    package init(_ spec: JobSpec) {
        self.spec = spec
        templates = nil
        text = nil
    }

    init(compiling spec: JobSpec, decodedFrom text: String) {
        self.spec = spec
        templates = CompiledTemplates(spec)
        self.text = text.utf8.count <= OrderBatch.byteLimit ? text : nil
    }

    package static func == (left: SharedSpec, right: SharedSpec) -> Bool {
        left === right || left.spec == right.spec
    }
}
