internal import Documents
internal import HTTPClient
internal import Platform
internal import Vocabulary

/// The host owner's configuration file for kubectl.
///
/// - SeeAlso: Kubernetes reference, "kubeconfig (v1)".
struct Kubeconfig {
    enum ClusterKey: String {
        case server, extensions
        case proxy = "proxy-url"
        case authority = "certificate-authority"
        case authorityData = "certificate-authority-data"
    }

    private enum UserKey: String {
        case token, tokenFile, exec
        case certificate = "client-certificate"
        case key = "client-key"
    }

    /// The kinds of named entry; a context refers to the other two by these keys.
    private enum Kind: String { case context, cluster, user }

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
            // It must belong to root or this user, and not be writable by its group or others.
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
        let name = name ?? document.text("current-context")
        let context: KeyedMapping<Kind> = try entry(.context, named: name)
        let cluster: KeyedMapping<ClusterKey> = try entry(.cluster, named: context.text(.cluster))
        let user: KeyedMapping<UserKey> = try entry(.user, named: context.text(.user))
        guard cluster.text(.server).hasPrefix("https://") else {
            throw error("needs a server that begins with https://")
        }
        var access = KubernetesAccess(address: cluster.text(.server))
        access.proxy = cluster.nonEmptyText(.proxy)
        access.identity.authorityText = try pem(.authority, of: cluster)
        access.identity.certificateText = try pem(.certificate, of: user)
        access.identity.keyText = try pem(.key, of: user)
        guard (access.identity.certificateText == nil) == (access.identity.keyText == nil) else {
            throw error("needs both a client-certificate and a client-key, or neither")
        }
        access.token = user.nonEmptyText(.token)
        if let file = user.nonEmptyText(.tokenFile) { try access.readToken(from: absolute(file)) }
        let exec = KeyedMapping<CredentialPlugin.Key>(user[.exec] ?? .null)
        if let command = exec.nonEmptyText(.command) {
            let program = command.contains("/") ? absolute(command) : command
            let authority = access.identity.authorityText
            access.plugin = CredentialPlugin(program, exec, cluster: cluster, authority: authority)
        }
        return access
    }

    private func entry<Key>(
        _ kind: Kind,
        named name: String
    ) throws(CredentialError) -> KeyedMapping<Key> {
        let entries = document.items(kind.rawValue + "s")
        guard let settings = entries.first(where: { $0.text("name") == name })?[kind.rawValue]
        else {
            let names = entries.map { $0.text("name") }.joined(separator: ", ")
            throw error("has no \(kind) \"\(name)\"" + (names.isEmpty ? "" : "; it has \(names)"))
        }
        let unset: [Value] = [.null, false, "", []]
        for key in Self.unsupported where !unset.contains(settings[key] ?? .null) {
            throw error("sets \(key) for the \(kind) \(name), which is not supported; remove it")
        }
        return KeyedMapping(settings)
    }

    /// Returns the PEM text that is embedded under `KEY-data`, or is in the file that `key` names.
    private func pem<Key>(
        _ key: Key,
        of settings: KeyedMapping<Key>
    ) throws(CredentialError) -> String? {
        if let data = settings.value[key.rawValue + "-data"]?.string, !data.isEmpty {
            guard let bytes = Base64Codec.bytes(ArraySlice(data.filter { !$0.isWhitespace }.utf8))
            else { throw error("has \(key.rawValue)-data that is not Base64") }
            return String(decoding: bytes, as: UTF8.self)
        }
        guard let file = settings.nonEmptyText(key) else { return nil }
        do {
            let bytes = try FileStore.read(absolute(file), limit: Self.byteLimit)
            return String(decoding: bytes, as: UTF8.self)
        } catch { throw self.error("names a \(key.rawValue) that cannot be read: \(error)") }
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
