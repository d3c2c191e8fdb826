// Matching a path against a route's pattern.

internal import Vocabulary

/// A pattern such as `/v1/jobs/{name}:pause`.
package struct PathPattern: Sendable {
    /// The one capture that is not a Rota name, and so may contain colons and percent signs.
    private static let freeText: Substring = "{key}"

    private let segments: [Substring]
    private let verb: Substring
    /// The last path segment, including its verb.
    private let lastSegment: Substring?

    package init(_ text: String) {
        let all = text.split(separator: "/")
        lastSegment = all.last
        (segments, verb) = Self.splittingVerb(from: all)
    }

    /// The captured segments, percent-decoded, or `nil` if `path` does not match.
    ///
    /// `path` must still be percent-encoded, so that an encoded slash stays inside its segment.
    package func match(_ path: Self) -> [String: String]? {
        guard path.segments.count == segments.count else { return nil }
        var (theirs, theirVerb) = (path.segments, path.verb)
        if segments.last == Self.freeText, verb.isEmpty, let last = path.lastSegment {
            theirs[theirs.count - 1] = last
            theirVerb = ""
        }
        guard theirVerb == verb else { return nil }
        var captures: [String: String] = [:]
        for (pattern, text) in zip(segments, theirs) {
            if pattern.hasPrefix("{") {
                let decoded = PercentCoding.decode(text)
                // No name contains a broken escape, NUL, or invalid UTF-8.
                guard
                    !decoded.unicodeScalars.contains(where: {
                        ["\u{FFFD}", "\0"].contains($0) || $0 == "%" && pattern != Self.freeText
                    })
                else { return nil }
                captures[String(pattern.dropFirst().dropLast())] = decoded
            } else if pattern != text {
                return nil
            }
        }
        return captures
    }

    /// Separates the verb, which follows the final colon of the last segment.
    private static func splittingVerb(
        from all: [Substring]
    ) -> (segments: [Substring], verb: Substring) {
        var segments = all
        guard let last = segments.last, let colon = last.lastIndex(of: ":") else {
            return (segments, "")
        }
        segments[segments.count - 1] = last[..<colon]
        return (segments, last[last.index(after: colon)...])
    }
}
