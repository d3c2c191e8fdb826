// Which server, database and schema a `postgres://` setting names.

/// A `postgres://` setting, read: libpq's own URL, and `schema=` beside what libpq knows.
///
/// Several of our stores may share a database, each in a schema of its own.
package struct SchemaAddress: Equatable, Sendable {
    package let address: ServerAddress
    package let schema: String

    /// Reads `text`.
    ///
    /// - Parameters:
    ///   - text: What people wrote.
    ///   - usual: The schema unless `text` names one.
    ///   - application: What the server's list of connections calls us.
    /// - Throws: ``PostgresError/Kind/misconfigured`` with what to write instead, and nothing of
    ///   `text` in it that may be secret.
    package init(
        _ text: String,
        schema usual: String,
        application: String
    ) throws(PostgresError) {
        var schema = usual
        let parts = text.split(separator: "?", maxSplits: 1, omittingEmptySubsequences: false)
        let others = parts.dropFirst().joined().split(separator: "&").filter { item in
            guard item.hasPrefix("schema=") else { return true }
            schema = String(item.dropFirst(7))
            return false
        }
        guard Self.isValid(schema) else {
            throw Self.fault(
                """
                the schema "\(schema)" is no name of one. Write ?schema= with up to 40 of a-z, \
                0-9 and _, not a digit or pg_ first
                """
            )
        }
        self.schema = schema
        let query = others.isEmpty ? "" : "?" + others.joined(separator: "&")
        let defaults = Self.defaults.merging(["application_name": application]) { $1 }
        do throws(PostgresError) {
            address = try ServerAddress((parts.first ?? "") + query, defaults: defaults)
        } catch {
            throw Self.fault(
                """
                \(error.message) in the postgres:// URL. Write it as in \
                postgres://user@host:5432/database?schema=\(usual), %xx for other characters
                """
            )
        }
    }

    /// What libpq does unless the URL says otherwise.
    ///
    /// The first decides that a host is left alone while it is a standby; the others notice within
    /// seconds that a server has gone without a word.
    private static let defaults = [
        "target_session_attrs": "read-write",
        "keepalives": "1",
        "keepalives_idle": "3",
        "keepalives_interval": "1",
        "keepalives_count": "3",
        "tcp_user_timeout": "5000",
    ]

    private static func fault(_ message: String) -> PostgresError {
        PostgresError(kind: .misconfigured, message: message, work: "reading the setting")
    }

    private static func isValid(_ schema: String) -> Bool {
        let letters = Set("abcdefghijklmnopqrstuvwxyz_".utf8)
        let digits = Set("0123456789".utf8)
        return schema.utf8.first.map { letters.contains($0) } == true && schema.utf8.count <= 40
            && !schema.hasPrefix("pg_")
            && schema.utf8.allSatisfy { letters.contains($0) || digits.contains($0) }
    }
}
