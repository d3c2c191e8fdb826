// The specs of manifests within requests and responses.

package import Fields
package import Manifests
package import Vocabulary

/// A spec, or a merge patch of one, as it was written.
///
/// It stays undecoded in transit: a master validates it only after merging it and applying the
/// tenant's defaults, and a client must pass on the fields of a later release.
package struct SpecTree<Spec: NamedSpec>: WireValue {
    package var value: Value

    package init(_ value: Value = [:]) { self.value = value }

    static var example: Self { Self(Spec.subject.exampleSpec) }

    /// Decodes the fields that this release supports; the result is not cached.
    package func read() -> Spec { Spec(lenient: value) }

    package static var wireFormat: Format<Self> {
        Format(Spec.subject.specInAPI) { value, _ in
            Self(value)
        } write: {
            $0.value
        }
    }

    package static var wireExample: Value? { Spec.subject.exampleSpec }
    /// Keeps `null` so that it is rejected; treated as absent, it would empty the whole spec.
    package static var readsNull: Bool { true }
}

extension Manifest.Subject {
    /// The spec's schema; it requires no field, as requests, merge patches and responses share it.
    package var specInAPI: Shape { .named(typeName + "Spec", .patch(of: spec)) }

    /// The type name of this kind's objects in the API description.
    var typeName: String { kindName.prefix(1).uppercased() + kindName.dropFirst() }

    /// A short example spec that a master accepts.
    package var exampleSpec: Value {
        guard self == .object(.job) else { return specInAPI.example ?? [:] }
        // A job's task has nested alternatives, and no field table picks a default among them.
        let task = ShellTask(command: "make report")
        return JobSpec(task: .shell(task), schedule: "0 6 * * *").encoded
    }
}
