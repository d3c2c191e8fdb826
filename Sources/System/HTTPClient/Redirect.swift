internal import CCurl

/// The target of a `Location` header, resolved against the request's URL.
package struct Redirect: Equatable, Sendable {
    package let url: String
    /// Whether the scheme, host and port match the request's.
    package let isSameOrigin: Bool
    /// Whether the redirect leads from HTTPS to an unencrypted scheme.
    package let isDowngrade: Bool

    /// Resolves `location`, which is absolute or relative to the request's `url`.
    ///
    /// - SeeAlso: RFC 3986, section 5.2.
    package init?(location: String, from url: String) {
        guard let parser = unsafe curl_url() else { return nil }
        defer { unsafe curl_url_cleanup(parser) }
        guard unsafe curl_url_set(parser, CURLUPART_URL, url, 0) == CURLUE_OK,
            let from = unsafe Self.origin(of: parser),
            unsafe curl_url_set(parser, CURLUPART_URL, location, 0) == CURLUE_OK,
            let to = unsafe Self.origin(of: parser),
            let target = unsafe CheckedURL.part(CURLUPART_URL, of: parser)
        else { return nil }
        self.url = target
        isSameOrigin = from == to
        isDowngrade = from.hasPrefix("https:") && !to.hasPrefix("https:")
    }

    /// Scheme, host and port, in lower case.
    private static func origin(of parser: OpaquePointer) -> String? {
        let flags = UInt32(CURLU_DEFAULT_PORT)
        guard let scheme = unsafe CheckedURL.part(CURLUPART_SCHEME, of: parser),
            let host = unsafe CheckedURL.part(CURLUPART_HOST, of: parser),
            let port = unsafe CheckedURL.part(CURLUPART_PORT, of: parser, flags)
        else { return nil }
        return "\(scheme)://\(host):\(port)".lowercased()
    }
}
