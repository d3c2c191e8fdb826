// The one reader of URLs that may contain a password.

/// A URL split into its parts, with a password that may contain any character unescaped.
///
/// The credentials are everything up to the last `@`. No other part ever contains a piece of them,
/// so all others may be shown, unless the URL ``isAmbiguous``.
package struct CredentialURL: Equatable, Sendable {
    /// One `name=value` of the query, as written.
    package struct Option: Equatable, Sendable {
        package let name: String
        /// `nil` if there is no `=`.
        package var value: String?
    }

    package let scheme: String
    /// The user, with percent escapes decoded.
    package private(set) var user: String?
    /// The password, with percent escapes decoded.
    package private(set) var password: String?
    /// One `host:port` or several, as written.
    package let hosts: String
    /// The path with its leading slash, as written; empty if there is none.
    package let path: String
    package var options: [Option]
    /// Whether the hosts and the path could also be parts of a password.
    package let isAmbiguous: Bool
    /// The user and password with their `@`, as written.
    private let credentials: String

    /// Splits `text`, or returns `nil` if it has no scheme.
    ///
    /// - Parameters:
    ///   - text: The URL.
    ///   - known: The names of options. An `@` in the value of one of them ends no password.
    ///   - hasFreePath: Whether the path may contain an `@`. It is then taken for part of the path
    ///     if what precedes the path is a valid host.
    package init?(_ text: String, options known: Set<String> = [], hasFreePath: Bool = false) {
        // Bytes, since a combining mark in a password would merge with the delimiter before it.
        let bytes = Array(text.utf8)[...]
        let name = bytes.prefix { $0.isLetterOrDigit || "+-.".utf8.contains($0) }
        guard !name.isEmpty, bytes[name.endIndex...].starts(with: "://".utf8) else { return nil }
        scheme = name.text
        let rest = bytes[(name.endIndex + 3)...]
        let knownQueryStart = rest.indices.first {
            rest[$0] == "?".byte && known.contains(rest[$0...].dropFirst().upTo("=").text)
        }
        // The credentials end at the last `@` before a query of known options.
        let lastAt = rest[..<(knownQueryStart ?? rest.endIndex)].lastIndex(of: "@".byte)
        let mayHavePassword = lastAt.map { rest[..<$0].contains(":".byte) } ?? false
        // By RFC 3986 they would end within the authority.
        let authority = rest.upTo("/?#")
        let atInAuthority = authority.lastIndex(of: "@".byte)
        let followsRFC = hasFreePath && Self.areHosts(authority.after(atInAuthority))
        isAmbiguous = followsRFC && lastAt != atInAuthority && mayHavePassword
        let end = followsRFC ? atInAuthority : lastAt
        credentials = end.map { rest[...$0].text } ?? ""
        if let end {
            let name = rest[..<end].upTo(":")
            user = PercentCoding.decode(name.text)
            if name.endIndex < end {
                password = PercentCoding.decode(rest[(name.endIndex + 1)..<end].text)
            }
        }
        let location = rest.after(end).upTo("?")
        let server = location.upTo(hasFreePath ? "/#" : "/")
        hosts = server.text
        path = location[server.endIndex...].text
        options = rest[location.endIndex...].dropFirst().split(separator: "&".byte).map { part in
            let name = part.upTo("=")
            let value = name.count < part.count ? part[(name.endIndex + 1)...].text : nil
            return Option(name: name.text, value: value)
        }
    }

    /// Whether each host in the list has a numeric port or none; an IPv6 `[…]` is skipped.
    private static func areHosts(_ bytes: ArraySlice<UInt8>) -> Bool {
        bytes.split(separator: ",".byte).allSatisfy { host in
            let name = host.first == "[".byte ? host.upTo("]") : host.prefix(0)
            return host[name.endIndex...].drop { $0 != ":".byte }.dropFirst()
                .allSatisfy("0123456789".utf8.contains)
        }
    }

    /// The decoded value of the last option called `name`.
    package subscript(name: String) -> String? {
        options.last { $0.name == name }?.value.map(PercentCoding.decode)
    }

    /// The URL as written, with the present ``options``.
    package var text: String { "\(scheme)://\(credentials)\(address)" }

    /// The URL with the delimiters in its credentials escaped, so that libcurl splits it alike.
    package var escaped: String {
        let escaped = credentials.unicodeScalars.dropLast().map { scalar in
            let isPlain = scalar > " " && scalar.isASCII && !"/?#@".unicodeScalars.contains(scalar)
            return isPlain ? String(scalar) : PercentCoding.encode(String(scalar))
        }
        return "\(scheme)://\(escaped.joined())\(credentials.isEmpty ? "" : "@")\(address)"
    }

    /// The URL without user and password.
    package var withoutCredentials: String { "\(scheme)://\(address)" }

    private var address: String {
        let query = options.map { [$0.name, $0.value].compactMap(\.self).joined(separator: "=") }
        return hosts + path + (query.isEmpty ? "" : "?" + query.joined(separator: "&"))
    }
}

extension String {
    /// This URL without user and password; for other text, what follows the last `@`.
    package var withoutCredentials: String {
        CredentialURL(self)?.withoutCredentials
            ?? Array(utf8).split(separator: "@".byte, omittingEmptySubsequences: false).last?.text
            ?? ""
    }

    /// This message without the password in `argument`, if it quotes that.
    ///
    /// The quotation may be escaped or shortened, so all up to the last `@` is removed.
    package func hidingCredentials(in argument: String) -> String {
        guard let start = argument.firstMatch(of: /(:\/\/[^:\/]*:)(?s:.*)@/)?.1,
            let found = firstRange(of: start)
        else { return self }
        let end = self[found.upperBound...].lastIndex(of: "@")
        return self[..<found.upperBound] + "…" + (end.map { self[$0...] } ?? "")
    }

    fileprivate var byte: UInt8 { utf8.first ?? 0 }
}

extension ArraySlice<UInt8> {
    fileprivate var text: String { String(decoding: self, as: UTF8.self) }

    /// The bytes after the position `delimiter`, or all of them if it is `nil`.
    fileprivate func after(_ delimiter: Int?) -> Self {
        guard let delimiter else { return self }
        return self[(delimiter + 1)...]
    }

    /// The bytes before the first of `delimiters`.
    fileprivate func upTo(_ delimiters: String) -> Self { prefix { !delimiters.utf8.contains($0) } }
}
