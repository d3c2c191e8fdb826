// Many edits at once, declaratively: `rota apply`.

internal import HTTPService
internal import Manifests
internal import MemberAPI
internal import Operations
internal import Vocabulary

/// `POST /v1/apply`: all of it as one revision, or nothing.
struct ApplyRoutes: Sendable {
    let master: MasterParts

    var routes: [Route] {
        [
            Route(
                "POST",
                "/v1/apply",
                .to(.applyManifests),
                .does("Applies manifests, all or none", .applied),
                takes: [.trial, .toggle("prune"), .words("prune_kinds")],
                body: ["items"],
                apply
            )
        ]
    }

    private func apply(_ call: Call) async throws(Problem) -> HTTPResponse {
        guard let items = try call.manifest()["items"]?.array else { throw .noManifests }
        do throws(Problem) {
            let applied = try await master.operations.apply(
                items,
                pruning: prunedKinds(call),
                as: master.caller(call),
                try call.intent()
            )
            return answer(applied, call)
        } catch .namesNo(.job) where call.toggle("prune") {
            throw Problem(
                .fieldInvalid,
                "items names no job, so that prune=1 would delete every job of \(call.tenant).",
                hint: Problem.namesNo(.job).hint,
                faults: Problem.namesNo(.job).faults
            )
        }
    }

    private func prunedKinds(_ call: Call) throws(Problem) -> Set<ManifestKind> {
        var kinds: Set<ManifestKind> = call.toggle("prune") ? [.job] : []
        for word in call.words("prune_kinds") {
            guard let kind = ManifestKind(rawValue: word) else {
                let all = ManifestKind.allCases.map(\.rawValue).joined(separator: ", ")
                throw Problem(
                    .badRequest,
                    "prune_kinds=\(word) is no kind of object.",
                    hint: "Write some of \(all)"
                )
            }
            kinds.insert(kind)
        }
        return kinds
    }

    private func answer(_ applied: AppliedManifests, _ call: Call) -> HTTPResponse {
        let results = applied.steps.map { step -> Value in
            Value.sparse(["warnings": .of(step.warnings)]).with([
                "kind": .string(step.subject.word), "name": .string(step.name),
                "action": .string(step.action.rawValue), "diff": .of(step.diff),
            ])
        }
        let counts = Dictionary(grouping: applied.steps, by: \.action.rawValue).mapValues {
            Value.integer(Int64($0.count))
        }
        let revision = applied.revision.description
        return .json(
            [
                "rev": .string(revision), "dry_run": .bool(call.isTrial),
                "results": .array(results), "summary": .object(counts),
            ],
            headers: [(name: "Rota-Revision", value: revision)]
        )
    }
}
