// Typed routes, which decode requests and encode responses as their endpoint declares.

package import API
internal import Fields
package import HTTPService
internal import Vocabulary

/// A request decoded into its endpoint's types.
package struct APIRequest<Path: PathParameters, Query: Payload, Body: Payload>: Sendable {
    /// The caller, tenant and headers of the request.
    package let call: Call
    package let path: Path
    package let query: Query
    package let body: Body
}

/// A response that can override the endpoint's default status or headers.
package enum Reply<Response: Payload>: Sendable {
    /// A JSON response; a `nil` status means the first that the endpoint declares.
    case json(Response, status: Int? = nil, headers: [(name: String, value: String)] = [])
    /// A feed, another media type, or no body.
    case other(HTTPResponse)
}

extension Route {
    /// Serves `endpoint` to callers with `access`.
    package init<Path, Query, Body, Response>(
        _ endpoint: Endpoint<Path, Query, Body, Response>,
        _ access: Access,
        _ response: @escaping @Sendable (APIRequest<Path, Query, Body>) async throws -> Response
    ) {
        self.init(endpoint, access) { request -> Reply<Response> in
            .json(try await response(request))
        }
    }

    /// Serves `endpoint` with a handler that can set the status, headers and media type.
    package init<Path, Query, Body, Response>(
        _ endpoint: Endpoint<Path, Query, Body, Response>,
        _ access: Access,
        replying reply:
            @escaping @Sendable (APIRequest<Path, Query, Body>) async throws -> Reply<Response>
    ) {
        let about = endpoint.descriptor
        let captures = about.captures
        let fields = about.body?.fields.map(\.name) ?? []
        let takesBytes = about.traits.contains(.readsRawBody)
        self.init(
            about.method.rawValue,
            about.pattern,
            access,
            takes: Parameter.all(of: about),
            body: takesBytes ? .bytes : .only(fields, not: about.unsupportedFields)
        ) { call in
            let request = APIRequest(
                call: call,
                path: Path(segments: captures.map(call.capture)),
                query: try Query(query: call.request.query),
                body: takesBytes ? Body() : try Body(of: call, isStrict: access.isStrict)
            )
            switch try await reply(request) {
            case .other(let response): return response
            case .json(let answer, let status, let headers):
                let status = status ?? about.statuses.first ?? 200
                guard Response.self != Nothing.self else {
                    return HTTPResponse(status: status, headers: headers)
                }
                return .json(answer.value, status: status, headers: headers)
            }
        }
        self.endpoint = about
    }
}

extension Payload {
    fileprivate init(of call: Call, isStrict: Bool) throws {
        let document = Self.self == Nothing.self ? [:] : try call.manifest()
        guard isStrict else {
            self.init(lenient: document)
            return
        }
        do {
            // Reading through `format` would build the type's schema for each request.
            self = try DecodingContext.checked { Self.table.read(document, at: $0)?.document }
        } catch {
            // Name the field in the message, since not every client shows JSON pointers.
            let field = error.errors.first.map { $0.pointer.dropFirst(2) } ?? ""  // Drops `#/`.
            let reason =
                field.isEmpty
                ? error.reason : Reasons.validation.atField(String(field), error.reason)
            throw Problem(error.kind, reason, hint: error.hint, errors: error.errors)
        }
    }
}

extension Parameter {
    fileprivate static func all(of endpoint: EndpointDescription) -> [Self] {
        (endpoint.traits.contains(.listsAllTenants) ? [.tenants] : [])
            + endpoint.query.map { field in
                if case .flag = field.shape { return .toggle(field.name) }
                if case .list = field.shape { return .list(field.name) }
                return Self(stringLiteral: field.name)
            }
    }
}
