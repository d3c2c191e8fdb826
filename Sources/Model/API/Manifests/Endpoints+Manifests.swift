// The endpoints that apply manifests (`rota apply`), and convert them between JSON and YAML.

package import Fields
package import Manifests
package import Vocabulary

extension Endpoints {
    package static let apply = Endpoint<Nothing, ApplyQuery, ApplyRequest, AppliedView>(
        method: .post,
        "/v1/apply",
        "Applies manifests atomically"
    )
    package static let convertManifest = Endpoint<Nothing, Nothing, ManifestDraft, ManifestDraft>(
        method: .post,
        "/v1/manifests:convert",
        "Converts a manifest to JSON or YAML, according to the Accept header",
        media: ["application/yaml"]
    )
}

extension Manifest.Action: WireEnum {}

/// The query parameters that name the set (a group of objects managed together), and say which
/// unlisted objects to prune.
package struct ApplyQuery: PayloadStruct {
    package var prunes = false
    package var prunedKinds: [OpenEnum<ManifestKind>] = []
    /// The set to put the applied objects in, and whether they may be taken from another set.
    package var marking = SetAssignment()
    package var dryRun = DryRunQuery()

    /// The kinds whose objects are deleted if the manifests do not list them.
    ///
    /// These are `prunedKinds`. `prunes` adds jobs if no set is named; with a set and no
    /// `prunedKinds`, it selects all kinds.
    package var pruned: Set<ManifestKind> {
        let named = Set(prunedKinds.compactMap(\.known))
        guard prunes else { return named }
        guard marking.applySet != nil else { return named.union([.job]) }
        return named.isEmpty ? Set(ManifestKind.allCases) : named
    }

    package static let table = FieldTable<Self>(
        [
            .defaulted(
                "prune",
                \.prunes,
                "Delete objects that the manifests no longer list. With `set`, this affects "
                    + "only that set's objects; otherwise, only jobs that belong to no set."
            ),
            .defaulted(
                "prune_kinds",
                \.prunedKinds,
                "Delete objects of these kinds that are missing from the manifests.",
                as: ["policy", "channel"]
            ),
            .applySet(
                \.marking.applySet,
                "The name of a group (set) to put the applied objects in; `prune` then "
                    + "deletes only objects of that group."
            ),
            .defaulted(
                "take_over",
                \.marking.takesOver,
                "Also apply objects that another manifest set manages, moving them out of "
                    + "that set."
            ),
        ],
        .fields(of: \.dryRun)
    )
}

/// Manifests that are to take effect together.
package struct ApplyRequest: PayloadStruct {
    /// The manifests, left undecoded so that each error is reported at the manifest that has it.
    package var manifests: [Value]?

    package init() {}

    package init(_ manifests: [Value]) { self.manifests = manifests }

    package static let table = FieldTable<Self>([
        .manifests(\.manifests, "The manifests to apply, in any order.")
    ])
}

/// The result of applying manifests, or of a dry run.
package struct AppliedView: PayloadStruct {
    package struct Result: PayloadStruct {
        package var kind = ""
        package var name = ""
        package var action = OpenEnum(Manifest.Action.unchanged)
        package var diff: [String] = []
        package var preview: ScheduleView?
        package var selection: SelectionView?
        package var warnings: [String] = []
        package var codedWarnings: [Reason] = []

        /// The object's kind and name, as in `job/etl`.
        package var title: String { "\(kind)/\(name)" }

        package static let table = FieldTable<Self>([
            .always("kind", \.kind, "The object's kind, as in its manifest.", as: "job"),
            .always("name", \.name, "The name of the object or tenant.", as: "report"),
            .always("action", \.action, "The action taken on the object.", as: "update"),
            .diff(\.diff),
            .preview(
                \.preview,
                "A schedule preview, for the first 20 changed jobs and any job with schedule notes."
            ),
            .optional("jobs", \.selection, "For a changed policy: the jobs that it selects."),
            .warnings(\.warnings),
            .coded("warnings", \.codedWarnings),
        ])
    }

    package var revision = Revision.zero
    package var isDryRun = false
    package var applySet: String?
    package var results: [Result] = []
    /// The number of results with each action, keyed by its `word`.
    package var summary: [String: Int] = [:]

    /// The titles of the objects that change.
    package var changed: [String] { results.filter { $0.action != .unchanged }.map(\.title) }

    package func count(of action: Manifest.Action) -> Int { results.count { $0.action == action } }

    package static let table = FieldTable<Self>([
        .always("rev", \.revision, "The job list revision that includes all the changes."),
        Field.dryRun(\.isDryRun).markedRequired,
        .applySet(
            \.applySet,
            "The manifest set named in the request; omitted by masters that do not support sets."
        ),
        .always("results", \.results, "One result for each manifest and each pruned object."),
        .always("summary", \.summary, "How many results have each action.", as: ["update": 1]),
    ])
}

/// A draft manifest, which is not validated.
package struct ManifestDraft: PayloadStruct {
    package var kind: Value?
    package var name: Value?
    package var spec: Value?

    package static let table = FieldTable<Self>([
        unchecked("kind", \.kind, as: "job"),
        unchecked("name", \.name, as: "report"),
        unchecked("spec", \.spec, as: SpecTree<JobSpec>.wireExample),
    ])

    private static func unchecked(
        _ name: String,
        _ path: Field<Self>.Path<Value?>,
        as example: Value?
    ) -> Field<Self> {
        let help = "The manifest's \(name); returned without validation."
        return .optional(name, path, help, as: example).readingNull
    }
}

extension Field where Owner: Payload {
    /// The field `items` with manifests, which stay as they were written.
    static func manifests(_ path: Path<[Value]?>, _ help: String) -> Self {
        let example = Manifest(.standard, name: "report", spec: SpecTree<JobSpec>.example.value)
        let format = Format<[Value]>.list(of: .data.described(as: Manifest.inAPI), count: .max)
        return Self.optional("items", path, help, as: [example.encoded], format: format)
            .markedRequired
    }
}

extension Manifest {
    /// One schema for manifests of all kinds; it does not tie the type of `spec` to `kind`.
    fileprivate static let inAPI = Shape.named(
        "Manifest",
        .mapping(
            shape.mergedFields.map { field in
                guard field.name == Key.spec.rawValue else { return field }
                return FieldDescription(
                    field.name,
                    .oneOf(Subject.allCases.map(\.specInAPI)),
                    field.presence,
                    help: "The spec for the manifest's kind, such as JobSpec for a job."
                )
            }
        )
    )
}
