// Sending mail over SMTP with libcurl.

/// Turns a call into a mail, with its body as the message and an `smtp` or `smtps` URL.
///
/// The response has the server's last code and line. libcurl 7.88 blocks its thread waiting for
/// that line, so use a separate client for mail. It also passes on line breaks in addresses, so the
/// caller must reject them.
package struct MailEnvelope: Sendable {
    /// When to upgrade a plaintext connection to TLS.
    package enum StartTLS: Sendable {
        case never
        case whereOffered
        /// Nothing is sent unless STARTTLS succeeds.
        case required
    }

    let sender: String
    let recipient: String
    package var login: (user: String, password: String)?
    package var startTLS = StartTLS.never
    /// The name sent in EHLO unless the URL has a path, or `nil` for this host's full name.
    package var clientName: String?

    package init(from sender: String, to recipient: String) {
        self.sender = sender
        self.recipient = recipient
    }

    /// Adds the EHLO name to `url` as its path, since libcurl's default name omits the domain.
    ///
    /// - SeeAlso: RFC 5321, section 4.1.4.
    func urlWithClientName(at url: String) -> String {
        guard let server = url.wholeMatch(of: #/([^/]+//[^/?#]+)/?/#)?.1 else { return url }
        return "\(server)/\(clientName ?? HostName.full)"
    }
}

/// Tracks a mail's progress from the server's replies.
struct MailProgress {
    private var isTLSOffered = false
    private var isBodyRequested = false

    mutating func record(_ line: [UInt8]) {
        let text = String(decoding: line, as: UTF8.self).uppercased()
        if text.hasPrefix("250"), text.dropFirst(4).hasPrefix("STARTTLS") { isTLSOffered = true }
        if text.hasPrefix("354") { isBodyRequested = true }  // The reply to DATA.
    }

    /// Whether STARTTLS may have caused a failure after the reply `status`, with no mail sent yet.
    ///
    /// - SeeAlso: RFC 3207, section 4, for 454.
    func mayBlameTLS(lastStatus status: Int) -> Bool {
        isTLSOffered && !isBodyRequested && (status < 400 || status == 454)
    }
}
