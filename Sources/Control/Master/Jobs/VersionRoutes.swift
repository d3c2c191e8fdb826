// Routes for a job's version history.

internal import API
internal import HTTPService
internal import LockLease
internal import Manifests
internal import MemberAPI
internal import Operations
internal import Vocabulary

/// The routes under `/v1/jobs/{name}/versions`.
struct VersionRoutes: Sendable {
    let master: MasterContext

    var routes: [Route] {
        [
            Route(Endpoints.jobVersions, .role(.reader), list),
            Route(Endpoints.jobVersion, .role(.reader)) { request in
                try await master.operations.jobs.version(
                    request.path.version,
                    of: request.path.job,
                    as: master.caller(request.call)
                )
            },
            Route(Endpoints.restoreJob, .to(.editJob), replying: restore),
        ]
    }

    private func list(
        _ request: APIRequest<String, PageQuery, Nothing>
    ) async throws(Problem) -> JobVersionListing {
        var before = Int64.max
        if let cursor = request.query.cursor {
            guard let version = Int64(cursor), version >= 0 else { throw .invalidCursor(cursor) }
            before = version
        }
        return Listing(
            try await master.operations.jobs.versions(
                of: request.path,
                before: before,
                limit: request.query.limit ?? PageLimits.items,
                as: master.caller(request.call)
            )
        )
    }

    private func restore(
        _ request: APIRequest<VersionPath, TrialQuery, Nothing>
    ) async throws(Problem) -> Reply<JobView> {
        let call = request.call
        let job = try await master.operations.jobs.rollBack(
            request.path.job,
            to: request.path.version,
            expecting: try Conditions(call.request).expectation,
            as: master.caller(call),
            try call.intent(request.query)
        )
        return try await master.reply(withSaved: job.record, to: request, status: job.status)
    }
}
