// Reads kubectl's configuration file.

internal import Documents
internal import HTTPClient
internal import Platform
internal import Vocabulary

/// A kubeconfig of the host's owner.
///
/// - SeeAlso: Kubernetes reference, "kubeconfig (v1)".
struct Kubeconfig {
    private static let byteLimit = 1 << 20
    /// Settings that are refused, because ignoring them would change whom Rota trusts or acts as.
    private static let unsupported = [
        "insecure-skip-tls-verify", "tls-server-name", "auth-provider", "username", "as",
        "as-groups",
    ]

    private let path: String
    private let document: Value

    /// Reads the file, which can name a program to run, and so must not be writable by others.
    init(path: String) throws(CredentialError) {
        self.path = path
        do {
            guard let file = try TrustedFile.read(path, limit: Self.byteLimit) else {
                throw CredentialError("the file does not exist")
            }
            guard [0, HostUser.ownID].contains(file.owner), file.mode & 0o022 == 0 else {
                throw CredentialError(
                    "other users can change the file; chown it to the node's user, and chmod it 600"
                )
            }
            document = try YAML.parse(foreign: file.bytes, limit: Self.byteLimit).first ?? .null
        } catch { throw CredentialError("the kubeconfig \(path) cannot be read: \(error)") }
    }

    /// Returns the server and the user of the context `name`, or of the current context.
    func access(in name: String?) throws(CredentialError) -> KubernetesAccess {
        let context = try entry("context", named: name ?? document.text("current-context"))
        let cluster = try entry("cluster", named: context.text("cluster"))
        let user = try entry("user", named: context.text("user"))
        guard cluster.text("server").hasPrefix("https://") else {
            throw error("needs a server that begins with https://")
        }
        var access = KubernetesAccess(address: cluster.text("server"))
        access.proxy = text("proxy-url", of: cluster)
        access.identity.authorityText = try pem("certificate-authority", of: cluster)
        access.identity.certificateText = try pem("client-certificate", of: user)
        access.identity.keyText = try pem("client-key", of: user)
        guard (access.identity.certificateText == nil) == (access.identity.keyText == nil) else {
            throw error("needs both a client-certificate and a client-key, or neither")
        }
        access.token = text("token", of: user)
        if let file = text("tokenFile", of: user) { try access.readToken(from: absolute(file)) }
        if let exec = user["exec"], let command = text("command", of: exec) {
            let program = command.contains("/") ? absolute(command) : command
            access.plugin = CredentialPlugin(
                program,
                exec,
                cluster: cluster,
                authority: access.identity.authorityText
            )
        }
        return access
    }

    /// Returns the settings of the context, cluster or user `name`.
    private func entry(_ kind: String, named name: String) throws(CredentialError) -> Value {
        let entries = document.items(kind + "s")
        guard let settings = entries.first(where: { $0.text("name") == name })?[kind] else {
            let names = entries.map { $0.text("name") }.joined(separator: ", ")
            throw error("has no \(kind) \"\(name)\"" + (names.isEmpty ? "" : "; it has \(names)"))
        }
        let unset: [Value] = [.null, false, "", []]
        for key in Self.unsupported where !unset.contains(settings[key] ?? .null) {
            throw error("sets \(key) for the \(kind) \(name), which is not supported; remove it")
        }
        return settings
    }

    /// Returns the PEM text that is embedded under `KEY-data`, or is in the file that `key` names.
    private func pem(_ key: String, of settings: Value) throws(CredentialError) -> String? {
        if let data = text(key + "-data", of: settings) {
            guard let bytes = Base64Codec.bytes(ArraySlice(data.filter { !$0.isWhitespace }.utf8))
            else { throw error("has \(key)-data that is not Base64") }
            return String(decoding: bytes, as: UTF8.self)
        }
        guard let file = text(key, of: settings) else { return nil }
        do {
            return String(
                decoding: try FileStore.read(absolute(file), limit: Self.byteLimit),
                as: UTF8.self
            )
        } catch { throw self.error("names a \(key) that cannot be read: \(error)") }
    }

    private func text(_ key: String, of settings: Value) -> String? {
        settings[key]?.string.flatMap { $0.isEmpty ? nil : $0 }
    }

    /// Resolves `file` against the kubeconfig's folder, as kubectl does.
    private func absolute(_ file: String) -> String {
        file.hasPrefix("/")
            ? file : path[..<(path.lastIndex(of: "/") ?? path.endIndex)] + "/" + file
    }

    private func error(_ problem: String) -> CredentialError {
        CredentialError("the kubeconfig \(path) \(problem)")
    }
}
