// What a job has been.

internal import HTTPService
internal import LockLease
internal import Manifests
internal import MemberAPI
internal import Operations
internal import Vocabulary

/// The routes under `/v1/jobs/{name}/versions`.
struct VersionRoutes: Sendable {
    private static let path = "/v1/jobs/{name}/versions"

    let master: MasterParts

    var routes: [Route] {
        [
            Route(
                "GET",
                Self.path,
                .role(.reader),
                .does("Lists a job's kept versions, newest first", .page(.version)),
                takes: ["limit", "cursor"],
                list
            ),
            Route(
                "GET",
                Self.path + "/{version}",
                .role(.reader),
                .does("Shows a job as it was", .version),
                show
            ),
            Route(
                "POST",
                Self.path + "/{version}:restore",
                .to(.editJob),
                .does(
                    "Gives a job, also a deleted one, that version's spec",
                    .job,
                    statuses: [200, 201]
                ),
                takes: [.trial],
                restore
            ),
        ]
    }

    private func list(_ call: Call) async throws(Problem) -> HTTPResponse {
        var before = Int64.max
        if call.cursor != nil {
            before = Int64(try call.number("cursor", default: 0, in: 0...Int.max))
        }
        return .page(
            try await master.operations.versions(
                of: call.capture("name"),
                before: before,
                limit: call.pageLimit(),
                as: master.caller(call)
            )
        )
    }

    private func show(_ call: Call) async throws(Problem) -> HTTPResponse {
        .json(
            try await master.operations.version(
                call.capture("version"),
                of: call.capture("name"),
                as: master.caller(call)
            )
        )
    }

    private func restore(_ call: Call) async throws(Problem) -> HTTPResponse {
        let job = try await master.operations.rollBack(
            call.capture("name"),
            to: call.capture("version"),
            expecting: try Conditions(call.request).expectation,
            as: master.caller(call),
            try call.intent()
        )
        return try await JobRoutes(master: master).changed(
            job.record,
            call,
            status: job.isNew ? 201 : 200
        )
    }
}
