// Many edits at once, declaratively: `rota apply`.

internal import HTTPService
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
                takes: [.trial, .toggle("prune")],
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
                pruning: call.toggle("prune"),
                as: master.caller(call),
                try call.intent()
            )
            return answer(applied, call)
        } catch .namesNoJob {
            throw Problem(
                .fieldInvalid,
                "items names no job, so that prune=1 would delete every job of \(call.tenant).",
                hint: Problem.namesNoJob.hint,
                faults: Problem.namesNoJob.faults
            )
        }
    }

    private func answer(_ applied: AppliedManifests, _ call: Call) -> HTTPResponse {
        let results = applied.steps.map { step -> Value in
            Value.sparse(["warnings": .of(step.warnings)]).with([
                "kind": .string(step.kind.rawValue), "name": .string(step.name),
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
