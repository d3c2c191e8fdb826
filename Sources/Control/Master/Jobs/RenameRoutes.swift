// Giving a job another name.

internal import API
internal import HTTPService
internal import MemberAPI
internal import Operations
internal import Vocabulary

/// `POST /v1/jobs/{name}:rename`.
struct RenameRoutes: Sendable {
    let master: MasterContext

    var routes: [Route] { [Route(Endpoints.renameJob, .to(.editJob), replying: rename)] }

    private func rename(
        _ request: APIRequest<String, TrialQuery, RenameRequest>
    ) async throws(Problem) -> Reply<JobView> {
        let call = request.call
        let (record, warnings) = try await master.operations.renames.renameJob(
            request.path,
            to: request.body.name,
            expecting: try Conditions(call.request).expectation,
            as: master.caller(call),
            try call.intent(request.query)
        )
        return try await master.reply(withJob: record, to: request) {
            $0.status.codedWarnings += warnings
        }
    }
}
