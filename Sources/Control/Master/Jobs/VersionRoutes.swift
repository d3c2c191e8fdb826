internal import API
internal import MemberAPI
internal import Operations
internal import Vocabulary

/// The routes under `/v1/jobs/{name}/versions`.
struct VersionRoutes: RouteGroup {
    let master: MasterContext

    var routes: [Route] {
        Route(Endpoints.jobVersions, .role(.reader)) { request in
            var before = Int64.max
            if let cursor = request.query.cursor {
                guard let version = Int64(cursor), version >= 0 else {
                    throw Problem.invalidCursor(cursor)
                }
                before = version
            }
            return Listing(
                try await operations.jobs.versions(
                    of: request.path,
                    before: before,
                    limit: request.query.limit ?? PageLimits.items,
                    as: caller(request)
                )
            )
        }
        Route(Endpoints.jobVersion, .role(.reader)) { request in
            try await operations.jobs.version(
                request.path.version,
                of: request.path.job,
                as: caller(request)
            )
        }
        Route(Endpoints.restoreJob, .to(.editJob)) { request in
            let job = try await operations.jobs.rollBack(
                request.path.job,
                to: request.path.version,
                expecting: try request.expectation(),
                as: caller(request),
                try request.intent()
            )
            return try await master.reply(withSaved: job, to: request)
        }
    }
}
