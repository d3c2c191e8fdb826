// Filling of URL templates so that no value can escape its path segment.

extension TaskTemplate {
    /// Returns the URL filled with `values`, each percent-encoded and confined to its segment.
    ///
    /// - Throws: If a name has no value, or if ``checkSegments(of:mayBeEmpty:)`` fails.
    package func filledURL(
        with values: [String: String],
        mayBeEmpty: (String) -> Bool
    ) throws(ValidationError) -> String {
        if let (secret, rest) = leadingSecret {
            // The secret is a URL of its own, and so is not encoded.
            let start = Self.secretPrefix + secret
            var whole = rest
            whole.prepend(try Self.url(in: values[start] ?? "", called: start))
            return try whole.filledURL(with: values, mayBeEmpty: mayBeEmpty)
        }
        let url = try filled(with: values, escape: Self.escapedForURL)
        try checkSegments(of: url, mayBeEmpty: mayBeEmpty)
        return url
    }

    /// Returns `text` if it is a URL; the error does not quote it.
    private static func url(in text: String, called name: String) throws(ValidationError) -> String
    {
        let url = String(text.trimmed)
        guard ["http://", "https://"].contains(where: url.lowercased().hasPrefix),
            url.utf8.allSatisfy({ $0 > 0x20 && $0 < 0x7F })
        else {
            throw ValidationError(
                detail: "{{\(name)}} is not a URL; save one such as https://example.org/hook in it"
            )
        }
        return url
    }

    /// Throws if a value escapes its segment in `url`, which is this template filled with encoded
    /// values.
    ///
    /// Encoding is not enough: clients and servers resolve `.` and `..`, also as `%2E`, and some do
    /// so after they have decoded `%2F`. An empty segment addresses the parent collection, so only
    /// the names that `mayBeEmpty` allows may produce one.
    ///
    /// - SeeAlso: RFC 3986, sections 5.2.4 and 6.2.2.
    package func checkSegments(of url: String, mayBeEmpty: (String) -> Bool) throws(ValidationError)
    {
        guard !isPlain else { return }
        // No encoded value has a slash, so the segments are those of the template's own text.
        for (segment, names) in zip(Self.pathSegments(of: url), namesBySegment) {
            if let name = names.first, Self.hasDotSegment(segment) {
                throw ValidationError(
                    detail:
                        "{{\(name)}} would put . or .. into the path of the URL, which changes its "
                        + "target; give another value"
                )
            }
            if segment.isEmpty, let name = names.first(where: { !mayBeEmpty($0) }) {
                throw ValidationError(
                    detail: "{{\(name)}} is empty, so the path of the URL would lack a segment; "
                        + "give a value"
                )
            }
        }
    }

    /// The variable names in each slash-separated segment before the query.
    private var namesBySegment: [[String]] {
        var segments: [[String]] = [[]]
        for piece in pieces {
            switch piece {
            case .text(let text):
                segments += Self.pathSegments(of: text).dropFirst().map { _ in [] }
                if text.utf8.contains(where: Self.endsPath) { return segments }
            case .name(let name): segments[segments.count - 1].append(Self.bare(name))
            case .secret(let name): segments[segments.count - 1].append(Self.secretPrefix + name)
            }
        }
        return segments
    }

    private static func endsPath(_ byte: UInt8) -> Bool {
        byte == UInt8(ascii: "?") || byte == UInt8(ascii: "#")
    }

    private static func pathSegments(of url: String) -> [ArraySlice<UInt8>] {
        Array(url.utf8.prefix { !endsPath($0) })
            .split(separator: UInt8(ascii: "/"), omittingEmptySubsequences: false)
    }

    /// Whether any server would find `.` or `..` in `segment`.
    ///
    /// Windows takes a backslash for a slash, and servlet containers drop what follows a `;`.
    private static func hasDotSegment(_ segment: ArraySlice<UInt8>) -> Bool {
        let decoded = PercentCoding.decode(String(decoding: segment, as: UTF8.self))
        return Array(decoded.utf8).split { "/\\".utf8.contains($0) }.contains { part in
            let name = part.prefix { $0 != UInt8(ascii: ";") }
            return name.elementsEqual(".".utf8) || name.elementsEqual("..".utf8)
        }
    }
}
