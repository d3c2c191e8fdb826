internal import Documents
package import Vocabulary

/// A provider's response to a delivery request.
package struct ChannelResponse: Sendable {
    /// The HTTP or SMTP status, or sendmail's exit code.
    package let status: Int
    package let body: String
    /// The retry delay that the provider requested; negative if that time has passed.
    let retryAfterSeconds: Int?

    /// Creates a response; `retryAfter` is that header, in seconds or as a date compared to `now`.
    ///
    /// - SeeAlso: RFC 9110, section 10.2.3.
    package init(status: Int, body: String, retryAfter: String? = nil, at now: Instant = .epoch) {
        self.status = status
        self.body = body
        retryAfterSeconds = retryAfter.flatMap { Duration(retryAfter: $0, at: now) }.map {
            Int($0.components.seconds)
        }
    }

    /// The parsed body, or `null` if it is not JSON.
    var json: Value { JSON.parseIfValid(body.utf8Bytes) ?? .null }

    /// Whether the body is HTML, such as a proxy's page or a sign-in page.
    var isHTML: Bool { body.first { !$0.isWhitespace && $0 != "\u{FEFF}" } == "<" }
}
