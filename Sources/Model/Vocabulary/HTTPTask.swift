// The definition of an HTTP task.

/// One HTTP request; its response body is the run's output.
///
/// The URL from its path on, the header values, the body and the credentials are ``TaskTemplate``s.
/// All of these may use secrets.
package struct HTTPTask: Hashable, Sendable {
    package var url: String
    /// Alternative origins for ``url``, tried in order as long as nothing has been sent.
    package var fallbacks: [String] = []
    package var method = "GET"
    package var headers: [String: String] = [:]
    package var body: String?
    package var credentials: HTTPCredentials?
    /// The template of the secret with which requests are signed, as in Standard Webhooks.
    package var signingSecret: String?
    package var files = HTTPFiles()
    /// How many redirects are followed; `nil`: 5 for GET and HEAD, none for others.
    package var redirectLimit: Int?
    /// The timeout for connecting, including name resolution and the TLS handshake.
    package var connectTimeout = HTTPTask.defaultConnectTimeout
    /// Status codes that count as success; empty: 200 to 299.
    package var expectedStatus: [ClosedRange<Int>] = []
    /// Statuses by which the server says that there was nothing to do.
    package var skipStatuses: [Int] = []
    /// Statuses after which a failed run is not retried.
    package var finalStatuses: [ClosedRange<Int>] = []
    /// A ``BytePattern`` that must match within the first MiB of the response.
    package var expectedBody: String?
    /// Whether a 202 response leaves the run open until a call to `Rota-Callback` ends it.
    package var isAsynchronous = false

    package static let defaultConnectTimeout = Duration.seconds(10)
    package static let fallbackLimit = 15

    package init(url: String) {
        self.url = url
    }

    /// Returns the part of `url` after its scheme, host and port.
    package static func path(of url: String) -> Substring {
        url.drop { $0 != "/" }.dropFirst(2).drop { !"/?#".contains($0) }
    }

    package var secretsInURL: Set<String> {
        guard url.utf8.contains(UInt8(ascii: "{")) else { return [] }
        return ifValid { try TaskTemplate(url) }?.secrets ?? []
    }
}

extension JobSpec {
    /// Whether the job signs requests or exempts statuses from retries, which older nodes cannot.
    package var hasSignatureOrFinalStatuses: Bool {
        guard case .http(let task) = task else { return false }
        return task.signingSecret != nil || !task.finalStatuses.isEmpty
    }

    package var hasFallbacks: Bool {
        if case .http(let task) = task { !task.fallbacks.isEmpty } else { false }
    }
}

/// The credentials that authenticate a request.
package enum HTTPCredentials: Hashable, Sendable {
    case basic(user: String, password: String)
    case bearer(token: String)
}

/// The paths of PEM files on the node for TLS; `nil` means the system's default, or none.
package struct HTTPFiles: Hashable, Sendable {
    /// The trusted certificate authorities.
    package var authorities: String?
    /// The client certificate and its key.
    package var certificate: String?
    package var key: String?

    package init() {}
}
