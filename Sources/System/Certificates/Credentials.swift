// A certificate with its key, ready for handshakes.

internal import CGnuTLS

/// What a server proves itself by.
// Guarded by never changing once it is made; GnuTLS lets sessions share such credentials.
package final class Credentials: @unchecked Sendable {
    /// The server's own, the first of its chain.
    package let certificate: Certificate
    private let handle = unsafe Handle(
        gnutls_certificate_allocate_credentials,
        gnutls_certificate_free_credentials
    )

    /// `chain`: The server's certificate in PEM, and behind it those of intermediate authorities.
    ///
    /// - Throws: ``CertificateError``, also if `key` is not the certificate's.
    package init(chain: String, key: PrivateKey) throws(CertificateError) {
        certificate = try Certificate(pem: chain)
        let code = unsafe GnuTLS.lend(chain) { chain in
            unsafe GnuTLS.lend(key.pem) { key in
                unsafe gnutls_certificate_set_x509_key_mem(
                    handle.pointer,
                    chain,
                    key,
                    GNUTLS_X509_FMT_PEM
                )
            }
        }
        try GnuTLS.check("use the certificate", code)
    }

    /// Has `session`, a `gnutls_session_t`, use these; keep them for as long as it lives.
    package func attach(to session: OpaquePointer) {
        unsafe gnutls_credentials_set(
            session,
            GNUTLS_CRD_CERTIFICATE,
            UnsafeMutableRawPointer(handle.pointer)
        )
    }
}
