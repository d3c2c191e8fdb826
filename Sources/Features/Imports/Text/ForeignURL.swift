internal import Vocabulary

/// A URL that may have a password, blanks, and letters beyond ASCII, as Go and Node accept it.
package struct ForeignURL: Sendable {
    /// The placeholder for a password in responses.
    package static let mask = "xxxxx"

    /// The user and password before the `@`, still percent-encoded.
    package var userInfo: String?
    private let scheme: Substring
    private let host: Substring
    /// Everything after the host and port: the path, query and fragment.
    private let rest: Substring

    package init(_ text: String) {
        scheme = text[..<(text.firstRange(of: "://")?.upperBound ?? text.startIndex)]
        let authority = text[scheme.endIndex...].prefix { !"/?#".contains($0) }
        let sign = authority.lastIndex(of: "@")
        userInfo = sign.map { String(authority[..<$0]) }
        host = sign.map { authority[$0...].dropFirst() } ?? authority
        rest = text[authority.endIndex...]
    }

    /// Converts `url` to the URL template of an HTTP task.
    static func template(_ url: Value) throws(Untranslatable) -> Value {
        let url = Self(url.scalar ?? "")
        let port = url.host.hasPrefix("[") ? "" : url.host.drop { $0 != ":" }.dropFirst()
        guard port.allSatisfy(\.isNumber) || !url.rest.contains("@") else {
            throw Untranslatable(
                "the URL seems to contain a password with / ? or #; remove the password"
            )
        }
        return .escapingBraces(url.ascii)
    }

    /// Sets the URL's user, with the mask as its password.
    mutating func setMasked(user: String) {
        userInfo = Self.escaped(user[...], also: "%/?#@") + ":" + Self.mask
    }

    /// The URL as written.
    package var text: String { start + host + rest }

    /// The URL as sent, with a Punycode host and a percent-encoded path.
    package var ascii: String {
        let name = host.prefix { $0 != ":" }
        let labels = name.split(separator: ".", omittingEmptySubsequences: false)
            .map { Punycode.label($0) ?? String($0) }
        let path = Self.escaped(rest)
        return "\(start)\(labels.joined(separator: "."))\(host[name.endIndex...])\(path)"
    }

    /// Percent-encodes spaces, non-ASCII bytes and the characters in `signs`.
    private static func escaped(_ text: Substring, also signs: String = "") -> String {
        text.utf8.map { byte in
            byte == 0x20 || byte > 0x7F || signs.utf8.contains(byte)
                ? "%" + String(byte, radix: 16, uppercase: true) : String(Unicode.Scalar(byte))
        }.joined()
    }

    private var start: String { String(scheme) + (userInfo.map { $0 + "@" } ?? "") }
}
