internal import Documents
internal import HTTPClient
internal import Platform
internal import Vocabulary

/// A kubeconfig's `exec` section: a program that prints credentials, such as `aws eks get-token`.
///
/// - SeeAlso: Kubernetes documentation, "Authenticating", "client-go credential plugins".
struct CredentialPlugin: Hashable, Sendable {
    enum Key: String { case apiVersion, command, args, env, installHint, provideClusterInfo }
    private enum EntryKey: String { case name, value, `extension` }

    /// What a plugin has printed: a token, or a client certificate with its key.
    struct Credential: Sendable {
        private enum Key: String {
            case token, clientCertificateData, clientKeyData, expirationTimestamp
        }

        private let token: String?
        private let pair: (certificate: String, key: String)?
        let expiry: Instant?

        init?(output: [UInt8]) {
            let status = KeyedMapping<Key>(JSON.parseIfValid(output)?["status"] ?? .null)
            token = status.nonEmptyText(.token)
            pair = status.nonEmptyText(.clientKeyData).map {
                (status.text(.clientCertificateData), $0)
            }
            expiry = Instant(rfc3339: status.text(.expirationTimestamp))
            if token == nil, pair == nil { return nil }
        }

        func apply(to access: inout KubernetesAccess) {
            if let token { access.token = token }
            guard let pair else { return }
            access.identity.certificateText = pair.certificate
            access.identity.keyText = pair.key
        }
    }

    /// A path, or a name to look up in `PATH`.
    let program: String
    /// What the kubeconfig advises if the program cannot be started.
    let installHint: String
    private let arguments: [String]
    private var variables: [String: String] = [:]

    /// Creates the plugin for the kubeconfig's `cluster`, whose CA certificate is `authority`.
    init(
        _ program: String,
        _ exec: KeyedMapping<Key>,
        cluster: KeyedMapping<Kubeconfig.ClusterKey>,
        authority: String?
    ) {
        self.program = program
        installHint = exec.text(.installHint)
        arguments = exec.items(.args).compactMap(\.string)
        for entry in exec.items(.env).map(KeyedMapping<EntryKey>.init) {
            variables[entry.text(.name)] = entry.text(.value)
        }
        var spec: [String: Value] = ["interactive": false]
        if exec[.provideClusterInfo] == true {
            let info: KeyedMapping<Kubeconfig.ClusterKey> = [
                .server: cluster[.server], .proxy: cluster[.proxy],
                .authorityData: authority.map { .string(Base64Codec.text(Array($0.utf8))) },
            ]
            let config = cluster.items(.extensions).map(KeyedMapping<EntryKey>.init)
                .first { $0[.name] == "client.authentication.k8s.io/exec" }?[.extension]
            spec["cluster"] = info.value.with(config.map { ["config": $0] } ?? [:])
        }
        let request: Value = [
            "kind": "ExecCredential", "apiVersion": .string(exec.text(.apiVersion)),
            "spec": .object(spec),
        ]
        variables["KUBERNETES_EXEC_INFO"] = String(decoding: JSON.bytes(request), as: UTF8.self)
    }

    /// The command; plugins find their cloud's identity in the environment that they inherit.
    var command: ChildCommand {
        let inherited = ProcessVariables.all.filter { !$0.key.hasPrefix("ROTA_") }
        let environment = inherited.merging(variables) { $1 }
        let folders =
            program.contains("/")
            ? [] : (environment["PATH"] ?? TaskVariables.searchPath).split(separator: ":")
        let found = folders.map { "\($0)/\(program)" }.first(where: FileStore.exists)
        var command = ChildCommand(
            program: found ?? program,
            arguments: arguments,
            environment: environment,
            directory: "/"
        )
        command.diesWithParentThread = true
        return command
    }
}
