/// Gives every new HTTPS connection a certificate, so that certificates change without a restart.
package protocol CertificateSource: Sendable {
    /// Sets the credentials of `session`, a `gnutls_session_t` before its handshake.
    ///
    /// Called on the server's thread; it must not block.
    ///
    /// - Returns: An object to retain while the connection lasts, or `nil` to fail the handshake.
    func certify(_ session: OpaquePointer) -> AnyObject?
}
