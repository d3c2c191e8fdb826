// The routes about itself that every member has.

internal import API
internal import HTTPService
package import Vocabulary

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
    package static func metrics(_ text: @escaping @Sendable () async -> String) -> Self {
        Self(Endpoints.metrics, .role(.reader)) { _ in .other(.text(await text())) }
    }

    /// `GET /v1/openapi.json`.
    package static func openAPI(_ document: @escaping @Sendable () -> Value) -> Self {
        Self(Endpoints.openAPI, .open) { _ in .other(.json(document())) }
    }
}
