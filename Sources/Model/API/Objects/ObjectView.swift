// Views of objects that are edited only through manifests, and of objects of any kind.

package import Fields
package import Manifests
package import Vocabulary

/// The response for an object that has only a spec and an optional status.
package struct ObjectView<Spec: NamedSpec, Status: Payload>: Payload {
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
                .optional("status", \.status, "What the cluster has to say of it, if anything."),
            ]
        )
    }
}

/// The status of an object's encrypted values.
package struct ObjectStatus: Payload {
    package var missingSecrets: [String] = []
    package var valueChangedAt: Instant?

    package init() {}

    package static let table = FieldTable<Self>([
        .defaulted(
            ObjectDocument.missingSecrets,
            \.missingSecrets,
            "The fields whose sealed values this cluster lacks; it is of no use without them.",
            as: ["url"]
        ),
        .optional("value_set", \.valueChangedAt, "When its sealed value was last another one."),
    ])
}

/// A pool with its use.
package typealias PoolView = ObjectView<PoolSpec, PoolStatus>

/// The current usage of a pool.
package struct PoolStatus: Payload {
    package var running = 0
    package var waiting = 0
    package var timersDueSince: Instant?

    package init() {}

    package static let table = FieldTable<Self>([
        .always("running", \.running, "How many runs of its jobs are under way."),
        .always("waiting", \.waiting, "How many starts of its jobs wait, timers aside."),
        .optional(
            "timers_due_since",
            \.timersDueSince,
            "Of the timer of its jobs that has waited longest to start."
        ),
    ])
}

/// A client's view of an object whose kind is not known in advance.
package struct AnyObjectView: Payload {
    /// The name of the description field, which is the same in every kind that has one.
    private static let descriptionField = JobSpec.name(of: \.description)

    package var head = ObjectHead()
    package var spec = Value.null
    package var status: ObjectStatus?

    package init() {}

    /// The description in the object's spec; empty if there is none.
    package var purpose: String { spec.text(Self.descriptionField) }

    package static let table = FieldTable<Self>(
        .fields(of: \.head),
        [
            .defaulted("spec", \.spec, "That of its kind."),
            .optional("status", \.status, "What statuses of all kinds may say."),
        ]
    )
}

extension ObjectHead {
    /// The object's kind and name, as in `pool/db`.
    package var title: String { "\(kind)/\(name)" }
}

extension Field where Owner: Payload {
    /// The field `spec` of a response, whose property is `null` by default.
    static func storedSpec<Spec>(_ path: Path<SpecTree<Spec>>) -> Self {
        .defaulted("spec", path, "As it is stored; left out if nothing of it can be read.")
    }

    /// The field `unreadable` of a response.
    static func unreadable(_ path: Path<String?>) -> Self {
        .optional(
            "unreadable",
            path,
            "Why this master cannot read all of the spec, as when a later release has written it.",
            as: "#/spec/colour: there is no field colour"
        )
    }
}
