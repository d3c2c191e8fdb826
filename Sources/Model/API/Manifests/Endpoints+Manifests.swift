// Many edits at once, declaratively: `rota apply`.

package import Fields
package import Manifests
package import Vocabulary

extension Endpoints {
    package static let apply = Endpoint<Nothing, ApplyQuery, ApplyRequest, AppliedView>(
        .post,
        "/v1/apply",
        "Applies manifests, all or none"
    )
    package static let convertManifest = Endpoint<Nothing, Nothing, ManifestDraft, ManifestDraft>(
        .post,
        "/v1/manifests:convert",
        "Answers a manifest as it is, in JSON or YAML by Accept",
        media: ["application/yaml"]
    )
}

extension Manifest.Action: WireEnum {}

/// The query parameters that name the apply set, and say which unlisted objects to prune.
package struct ApplyQuery: Payload {
    package var prunes = false
    package var prunedKinds: [OpenEnum<ManifestKind>] = []
    package var marking = SetAssignment()
    package var dryRun = TrialQuery()

    package init() {}

    /// All kinds that are pruned.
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
                "Delete what no manifest names: all in `set`, or without it the jobs in no set."
            ),
            .defaulted(
                "prune_kinds",
                \.prunedKinds,
                "Delete the objects of these kinds that no manifest names.",
                as: ["policy", "channel"]
            ),
            .applySet(
                \.marking.applySet,
                "Put the objects into this set, and prune only within it."
            ),
            .defaulted("take_over", \.marking.takesOver, "Take objects out of other sets."),
        ],
        .fields(of: \.dryRun)
    )
}

/// Manifests that are to take effect together.
package struct ApplyRequest: Payload {
    /// The manifests, left undecoded so that each error is reported at the manifest that has it.
    package var manifests: [Value]?

    package init() {}

    package init(_ manifests: [Value]) { self.manifests = manifests }

    package static let table = FieldTable<Self>([.manifests(\.manifests, "In any order.")])
}

/// The result of applying manifests, or of a dry run.
package struct AppliedView: Payload {
    /// The result for one object.
    package struct Result: Payload {
        package var kind = ""
        package var name = ""
        package var action = OpenEnum(Manifest.Action.unchanged)
        package var diff: [String] = []
        package var preview: ScheduleView?
        package var warnings: [String] = []
        package var codedWarnings: [Reason] = []

        package init() {}

        /// The object's kind and name, as in `job/etl`.
        package var title: String { "\(kind)/\(name)" }

        package static let table = FieldTable<Self>([
            .always("kind", \.kind, "As its manifest says it.", as: "job"),
            .always("name", \.name, "That of the object, or of the tenant.", as: "report"),
            .always("action", \.action, "What is done to it.", as: "update"),
            .diff(\.diff),
            .preview(
                \.preview,
                "Of the first 20 changed jobs, and of all with notes on their schedule."
            ),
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

    package init() {}

    /// The titles of the objects that change.
    package var changed: [String] { results.filter { $0.action != .unchanged }.map(\.title) }

    /// Returns the number of objects whose action is `action`.
    package func count(of action: Manifest.Action) -> Int { results.count { $0.action == action } }

    package static let table = FieldTable<Self>([
        .always("rev", \.revision, "The revision of the list that has it all."),
        Field.dryRun(\.isDryRun).markedRequired,
        .applySet(\.applySet, "That of the request; a master that knows no sets leaves it out."),
        .always("results", \.results, "One for each manifest, and for each object that is pruned."),
        .always("summary", \.summary, "How many results have each action.", as: ["update": 1]),
    ])
}

/// A draft manifest, which is not validated.
package struct ManifestDraft: Payload {
    package var kind: Value?
    package var name: Value?
    package var spec: Value?

    package init() {}

    package static let table = FieldTable<Self>(
        [
            Field.optional("kind", \.kind, "Anything; it is answered as it is.", as: "job"),
            Field.optional("name", \.name, "Anything; it is answered as it is.", as: "report"),
            Field.optional("spec", \.spec, "Anything, too.", as: SpecTree<JobSpec>.wireExample),
        ].map(\.readingNull)
    )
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
    /// The merged schema of all kinds; only their names show which `spec` goes with which `kind`.
    fileprivate static let inAPI = Shape.named(
        "Manifest",
        .mapping(
            shape.mergedFields.map { field in
                guard field.name == Key.spec.rawValue else { return field }
                return FieldDescription(
                    field.name,
                    .oneOf(Subject.allCases.map(\.specInAPI)),
                    field.presence,
                    help: "That of its kind, such as JobSpec for a job."
                )
            }
        )
    )
}
