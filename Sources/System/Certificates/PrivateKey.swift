internal import CGnuTLS

/// The private key of a certificate, which is redacted when printed.
package struct PrivateKey: Equatable, Sendable {
    /// The secret key in PEM; write it only to where the key is stored.
    package let pem: String
    /// The public key in PEM, which an authority needs for a certificate; RFC 7468, section 13.
    package let publicPEM: String

    /// Reads the first key in `pem`, which must have no password.
    package init(pem: String) throws(CertificateError) {
        let secret = unsafe Handle(gnutls_privkey_init, gnutls_privkey_deinit)
        let publicKey = unsafe Handle(gnutls_pubkey_init, gnutls_pubkey_deinit)
        defer { withExtendedLifetime((secret, publicKey)) {} }
        let code = unsafe GnuTLS.withDatum(pem) {
            unsafe gnutls_privkey_import_x509_raw(secret.pointer, $0, GNUTLS_X509_FMT_PEM, nil, 0)
        }
        try GnuTLS.check("read a private key in PEM without a password", code)
        try GnuTLS.check(
            "read the key",
            unsafe gnutls_pubkey_import_privkey(publicKey.pointer, secret.pointer, 0, 0)
        )
        self.pem = pem
        publicPEM = try unsafe GnuTLS.text {
            unsafe gnutls_pubkey_export2(publicKey.pointer, GNUTLS_X509_FMT_PEM, $0)
        }
    }

    /// Generates an ECDSA key on the P-256 curve, which every client and browser supports.
    package static func random() throws(CertificateError) -> PrivateKey {
        let key = unsafe Handle(gnutls_x509_privkey_init, gnutls_x509_privkey_deinit)
        defer { withExtendedLifetime(key) {} }
        try GnuTLS.check(
            "generate a key",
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

    /// Parses the key into a GnuTLS object for signing.
    func open() throws(CertificateError) -> Handle {
        let key = unsafe Handle(gnutls_x509_privkey_init, gnutls_x509_privkey_deinit)
        let code = unsafe GnuTLS.withDatum(pem) {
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
