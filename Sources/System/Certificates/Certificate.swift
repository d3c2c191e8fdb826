internal import CGnuTLS
package import Vocabulary

/// An X.509 certificate, with the properties that Rota needs from it.
///
/// - SeeAlso: RFC 5280; RFC 7468 for PEM.
package struct Certificate: Equatable, Sendable {
    private static let heading = "-----BEGIN CERTIFICATE-----"

    /// The PEM of this certificate alone, without any surrounding text.
    package let pem: String
    package let notBefore: Instant
    package let notAfter: Instant

    /// Reads the first certificate in `pem`.
    package init(pem: String) throws(CertificateError) {
        try self.init(try Self.open(pem))
    }

    init(_ handle: Handle) throws(CertificateError) {
        defer { withExtendedLifetime(handle) {} }
        pem = try unsafe GnuTLS.text {
            unsafe gnutls_x509_crt_export2(handle.pointer, GNUTLS_X509_FMT_PEM, $0)
        }
        let start = unsafe gnutls_x509_crt_get_activation_time(handle.pointer)
        let end = unsafe gnutls_x509_crt_get_expiration_time(handle.pointer)
        notBefore = Instant(unixSeconds: Int64(start))
        notAfter = Instant(unixSeconds: Int64(end))
    }

    /// Every certificate in `pem`, in order; at least one.
    package static func all(in pem: String) throws(CertificateError) -> [Certificate] {
        let parts = pem.split(separator: heading, omittingEmptySubsequences: false).dropFirst()
        guard !parts.isEmpty else {
            throw CertificateError(description: "no PEM certificate: \(heading) is missing")
        }
        return try parts.map { part throws(CertificateError) in try Self(pem: heading + part) }
    }

    /// Whether the certificate is valid for `host`, a name or an address; RFC 6125.
    package func covers(_ host: String) -> Bool {
        guard let handle = ifValid({ try Self.open(pem) }) else { return false }
        defer { withExtendedLifetime(handle) {} }
        return unsafe gnutls_x509_crt_check_hostname(handle.pointer, host) != 0
    }

    /// Whether the certificate names `authority` as its issuer; only clients verify the signature.
    package func isIssued(by authority: Certificate) -> Bool {
        guard let own = ifValid({ try Self.open(pem) }),
            let issuer = ifValid({ try Self.open(authority.pem) })
        else {
            return false
        }
        defer { withExtendedLifetime((own, issuer)) {} }
        return unsafe gnutls_x509_crt_check_issuer(own.pointer, issuer.pointer) == 1
    }

    /// Parses `pem` into a GnuTLS certificate object.
    static func open(_ pem: String) throws(CertificateError) -> Handle {
        let handle = unsafe Handle(gnutls_x509_crt_init, gnutls_x509_crt_deinit)
        let code = unsafe GnuTLS.withDatum(pem) {
            unsafe gnutls_x509_crt_import(handle.pointer, $0, GNUTLS_X509_FMT_PEM)
        }
        try GnuTLS.check("read a certificate in PEM", code)
        return handle
    }
}
