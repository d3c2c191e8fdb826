// Reads and writes the file of contexts, the user's saved cluster connections.

package import ClusterAccess
internal import Vocabulary

extension ClusterContext {
    /// The connection used when no context or URL is configured.
    package static let standard = Self(urls: ["http://127.0.0.1:8470"])

    /// A key that identifies the cluster and tenant in local state.
    package var key: String { "\(tenant ?? "")@\(urls.sorted().joined(separator: ","))" }

    /// The masters' addresses as they may be printed: without users and passwords.
    package var shownURLs: [String] { urls.map(\.withoutCredentials) }

    /// Parses comma-separated master URLs, removing trailing slashes.
    package static func urls(in text: String) throws(Failure) -> [String] {
        // A password may contain a comma, so with an `@` split only before a scheme or at the end.
        let separator = text.utf8.contains(UInt8(ascii: "@")) ? /,(?=\s*https?:\/\/)|,$/ : /,/
        let urls = text.split(separator: separator).map { part in
            var url = part.trimmed
            while url.hasSuffix("/") { url.removeLast() }
            return CredentialURL(String(url))?.escaped ?? String(url)
        }.filter { !$0.isEmpty }
        for url in urls {
            let hasScheme = url.hasPrefix("http://") || url.hasPrefix("https://")
            guard !hasScheme || url.unicodeScalars.contains(where: \.isInvisible) else { continue }
            let shown = url.withoutCredentials.quoted
            throw .usage("\(shown) is not a valid master URL. Use the form http://host:8470")
        }
        guard !urls.isEmpty else {
            throw .usage("no master URL is given. Use the form http://host:8470")
        }
        return urls
    }
}

extension ContextFile {
    /// The file's contexts; none if there is no file.
    ///
    /// A file that holds tokens and that others may read is refused.
    package static func read(in system: CommandEnvironment) throws(Failure) -> Self {
        let path = system.folders.contextFile
        guard let mode = system.files.mode(of: path) else { return Self() }
        let bytes = try Failure.wrapping { try system.files.read(path) }
        guard let file = Self(bytes) else {
            throw Failure(
                "\(path) cannot be read",
                why: "It is not a valid JSON context file.",
                next: "mv \(path) \(path).old and rota context add"
            )
        }
        guard mode & 0o077 == 0 || file.contexts.values.allSatisfy({ $0.token == nil }) else {
            throw .exposed(path, holding: "tokens", mode: mode)
        }
        return file
    }

    /// Returns the saved contexts plus one for a running `rota dev`, the default if none is set.
    ///
    /// The result must not be written back to the file.
    static func usable(in system: CommandEnvironment) throws(Failure) -> Self {
        var file = try read(in: system)
        guard file.contexts[DevContextFile.contextName] == nil, let dev = system.devCluster() else {
            return file
        }
        file.contexts[DevContextFile.contextName] = dev
        file.current = file.current ?? DevContextFile.contextName
        return file
    }

    package func write(in system: CommandEnvironment) throws(Failure) {
        try Failure.wrapping {
            try system.files.write(system.folders.contextFile, bytes, mode: 0o600)
        }
    }
}
