internal import CGnuTLS
internal import Glibc
package import Vocabulary

/// A private authority that issues certificates for servers.
package struct CertificateAuthority: Sendable {
    /// How far certificates are backdated, for clients whose clocks are behind.
    package static let backdating = Duration.seconds(3_600)
    /// The authority's lifetime, twenty years, because replacing it means updating every client.
    private static let lifetime = Duration.seconds(7_305 * 86_400)

    package let certificate: Certificate
    package let key: PrivateKey

    /// Creates the authority from whichever of `certificates` matches `key`.
    package init(among certificates: [Certificate], key: PrivateKey) throws(CertificateError) {
        let own = certificates.first { certificate in
            ifValid { try Credentials(chain: certificate.pem, key: key) } != nil
        }
        guard let own else {
            throw CertificateError(
                description: "the private key matches none of the CA certificates"
            )
        }
        certificate = own
        self.key = key
    }

    /// Creates an authority that can issue server certificates, but no intermediate authorities.
    package init(named name: String, at now: Instant) throws(CertificateError) {
        key = try PrivateKey.random()
        let draft = try Self.draft(name, key.publicPEM, from: now, until: now + Self.lifetime)
        // The basic constraints are whether it is a CA, and its path length (-1 for none).
        try unsafe GnuTLS.check(
            "create a certificate authority",
            gnutls_x509_crt_set_basic_constraints(draft.pointer, 1, 0),
            gnutls_x509_crt_set_key_usage(draft.pointer, UInt32(GNUTLS_KEY_KEY_CERT_SIGN))
        )
        certificate = try Self.sign(draft, as: draft, with: key)
    }

    /// Issues a server certificate for `publicKey`.
    ///
    /// It covers `hosts`, which are names or addresses, and is valid for `lifetime` from `now`.
    package func issue(
        to name: String,
        hosts: [String],
        publicKey: String,
        at now: Instant,
        lifetime: Duration
    ) throws(CertificateError) -> Certificate {
        let draft = try Self.draft(name, publicKey, from: now, until: now + lifetime)
        let issuer = try Certificate.open(certificate.pem)
        let issuerID = try unsafe Self.identifier {
            unsafe gnutls_x509_crt_get_subject_key_id(issuer.pointer, $0, $1, nil)
        }
        try unsafe GnuTLS.check(
            "create a certificate",
            gnutls_x509_crt_set_basic_constraints(draft.pointer, 0, -1),
            gnutls_x509_crt_set_key_usage(draft.pointer, UInt32(GNUTLS_KEY_DIGITAL_SIGNATURE)),
            gnutls_x509_crt_set_key_purpose_oid(draft.pointer, GNUTLS_KP_TLS_WWW_SERVER, 0),
            gnutls_x509_crt_set_authority_key_id(draft.pointer, issuerID, issuerID.count)
        )
        for host in hosts {
            let (kind, bytes) = Self.alternativeName(host)
            let code = unsafe gnutls_x509_crt_set_subject_alt_name(
                draft.pointer,
                kind,
                bytes,
                UInt32(bytes.count),
                UInt32(GNUTLS_FSAN_APPEND)
            )
            try GnuTLS.check("add \(host.quoted) to a certificate", code)
        }
        return try Self.sign(draft, as: issuer, with: key)
    }

    /// Creates an unsigned certificate with the fields that authorities and servers share.
    private static func draft(
        _ name: String,
        _ publicKey: String,
        from now: Instant,
        until end: Instant
    ) throws(CertificateError) -> Handle {
        let draft = unsafe Handle(gnutls_x509_crt_init, gnutls_x509_crt_deinit)
        let keyHandle = unsafe Handle(gnutls_pubkey_init, gnutls_pubkey_deinit)
        defer { withExtendedLifetime(keyHandle) {} }
        let code = unsafe GnuTLS.withDatum(publicKey) {
            unsafe gnutls_pubkey_import(keyHandle.pointer, $0, GNUTLS_X509_FMT_PEM)
        }
        try GnuTLS.check("read a public key in PEM", code)
        // Positive and without a leading zero; RFC 5280, section 4.1.2.2.
        let serial = [0x40] + (0..<16).map { _ in UInt8.random(in: 0...255) }
        let id = try unsafe identifier {
            unsafe gnutls_pubkey_get_key_id(keyHandle.pointer, 0, $0, $1)
        }
        try unsafe GnuTLS.check(
            "create a certificate",
            gnutls_x509_crt_set_version(draft.pointer, 3),
            gnutls_x509_crt_set_serial(draft.pointer, serial, serial.count),
            gnutls_x509_crt_set_dn_by_oid(
                draft.pointer,
                GNUTLS_OID_X520_COMMON_NAME,
                0,
                name,
                UInt32(name.utf8.count)
            ),
            gnutls_x509_crt_set_activation_time(draft.pointer, Int((now - backdating).unixSeconds)),
            gnutls_x509_crt_set_expiration_time(draft.pointer, Int(end.unixSeconds)),
            gnutls_x509_crt_set_pubkey(draft.pointer, keyHandle.pointer),
            gnutls_x509_crt_set_subject_key_id(draft.pointer, id, id.count)
        )
        return draft
    }

    /// The identifier of a key, as `read` writes it into a buffer; RFC 5280, section 4.2.1.2.
    private static func identifier(
        _ read: (UnsafeMutablePointer<UInt8>, UnsafeMutablePointer<Int>) -> Int32
    ) throws(CertificateError) -> [UInt8] {
        var bytes = [UInt8](repeating: 0, count: 64)
        var count = bytes.count
        try GnuTLS.check("compute a certificate's key ID", unsafe read(&bytes, &count))
        return Array(bytes[..<count])
    }

    private static func alternativeName(_ host: String) -> (gnutls_x509_subject_alt_name_t, [UInt8])
    {
        for (family, length) in [(AF_INET, 4), (AF_INET6, 16)] {
            var bytes = [UInt8](repeating: 0, count: length)
            if unsafe inet_pton(family, host, &bytes) == 1 { return (GNUTLS_SAN_IPADDRESS, bytes) }
        }
        return (GNUTLS_SAN_DNSNAME, Array(host.utf8))
    }

    private static func sign(
        _ draft: Handle,
        as issuer: Handle,
        with key: PrivateKey
    ) throws(CertificateError) -> Certificate {
        let secret = try key.open()
        defer { withExtendedLifetime((issuer, secret)) {} }
        let code = unsafe gnutls_x509_crt_sign2(
            draft.pointer,
            issuer.pointer,
            secret.pointer,
            GNUTLS_DIG_SHA256,
            0
        )
        try GnuTLS.check("sign a certificate", code)
        return try Certificate(draft)
    }
}
