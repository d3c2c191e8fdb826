// Objects that only manifests make and change, and objects of any kind.

package import Fields
package import Manifests
package import Vocabulary

/// The answer about an object that has no more than a spec, and perhaps a status.
package struct ObjectView<Spec: NamedSpec, Status: Payload>: Payload {
    package var head = ObjectHead()
    package var spec = SpecTree<Spec>(.null)
    package var status: Status?

    package init() {}

    /// With the status that follows from its stored body alone.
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

/// How an object's sealed values stand.
package struct ObjectStatus: Payload {
    package var missingSecrets: [String] = []
    package var valueSet: Instant?

    package init() {}

    package static let table = FieldTable<Self>([
        .standard(
            ObjectDocument.missingSecrets,
            \.missingSecrets,
            "The fields whose sealed values this cluster lacks; it is of no use without them.",
            as: ["url"]
        ),
        .optional("value_set", \.valueSet, "When its sealed value was last another one."),
    ])
}

/// A pool with its use.
package typealias PoolView = ObjectView<PoolSpec, PoolStatus>

/// How much of a pool is taken.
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

/// What a client reads of an object whose kind it does not know beforehand.
package struct AnyObjectView: Payload {
    /// That of every kind that has one.
    private static let descriptionField = JobSpec.name(of: \.description)

    package var head = ObjectHead()
    package var spec = Value.null
    package var status: ObjectStatus?

    package init() {}

    /// What it is for, as its spec says; empty if that does not.
    package var purpose: String { spec.text(Self.descriptionField) }

    package static let table = FieldTable<Self>(
        .fields(of: \.head),
        [
            .standard("spec", \.spec, "That of its kind."),
            .optional("status", \.status, "What statuses of all kinds may say."),
        ]
    )
}

extension ObjectHead {
    /// As in `pool/db`.
    package var title: String { "\(kind)/\(name)" }
}

extension Field where Owner: Payload {
    /// The field `spec` of an answer, whose property is `null` by default.
    static func storedSpec<Spec>(_ path: Path<SpecTree<Spec>>) -> Self {
        .standard("spec", path, "As it is stored; left out if nothing of it can be read.")
    }

    /// The field `unreadable` of an answer.
    static func unreadable(_ path: Path<String?>) -> Self {
        .optional(
            "unreadable",
            path,
            "Why this master cannot read all of the spec, as when a later release has written it.",
            as: "#/spec/colour: there is no field colour"
        )
    }
}
