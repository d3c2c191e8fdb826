// Mail by SMTP, which libcurl speaks as well.

/// Makes the body of a call a mail, and its URL one of `smtp` or `smtps`.
///
/// The answer has the server's last code and line. libcurl 7.88 waits for that line on its thread,
/// so give mail a client of its own. It also passes on line ends in addresses: the caller refuses
/// those.
package struct MailEnvelope: Sendable {
    let sender: String
    let recipient: String
    package var login: (user: String, password: String)?
    /// Whether nothing is said before STARTTLS has succeeded.
    package var demandsTLS = false

    package init(from sender: String, to recipient: String) {
        (self.sender, self.recipient) = (sender, recipient)
    }
}
