// How manifests are read from, and written as, JSON and YAML.

internal import Fields
package import Vocabulary

extension TextFields {
    /// Those of every kind of manifest, and their names.
    package static let ofManifests = Self(
        among: (ManifestKind.allCases.map(\.shape) + [TenantSpec.format.shape])
            .flatMap(\.allFields),
        and: ["name"]
    ).with(data: PodTask.name(of: \.spec), onlyIn: TaskKind.pod.rawValue)
}

extension KeyOrder {
    /// Objects as people like to read them: what each is, and then its spec by that kind's table.
    package static let ofManifests = Self(ofObjects + JobSpec.table.names) { key, object in
        guard key == "spec" else { return nil }
        return Self((Manifest.Subject(of: .object(object)) ?? .standard).spec)
    }

    /// What answers have first.
    private static let ofObjects = [
        "kind", "tenant", "name", "id", "job", "uid", "version", "rev", "created", "updated",
        "updated_by", "spec", "status",
    ]
}
