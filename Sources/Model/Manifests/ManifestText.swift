// Which manifest fields stay strings even if they look like numbers, and the order of keys.

internal import Fields
package import Vocabulary

extension TextFields {
    /// The string fields of every kind of manifest, including `name`.
    package static let ofManifests = Self(
        among: (ManifestKind.allCases.map(\.shape) + [TenantSpec.format.shape])
            .flatMap(\.allFields),
        and: ["name"]
    ).with(data: PodTask.name(of: \.spec), onlyIn: TaskKind.pod.rawValue)
}

extension KeyOrder {
    /// The display order of keys: the object's metadata, then its spec in field table order.
    package static let ofManifests = Self(ofObjects + JobSpec.table.names) { key, object in
        guard key == "spec" else { return nil }
        return Self((Manifest.Subject(of: .object(object)) ?? .standard).spec)
    }

    /// The keys that come first in responses.
    private static let ofObjects = [
        "kind", "tenant", "name", "id", "job", "uid", "version", "rev", "created", "updated",
        "updated_by", "spec", "status",
    ]
}
