internal import CPostgres
internal import Vocabulary

/// A parsed connection string: one or more hosts, and the options that they share.
///
/// It may contain anything that libpq accepts. Its description omits the password.
/// <https://www.postgresql.org/docs/15/libpq-connect.html#LIBPQ-CONNSTRING>
package struct ServerAddress: Equatable, Sendable {
    /// One host of the list.
    struct Host: Equatable, Sendable {
        var name: String?
        var address: String?
        var port: String?
        /// Whether the name was already looked up without finding an address.
        var isLookedUp = false
    }

    /// Which of the hosts' servers a connection accepts.
    enum Wanted {
        case any
        case primary
        /// A primary whose transactions are not read-only by default.
        case writable
    }

    /// The names of libpq's options, and `ssl`, which libpq turns into an `sslmode`.
    static let options = Set(libpqOptions.keys).union(["ssl"])
    private static let libpqOptions: [String: String?] = ifValid { try allOptions(in: "") } ?? [:]
    private static let choices = [
        "sslmode": ["disable", "allow", "prefer", "require", "verify-ca", "verify-full"],
        "gssencmode": ["disable", "prefer", "require"],
        "channel_binding": ["disable", "prefer", "require"],
    ]
    private static let numbers = [
        "connect_timeout", "keepalives", "keepalives_idle", "keepalives_interval",
        "keepalives_count", "tcp_user_timeout",
    ]

    let hosts: [Host]
    /// All options except the hosts, keyed by their libpq names.
    private(set) var settings: [String: String]
    var wanted = Wanted.any
    /// Whether the hosts and the database could be parts of a password, and must not be shown.
    private(set) var isAmbiguous = false

    /// Parses `text`, a URL or `key=value` pairs, whose options override `defaults`.
    ///
    /// - Throws: ``PostgresError/Kind/misconfigured``, which does not quote `text`.
    package init(_ text: String, defaults: [String: String] = [:]) throws(PostgresError) {
        if let url = Self.url(text, options: Self.options) {
            try self.init(url, defaults: defaults)
        } else {
            try self.init(given: try Self.parse(text), defaults: defaults)
        }
    }

    /// Splits a URL; if it seems to have no path, an `@` is tried as part of the database's name.
    static func url(_ text: String, options: Set<String>) -> CredentialURL? {
        let url = CredentialURL(text, options: options)
        let withAtInPath = CredentialURL(text, options: options, hasFreePath: true)
        let findsMissingPath = url?.path == "" && withAtInPath?.path.hasPrefix("/") == true
        return findsMissingPath ? withAtInPath : url
    }

    init(_ url: CredentialURL, defaults: [String: String]) throws(PostgresError) {
        // An empty user ends libpq's search for credentials before it reaches an `@` in an option.
        let text = url.withoutCredentials.replacing("://", with: "://@", maxReplacements: 1)
        do throws(PostgresError) {
            var given = try Self.parse(text)
            for (name, value) in ["user": url.user, "password": url.password] where value != "" {
                given[name] = given[name] ?? value
            }
            try self.init(given: given, defaults: defaults)
        } catch {
            let mayQuoteSecret =
                url.isAmbiguous || url.options.contains { $0.name.hasSuffix("password") }
            throw mayQuoteSecret ? Self.invalid("invalid syntax") : error
        }
        isAmbiguous = url.isAmbiguous
    }

    private init(given: [String: String], defaults: [String: String]) throws(PostgresError) {
        var given = given
        let names = Self.list(given.removeValue(forKey: "host"))
        let addresses = Self.list(given.removeValue(forKey: "hostaddr"))
        let ports = Self.list(given.removeValue(forKey: "port"))
        let count = max(1, names.count, addresses.count)
        let isConsistent = [names, addresses].allSatisfy { $0.isEmpty || $0.count == count }
        guard isConsistent, ports.count <= 1 || ports.count == count else {
            let problem = "\(count) hosts and \(ports.count) ports are listed"
            throw Self.invalid("\(problem). Write a port for each host")
        }
        // libpq finds these mistakes only as it connects, and reports them like an outage.
        for case let port? in ports where (UInt16(port.trimmed) ?? 0) == 0 {
            throw Self.invalid("a port is not a number from 1 to 65535")
        }
        for (name, value) in given {
            if let choices = Self.choices[name], !choices.contains(value) {
                throw Self.invalid("\(name) is not one of \(choices.joined(separator: ", "))")
            }
            if Self.numbers.contains(name), Int32(value.trimmed) == nil {
                throw Self.invalid("\(name) is not a whole number")
            }
        }
        hosts = (0..<count).map { index in
            Host(
                name: names.isEmpty ? nil : names[index],
                address: addresses.isEmpty ? nil : addresses[index],
                port: ports.count > 1 ? ports[index] : ports.first ?? nil
            )
        }
        settings = given.merging(defaults) { own, _ in own }
    }

    /// Gives `sslrootcert=system` the meaning that it has from libpq 16 on.
    mutating func trust(systemAuthorities file: String?) throws(PostgresError) {
        guard settings["sslrootcert"] == "system", let file else { return }
        // Anybody can get a certificate from these authorities, so only the name proves anything.
        guard (settings["sslmode"] ?? "verify-full") == "verify-full" else {
            throw Self.invalid("sslrootcert=system needs sslmode=verify-full")
        }
        (settings["sslrootcert"], settings["sslmode"]) = (file, "verify-full")
    }

    package var user: String? { settings["user"] }
    package var database: String? { settings["dbname"] ?? settings["user"] }

    /// The per-host `connect_timeout`; `nil` if it is unset or 0, which libpq treats as unlimited.
    var hostTimeout: Duration? {
        settings["connect_timeout"].flatMap { Int64($0) }.flatMap { $0 > 0 ? .seconds($0) : nil }
    }

    private static func invalid(_ message: String) -> PostgresError {
        PostgresError(kind: .misconfigured, message: message, work: "reading the connection string")
    }

    private static func list(_ text: String?) -> [String?] {
        guard let text else { return [] }
        return text.split(separator: ",", omittingEmptySubsequences: false)
            .map { $0.isEmpty ? nil : String($0) }
    }

    private static func parse(_ text: String) throws(PostgresError) -> [String: String] {
        try allOptions(in: text).compactMapValues(\.self)
    }

    /// Every option of libpq, with its value in `text` if it has one.
    private static func allOptions(in text: String) throws(PostgresError) -> [String: String?] {
        var errorText: UnsafeMutablePointer<CChar>?
        let found = unsafe PQconninfoParse(text, &errorText)
        defer {
            unsafe PQfreemem(errorText)
            unsafe PQconninfoFree(found)
        }
        guard var option = unsafe found else {
            // libpq's message may quote the string with its password; keep it only if it does not.
            let message = unsafe errorText.map { unsafe String(cString: $0) } ?? "out of memory"
            let mayQuote = ["://", "percent-encoded", "@", text].contains { message.contains($0) }
            throw invalid(mayQuote ? "invalid syntax" : message.onOneLine)
        }
        var given: [String: String?] = [:]
        while let keyword = unsafe option.pointee.keyword {
            let value = unsafe option.pointee.val.map { unsafe String(cString: $0) }
            unsafe given.updateValue(value, forKey: String(cString: keyword))
            unsafe option += 1
        }
        return given
    }
}

extension ServerAddress: CustomStringConvertible {
    package var description: String {
        guard !isAmbiguous else { return "the URL's server" }
        let endpoints = hosts.map { "\($0)" }.joined(separator: ",")
        return "\(endpoints)/\(database ?? "")"
    }
}

extension ServerAddress.Host: CustomStringConvertible {
    var description: String { "\(name ?? address ?? "localhost"):\(port ?? "5432")" }
}
