// Parsing of the `log:` setting.

internal import HTTPClient
internal import Platform
internal import Postgres
internal import Vocabulary

/// A parsed `log:` setting.
package enum LogStoreURL: Equatable, Sendable {
    /// `sqlite:///absolute/path`
    case sqlite(path: String)
    /// `postgres://user@host/database?schema=rota_logs`, as it was written.
    case postgres(String)

    private static let advice = "Write sqlite:///absolute/path or postgres://user@host/database"

    /// Returns the default log store: a file in the node's data folder.
    package static func local(in dataFolder: String) -> Self {
        .sqlite(path: localPath(in: dataFolder))
    }

    package static func localPath(in dataFolder: String) -> String { "\(dataFolder)/logs.db" }

    /// Parses `text`.
    ///
    /// - Throws: ``LogError/misconfigured(_:)`` with what to write instead; it quotes no part of
    ///   `text` that may be secret.
    package init(_ text: String) throws(LogError) {
        guard let colon = text.firstIndex(of: ":"), text[colon...].hasPrefix("://") else {
            // The text is not echoed, because even without a scheme it may contain a password.
            throw .misconfigured("log: the URL has no scheme. \(Self.advice)")
        }
        let rest = String(text[colon...].dropFirst(3))
        switch text[..<colon] {
        case "sqlite":
            guard rest.hasPrefix("/"), rest.count > 1, !rest.hasSuffix("/") else {
                throw .misconfigured(
                    """
                    log: "\(text.withoutCredentials)" does not contain an absolute file path. \
                    Use a URL such as sqlite:///var/lib/rota/logs.db
                    """
                )
            }
            self = .sqlite(path: rest)
        case "postgres", "postgresql":
            _ = try SchemaAddress(log: text)
            self = .postgres(text)
        case let scheme:
            throw .misconfigured(
                "log: \(scheme):// is not a supported log store type. \(Self.advice)"
            )
        }
    }

    /// The URL in the form that ``init(_:)`` parses; it may contain a password.
    package var text: String {
        switch self {
        case .sqlite(let path): "sqlite://\(path)"
        case .postgres(let url): url
        }
    }

    /// Opens the store for writing and reading, creating it if necessary.
    ///
    /// A server is first contacted at the first call, not here. `currentURL` returns the URL,
    /// whose credentials are used for each new connection. With a `dataFolder`, a log for which the
    /// server has no connection is kept there.
    ///
    /// - Throws: ``LogError/unavailable(_:)`` naming a file that cannot be opened.
    package func sink(
        dataFolder: String? = nil,
        currentURL: (@Sendable () -> String?)? = nil
    ) throws(LogError) -> any LogSink {
        switch self {
        case .sqlite(let path): return try SQLiteLogSink(path: path)
        case .postgres(let url):
            let server = try PostgresLogSink(url: url, currentURL: currentURL)
            guard let path = dataFolder.map(Self.localPath) else { return server }
            // Without the file, a lack of connections is reported as a failure of the log store.
            guard let local = ifSuccessful({ try SQLiteLogSink(path: path) }) else { return server }
            return FallbackLogStore(server: server, local: local)
        }
    }

    /// Returns a reader for a store that another process writes; the store need not exist yet.
    package func reader(
        dataFolder: String? = nil,
        currentURL: (@Sendable () -> String?)? = nil
    ) throws(LogError) -> any LogReader {
        switch self {
        case .sqlite(let path): return SQLiteLogReader(path: path)
        case .postgres(let url):
            let server = try PostgresLogReader(url: url, currentURL: currentURL)
            guard let path = dataFolder.map(Self.localPath) else { return server }
            return FallbackLogStore(server: server, local: SQLiteLogReader(path: path))
        }
    }
}

extension SchemaAddress {
    /// Parses the `postgres://` URL of a log store.
    init(log text: String, currentURL: (@Sendable () -> String?)? = nil) throws(LogError) {
        let application = "rota-log@\(Machine.hostName)/\(Machine.processID)"
        do throws(PostgresError) {
            try self.init(
                text,
                schema: "rota_logs",
                application: application,
                systemAuthorities: SystemAuthorities.bundle
            )
            self.currentURL = currentURL
        } catch {
            throw .misconfigured("log: \(error.message)")
        }
    }
}
