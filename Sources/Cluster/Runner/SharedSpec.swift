// A job's spec as the orders of its runs refer to it.

package import Vocabulary

/// A spec that any number of orders share.
///
/// An order is copied many times on its way, and copying a spec touches each of its many fields.
package final class SharedSpec: Equatable, Sendable {
    package let spec: JobSpec
    /// The spec's templates, if this process has compiled them in advance.
    let templates: CompiledTemplates?

    package init(_ spec: JobSpec) {
        self.spec = spec
        templates = nil
    }

    init(compiling spec: JobSpec) {
        self.spec = spec
        templates = CompiledTemplates(spec)
    }

    package static func == (left: SharedSpec, right: SharedSpec) -> Bool {
        left === right || left.spec == right.spec
    }
}
