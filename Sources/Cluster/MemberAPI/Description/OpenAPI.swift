// The API's description of itself, made from the router's own table.

package import Vocabulary

/// What a route does, and what it answers when it succeeds.
package struct RouteDescription: Sendable {
    let summary: String
    /// Of its JSON; `nil` if it answers none.
    let answer: Schema?
    let statuses: [Int]
    /// Other media types of its answer.
    let media: [String]
    /// Parameters and fields that mean something else here than on other routes.
    let terms: [String: Schema]
    /// The headers that it reads, beyond those of every route of its method.
    let headers: [String]

    /// The media types of a feed.
    package static let feed = ["application/x-ndjson", "text/event-stream"]

    package static func does(
        _ summary: String,
        _ answer: Schema? = nil,
        statuses: [Int] = [200],
        media: [String] = [],
        terms: [String: Schema] = [:],
        headers: [String] = []
    ) -> Self {
        Self(
            summary: summary,
            answer: answer,
            statuses: statuses,
            media: media,
            terms: terms,
            headers: headers
        )
    }
}

/// Writes an OpenAPI document.
///
/// - SeeAlso: <https://spec.openapis.org/oas/v3.1.0>
package struct OpenAPI {
    private static let problem = Schema.named(
        "Problem",
        [
            "type": .words(Problem.Kind.allCases.map { "/problems/\($0.rawValue)" }),
            "title": .text, "status": .integer, "detail": .text,
            "hint?": .text.saying("What to write or type next."),
            "errors?": .list(["pointer": .text, "detail": .text]),
        ]
    )

    private let terms: [String: Schema]
    private var components = problem.components

    private init(terms: [String: Schema]) { self.terms = terms }

    /// The description of those `routes` that have one; `terms` are parameters and fields by name.
    package static func document(of routes: [Route], terms: [String: Schema]) -> Value {
        var writer = Self(terms: terms)
        var paths: [String: [String: Value]] = [:]
        for route in routes {
            guard let about = route.about else { continue }
            paths[route.pattern, default: [:]][route.method.lowercased()] = writer.operation(
                route,
                about
            )
        }
        let schemes: Value = [
            "token": ["type": "http", "scheme": "bearer"],
            "session": ["type": "apiKey", "in": "cookie", "name": "__Host-rota"],
        ]
        let refusal: Value = [
            "description": "A refusal, as in RFC 9457.",
            "content": ["application/problem+json": ["schema": problem.value]],
        ]
        return [
            "openapi": "3.1.0",
            "info": [
                "title": "Rota", "summary": "Cron for a fleet.", "version": .string(rotaVersion),
            ],
            "security": [["token": []], ["session": []]],
            "paths": .object(paths.mapValues(Value.object)),
            "components": [
                "schemas": .object(writer.components), "securitySchemes": schemes,
                "responses": ["Refusal": refusal],
            ],
        ]
    }

    private mutating func use(_ schema: Schema?) -> Value {
        components.merge(schema?.components ?? [:]) { $1 }
        return schema?.value ?? [:]
    }

    private mutating func operation(_ route: Route, _ about: RouteDescription) -> Value {
        let words = route.pattern.split { !$0.isLetter && !$0.isNumber }.map(String.init).filter {
            $0 != "v1"
        }
        var content = Dictionary(uniqueKeysWithValues: about.media.map { ($0, Value.object([:])) })
        if about.answer != nil { content["application/json"] = ["schema": use(about.answer)] }
        let refusal: Value = ["$ref": "#/components/responses/Refusal"]
        var responses = ["4XX": refusal, "503": refusal, "507": refusal]
        for status in about.statuses {
            responses["\(status)"] =
                [204, 304].contains(status)
                ? ["description": "No body."]
                : ["description": "Done.", "content": .object(content)]
        }
        var operation: [String: Value] = [
            "operationId": .string(([route.method.lowercased()] + words).joined(separator: "_")),
            "summary": .string(about.summary), "tags": [.string(words.first ?? "index")],
            "x-access": .string(route.access.words), "parameters": .array(parameters(route, about)),
            "responses": .object(responses),
        ]
        if route.access == .open { operation["security"] = [] }
        if let members = route.body.members, !members.isEmpty {
            let fields = Schema(
                fields: members.map {
                    ($0 + "?", about.terms[$0] ?? terms[$0] ?? Schema(.object([:])))
                }
            )
            operation["requestBody"] = [
                "content": [
                    "application/json": [
                        "schema": use(fields).with(["additionalProperties": false])
                    ]
                ]
            ]
        }
        return .object(operation)
    }

    private mutating func parameters(_ route: Route, _ about: RouteDescription) -> [Value] {
        let captures = route.pattern.split(separator: "{").dropFirst().map {
            String($0.prefix { $0 != "}" })
        }
        var query = route.parameters.map(\.name)
        if case .role = route.access, !(query + captures).contains("tenant") {
            query.append("tenant")
        }
        var headers = about.headers
        if route.method != "GET", captures.contains("name") { headers.append("If-Match") }
        if route.method == "PUT", captures.contains("name") { headers.append("If-None-Match") }
        if route.method == "POST", route.access != .open { headers.append("Idempotency-Key") }
        if route.method != "GET", case .role = route.access { headers.append("Rota-New-Tenant") }
        var parameters: [Value] = []
        for (place, names) in [("path", captures), ("query", query), ("header", headers)] {
            for name in names {
                parameters.append([
                    "name": .string(name), "in": .string(place), "required": .bool(place == "path"),
                    "schema": use(about.terms[name] ?? terms[name]),
                ])
            }
        }
        return parameters
    }
}
