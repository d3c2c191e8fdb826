// The routes about itself that every member has.

internal import API
internal import HTTPService
internal import Vocabulary

extension Route {
    /// `GET /healthz`.
    package static var health: Self {
        Self(Endpoints.health, .open) { _ in .other(.text("ok\n")) }.counted(as: .none)
    }

    /// `GET /readyz`, which names the `checks` that have passed, or answers their refusal.
    package static func readiness(
        _ checks: @escaping @Sendable () async throws(Problem) -> [String]
    ) -> Self {
        Self(Endpoints.readiness, .open) { _ async throws(Problem) in
            .other(.text(try await checks().map { "[+]\($0) ok\n" }.joined() + "ready\n"))
        }
        .counted(as: .probe)
    }

    /// `GET /metrics`.
    package static func metrics(_ text: @escaping @Sendable (Call) async -> String) -> Self {
        Self(Endpoints.metrics, .role(.reader)) { .other(.text(await text($0.call))) }
    }

    /// `GET /v1/openapi.json`, which describes those of `routes` that serve an endpoint.
    ///
    /// `summary`: What serves them, in a sentence.
    package static func openAPI(
        _ summary: String,
        of routes: @escaping @Sendable () -> [Self]
    ) -> Self {
        Self(Endpoints.openAPI, .open) { _ in
            .other(.json(OpenAPI.document(of: routes().compactMap(\.operation), summary: summary)))
        }
    }

    /// `nil` for what only members call.
    private var operation: OpenAPI.Operation? {
        let reach: OpenAPI.Operation.Reach
        switch access {
        case .cluster: return nil
        case .open: reach = .open
        case .role, .roleOrApp: reach = .tenant
        case .signedIn, .clusterRole, .worker: reach = .other
        }
        return endpoint.map { OpenAPI.Operation($0, access: access.words, reach: reach) }
    }
}
