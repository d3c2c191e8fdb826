internal import CGnuTLS

/// The certificate chain and private key with which a server authenticates itself.
// Guarded by never changing once it is made; GnuTLS lets sessions share such credentials.
package final class Credentials: @unchecked Sendable {
    /// The server's own certificate, the first in its chain.
    package let certificate: Certificate
    private let handle = unsafe Handle(
        gnutls_certificate_allocate_credentials,
        gnutls_certificate_free_credentials
    )

    /// Loads `chain`: the server's certificate in PEM, followed by any intermediate certificates.
    ///
    /// - Throws: ``CertificateError``, including when `key` does not match the certificate.
    package init(chain: String, key: PrivateKey) throws(CertificateError) {
        certificate = try Certificate(pem: chain)
        let code = unsafe GnuTLS.withDatum(chain) { chain in
            unsafe GnuTLS.withDatum(key.pem) { key in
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

    /// Sets these credentials on `session`, a `gnutls_session_t`, which they must outlive.
    package func attach(to session: OpaquePointer) {
        unsafe gnutls_credentials_set(
            session,
            GNUTLS_CRD_CERTIFICATE,
            UnsafeMutableRawPointer(handle.pointer)
        )
    }
}
