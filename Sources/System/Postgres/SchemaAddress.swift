// Which server, database and schema a `postgres://` setting names.

/// A parsed `postgres://` setting: a libpq URL, extended with `schema=` and `connections=`.
///
/// Several stores may share a database, each in its own schema.
package struct SchemaAddress: Sendable {
    package let address: ServerAddress
    package let schema: String
    /// Whether the setting names the schema, rather than leaving it to the default.
    package let namesSchema: Bool
    /// How many connections one process may have, if the setting says so.
    package private(set) var connections: Int?
    /// Reads the setting again, if it comes from a file; `nil` while that cannot be read.
    package var currentURL: (@Sendable () -> String?)?
    private let application: String

    /// Parses `text`.
    ///
    /// - Parameters:
    ///   - text: The URL as configured.
    ///   - defaultSchema: The default schema.
    ///   - application: The `application_name` that the server shows for our connections.
    /// - Throws: ``PostgresError/Kind/misconfigured`` with a suggested fix, and without any part of
    ///   `text` that may be secret.
    package init(
        _ text: String,
        schema defaultSchema: String,
        application: String
    ) throws(PostgresError) {
        self.application = application
        let parts = text.split(separator: "?", maxSplits: 1, omittingEmptySubsequences: false)
        var others = parts.dropFirst().joined().split(separator: "&")
        func take(_ prefix: String) -> String? {
            defer { others.removeAll { $0.hasPrefix(prefix) } }
            return others.last { $0.hasPrefix(prefix) }.map { String($0.dropFirst(prefix.count)) }
        }
        if let text = take("connections=") {
            guard let count = Int(text), (1...16).contains(count) else {
                throw Self.invalid("?connections= in the URL must be a number from 1 to 16")
            }
            connections = count
        }
        let named = take("schema=")
        namesSchema = named != nil
        let schema = named ?? defaultSchema
        guard Self.isValid(schema) else {
            throw Self.invalid(
                """
                "\(schema)" is not a valid schema name. Write ?schema= with up to 40 characters \
                from a-z, 0-9 and _, not starting with a digit or pg_
                """
            )
        }
        self.schema = schema
        let query = others.isEmpty ? "" : "?" + others.joined(separator: "&")
        let defaults = Self.defaults.merging(["application_name": application]) { $1 }
        do throws(PostgresError) {
            address = try ServerAddress((parts.first ?? "") + query, defaults: defaults)
        } catch {
            throw Self.invalid(
                """
                \(error.message) in the postgres:// URL. Use the form \
                postgres://user@host:5432/database?schema=\(defaultSchema), and escape special \
                characters as %xx
                """
            )
        }
    }

    /// ``address`` with the credentials that the setting has now.
    ///
    /// Other hosts or another database take effect only at a restart.
    package func currentAddress() throws(PostgresError) -> ServerAddress {
        guard let text = currentURL?(), text.hasPrefix("postgres") else { return address }
        let current = try Self(text, schema: schema, application: application).address
        return current.hosts == address.hosts && current.database == address.database
            ? current : address
    }

    /// The libpq options that apply unless the URL overrides them.
    ///
    /// The first skips standbys. The others detect within seconds that a server has silently gone
    /// away.
    private static let defaults = [
        "target_session_attrs": "read-write",
        "keepalives": "1",
        "keepalives_idle": "3",
        "keepalives_interval": "1",
        "keepalives_count": "3",
        "tcp_user_timeout": "5000",
    ]

    private static func invalid(_ message: String) -> PostgresError {
        PostgresError(kind: .misconfigured, message: message, work: "reading the setting")
    }

    private static func isValid(_ schema: String) -> Bool {
        schema.wholeMatch(of: /[a-z_][a-z0-9_]{0,39}/.matchingSemantics(.unicodeScalar)) != nil
            && !schema.hasPrefix("pg_")
    }
}
