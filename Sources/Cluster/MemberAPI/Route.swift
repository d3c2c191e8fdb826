package import API
internal import Documents
internal import Fields
package import HTTPService
internal import Manifests
internal import Vocabulary

/// One entry of the route table, against which requests are validated.
package struct Route: Sendable {
    package typealias Handler = @Sendable (Call) async throws -> HTTPResponse

    /// How a route's requests are counted in ``ConnectionShares``.
    package enum Share: Sendable {
        /// Counted as a request in flight, then as a stream if the response stays open.
        case request
        /// Counted as a stream before the handler runs, since creating the stream has side effects.
        case stream
        /// Counted as a readiness probe, separately from other callers without a token.
        case probe
        /// Not counted, because the route responds from memory and never waits.
        case none
    }

    package let method: String
    /// A pattern such as `/v1/jobs/{name}:pause`: `{…}` captures a segment; a verb follows a colon.
    package let pattern: String
    package let access: Access
    /// The accepted query parameters, apart from `tenant`, which every route accepts.
    package let parameters: [Parameter]
    package let body: BodyRule
    /// Whether the route stores an `Idempotency-Key` with its effect, and handles retries itself.
    package var handlesIdempotency = false
    /// The endpoint served; `nil` if the route is not part of the API.
    package internal(set) var endpoint: EndpointDescription?
    package var handler: Handler
    private(set) var share = Share.request

    package init(
        _ method: String,
        _ pattern: String,
        _ access: Access,
        takes parameters: [Parameter] = [],
        body: BodyRule = [],
        _ handler: @escaping Handler
    ) {
        self.method = method
        self.pattern = pattern
        self.access = access
        self.parameters = parameters
        self.body = body
        self.handler = handler
    }

    package func counted(as share: Share) -> Self { modified(self) { $0.share = share } }

    /// Whether the route supports `tenant=*`.
    var listsAllTenants: Bool { parameters.contains(.tenants) }

    // MARK: Validating requests

    /// Validates `request` and returns its body, if that is a document.
    ///
    /// Unknown input is rejected, so that a client cannot assume that it took effect.
    func document(of request: HTTPRequest) throws -> Value? {
        guard access.isStrict else { return nil }  // Open and cluster routes accept any input.
        try checkParameters(of: request)
        guard method != "GET" else { return nil }
        try checkConditions(of: request)
        guard let members = body.members else { return nil }
        guard !request.body.isEmpty else { return [:] }
        let document = try read(request)
        for (name, reason) in body.unsupported.sorted(by: { $0.key < $1.key })
        where document[name] != nil {
            throw Problems.requests.fieldNotHere(name, reason).at("#/\(name)", .relaying(reason))
        }
        try document.rejectUnknownMembers(members)
        return document
    }

    private func checkParameters(of request: HTTPRequest) throws {
        var seen: Set<String> = []
        let known = parameters + ["tenant"]
        for (name, value) in request.query where !(name.isEmpty && value.isEmpty) {
            guard let parameter = known.first(where: { $0.name == name }) else {
                throw unknownParameterError(name)
            }
            guard !value.utf8.contains(0) else {
                throw Problems.requests.parameterHasNUL(name)
            }
            let isFirst = seen.insert(name).inserted
            guard isFirst || parameter.form == .list else {
                throw Problems.requests.parameterRepeated(name)
            }
            guard parameter.form != .toggle || QueryBoolean.parse(value) != nil else {
                throw Problems.queries.notABoolean(name, value.queryExcerpt)
            }
        }
    }

    /// Rejects an `If-Match` version if the route addresses no single object (RFC 9110, 13.1.1).
    private func checkConditions(of request: HTTPRequest) throws {
        guard let version = request.header("if-match"), version != "*" else { return }
        let addressesOneObject = pattern.contains("{name}")
        guard addressesOneObject else { throw Problems.requests.ifMatchNotHere(method, pattern) }
    }

    private func unknownParameterError(_ name: String) -> Problem {
        if name == Parameter.dryRun.name, method != "GET" {
            return Problems.requests.noDryRun(method, pattern, name)
        }
        let names = (parameters.map(\.name).filter { $0 != "tenant" } + ["tenant"]).sorted()
        // A parameter named like a job's field shares that field's synonyms for the suggestion.
        let known = KnownNames(names, like: JobSpec.format.shape.allFields)
        return Problems.requests.noSuchParameter(
            name.queryExcerpt,
            known.nearest(to: name),
            method,
            pattern,
            names
        )
    }

    private func read(_ request: HTTPRequest) throws -> Value {
        guard request.header("content-type")?.hasPrefix("application/yaml") == true else {
            try Self.checkMediaType(of: request)
            let keepsPayloads = endpoint?.traits.contains(.keepsPayloads) == true
            return try Call.document(
                request.body,
                verbatim: keepsPayloads ? TimerRequest.payloadPaths : []
            )
        }
        let documents: [Value]
        do throws(DocumentError) {
            documents = try YAML.parse(request.body, texts: .ofManifests)
        } catch {
            throw Problems.requests.bodyNotYAML("\(error.hidingSecrets(in: request.body))")
        }
        guard documents.count == 1, documents[0].object != nil else {
            throw Problems.requests.bodyNotOneMapping()
        }
        return documents[0]
    }

    /// Rejects a body whose declared media type is not JSON.
    ///
    /// Many clients send a default: curl declares a form, and a browser's `fetch` plain text. Both
    /// are treated as unspecified.
    private static func checkMediaType(of request: HTTPRequest) throws {
        guard let header = request.header("content-type"), header != "application/json" else {
            return
        }
        let type = header.prefix { $0 != ";" }.lowercased().filter { !$0.isWhitespace }
        let unspecified = ["", "application/x-www-form-urlencoded", "text/plain"]
        let isJSON = type.hasSuffix("/json") || type.hasSuffix("+json")
        if isJSON || unspecified.contains(type) { return }
        throw Problems.requests.mediaTypeWrong(String(type.prefix(80)).sanitized)
    }
}
