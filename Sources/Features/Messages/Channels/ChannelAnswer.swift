// What comes back from a provider.

internal import Documents
package import Vocabulary

/// What a provider has answered.
package struct ChannelAnswer: Sendable {
    /// Of HTTP or SMTP, or the exit code of sendmail.
    package let status: Int
    package let body: String
    /// For how long the provider asks to be left alone; below 0 if that time is over.
    let retryAfterSeconds: Int?

    /// `retryAfter`: The header of that name, in seconds or as a date, which counts from `now`.
    ///
    /// - SeeAlso: RFC 9110, section 10.2.3.
    package init(status: Int, body: String, retryAfter: String? = nil, at now: Instant = .epoch) {
        self.status = status
        self.body = body
        retryAfterSeconds = retryAfter.flatMap { text in
            Int(text) ?? Instant(httpDate: text).map { Int($0.unixSeconds - now.unixSeconds) }
        }
    }

    /// `null` unless the body is JSON.
    var json: Value { JSON.parseIfValid(body.utf8Bytes) ?? .null }

    /// Whether the body is HTML, as that of a proxy or of a page for signing in.
    var isPage: Bool { body.first { !$0.isWhitespace && $0 != "\u{FEFF}" } == "<" }
}
