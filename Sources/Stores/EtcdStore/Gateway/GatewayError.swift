// The errors of etcd requests, classified by whether the request may have been applied.

internal import HTTPClient
internal import LockLease
internal import Vocabulary

/// The reason why a request to etcd has no usable response.
enum GatewayError: Error, Equatable {
    /// The request was definitely not applied.
    case notDone(String)
    /// The request may have been applied.
    case lost(String)
    case full(String)
    case corrupt(String)
    /// The request exceeds etcd's size limit.
    case tooLarge(String)
    /// The response exceeds this client's size limit; a smaller page will succeed.
    case responseTooLarge(String)
    /// A configuration error, such as another cluster, a wrong password or a missing file.
    case refused(String)
    /// The revision to read at is gone.
    case compacted
    /// A transaction touched a key that is not there, and so did nothing at all.
    case noSuchKey
    case noSuchLease
    case leaseExists
    /// The auth token is no longer valid; a new one may succeed.
    case unauthenticated(String)

    /// This error for a read-only request, where a lost response counts as not applied.
    var asReadError: Self {
        guard case .lost(let why) = self else { return self }
        return .notDone(why)
    }
}

extension GatewayError {
    /// Classifies a request that got no response.
    init(_ error: HTTPClientError) {
        let why = "\(error)"
        let isEncrypted = error.url.hasPrefix("https:")
        switch error.kind {
        case .cannotResolve, .cannotConnect, .noRoute, .offeredTLSFailed, .connectTimedOut,
            .forbiddenAddress:
            self = .notDone(why)
        case .malformedURL, .unsupportedScheme, .unsendable: self = .refused(why)
        case .notTrusted:
            self = .refused("\(why). Specify etcd's certificate authority with ?ca=FILE")
        case .unusableCertificate:
            self = .refused(
                "\(why). Check that the cert= and key= files in the store's URL exist and match"
            )
        case .tooLarge: self = .responseTooLarge(why)
        // With TLS 1.3, etcd refuses a certificate after the handshake, and its alert may be lost.
        case .broken where isEncrypted:
            self = .lost(
                """
                \(why). If this persists and etcd has --client-cert-auth, use ?cert=FILE&key=FILE \
                in the store's URL to give an unexpired certificate that etcd trusts
                """
            )
        case .timedOut, .tooManyRedirects, .broken, .cancelled: self = .lost(why)
        }
    }

    /// Classifies an error response.
    ///
    /// etcd's errors are messages with a gRPC code (`etcdserver/api/v3rpc/rpctypes`); several share
    /// a code, so the message decides.
    init(status: Int, body: [UInt8], from endpoint: String) {
        var scanner = GatewayScanner(body)
        var message = ""
        bestEffort {
            try scanner.object { scanner, name in
                if name == "error" || name == "message" { message = try scanner.text() }
            }
        }
        self =
            message.isEmpty
            ? Self.plain(status: status, body: body, from: endpoint)
            : Self.classify(message, by: endpoint)
    }

    /// Classifies a response without JSON, from etcd's HTTP server, a proxy or another program.
    private static func plain(status: Int, body: [UInt8], from endpoint: String) -> Self {
        var why = "\(endpoint) returned HTTP \(status)"
        if status == 404 {
            return .refused(
                """
                \(why): it is not an etcd server with a v3 JSON gateway. For etcd 3.4 with a \
                configuration file, add enable-grpc-gateway: true to that file
                """
            )
        }
        let text = String(decoding: body.prefix(300), as: UTF8.self)
            .split(whereSeparator: \.isWhitespace).joined(separator: " ")
        if !text.isEmpty, !text.hasPrefix("<") { why += ": " + text.escapingInvisibles }
        guard text.contains("CommonName") else { return .lost(why) }
        return .refused(
            """
            \(why). Use a client certificate without a common name, and write user and password \
            into the store's URL
            """
        )
    }

    private static func classify(_ message: String, by endpoint: String) -> Self {
        let detail = "\(endpoint): \(message)"
        func mentions(_ phrases: String...) -> Bool { phrases.contains { message.contains($0) } }
        if mentions("database space exceeded") { return .full(detail) }
        if mentions("corrupt cluster") { return .corrupt(detail) }
        if mentions("required revision has been compacted") { return .compacted }
        if mentions("etcdserver: key not found") { return .noSuchKey }
        if mentions("requested lease not found") { return .noSuchLease }
        if mentions("lease already exists") { return .leaseExists }
        if mentions("request is too large", "message larger than max") {
            return .tooLarge(
                "\(detail). Split the change into smaller ones, or raise etcd's --max-request-bytes"
            )
        }
        if mentions("invalid auth token", "revision of auth store is old") {
            return .unauthenticated(detail)
        }
        if mentions("permission denied") {
            return .refused("\(detail). Grant the user readwrite on the store's prefix")
        }
        if mentions("authentication failed", "user name is empty", "authentication is not enabled")
        {
            return .refused("\(detail). Check user and password in the store's URL")
        }
        if mentions("use of closed network connection", "connection closed") {
            return .notDone(
                """
                \(detail). If etcd requires client certificates, etcd's server certificate must \
                allow clientAuth as well as serverAuth, because its JSON gateway uses it as a \
                client
                """
            )
        }
        // etcd rejects these requests before proposing anything.
        if mentions("too many requests") { return .notDone(detail) }
        if mentions("duplicate key", "too many operations", "key is not provided", "invalid range")
        {
            return .refused("\(detail). This is a bug in Rota; please report it")
        }
        // "request timed out", "leader changed", "server stopped", and whatever else may come.
        return .lost(detail)
    }
}

extension StoreError {
    init(_ error: GatewayError) {
        switch error {
        case .notDone(let why): self = .unavailable(why)
        case .lost(let why): self = .unknown(why)
        case .full(let why): self = .full(why)
        case .corrupt(let why): self = .corrupt(why)
        case .refused(let why): self = .incompatible("store: \(why)")
        case .tooLarge(let why): self = .tooLarge(why)
        case .responseTooLarge(let why), .unauthenticated(let why): self = .unavailable(why)
        case .compacted: self = .unavailable("etcd discarded the revision being read; try again")
        case .noSuchKey, .noSuchLease, .leaseExists: self = .unavailable("\(error)")
        }
    }
}
