// Which store a `store:` setting names.

/// A `store:` setting, read.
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

    /// Reads `text`; what is behind the kind of a networked store is read when it is opened.
    ///
    /// - Throws: ``StoreError/incompatible(_:)`` with what to write instead.
    package init(_ text: String) throws(StoreError) {
        guard let colon = text.firstIndex(of: ":"), text[colon...].hasPrefix("://") else {
            // Not shown: what has no kind may still hold a password.
            throw .incompatible("store: the setting names no kind of store. \(Self.advice)")
        }
        let rest = String(text[colon...].dropFirst(3))
        switch text[..<colon] {
        case "sqlite":
            guard rest.hasPrefix("/"), rest.count > 1, !rest.hasSuffix("/") else {
                throw .incompatible(
                    """
                    store: "\(text)" has no absolute path of a file. \
                    Write it as in sqlite:///var/lib/rota/store.db
                    """
                )
            }
            self = .sqlite(path: rest)
        case "postgres", "postgresql": self = .postgres(text)
        case "etcd", "etcds": self = .etcd(text)
        case let scheme:
            throw .incompatible("store: \(scheme):// is no kind of store. \(Self.advice)")
        }
    }
}
