internal import Fields
package import Vocabulary

/// Writes the API's OpenAPI document from its endpoints.
///
/// - SeeAlso: <https://spec.openapis.org/oas/v3.1.0>
package struct OpenAPI {
    /// An endpoint as one member serves it.
    package struct Operation: Sendable {
        package enum Scope: Sendable {
            /// Anybody may call it without signing in.
            case open
            /// The resources of the request's tenant.
            case tenant
            /// The caller's own resources, or the cluster's.
            case other
        }

        let endpoint: EndpointDescription
        let access: String
        let scope: Scope

        /// Creates an operation; `access` describes in words who may call it.
        package init(_ endpoint: EndpointDescription, access: String, scope: Scope) {
            self.endpoint = endpoint
            self.access = access
            self.scope = scope
        }
    }

    private var components = Components()

    /// Returns the OpenAPI document for `operations`; `summary` describes the server.
    package static func document(of operations: [Operation], summary: String) -> Value {
        var writer = Self()
        var paths: [String: [String: Value]] = [:]
        for operation in operations {
            let method = operation.endpoint.method.rawValue.lowercased()
            paths[operation.endpoint.pattern, default: [:]][method] = writer.value(of: operation)
        }
        let problem: Value = [
            "description": "An error response, as in RFC 9457.",
            "content": .object([ProblemView.mediaType: writer.content(of: ProblemView.self)]),
        ]
        let schemes: Value = [
            "token": ["type": "http", "scheme": "bearer"],
            "session": ["type": "apiKey", "in": "cookie", "name": "__Host-rota"],
        ]
        return [
            "openapi": "3.1.0",
            "info": [
                "title": "Rota", "summary": .string(summary), "version": .string(rotaVersion),
            ],
            "security": [["token": []], ["session": []]],
            "paths": .object(paths.mapValues(Value.object)),
            "components": [
                "schemas": .object(writer.components.schemas), "securitySchemes": schemes,
                "responses": ["Refusal": problem],
            ],
        ]
    }

    private mutating func value(of operation: Operation) -> Value {
        let endpoint = operation.endpoint
        let segments = endpoint.pattern.split { !$0.isLetter && !$0.isNumber }.map(String.init)
            .filter { $0 != "v1" }
        let id = ([endpoint.method.rawValue.lowercased()] + segments).joined(separator: "_")
        var members: [String: Value] = [
            "operationId": .string(id), "summary": .string(endpoint.summary),
            "tags": [.string(segments.first ?? "index")], "x-access": .string(operation.access),
            "parameters": .array(parameters(of: operation)), "responses": responses(of: endpoint),
        ]
        if operation.scope == .open { members["security"] = [] }
        if let body = endpoint.body {
            // Inlined, because a request must not have additional fields, whereas a response may.
            let acceptsUnknownFields = endpoint.traits.contains(.readsRawBody)
            let schema = components.mapping(of: body.fields)
                .with(acceptsUnknownFields ? [:] : ["additionalProperties": false])
            let content: Value = ["schema": schema, "example": endpoint.bodyType.example ?? [:]]
            members["requestBody"] = ["content": ["application/json": content]]
        }
        return .object(members)
    }

    private mutating func responses(of endpoint: EndpointDescription) -> Value {
        var types = Dictionary(uniqueKeysWithValues: endpoint.media.map { ($0, Value.object([:])) })
        if !endpoint.lineTypes.isEmpty {
            // OpenAPI 3.1 has no keyword for the schema of each line of a response.
            let lines = endpoint.lineTypes.map { content(of: $0) }
            types[EndpointDescription.lines] = ["x-lines": .array(lines)]
        }
        if let response = endpoint.responseSchema {
            let example = endpoint.responseType.example ?? [:]
            types["application/json"] = [
                "schema": components.schema(of: response), "example": example,
            ]
        }
        let problem: Value = ["$ref": "#/components/responses/Refusal"]
        var responses = ["4XX": problem, "503": problem, "507": problem]
        for status in endpoint.statuses {
            responses["\(status)"] =
                [204, 304].contains(status)
                ? ["description": "No body."] : ["description": "Done.", "content": .object(types)]
        }
        return .object(responses)
    }

    private mutating func content<Content: Payload>(of type: Content.Type) -> Value {
        ["schema": components.schema(of: type.format.shape), "example": type.example ?? [:]]
    }

    private mutating func parameters(of operation: Operation) -> [Value] {
        let locations = [
            ("path", operation.endpoint.captures.map(FieldDescription.pathParameter)),
            ("query", operation.query), ("header", operation.headers),
        ]
        var parameters: [Value] = []
        for (location, fields) in locations {
            for field in fields {
                parameters.append([
                    "name": .string(field.name), "in": .string(location),
                    "required": .bool(location == "path"), "description": .string(field.help),
                    "schema": components.schema(of: field),
                ])
            }
        }
        return parameters
    }
}
