internal import Certificates
internal import Documents
internal import HTTPClient
package import Vocabulary

/// The time for which a Kubernetes token or client certificate says that it is valid.
package struct CredentialLifetime: Sendable {
    private static let longestNotice = Duration.seconds(14 * 86_400)
    /// The Unix times that a token may state, which cannot overflow as milliseconds.
    private static let plausibleSeconds: Range<Int64> = 0..<1 << 37

    private let start: Instant
    package let end: Instant

    /// Returns `nil` if a plugin renews the credential, or if it has no expiry time.
    init?(_ access: KubernetesAccess) {
        guard access.plugin == nil else { return nil }
        if let pem = access.identity.certificateText,
            let certificate = ifValid({ try Certificate(pem: pem) })
        {
            (start, end) = (certificate.notBefore, certificate.notAfter)
            return
        }
        let claims = access.token.flatMap(Self.claims)
        guard let expiry = Self.time(claims?["exp"]) else { return nil }
        (start, end) = (Self.time(claims?["iat"]) ?? Instant(unixMilliseconds: 0), expiry)
    }

    /// Whether the last tenth of the lifetime, or the last two weeks of a long one, have begun.
    ///
    /// A kubelet replaces a token when a fifth is left, so its tokens never get this far.
    package func needsRenewal(at now: Instant) -> Bool {
        now.duration(to: end) < min(start.duration(to: end) / 10, Self.longestNotice)
    }

    /// Decodes the claims of a JSON Web Token (RFC 7519), without verifying them.
    private static func claims(of token: String) -> Value? {
        let parts = token.split(separator: ".").map(String.init)
        guard parts.count == 3 else { return nil }
        let digits = parts[1].replacing("-", with: "+").replacing("_", with: "/")
        let padded = digits + String(repeating: "=", count: (4 - digits.count % 4) % 4)
        return Base64Codec.bytes(ArraySlice(padded.utf8)).flatMap { JSON.parseIfValid($0) }
    }

    private static func time(_ claim: Value?) -> Instant? {
        guard let seconds = claim?.integer, plausibleSeconds.contains(seconds) else { return nil }
        return Instant(unixMilliseconds: seconds * 1_000)
    }
}
