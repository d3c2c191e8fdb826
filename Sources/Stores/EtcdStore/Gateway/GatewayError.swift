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
    case answerTooLarge(String)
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
    var ofRead: Self {
        guard case .lost(let why) = self else { return self }
        return .notDone(why)
    }
}

extension GatewayError {
    /// Classifies a request that got no response.
    init(_ error: HTTPClientError) {
        let why = "\(error)"
        let isEncrypted = error.url.hasPrefix("https:")
        switch error.problem {
        case .cannotResolve, .cannotConnect, .noRoute, .offeredTLSFailed, .connectTimedOut,
            .forbiddenAddress:
            self = .notDone(why)
        case .malformedURL, .unsupportedScheme, .unsendable: self = .refused(why)
        case .notTrusted: self = .refused("\(why). Name etcd's certificate authority by ?ca=FILE")
        case .unusableCertificate:
            self = .refused("\(why). Check that the files in the URL exist and belong together")
        case .tooLarge: self = .answerTooLarge(why)
        // With TLS 1.3, etcd refuses a certificate after the handshake, and its alert may be lost.
        case .broken where isEncrypted:
            self = .lost(
                """
                \(why). If this persists and etcd has --client-cert-auth, give a certificate that \
                it trusts and that has not expired, by ?cert=FILE&key=FILE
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
            try scanner.object { scanner, name throws(GatewayFault) in
                if name == "error" || name == "message" { message = try scanner.text() }
            }
        }
        self =
            message.isEmpty
            ? Self.plain(status: status, body: body, from: endpoint)
            : Self.said(message, by: endpoint)
    }

    /// Classifies a response without JSON, from etcd's HTTP server, a proxy or another program.
    private static func plain(status: Int, body: [UInt8], from endpoint: String) -> Self {
        var why = "\(endpoint) answered HTTP \(status)"
        if status == 404 {
            return .refused(
                """
                \(why): it is no etcd with a v3 JSON gateway. If it is etcd 3.4 with a \
                configuration file, write enable-grpc-gateway: true into that
                """
            )
        }
        let text = String(decoding: body.prefix(300), as: UTF8.self)
            .split(whereSeparator: \.isWhitespace).joined(separator: " ")
        if !text.isEmpty, !text.hasPrefix("<") { why += ": " + text.showingTheInvisible }
        guard text.contains("CommonName") else { return .lost(why) }
        return .refused(
            """
            \(why). Use a client certificate without a common name, and write user and password \
            into the store's URL
            """
        )
    }

    private static func said(_ message: String, by endpoint: String) -> Self {
        let said = "\(endpoint): \(message)"
        func says(_ words: String...) -> Bool { words.contains { message.contains($0) } }
        if says("database space exceeded") { return .full(said) }
        if says("corrupt cluster") { return .corrupt(said) }
        if says("required revision has been compacted") { return .compacted }
        if says("etcdserver: key not found") { return .noSuchKey }
        if says("requested lease not found") { return .noSuchLease }
        if says("lease already exists") { return .leaseExists }
        if says("request is too large", "message larger than max") {
            return .tooLarge("\(said). Do it in parts, or raise etcd's --max-request-bytes")
        }
        if says("invalid auth token", "revision of auth store is old") {
            return .unauthenticated(said)
        }
        if says("permission denied") {
            return .refused("\(said). Grant the user readwrite on the store's prefix")
        }
        if says("authentication failed", "user name is empty", "authentication is not enabled") {
            return .refused("\(said). Check user and password in the store's URL")
        }
        if says("use of closed network connection", "connection closed") {
            return .notDone(
                """
                \(said). If it wants certificates of its clients, its own must be good for that \
                too (clientAuth beside serverAuth): its gateway calls it with that one
                """
            )
        }
        // etcd rejects these requests before proposing anything.
        if says("too many requests") { return .notDone(said) }
        if says("duplicate key", "too many operations", "key is not provided", "invalid range") {
            return .refused("\(said). This is a fault of Rota's; please report it")
        }
        // "request timed out", "leader changed", "server stopped", and whatever else may come.
        return .lost(said)
    }
}

extension StoreError {
    /// Converts an etcd error to a store error.
    init(_ error: GatewayError) {
        switch error {
        case .notDone(let why): self = .unavailable(why)
        case .lost(let why): self = .unknown(why)
        case .full(let why): self = .full(why)
        case .corrupt(let why): self = .corrupt(why)
        case .refused(let why): self = .incompatible("store: \(why)")
        case .tooLarge(let why): self = .tooLarge(why)
        case .answerTooLarge(let why), .unauthenticated(let why): self = .unavailable(why)
        case .compacted: self = .unavailable("etcd was compacted during a read")
        case .noSuchKey, .noSuchLease, .leaseExists: self = .unavailable("\(error)")
        }
    }
}
