/// A name in which `*` matches any string and `?` any one character, including slashes.
package struct NamePattern: Hashable, Sendable {
    package let text: String
    /// Whether it is more than a plain name; no valid name contains a wildcard.
    package let hasWildcard: Bool

    package init(_ text: String) {
        self.text = text
        hasWildcard = text.utf8.contains { "*?".utf8.contains($0) }
    }

    /// The pattern of a filter's `name:`, in which text without a wildcard is a prefix.
    package init(prefixOrPattern text: String) {
        self.init(Self(text).hasWildcard ? text : text + "*")
    }

    /// The longest part without a wildcard, by which a search can be narrowed.
    package var literal: String {
        String(text.split { "*?".contains($0) }.max { $0.count < $1.count } ?? "")
    }

    /// - Complexity: O(name · pattern), because it backtracks only to the last star.
    package func matches(_ name: String) -> Bool {
        guard hasWildcard else { return name == text }
        let star = UInt8(ascii: "*")
        var (pattern, rest) = (text[...].utf8, name[...].utf8)
        var lastStar: (pattern: Substring.UTF8View, rest: Substring.UTF8View)?
        while let byte = rest.first {
            if pattern.first == star {
                pattern = pattern.dropFirst()
                if pattern.isEmpty { return true }
                lastStar = (pattern, rest)
            } else if pattern.first == byte || pattern.first == UInt8(ascii: "?") {
                (pattern, rest) = (pattern.dropFirst(), rest.dropFirst())
            } else if let last = lastStar {
                (pattern, rest) = (last.pattern, last.rest.dropFirst())
                lastStar = (pattern, rest)
            } else {
                return false
            }
        }
        return pattern.allSatisfy { $0 == star }
    }
}
