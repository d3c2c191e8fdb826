internal import Vocabulary

/// A route's pattern, such as `/v1/jobs/{name}:pause`, or a path to match against one.
package struct PathPattern: Sendable {
    /// The one capture that is not a Rota name, and so may contain colons and percent signs.
    private static let freeText = "{key}"

    private let segments: [String]
    /// What follows the final colon of the last segment.
    private let verb: String
    /// The last path segment, including its verb.
    private let lastSegment: String?

    package init(_ text: String) {
        let parts = Array(text.utf8).split(separator: UInt8(ascii: "/"))
        var segments = parts.map { String(decoding: $0, as: UTF8.self) }
        lastSegment = segments.last
        if let last = parts.last, let colon = last.lastIndex(of: UInt8(ascii: ":")) {
            segments[segments.count - 1] = String(decoding: last[..<colon], as: UTF8.self)
            verb = String(decoding: last[(colon + 1)...], as: UTF8.self)
        } else {
            verb = ""
        }
        self.segments = segments
    }

    /// The captured segments, percent-decoded, or `nil` if `path` does not match.
    ///
    /// `path` must still be percent-encoded, so that an encoded slash stays inside its segment.
    package func match(_ path: Self) -> [String: String]? {
        guard path.segments.count == segments.count else { return nil }
        var (theirs, theirVerb) = (path.segments, path.verb)
        if segments.last == Self.freeText, verb.isEmpty, let last = path.lastSegment {
            theirs[theirs.count - 1] = last  // A colon belongs to the key, and starts no verb.
            theirVerb = ""
        }
        guard theirVerb == verb else { return nil }
        var captures: [String: String] = [:]
        for (pattern, text) in zip(segments, theirs) {
            if pattern.utf8.first == UInt8(ascii: "{") {
                let decoded = PercentCoding.decode(text)
                // No name contains a broken escape, NUL, or invalid UTF-8.
                guard
                    !decoded.unicodeScalars.contains(where: {
                        $0 == "\u{FFFD}" || $0 == "\0" || $0 == "%" && pattern != Self.freeText
                    })
                else { return nil }
                captures[String(pattern.dropFirst().dropLast())] = decoded
            } else if pattern != text {
                return nil
            }
        }
        return captures
    }
}
