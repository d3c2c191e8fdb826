// The specs of manifests within requests and answers.

package import Fields
package import Manifests
package import Vocabulary

/// A spec, or a merge patch of one, as it was written.
///
/// It stays a tree on its way: a master checks it after it has merged it and filled in the tenant's
/// defaults, and a client passes on the fields of a later release.
package struct SpecTree<Spec: NamedSpec>: WireValue {
    package var value: Value

    package init(_ value: Value = [:]) { self.value = value }

    /// A short one that a master takes.
    static var example: Self { Self(Spec.subject.exampleSpec) }

    /// What this release can read of it; each call reads it anew.
    package func read() -> Spec { Spec(lenient: value) }

    package static var wireFormat: Format<Self> {
        Format(Spec.subject.specInAPI) { value, _ in
            Self(value)
        } write: {
            $0.value
        }
    }

    package static var wireExample: Value? { Spec.subject.exampleSpec }
    /// So that it is refused: left out, it would replace a whole spec by an empty one.
    package static var readsNull: Bool { true }
}

extension Manifest.Subject {
    /// The same serves requests, merge patches and answers, so it requires no field.
    package var specInAPI: Shape { .named(typeName + "Spec", .patch(of: spec)) }

    /// What descriptions call its objects.
    var typeName: String { word.prefix(1).uppercased() + word.dropFirst() }

    /// A short spec that a master takes.
    package var exampleSpec: Value {
        guard self == .object(.job) else { return specInAPI.example ?? [:] }
        // Its task has alternatives within alternatives, of which no table prefers one.
        let task = ShellTask(command: "make report")
        return JobSpec(task: .shell(task), schedule: "0 6 * * *").written
    }
}
