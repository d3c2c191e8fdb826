// Helpers for GnuTLS objects, buffers and errors.

internal import CGnuTLS

/// Why a certificate or key cannot be read or made; it never shows a key.
package struct CertificateError: Error, Equatable, Sendable, CustomStringConvertible {
    package let description: String
}

/// One object of GnuTLS, freed with the last reference.
@safe final class Handle {
    let pointer: OpaquePointer
    private let free: (OpaquePointer?) -> Void

    init(
        _ make: (UnsafeMutablePointer<OpaquePointer?>?) -> Int32,
        _ free: @escaping (OpaquePointer?) -> Void
    ) {
        var made: OpaquePointer?
        guard unsafe make(&made) == 0, let made = unsafe made else {
            preconditionFailure("out of memory")
        }
        unsafe pointer = made
        unsafe self.free = free
    }

    deinit {
        unsafe free(pointer)
    }
}

/// Adapters for the calling conventions of GnuTLS.
enum GnuTLS {
    /// Throws for the first negative code; `work` is what was tried, as in `read the key`.
    static func check(_ work: String, _ codes: Int32...) throws(CertificateError) {
        guard let code = codes.first(where: { $0 < 0 }) else { return }
        let reason = unsafe String(cString: gnutls_strerror(code))
        throw CertificateError(
            description: "cannot \(work): \(reason.dropLast(reason.hasSuffix(".") ? 1 : 0))"
        )
    }

    /// Passes `text` to `call` as a `gnutls_datum_t` that is valid only during the call.
    static func withDatum(
        _ text: String,
        to call: (UnsafePointer<gnutls_datum_t>) -> Int32
    ) -> Int32 {
        var bytes = Array(text.utf8) + [0]
        return unsafe bytes.withUnsafeMutableBufferPointer { bytes in
            var datum = unsafe gnutls_datum_t(
                data: bytes.baseAddress,
                size: UInt32(bytes.count - 1)
            )
            return unsafe call(&datum)
        }
    }

    /// Returns the string that `call` allocates, and frees its buffer.
    static func text(
        from call: (UnsafeMutablePointer<gnutls_datum_t>) -> Int32
    ) throws(CertificateError) -> String {
        var datum = unsafe gnutls_datum_t()
        try check("encode a certificate or key as PEM", unsafe call(&datum))
        defer { unsafe cgnutls_free(datum.data) }
        return unsafe String(
            decoding: UnsafeBufferPointer(start: datum.data, count: Int(datum.size)),
            as: UTF8.self
        )
    }
}
