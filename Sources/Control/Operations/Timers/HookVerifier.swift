// Checks the signature or token of a webhook request; pure.

internal import Messages
internal import Sealing
internal import Vocabulary

/// Authenticates a request whose body it reads piece by piece, in constant memory.
///
/// - SeeAlso: GitHub, "Validating webhook deliveries"; Stripe, "Receive Stripe events in your
///   webhook endpoint"; Standard Webhooks 1.0.0.
struct HookVerifier: Sendable {
    /// How far a signature's timestamp may be from the current time.
    private static let tolerance = Duration.seconds(300)

    private let hook: HookSpec
    private let secrets: [String]
    private let header: String
    /// The signatures or the token that the request carries.
    private var offered: [String]
    /// The signed timestamp in Unix seconds, if the scheme has one.
    private var time: String?
    /// One running HMAC for each signing key.
    private var codes: [IncrementalHMAC] = []

    /// Begins with `headers`, whose names are lowercase, and tries at most `keyLimit` signing keys.
    init(_ hook: HookSpec, secrets: [String], headers: [String: String], keyLimit: Int = .max) {
        self.hook = hook
        self.secrets = secrets.filter { !$0.isEmpty }
        header = hook.signatureHeader(among: headers)
        let given = headers[header.lowercased()] ?? ""
        offered = [given]
        var keys = self.secrets.map { Array($0.utf8) }
        var prefix = ""
        switch hook.scheme {
        case .github: break
        case .stripe:
            offered = given.split(separator: ",").map(String.init)
            let timestamp = String(offered.first { $0.hasPrefix("t=") }?.dropFirst(2) ?? "")
            (time, prefix) = (timestamp, "\(timestamp).")
        case .standard:
            offered = given.split(separator: " ").map(String.init)
            let timestamp = headers["webhook-timestamp"] ?? ""
            (time, prefix) = (timestamp, "\(headers["webhook-id"] ?? "").\(timestamp).")
            keys = secrets.flatMap(WebhookSignature.keys)
        case .token: keys = []
        }
        codes = keys.prefix(keyLimit).map(IncrementalHMAC.init(key:))
        read(Array(prefix.utf8))  // The signature covers this prefix, followed by the body.
    }

    /// Whether the result depends on the body.
    var readsBody: Bool { hook.scheme != .token }

    mutating func read(_ bytes: [UInt8]) {
        for index in codes.indices { codes[index].append(bytes) }
    }

    /// Throws unless one of the secrets authenticates the request and any timestamp is recent.
    func verify(at now: Instant) throws {
        let expected: [String] =
            switch hook.scheme {
            case .github: codes.map { "sha256=" + $0.code.hexadecimal }
            case .stripe: codes.map { "v1=" + $0.code.hexadecimal }
            case .standard: codes.map { "v1," + Base64.text($0.code) }
            case .token: secrets.map { hook.header == nil ? "Bearer " + $0 : $0 }
            }
        let isAuthentic = offered.contains { one in
            expected.contains { Hashing.areEqual(Array(one.utf8), Array($0.utf8)) }
        }
        guard isAuthentic else { throw Problems.timers.hookSignatureWrong(header) }
        guard isRecent(at: now) else { throw Problems.timers.hookTooOld(Self.tolerance) }
    }

    /// Whether the headers leave it possible that the request is authentic.
    func canSucceed(at now: Instant) -> Bool {
        // An HMAC-SHA256 has 32 bytes, which are 64 hexadecimal digits.
        func hasHexadecimalCode(after prefix: String) -> Bool {
            offered.contains { one in
                let digits = one.dropFirst(prefix.count)
                return one.hasPrefix(prefix) && digits.utf8.count == 64
                    && digits.allSatisfy(\.isHexDigit)
            }
        }
        guard !secrets.isEmpty, isRecent(at: now) else { return false }
        return switch hook.scheme {
        case .github: hasHexadecimalCode(after: "sha256=")
        case .stripe: hasHexadecimalCode(after: "v1=")
        case .standard:
            offered.contains {
                $0.hasPrefix("v1,") && Base64.bytes(String($0.dropFirst(3)))?.count == 32
            }
        case .token: true
        }
    }

    private func isRecent(at now: Instant) -> Bool {
        guard let time else { return true }
        guard let seconds = Int64(time) else { return false }
        // The times are whole seconds, so subtract one to keep the true difference in bounds.
        let slack = Self.tolerance.milliseconds / 1_000 - 1
        return (now.unixSeconds - slack...now.unixSeconds + slack).contains(seconds)
    }
}

extension HookSpec {
    /// The name of the header that holds the signature or token of a request with `headers`.
    func signatureHeader(among headers: [String: String]) -> String {
        switch scheme {
        case .github: "X-Hub-Signature-256"
        case .stripe: "Stripe-Signature"
        case .standard: headers.areFromSvix ? "svix-signature" : "webhook-signature"
        case .token: header ?? "Authorization"
        }
    }
}

extension [String: String] {
    /// Whether these headers have a signature under Svix's name only.
    var areFromSvix: Bool { self["webhook-signature"] == nil && self["svix-signature"] != nil }
}
