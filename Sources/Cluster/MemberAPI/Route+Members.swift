// The health, readiness, metrics and OpenAPI routes of every member.

package import API
internal import Vocabulary

extension Route {
    package static var health: Self {
        Self(Endpoints.health, .open) { _ in .other(.text("ok\n")) }.counted(as: .none)
    }

    /// `GET /readyz`, which lists the `checks` that passed, or returns the error they throw.
    package static func readiness(
        _ checks: @escaping @Sendable () async throws -> [String]
    ) -> Self {
        Self(Endpoints.readiness, .open) { _ in
            .other(.text(try await checks().map { "[+]\($0) ok\n" }.joined() + "ready\n"))
        }
        .counted(as: .probe)
    }

    package static func metrics(
        _ text: @escaping @Sendable (Call, MetricsQuery) async throws -> String
    ) -> Self {
        Self(Endpoints.metrics, .role(.reader)) { request in
            .other(.text(try await text(request.call, request.query)))
        }
    }

    /// `GET /v1/openapi.json`, which describes those of `routes` that serve an endpoint.
    ///
    /// `summary` describes the server in one sentence.
    package static func openAPI(
        _ summary: String,
        of routes: @escaping @Sendable () -> [Self]
    ) -> Self {
        Self(Endpoints.openAPI, .open) { _ in
            .other(.json(OpenAPI.document(of: routes().compactMap(\.operation), summary: summary)))
        }
    }

    /// The route's OpenAPI description; `nil` for a members-only route.
    private var operation: OpenAPI.Operation? {
        let reach: OpenAPI.Operation.Scope
        switch access {
        case .cluster: return nil
        case .open: reach = .open
        case .role, .roleOrApp: reach = .tenant
        case .signedIn, .clusterRole, .worker: reach = .other
        }
        return endpoint.map { OpenAPI.Operation($0, access: access.label, scope: reach) }
    }
}
