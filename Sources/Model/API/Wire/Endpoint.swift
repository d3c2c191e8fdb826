// One route of the API, with its request and response types.

package import Fields
package import Vocabulary

/// All endpoints; each subject adds its own in an extension, beside its payloads.
package enum Endpoints {}

/// A route that members serve and clients call, so that the compiler checks that both agree.
///
/// `Path` holds the `{…}` parameters of its pattern. ``Nothing`` marks a part that it lacks.
package struct Endpoint<Path: PathParameters, Query: Payload, Body: Payload, Response: Payload>:
    Sendable
{
    package let descriptor: EndpointDescription

    /// Creates an endpoint; ``EndpointDescription`` documents the arguments.
    package init(
        method: HTTPMethod = .get,
        _ pattern: String,
        _ summary: String,
        statuses: [Int] = [200],
        media: [String] = [],
        lines: [any Payload.Type] = [],
        headers: [FieldDescription] = [],
        _ traits: Set<EndpointDescription.Trait> = [],
        rejecting unsupportedFields: [String: String] = [:]
    ) {
        descriptor = EndpointDescription(
            method: method,
            pattern: pattern,
            summary: summary,
            statuses: statuses,
            media: media,
            lineTypes: lines,
            headers: headers,
            traits: traits,
            unsupportedFields: unsupportedFields,
            segmentCount: Path.segmentCount,
            queryType: Query.self,
            bodyType: Body.self,
            responseType: Response.self
        )
    }

    package func callAsFunction(
        _ path: Path,
        query: Query = Query(),
        body: Body = Body()
    ) -> EndpointRequest<Response> {
        EndpointRequest(
            method: descriptor.method,
            path: descriptor.path(with: path.segments),
            query: query.query,
            body: Body.self == Nothing.self ? nil : body.value
        )
    }

    /// Builds a request that forwards `body` unchanged, including the fields of a later release.
    package func callAsFunction(
        _ path: Path,
        passingOn body: Encoded<Body>
    ) -> EndpointRequest<Response> {
        EndpointRequest(
            method: descriptor.method,
            path: descriptor.path(with: path.segments),
            query: [],
            body: body.value
        )
    }
}

/// An endpoint with the default method, GET, whose requests have no body.
package typealias GetEndpoint<Path: PathParameters, Query: Payload, Response: Payload> =
    Endpoint<Path, Query, Nothing, Response>

extension Endpoint where Path == Nothing {
    package func callAsFunction(
        query: Query = Query(),
        body: Body = Body()
    ) -> EndpointRequest<Response> {
        self(Nothing(), query: query, body: body)
    }
}

/// A request that a client can send, and whose response is a `Response`.
package struct EndpointRequest<Response: Payload>: Sendable {
    package let method: HTTPMethod
    /// The percent-encoded path.
    package let path: String
    /// The query parameters, not yet percent-encoded.
    package let query: [(name: String, value: String)]
    package let body: Value?

    package func adding(_ page: PageQuery) -> Self {
        Self(method: method, path: path, query: query + page.query, body: body)
    }
}

package enum HTTPMethod: String, Sendable {
    case get = "GET"
    case post = "POST"
    case put = "PUT"
    case patch = "PATCH"
    case delete = "DELETE"
}

/// An endpoint as data, for routers and descriptions.
package struct EndpointDescription: Sendable {
    package enum Trait: Sendable {
        /// With `tenant=*`, the response covers every tenant that the caller may see.
        case listsAllTenants
        /// The handler parses the raw body itself; `Body` only documents it.
        case readsRawBody
        /// Timer payloads in the request body keep their original JSON text, without reformatting.
        case keepsPayloads
        /// A query parameter can omit any fields from the items in the response.
        case selectsFields
    }

    /// The media type of JSON documents, one in each line.
    package static let lines = "application/x-ndjson"
    /// The media type of text for people.
    package static let text = "text/plain"
    /// The media types of a feed.
    package static let feed = [lines, "text/event-stream"]

    package let method: HTTPMethod
    /// The path, as in `/v1/jobs/{name}:pause`; `{…}` is a segment, and a verb may follow a colon.
    package let pattern: String
    package let summary: String
    /// The HTTP statuses of success; the first is the usual one.
    package let statuses: [Int]
    /// The media types of the response, besides the JSON of ``responseSchema``.
    package let media: [String]
    /// The document types in a response that is sent line by line, or as server-sent events.
    package let lineTypes: [any Payload.Type]
    /// The headers that it reads, beyond those of every route of its method.
    package let headers: [FieldDescription]
    package let traits: Set<Trait>
    /// Body fields that a caller might expect, each with the reason that it is not supported.
    package let unsupportedFields: [String: String]
    /// The number of parameters in the `Path` type, which equals the number of ``captures``.
    package let segmentCount: Int
    package let queryType: any Payload.Type
    package let bodyType: any Payload.Type
    package let responseType: any Payload.Type

    package var query: [FieldDescription] { queryType.shape?.fields ?? [] }
    /// The schema of the request body; `nil` if the endpoint takes no document.
    package var body: Shape? { bodyType.shape }
    /// The schema of the response; `nil` if the endpoint returns no document.
    package var responseSchema: Shape? {
        traits.contains(.selectsFields) ? responseType.shape?.withPartialItems : responseType.shape
    }

    /// The names in the braces of its pattern, in their order.
    package var captures: [String] {
        pattern.split(separator: "{").dropFirst().map { String($0.prefix { $0 != "}" }) }
    }

    func path(with segments: [String]) -> String {
        var path = pattern
        for (name, segment) in zip(captures, segments) {
            path = path.replacing("{\(name)}", with: PercentCoding.encode(segment))
        }
        return path
    }
}

extension Payload {
    fileprivate static var shape: Shape? { Self.self == Nothing.self ? nil : format.shape }
}

extension Shape {
    /// This page schema, relaxed so that its items may have any subset of their fields.
    fileprivate var withPartialItems: Self {
        if case .named(let name, let page) = self { return .named(name, page.withPartialItems) }
        return .mapping(
            fields.map { field in
                guard case .list(let item, let count) = field.shape else { return field }
                let items = Self.list(
                    of: .oneOf([item, .map(of: .data, count: .max)]),
                    count: count
                )
                return FieldDescription(field.name, items, field.presence, help: field.help)
            }
        )
    }
}
