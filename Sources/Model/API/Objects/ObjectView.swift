// Views of objects that are edited only through manifests, and of objects of any kind.

package import Fields
package import Manifests
package import Vocabulary

/// The response for an object that has only a spec and an optional status.
package struct ObjectView<Spec: NamedSpec, Status: Payload>: PayloadStruct {
    package var head = ObjectHead()
    package var spec = SpecTree<Spec>(.null)
    package var status: Status?

    package init() {}

    /// Creates a view whose status is derived from the stored body alone.
    package init(_ record: ObjectRecord) { self.init(lenient: ObjectDocument.value(of: record)) }

    package static var schemaName: String? { Spec.subject.typeName }

    package static var table: FieldTable<Self> {
        FieldTable(
            .fields(of: \.head),
            [
                .storedSpec(\.spec),
                .optional("status", \.status, "The object's current status, if it has one."),
            ]
        )
    }
}

/// The status of an object's encrypted values.
package struct ObjectStatus: PayloadStruct {
    package var missingSecrets: [String] = []
    package var valueChangedAt: Instant?

    package static let table = FieldTable<Self>([
        .defaulted(
            ObjectDocument.missingSecrets,
            \.missingSecrets,
            "The secret fields that have no value in this cluster; the object is unusable "
                + "until they are set.",
            as: ["url"]
        ),
        .optional("value_set", \.valueChangedAt, "When the encrypted value last changed."),
    ])
}

/// A pool, which limits the concurrent runs of several jobs, with its current usage.
package typealias PoolView = ObjectView<PoolSpec, PoolStatus>

package struct PoolStatus: PayloadStruct {
    package var running = 0
    package var waiting = 0
    package var timersDueSince: Instant?

    package static let table = FieldTable<Self>([
        .always("running", \.running, "The number of runs in progress in the pool."),
        .always(
            "waiting",
            \.waiting,
            "The number of starts waiting in the pool, excluding timers."
        ),
        .optional(
            "timers_due_since",
            \.timersDueSince,
            "The due time of the pool's longest-waiting timer."
        ),
    ])
}

/// A client's view of an object whose kind is not known in advance.
package struct AnyObjectView: PayloadStruct {
    /// The name of the description field, which is the same in every kind that has one.
    private static let descriptionField = JobSpec.name(of: \.description)

    package var head = ObjectHead()
    package var spec = Value.null
    package var status: ObjectStatus?

    /// The description in the object's spec; empty if there is none.
    package var purpose: String { spec.text(Self.descriptionField) }

    package static let table = FieldTable<Self>(
        .fields(of: \.head),
        [
            .defaulted("spec", \.spec, "The object's spec, whose schema depends on its kind."),
            .optional("status", \.status, "The status fields common to all kinds."),
        ]
    )
}

extension Field where Owner: Payload {
    /// The field `spec` of a response, whose property is `null` by default.
    static func storedSpec<Spec>(_ path: Path<SpecTree<Spec>>) -> Self {
        .defaulted("spec", path, "The stored spec; omitted if it is entirely unreadable.")
    }

    static func unreadable(_ path: Path<String?>) -> Self {
        .optional(
            "unreadable",
            path,
            "Why this master cannot fully read the spec, for example because a newer release wrote "
                + "it.",
            as: "#/spec/colour: there is no field colour"
        )
    }
}
