// The route behind `rota apply`, which creates, updates and prunes objects to match manifests.

internal import API
internal import Manifests
internal import MemberAPI
internal import Operations
internal import Vocabulary

/// `POST /v1/apply`, which applies all manifests atomically as one revision.
struct ApplyRoutes: RouteGroup {
    let master: MasterContext

    var routes: [Route] { Route(Endpoints.apply, .to(.applyManifests), replying: apply) }

    private func apply(
        _ request: APIRequest<Nothing, ApplyQuery, ApplyRequest>
    ) async throws(Problem) -> Reply<AppliedView> {
        let query = request.query
        guard let manifests = request.body.manifests else { throw .noManifests }
        let applied: AppliedManifests
        do throws(Problem) {
            applied = try await operations.manifests.apply(
                manifests,
                pruning: query.pruned,
                marking: query.marking,
                as: caller(request),
                query.dryRun.isDryRun ? .dryRun : .change(try request.call.requestID())
            )
        } catch .wouldPruneAll(.job) where query.prunes {
            throw Problems.routes.wouldPruneAllJobs(request.tenant).with(
                errors: Problem.wouldPruneAll(.job).errors
            )
        }
        var view = AppliedView(applied)
        view.isDryRun = query.dryRun.isDryRun
        view.applySet = query.marking.applySet
        return .json(view, headers: [applied.revision.header])
    }
}

extension AppliedView {
    fileprivate init(_ applied: AppliedManifests) {
        self.init()
        revision = applied.revision
        results = applied.steps.map { step in
            Result { result in
                result.kind = step.subject.kindName
                result.name = step.name
                result.action = OpenEnum(step.action)
                result.diff = step.diff
                result.preview = step.preview
                result.selection = step.selection
                result.warnings = step.warnings.map(\.text)
                result.codedWarnings = step.warnings
            }
        }
        summary = Dictionary(grouping: results, by: \.action.text).mapValues(\.count)
    }
}
