// The secret half behind a certificate.

internal import CGnuTLS

/// A private key that never prints itself.
package struct PrivateKey: Equatable, Sendable {
    /// Write it only where the key is kept.
    package let pem: String
    /// The public half, which an authority needs for a certificate; RFC 7468, section 13.
    package let publicPEM: String

    /// Reads the first key in `pem`, which must have no password.
    package init(pem: String) throws(CertificateError) {
        let secret = unsafe Handle(gnutls_privkey_init, gnutls_privkey_deinit)
        let half = unsafe Handle(gnutls_pubkey_init, gnutls_pubkey_deinit)
        defer { withExtendedLifetime((secret, half)) {} }
        let code = unsafe GnuTLS.lend(pem) {
            unsafe gnutls_privkey_import_x509_raw(secret.pointer, $0, GNUTLS_X509_FMT_PEM, nil, 0)
        }
        try GnuTLS.check("read a private key in PEM without a password", code)
        try GnuTLS.check(
            "read the key",
            unsafe gnutls_pubkey_import_privkey(half.pointer, secret.pointer, 0, 0)
        )
        self.pem = pem
        publicPEM = try unsafe GnuTLS.text {
            unsafe gnutls_pubkey_export2(half.pointer, GNUTLS_X509_FMT_PEM, $0)
        }
    }

    /// A new key for ECDSA on the curve P-256, which every client and browser knows.
    package static func random() throws(CertificateError) -> PrivateKey {
        let key = unsafe Handle(gnutls_x509_privkey_init, gnutls_x509_privkey_deinit)
        defer { withExtendedLifetime(key) {} }
        try GnuTLS.check(
            "make a key",
            unsafe gnutls_x509_privkey_generate(key.pointer, GNUTLS_PK_ECDSA, cgnutls_p256(), 0)
        )
        let pem = try unsafe GnuTLS.text {
            unsafe gnutls_x509_privkey_export2_pkcs8(
                key.pointer,
                GNUTLS_X509_FMT_PEM,
                nil,
                GNUTLS_PKCS_PLAIN.rawValue,
                $0
            )
        }
        return try PrivateKey(pem: pem)
    }

    func open() throws(CertificateError) -> Handle {
        let key = unsafe Handle(gnutls_x509_privkey_init, gnutls_x509_privkey_deinit)
        let code = unsafe GnuTLS.lend(pem) {
            unsafe gnutls_x509_privkey_import2(key.pointer, $0, GNUTLS_X509_FMT_PEM, nil, 0)
        }
        try GnuTLS.check("read the key", code)
        return key
    }
}

extension PrivateKey: CustomStringConvertible, CustomReflectable {
    package var description: String { "(private key)" }
    package var customMirror: Mirror { Mirror(self, children: []) }
}
