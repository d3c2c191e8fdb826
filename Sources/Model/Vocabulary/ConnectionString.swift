/// The keys and values of an ODBC connection string, or just the name of a data source.
///
/// It is stricter than driver managers: a string that two parsers could read differently is
/// invalid.
///
/// - SeeAlso: ODBC Programmer's Reference, `SQLDriverConnect`, on connection strings and braces.
package struct ConnectionString: Hashable, Sendable {
    /// One `KEY=VALUE`, with the key in lower case and without spaces.
    package struct Pair: Hashable, Sendable {
        package let key: String
        package let value: String
    }

    package let pairs: [Pair]

    /// Parses a connection string whose template variables are already filled in.
    package init(_ text: String) throws(ValidationError) {
        var reader = ConnectionReader(text)
        pairs = try reader.read()
        try check()
    }

    /// Parses a connection string that still has its `{{…}}` placeholders, and rejects a password.
    ///
    /// A template that is just one placeholder is accepted, as only the filled string can be
    /// checked.
    package init(template: String) throws(ValidationError) {
        let text = ConnectionReader.withPlaceholders(template)
        var reader = ConnectionReader(text)
        pairs = text == "\(ConnectionReader.placeholder)" ? [] : try reader.read()
        try check()
        guard !pairs.contains(where: { Self.passwordKeys.contains($0.key) }) else {
            throw ValidationError(
                detail:
                    """
                    anyone who can read the job would see the password in the connection string, \
                    and a driver could misread parts of it as other settings; remove it, and write \
                    password: {{secret.NAME}}
                    """
            )
        }
    }

    /// Whether the string has no keys other than a data source, a user and a password.
    package var isDataSourceOnly: Bool {
        pairs.allSatisfy {
            $0.key == "dsn" || $0.key == "uid" || Self.passwordKeys.contains($0.key)
        }
    }

    /// The name of the data source; `nil` if the string names a driver instead.
    package var source: String? { pairs.first { $0.key == "dsn" }?.value }

    // MARK: What may be in it

    private static let passwordKeys = ["pwd", "password"]
    /// The keys that name files to be loaded, read or written with the node's permissions.
    private static let fileKeys = ["filedsn", "savefile", "loadext"]

    /// Rejects settings that would access files, or load an arbitrary library, on the node.
    private func check() throws(ValidationError) {
        for pair in pairs {
            if Self.fileKeys.contains(pair.key) || pair.key.hasPrefix("trace") {
                throw ValidationError(
                    detail: "\(pair.key) accesses files on the node; remove it, or ask the host's "
                        + "owner to set it in /etc/odbc.ini"
                )
            }
            guard pair.key == "driver" else { continue }
            let isName =
                !pair.value.isEmpty && pair.value.utf8.first != UInt8(ascii: ".")
                // The driver manager would load a path or a file name as a library.
                && !pair.value.contains("/") && !pair.value.contains(".so")
                && !pair.value.contains(ConnectionReader.placeholder)
            guard isName else {
                throw ValidationError(
                    detail: "driver must be the name of a driver in /etc/odbcinst.ini, as in "
                        + "Driver=PostgreSQL Unicode"
                )
            }
        }
    }
}

/// Splits a connection string into keys and values.
private struct ConnectionReader {
    /// The character that replaces a name in double braces during parsing.
    static let placeholder: Character = "\u{FFFC}"

    private var rest: Substring
    private var pairs: [ConnectionString.Pair] = []

    init(_ text: String) { rest = text[...] }

    mutating func read() throws(ValidationError) -> [ConnectionString.Pair] {
        guard rest.contains("=") else {
            guard !rest.contains(where: { ";{}/".contains($0) }) else {
                throw validationError(
                    "the name of a data source cannot contain semicolons, slashes or braces"
                )
            }
            return [ConnectionString.Pair(key: "dsn", value: String(rest))]
        }
        while !rest.isEmpty {
            rest = rest.drop { $0 == ";" || $0.isWhitespace }
            if !rest.isEmpty { try readPair() }
        }
        return pairs
    }

    private mutating func readPair() throws(ValidationError) {
        let written = rest.prefix { $0 != "=" && $0 != ";" }
        let key = written.filter { $0 != " " }.lowercased()
        let isPlain = key.utf8.allSatisfy { $0.isLowercaseOrDigit || "_-".utf8.contains($0) }
        guard !key.isEmpty, isPlain, written.endIndex < rest.endIndex, rest[written.endIndex] == "="
        else {
            throw validationError(
                "each part must be KEY=VALUE, with only letters, digits, _ and - in the key"
            )
        }
        rest = rest[rest.index(after: written.endIndex)...]
        guard !pairs.contains(where: { $0.key == key }) else {
            throw validationError("\(key) appears twice, and drivers disagree on which one applies")
        }
        pairs.append(ConnectionString.Pair(key: key, value: try readValue(of: key)))
    }

    private mutating func readValue(of key: String) throws(ValidationError) -> String {
        rest = rest.drop { $0 == " " }
        guard rest.first == "{" else {
            var value = rest.prefix { $0 != ";" }
            rest = rest[value.endIndex...]
            guard !value.contains(where: { "{}".contains($0) }) else {
                throw validationError(
                    "the value of \(key) contains braces; write { before and } after it"
                )
            }
            while value.last == " " { value.removeLast() }
            return String(value)
        }
        rest = rest.dropFirst()
        var value = ""
        while let next = rest.popFirst() {
            if next == "}", rest.first != "}" {
                rest = rest.drop { $0 == " " }
                guard rest.isEmpty || rest.first == ";" else {
                    throw validationError("unexpected text after the } of \(key); write ; after it")
                }
                return value
            }
            // Two closing braces stand for one.
            if next == "}" { rest = rest.dropFirst() }
            value.append(next)
        }
        throw validationError("the { of \(key) has no closing }")
    }

    private func validationError(_ detail: String) -> ValidationError {
        ValidationError(detail: "invalid connection string: \(detail)")
    }

    /// Returns `text` with each `{{…}}` replaced by ``placeholder``.
    static func withPlaceholders(_ text: String) -> String {
        var result = ""
        var rest = text[...]
        while let first = rest.first {
            if rest.hasPrefix("{{"), let end = rest.firstIndex(of: "}") {
                result.append(placeholder)
                rest = rest[end...].drop { $0 == "}" }
            } else {
                result.append(first)
                rest = rest.dropFirst()
            }
        }
        return result
    }
}
