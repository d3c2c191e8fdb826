// HTTP client requests and responses as plain values.

/// One request.
package struct HTTPCall: Sendable {
    package var method: String
    /// The URL, whose scheme must be `http` or `https` unless the call is a mail.
    package var url: String
    package var headers: [(name: String, value: String)]
    package var body: [UInt8]
    /// The time limit until the last byte of the response; `nil` for endless streams.
    package var timeout: Duration?
    /// The time limit for connecting, including name resolution and the TLS handshake.
    package var connectTimeout: Duration
    /// The maximum number of redirects to follow; with 0, a redirect is returned as the response.
    package var redirectLimit: Int
    /// The maximum size of the response body in bytes, even if it is streamed.
    package var maximumResponse: Int
    /// Whether to accept and decompress a compressed body; the size limit applies afterwards.
    package var decompressesBody = false
    /// The trusted authorities and the client certificate for TLS.
    package var identity: HTTPIdentity
    package var proxy: ProxyChoice
    /// The rule that the target's addresses must pass, or `nil` to allow any.
    ///
    /// It never applies to a proxy. Through a proxy, a call with a rule follows no redirects.
    package var addresses: AddressRule?
    /// Flow control that pauses the response body while it is closed.
    package var flowControl: TransferFlowControl?
    /// Receives what a person should know about the way that the request takes, on any thread.
    package var note: (@Sendable (String) -> Void)?
    /// Whether the request is sent at most once, because it may have an effect.
    ///
    /// Otherwise curl sends it again if a reused connection closes without a response.
    package var isSentOnce = false
    /// Whether to use a new connection, so that a server that is gone certainly got nothing.
    package var needsNewConnection = false
    /// If set, the call sends its body as an email over SMTP instead of making an HTTP request.
    package var mail: MailEnvelope?

    package init(
        method: String = "GET",
        url: String,
        headers: [(name: String, value: String)] = [],
        body: [UInt8] = [],
        timeout: Duration? = .seconds(30),
        connectTimeout: Duration = .seconds(10),
        redirectLimit: Int = 0,
        maximumResponse: Int = 16 << 20,
        identity: HTTPIdentity = HTTPIdentity(),
        proxy: ProxyChoice = .environment
    ) {
        self.method = method
        self.url = url
        self.headers = headers
        self.body = body
        self.timeout = timeout
        self.connectTimeout = connectTimeout
        self.redirectLimit = redirectLimit
        self.maximumResponse = maximumResponse
        self.identity = identity
        self.proxy = proxy
    }
}

extension [(name: String, value: String)] {
    /// Whether there is a header called `name`, which must be in lower case; case is ignored.
    package func contains(named name: String) -> Bool {
        contains { $0.name.utf8.count == name.utf8.count && $0.name.lowercased() == name }
    }
}

/// The TLS certificates and keys of a call, all PEM; only equal identities share a connection.
package struct HTTPIdentity: Hashable, Sendable {
    /// The path of the only authorities to trust, or `nil` for the system's.
    package var authorities: String?
    /// The trusted authorities as PEM text instead of a file.
    package var authorityText: String?
    /// Whether to skip server verification; only for data that is then checked by fingerprint.
    package var skipsServerVerification = false
    /// The path of the client certificate.
    package var certificate: String?
    /// The client certificate as PEM text instead of a file.
    package var certificateText: String?
    /// The path of the certificate's private key, or `nil` if the certificate's file contains it.
    package var key: String?
    /// The private key as PEM text; a call that uses it shares no connection or TLS session.
    package var keyText: String?

    package init(authorities: String? = nil, certificate: String? = nil, key: String? = nil) {
        self.authorities = authorities
        self.certificate = certificate
        self.key = key
    }
}

/// A complete response.
package struct HTTPClientResponse: Sendable {
    package let status: Int
    /// The headers in the order sent, with lowercase names.
    package let headers: [(name: String, value: String)]
    package let body: [UInt8]

    package init(status: Int, headers: [(name: String, value: String)], body: [UInt8]) {
        self.status = status
        self.headers = headers
        self.body = body
    }

    /// The value of the first header called `name`, ignoring case.
    package func header(_ name: String) -> String? {
        let wanted = name.lowercased()
        return headers.first { $0.name == wanted }?.value
    }
}

/// A piece of a streamed response.
package enum HTTPStreamEvent: Sendable {
    /// The status and headers, with lowercase names, delivered once before any chunk.
    case head(status: Int, headers: [(name: String, value: String)])
    case chunk([UInt8])
}
