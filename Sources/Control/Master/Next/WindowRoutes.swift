// Maintenance windows.

internal import API
internal import MemberAPI
internal import Operations
internal import Vocabulary

/// The routes under `/v1/windows`.
struct WindowRoutes: Sendable {
    let master: MasterContext

    var routes: [Route] {
        [
            Route(Endpoints.windows, .role(.reader), list),
            Route(Endpoints.addWindow, .to(.pauseJob)) { request in
                try await master.operations.windows.add(
                    request.body,
                    as: master.caller(request.call),
                    try request.call.intent(request.query)
                )
            },
            Route(Endpoints.endWindow, .to(.resumeJob)) { request in
                try await master.operations.windows.endWindow(
                    request.path,
                    givingUp: request.query.abandonsCatchUp,
                    as: master.caller(request.call)
                )
            },
        ]
    }

    private func list(
        _ request: APIRequest<Nothing, PageQuery, Nothing>
    ) async throws(Problem) -> WindowListing {
        let all = try await master.operations.windows.list(in: request.call.tenant)
        let page = request.query.slice(of: all) {
            "\($0.span.lowerBound.unixMilliseconds) \($0.id)"
        }
        return page.listing(of: page.items.map { $0.view(at: master.clock.now) })
    }
}
