internal import Vocabulary

/// A parsed `postgres://` setting: a libpq URL with `schema=`, `connections=` and `durability=`.
///
/// Several stores may share a database, each in its own schema.
package struct SchemaAddress: Sendable {
    package static let options = ServerAddress.options.union(ownOptions)
    private static let ownOptions = ["schema", "connections", "durability", "target_session_attrs"]

    package let address: ServerAddress
    package let schema: String
    /// Whether the setting names the schema, rather than leaving it to the default.
    package let namesSchema: Bool
    /// How many connections one process may have, if the setting says so.
    package private(set) var connections: Int?
    /// Whether the provider makes commits durable, so that the server's `fsync` does not matter.
    package let isDurableByProvider: Bool
    /// A sentence for each option that has no effect, with what to write instead.
    package let ignoredOptions: [String]
    /// Reads the setting again, if it comes from a file; `nil` while that cannot be read.
    package var currentURL: (@Sendable () -> String?)?
    private let application: String
    private let systemAuthorities: String?

    /// Parses the URL `text`.
    ///
    /// `application` is the `application_name` that the server shows for our connections.
    /// `systemAuthorities` is the file that `sslrootcert=system` stands for.
    ///
    /// - Throws: ``PostgresError/Kind/misconfigured`` with a suggested fix, and without any part of
    ///   `text` that may be secret.
    package init(
        _ text: String,
        schema defaultSchema: String,
        application: String,
        systemAuthorities: String? = nil
    ) throws(PostgresError) {
        (self.application, self.systemAuthorities) = (application, systemAuthorities)
        guard var url = ServerAddress.url(text, options: Self.options) else {
            throw Self.invalid("this is not a postgres:// URL")
        }
        if let text = url["connections"] {
            guard let count = Int(text), (1...16).contains(count) else {
                throw Self.invalid("?connections= in the URL must be a number from 1 to 16")
            }
            connections = count
        }
        isDurableByProvider = url["durability"] == "provider"
        guard isDurableByProvider || url["durability"] == nil else {
            throw Self.invalid("?durability= in the URL can only be provider")
        }
        namesSchema = url["schema"] != nil
        schema = url["schema"] ?? defaultSchema
        guard Self.isValid(schema) else {
            throw Self.invalid(
                """
                "\(schema)" is not a valid schema name. Write ?schema= with up to 40 characters \
                from a-z, 0-9 and _, not starting with a digit or pg_
                """
            )
        }
        ignoredOptions = Self.ignoredOptions(of: url)
        // Even `any` requires the primary; it only permits one that is read-only by default.
        let wanted: ServerAddress.Wanted =
            url["target_session_attrs"] == "any" ? .primary : .writable
        url.options.removeAll { Self.ownOptions.contains($0.name) }
        do throws(PostgresError) {
            let defaults = Self.defaults.merging(["application_name": application]) { $1 }
            var address = try ServerAddress(url, defaults: defaults)
            try address.trust(systemAuthorities: systemAuthorities)
            address.wanted = wanted
            self.address = address
        } catch {
            throw Self.invalid(
                """
                \(error.message) in the postgres:// URL. Use the form \
                postgres://user@host:5432/database?schema=\(defaultSchema), with the parameters \
                that this build's libpq knows, and escape special characters as %xx
                """
            )
        }
    }

    /// What a user must be allowed, and how to grant it; the end of a sentence about that user.
    package var requiredPrivileges: String {
        """
        must be allowed to create tables in the schema \(schema). If the schema exists: GRANT \
        USAGE, CREATE ON SCHEMA \(schema) TO that user. Otherwise: GRANT CREATE ON DATABASE \
        \(address.database ?? "") TO that user
        """
    }

    /// The server's settings that Rota sets itself, whatever the URL's `options` say.
    private static let overriddenSettings = [
        "search_path", "lock_timeout", "statement_timeout", "idle_in_transaction_session_timeout",
        "jit", "enable_seqscan", "plan_cache_mode", "default_transaction_isolation",
        "client_connection_check_interval", "synchronous_commit",
    ]

    private static func ignoredOptions(of url: CredentialURL) -> [String] {
        let given = (url["options"] ?? "").lowercased().replacing("-", with: "_")
            .replacing(/synchronous_commit=(on|remote_apply)\b/, with: "")
        var found = overriddenSettings.filter { given.contains($0 + "=") }.map { name in
            let advice = name == "search_path" ? "Write ?schema=NAME instead" : "Remove it"
            return "the URL's options set \(name), which Rota sets itself. \(advice)"
        }
        if !["read-write", "primary", "any"].contains(url["target_session_attrs"] ?? "any") {
            found.append("Rota always uses the primary. Remove target_session_attrs from the URL")
        }
        return found
    }

    /// ``address`` with the credentials that the setting has now.
    ///
    /// Other hosts or another database take effect only at a restart.
    package func currentAddress() throws(PostgresError) -> ServerAddress {
        guard let text = currentURL?(), text.hasPrefix("postgres") else { return address }
        let current = try Self(
            text,
            schema: schema,
            application: application,
            systemAuthorities: systemAuthorities
        ).address
        return current.hosts == address.hosts && current.database == address.database
            ? current : address
    }

    /// The libpq options that apply unless the URL overrides them.
    ///
    /// The first keeps libpq from judging a server by its greeting, which a pooler may have kept
    /// from another server. The others detect within seconds that a server has silently gone away.
    private static let defaults = [
        "target_session_attrs": "any",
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
