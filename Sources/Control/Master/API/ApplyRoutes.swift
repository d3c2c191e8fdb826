internal import API
internal import JobList
internal import Manifests
internal import MemberAPI
internal import Operations
internal import Vocabulary

/// `POST /v1/apply` and `/v1/edits`, which change many objects atomically as one revision.
struct ApplyRoutes: RouteGroup {
    let master: MasterContext

    var routes: [Route] {
        Route(Endpoints.apply, .to(.applyManifests), replying: apply)
        Route(Endpoints.edit, .to(.pauseJob)) { request in
            let written = try await operations.edits.edit(
                request.body.items,
                as: caller(request),
                try request.intent()
            )
            var view = AppliedView(written)
            view.revision = await max(view.revision, master.replica.position().revision)
            view.isDryRun = request.query.isDryRun
            return .changed(view, request.query, headers: [view.revision.header])
        }
    }

    private func apply(
        _ request: APIRequest<Nothing, ApplyQuery, ApplyRequest>
    ) async throws -> Reply<AppliedView> {
        let query = request.query
        guard let manifests = request.body.manifests else { throw Problem.noManifests }
        let applied: AppliedManifests
        do {
            applied = try await operations.manifests.apply(
                manifests,
                pruning: query.pruned,
                marking: query.marking,
                as: caller(request),
                query.dryRun.isDryRun ? .dryRun : .change(try request.call.requestID())
            )
        } catch  where query.prunes && error.problem == .wouldPruneAll(.job) {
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
    private init(_ results: [Result], at revision: Revision) {
        self.init()
        self.revision = revision
        self.results = results
        summary = Dictionary(grouping: results, by: \.action.text).mapValues(\.count)
    }

    fileprivate init(_ written: [WrittenObject]) {
        let results = written.map { object in
            Result { result in
                result.kind = object.record.key.kind.rawValue
                result.name = object.record.key.name
                result.action = OpenEnum(object.action)
                result.diff = object.diff
                result.warnings = object.warnings.map(\.text)
                result.codedWarnings = object.warnings
            }
        }
        self.init(results, at: written.map(\.record.revision).max() ?? .zero)
    }

    fileprivate init(_ applied: AppliedManifests) {
        let results = applied.steps.map { step in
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
        self.init(results, at: applied.revision)
    }
}
