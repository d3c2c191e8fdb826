// What all groups of a master's routes have in common.

internal import API
internal import MemberAPI
internal import Operations

/// The routes of one resource, whose handlers get their types from their endpoints.
protocol RouteGroup: Sendable {
    var master: MasterContext { get }
    /// The routes, in the order in which they are matched.
    @RouteList var routes: [Route] { get }
}

extension RouteGroup {
    var operations: Operations { master.operations }

    func caller(_ request: APIRequest<some PathParameters, some Payload, some Payload>) -> Caller {
        master.caller(request.call)
    }
}

/// Collects routes that are written one after another.
@resultBuilder enum RouteList {
    static func buildBlock(_ routes: Route...) -> [Route] { routes }
}
