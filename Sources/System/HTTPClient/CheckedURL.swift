internal import CCurl

/// A URL as curl understands it, checked before anything is sent.
struct CheckedURL {
    let text: String
    let scheme: String
    let host: String

    /// The host in lower case, without the brackets of an IPv6 address or a final dot.
    var bareHost: String {
        host.lowercased().filter { $0 != "[" && $0 != "]" }.split(separator: ".")
            .joined(separator: ".")
    }

    /// The URL for messages, without user, password, query and fragment.
    var redacted: String {
        unsafe parsed { parser in
            for part in [CURLUPART_USER, CURLUPART_PASSWORD, CURLUPART_QUERY, CURLUPART_FRAGMENT] {
                unsafe curl_url_set(parser, part, nil, 0)
            }
            return unsafe Self.part(CURLUPART_URL, of: parser) ?? "\(scheme)://\(host)"
        }
    }

    /// The URL with the numeric `address` in place of its host.
    func text(withAddress address: String) -> String {
        unsafe parsed { parser in
            let host = address.contains(":") ? "[\(address)]" : address
            guard unsafe curl_url_set(parser, CURLUPART_HOST, host, 0) == CURLUE_OK,
                let text = unsafe Self.part(CURLUPART_URL, of: parser)
            else { preconditionFailure("curl refuses the address \(address), which it has found") }
            return text
        }
    }

    private func parsed<Result>(_ read: (OpaquePointer) -> Result) -> Result {
        guard let parser = unsafe curl_url() else { preconditionFailure("out of memory") }
        defer { unsafe curl_url_cleanup(parser) }
        unsafe curl_url_set(parser, CURLUPART_URL, text, UInt32(CURLU_NON_SUPPORT_SCHEME))
        return unsafe read(parser)
    }

    init(_ text: String, isMail: Bool = false) throws(HTTPClientError) {
        guard text.allBytesSatisfy({ $0 > 0x20 && $0 != 0x7F }) else {
            throw HTTPClientError(.malformedURL, url: Self.withoutSecrets(text))
        }
        guard let parser = unsafe curl_url() else { preconditionFailure("out of memory") }
        defer { unsafe curl_url_cleanup(parser) }
        let flags = UInt32(CURLU_NON_SUPPORT_SCHEME)
        guard unsafe curl_url_set(parser, CURLUPART_URL, text, flags) == CURLUE_OK,
            let scheme = unsafe Self.part(CURLUPART_SCHEME, of: parser),
            let host = unsafe Self.part(CURLUPART_HOST, of: parser), !host.isEmpty
        else { throw HTTPClientError(.malformedURL, url: Self.withoutSecrets(text)) }
        self.text = text
        self.host = host
        self.scheme = scheme
        guard (isMail ? ["smtp", "smtps"] : ["http", "https"]).contains(scheme) else {
            throw HTTPClientError(.unsupportedScheme(scheme), url: redacted)
        }
    }

    static func part(_ part: CURLUPart, of parser: OpaquePointer, _ flags: UInt32 = 0) -> String? {
        var text: UnsafeMutablePointer<CChar>?
        guard unsafe curl_url_get(parser, part, &text, flags) == CURLUE_OK,
            let found = unsafe text
        else { return nil }
        defer { unsafe curl_free(found) }
        return unsafe String(cString: found)
    }

    /// Redacts a malformed URL by dropping everything before an `@` or after a `?` or `#`.
    private static func withoutSecrets(_ text: String) -> String {
        let start = text.lastIndex(of: "@").map { text.index(after: $0) } ?? text.startIndex
        let redacted = text[start...].prefix { $0 != "?" && $0 != "#" }.prefix(200)
        return String(redacted.map { $0.isWhitespace || !$0.isASCII ? "·" : $0 })
    }
}
