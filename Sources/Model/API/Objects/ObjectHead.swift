// The fields shared by responses about objects of every kind.

package import Fields
internal import Manifests
package import Vocabulary

/// An object's metadata, whose fields are inlined next to the `spec`.
package struct ObjectHead: PayloadStruct {
    package var kind = ""
    package var tenant = ""
    package var name = ""
    package var uid = UID("")
    package var version: Int64 = 0
    package var revision = Revision.zero
    package var created = Instant.epoch
    package var updated = Instant.epoch
    package var author = ""
    package var applySet: String?

    package init() {}

    package init(_ record: ObjectRecord) {
        kind = record.key.kind.rawValue
        tenant = record.key.tenant
        name = record.key.name
        uid = record.uid
        version = record.version.rawValue
        revision = record.revision
        created = record.createdAt
        updated = record.updatedAt
        author = record.author
        applySet = ObjectDocument.applySet(of: record.body)
    }

    /// The object's kind and name, as in `pool/db`.
    package var title: String { "\(kind)/\(name)" }

    package static let table = FieldTable<Self>([
        .always("kind", \.kind, "The object's kind, as in its manifest.", as: "job"),
        .tenant(\.tenant),
        .always(
            "name",
            \.name,
            "The object's name, unique within its kind and tenant.",
            as: "report"
        ),
        .always(
            "uid",
            \.uid,
            "A unique id; an object re-created with the same name gets a new one."
        ),
        .always(
            "version",
            \.version,
            "The object's version, which increases with each edit; use it in `If-Match`.",
            as: 3
        ),
        .always("rev", \.revision, "The job list revision that last changed the object."),
        .always("created", \.created, "When it was created."),
        .always("updated", \.updated, "When it was last changed."),
        .always("updated_by", \.author, "Who last changed it.", as: "ada"),
        .applySet(\.applySet, "The manifest set that the object belongs to, if any."),
    ])
}

/// The response to a deletion.
package struct DeletedView: PayloadStruct {
    package var name = ""
    package var isDeleted = true
    package var revision: Revision?
    package var isDryRun = false

    package init() {}

    /// Creates the response for something that is not an object in the job list.
    package init(name: String) { self.name = name }

    package init(_ record: ObjectRecord, isDryRun: Bool) {
        name = record.key.name
        revision = record.revision
        self.isDryRun = isDryRun
    }

    package static let table = FieldTable<Self>([
        .always("name", \.name, "The name of the deleted object.", as: "report"),
        .always("deleted", \.isDeleted, "Always true.", as: true),
        .optional("rev", \.revision, "The job list revision that includes the deletion."),
        .dryRun(\.isDryRun),
    ])
}

/// The query parameters of a change that supports a dry run.
package struct DryRunQuery: PayloadStruct {
    /// The name of the dry run flag in queries and responses.
    package static let name = "dry_run"

    package var isDryRun = false

    package init() {}

    package init(isDryRun: Bool) { self.isDryRun = isDryRun }

    package static let table = FieldTable<Self>([
        .defaulted(name, \.isDryRun, "Report what would happen, without changing anything.")
    ])
}

extension Field where Owner: Payload {
    package static func tenant(_ path: Path<String>) -> Self {
        .always("tenant", path, "The tenant that it belongs to.", as: "default")
    }

    /// The field `set`, which names a group of objects that `rota apply` manages together.
    static func applySet(_ path: Path<String?>, _ help: String) -> Self {
        .optional(Manifest.Key.set.rawValue, path, help, as: "shop", format: .applySet)
    }

    package static func job(_ path: Path<String>) -> Self {
        .always("job", path, "The name of its job.", as: "report")
    }

    package static func dryRun(_ path: Path<Bool>) -> Self {
        .defaulted(DryRunQuery.name, path, "True if this was a dry run, and nothing was changed.")
    }
}
