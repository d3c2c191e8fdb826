// Parsing a connection string into hosts and credentials.

internal import CPostgres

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

    let hosts: [Host]
    /// All options except the hosts, keyed by their libpq names.
    private(set) var settings: [String: String]

    /// Parses `text`, a URL or `key=value` pairs.
    ///
    /// - Parameters:
    ///   - text: The connection string as configured.
    ///   - defaults: The options to use unless `text` overrides them.
    /// - Throws: ``PostgresError/Kind/misconfigured``, which does not quote `text`.
    package init(_ text: String, defaults: [String: String] = [:]) throws(PostgresError) {
        var given = try Self.parse(text)
        let names = Self.list(given.removeValue(forKey: "host"))
        let addresses = Self.list(given.removeValue(forKey: "hostaddr"))
        let ports = Self.list(given.removeValue(forKey: "port"))
        let count = max(1, names.count, addresses.count)
        let isConsistent = [names, addresses].allSatisfy { $0.isEmpty || $0.count == count }
        guard isConsistent, ports.count <= 1 || ports.count == count else {
            let problem = "\(count) hosts and \(ports.count) ports are listed"
            throw Self.invalid("\(problem). Write a port for each host")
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
        var errorText: UnsafeMutablePointer<CChar>?
        let found = unsafe PQconninfoParse(text, &errorText)
        defer {
            unsafe PQfreemem(errorText)
            unsafe PQconninfoFree(found)
        }
        guard var option = unsafe found else {
            // libpq may quote the string with its password, so keep its message only if it does
            // not.
            let message = unsafe errorText.map { unsafe String(cString: $0) } ?? "out of memory"
            let isSafe = !["://", "percent-encoded", "@", text].contains { message.contains($0) }
            throw invalid(isSafe ? message.onOneLine : "invalid syntax")
        }
        var given: [String: String] = [:]
        while let keyword = unsafe option.pointee.keyword {
            if let value = unsafe option.pointee.val {
                unsafe given[String(cString: keyword)] = String(cString: value)
            }
            unsafe option += 1
        }
        return given
    }
}

extension ServerAddress: CustomStringConvertible {
    package var description: String {
        let endpoints = hosts.map { "\($0)" }.joined(separator: ",")
        return "\(endpoints)/\(database ?? "")"
    }
}

extension ServerAddress.Host: CustomStringConvertible {
    var description: String { "\(name ?? address ?? "localhost"):\(port ?? "5432")" }
}
