internal import API
internal import MemberAPI
internal import Operations

/// `POST /v1/jobs/{name}:rename`.
struct RenameRoutes: RouteGroup {
    let master: MasterContext

    var routes: [Route] {
        Route(Endpoints.renameJob, .to(.editJob)) { request in
            let (record, warnings) = try await operations.renames.renameJob(
                request.path,
                to: request.body.name,
                expecting: try request.expectation(),
                as: caller(request),
                try request.intent()
            )
            return try await master.reply(withJob: record, to: request) {
                $0.status.codedWarnings += warnings
            }
        }
    }
}
