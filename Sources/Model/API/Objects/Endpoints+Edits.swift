// The endpoint that changes several objects together.

package import Fields
package import Manifests
package import Vocabulary

extension Endpoints {
    package static let edit = Endpoint<Nothing, DryRunQuery, EditsRequest, AppliedView>(
        method: .post,
        "/v1/edits",
        "Patches, deletes, pauses or resumes several objects atomically"
    )
}

/// Changes to existing objects that are to take effect together.
package struct EditsRequest: PayloadStruct {
    /// One change to one object.
    package struct Item: PayloadStruct {
        package var kind = OpenEnum(ManifestKind.job)
        package var name = ""
        package var version: Int64?
        package var patch: Value?
        package var deletes = false
        package var pause: PauseRequest?
        package var resume: ResumeRequest?

        /// The object's kind and name, as in `job/etl`.
        package var title: String { "\(kind.text)/\(name)" }

        package static var wireExample: Value? { ["name": "report", "spec": ["timeout": "20m"]] }

        package static let table = FieldTable<Self>([
            .defaulted("kind", \.kind, "The object's kind.", as: "job"),
            .always("name", \.name, "The object's name.", as: "report"),
            .optional("version", \.version, "The version that the object must still have."),
            .optional("spec", \.patch, "A merge patch for its spec.", as: ["timeout": "20m"]),
            .defaulted("delete", \.deletes, "Delete the object."),
            .optional("pause", \.pause, "Pause the job."),
            .optional("resume", \.resume, "Resume the job."),
        ])
    }

    package var items: [Item] = []

    /// `items` as an optional, which `Field.optional` needs.
    private var givenItems: [Item]? {
        get { items }
        set { items = newValue ?? [] }
    }

    package static let table = FieldTable<Self>([
        Field.optional(
            "items",
            \.givenItems,
            "The changes, at most one for each object.",
            format: .list(of: Item.wireFormat, count: Limits.manifestEntries)
        ).required()
    ])
}
