internal import Vocabulary

/// A parsed `store:` setting.
package enum StoreURL: Equatable, Sendable {
    /// `sqlite:///absolute/path`
    case sqlite(path: String)
    /// `postgres://user@host,host/database?schema=rota`, as it was written.
    case postgres(String)
    /// `etcd://host:port,host:port/prefix`, as it was written.
    case etcd(String)

    private static let advice = """
        Write sqlite:///absolute/path, postgres://user@host/database or etcd://host:2379/prefix
        """

    /// Parses `text`; for a networked store, the part after the scheme is parsed on opening.
    ///
    /// - Throws: ``StoreError/incompatible(_:)`` with what to write instead.
    package init(_ text: String) throws(StoreError) {
        guard let colon = text.firstIndex(of: ":"), text[colon...].hasPrefix("://") else {
            // The text is not echoed, because even without a scheme it may contain a password.
            throw .incompatible("store: the URL has no scheme. \(Self.advice)")
        }
        let rest = String(text[colon...].dropFirst(3))
        switch text[..<colon] {
        case "sqlite":
            guard rest.hasPrefix("/"), rest.count > 1, !rest.hasSuffix("/") else {
                throw .incompatible(
                    """
                    store: "\(text.withoutCredentials)" does not contain an absolute file path. \
                    Use a URL such as \
                    sqlite:///var/lib/rota/store.db
                    """
                )
            }
            self = .sqlite(path: rest)
        case "postgres", "postgresql": self = .postgres(text)
        case "etcd", "etcds": self = .etcd(text)
        case let scheme:
            throw .incompatible("store: \(scheme):// is not a supported store type. \(Self.advice)")
        }
    }
}
