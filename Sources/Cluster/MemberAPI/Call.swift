internal import API
internal import Documents
package import HTTPService
internal import Manifests
package import Vocabulary

/// A routed request as its handler gets it, validated against its route's declaration.
package struct Call: Sendable {
    package let request: HTTPRequest
    package let principal: Principal
    package let tenant: String
    /// Whether a caller with a cluster-wide role asked for all tenants (`tenant=*`).
    package let isForAllTenants: Bool
    /// Captured path segments, percent-decoded.
    package let captures: [String: String]
    private let body: Value?

    /// Creates a call; `body` is the request body if the router has already parsed it.
    package init(
        request: HTTPRequest,
        principal: Principal,
        tenant: String,
        isForAllTenants: Bool = false,
        captures: [String: String],
        body: Value? = nil
    ) {
        self.request = request
        self.principal = principal
        self.tenant = tenant
        self.isForAllTenants = isForAllTenants
        self.captures = captures
        self.body = body
    }

    /// The path segment captured as `name`, which the route's pattern must contain.
    package func capture(_ name: String) -> String { captures[name] ?? "" }

    /// The part of the tenant that the caller sees.
    package var filter: AppFilter { principal.filter(in: tenant) }

    /// The tenant whose items a listing shows, or `nil` for all tenants.
    package var listedTenant: String? { isForAllTenants ? nil : tenant }

    // MARK: Parameters

    /// Whether the request is a dry run; the router has rejected values that are not Boolean.
    package var isDryRun: Bool {
        request.parameter(DryRunQuery.name).flatMap(QueryBoolean.parse) ?? false
    }

    /// All values of a repeatable, comma-separated query parameter.
    package func values(_ name: String) -> [String] {
        request.query.filter { $0.name == name }.flatMap { $0.value.split(separator: ",") }
            .map(String.init)
    }

    /// The whole number in query parameter `name`, refused outside `range`.
    package func number(
        _ name: String,
        default fallback: Int,
        in range: ClosedRange<Int>
    ) throws -> Int {
        guard let text = request.parameter(name) else { return fallback }
        guard let number = Int(text), range.contains(number) else {
            throw Problems.queries.notANumber(name, text, range.lowerBound, range.upperBound)
        }
        return number
    }

    // MARK: The body

    /// The body as a JSON mapping; an empty body is an empty mapping.
    package func document() throws -> Value {
        if let body { return body }
        return request.body.isEmpty ? [:] : try Self.document(request.body)
    }

    /// Parses `bytes` as a JSON mapping, leaving the values at the `verbatim` paths unparsed.
    static func document(_ bytes: [UInt8], verbatim: [[String]] = []) throws -> Value {
        let value: Value
        do throws(DocumentError) {
            value = try JSON.parse(bytes, verbatim: verbatim)
        } catch {
            throw Problems.requests.bodyNotJSON("\(error.hidingSecrets(in: bytes))")
        }
        guard value.object != nil else {
            throw Problems.requests.bodyNotMapping(value.kindDescription)
        }
        return value
    }
}
