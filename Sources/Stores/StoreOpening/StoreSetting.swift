internal import EtcdStore
package import LockLease
internal import Postgres
internal import Vocabulary

/// A store's URL, checked without connecting: the files that it names, and its useless options.
package struct StoreSetting: Sendable {
    /// A sentence for each option that has no effect, with what to write instead.
    package private(set) var ignoredOptions: [String] = []
    private var url: CredentialURL?
    private var fileOptions: [String] = []
    private let written: String

    /// - Throws: ``StoreError/incompatible(_:)`` with what to write instead; never with a password.
    package init(_ text: String) throws(StoreError) {
        written = text
        switch try StoreURL(text) {
        case .sqlite: break
        case .postgres:
            do throws(PostgresError) {
                ignoredOptions = try SchemaAddress(text, schema: "rota", application: "")
                    .ignoredOptions
            } catch { throw .incompatible("store: \(error.message)") }
            url = CredentialURL(text, options: SchemaAddress.options)
            fileOptions = ["sslrootcert", "sslcert", "sslkey", "sslcrl", "passfile"]
        case .etcd:
            _ = try EtcdSettings(url: text)
            url = CredentialURL(text, options: Set(EtcdSettings.options))
            fileOptions = ["ca", "cert", "key"]
        }
    }

    /// The paths of the files that the URL names, by their options.
    package var files: [String: String] {
        fileOptions.reduce(into: [:]) { files, name in
            // `sslrootcert=system` selects the system's authorities, and is not a path.
            if let path = url?[name], path != "system" { files[name] = path }
        }
    }

    /// The URL with other `paths` for some of its ``files``.
    package func text(with paths: [String: String]) -> String {
        guard var url, !paths.isEmpty else { return written }
        for index in url.options.indices {
            guard let path = paths[url.options[index].name] else { continue }
            url.options[index].value = PercentCoding.encode(path).replacing("%2F", with: "/")
        }
        return url.text
    }

    /// Whether both URLs are equal, apart from where their files are.
    package func isSame(as other: Self) -> Bool {
        text(with: files.mapValues { _ in "" })
            == other.text(with: other.files.mapValues { _ in "" })
    }
}
