internal import API
internal import MemberAPI
internal import Operations
internal import Vocabulary

/// The routes under `/v1/windows`, which list, plan and end maintenance windows.
struct WindowRoutes: RouteGroup {
    let master: MasterContext

    var routes: [Route] {
        Route(Endpoints.windows, .role(.reader)) { request in
            let all = try await operations.windows.list(
                in: request.tenant,
                within: request.call.filter
            )
            let page = request.query.slice(of: all) {
                "\($0.span.lowerBound.unixMilliseconds) \($0.id)"
            }
            return page.listing(of: page.items.map { $0.view(at: master.clock.now) })
        }
        Route(Endpoints.addWindow, .to(.pauseJob)) { request in
            try await operations.windows.add(
                request.body,
                as: caller(request),
                try request.intent()
            )
        }
        Route(Endpoints.endWindow, .to(.resumeJob)) { request in
            try await operations.windows.endWindow(
                request.path,
                givingUp: request.query.abandonsCatchUp,
                as: caller(request)
            )
        }
    }
}
