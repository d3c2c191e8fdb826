// The protocol of the programs that print credentials for Kubernetes, such as `aws eks get-token`.

internal import Documents
internal import HTTPClient
internal import Platform
internal import Vocabulary

/// The `exec` section of a user in a kubeconfig.
///
/// - SeeAlso: Kubernetes documentation, "Authenticating", "client-go credential plugins".
struct CredentialPlugin: Hashable, Sendable {
    /// What a plugin has printed: a token, or a client certificate with its key.
    struct Credential: Sendable {
        private let status: Value

        init?(output: [UInt8]) {
            guard let status = JSON.parseIfValid(output)?["status"],
                !status.text("token").isEmpty || !status.text("clientKeyData").isEmpty
            else { return nil }
            self.status = status
        }

        var expiry: Instant? { Instant(rfc3339: status.text("expirationTimestamp")) }

        func apply(to access: inout KubernetesAccess) {
            if !status.text("token").isEmpty { access.token = status.text("token") }
            guard !status.text("clientKeyData").isEmpty else { return }
            access.identity.certificateText = status.text("clientCertificateData")
            access.identity.keyText = status.text("clientKeyData")
        }
    }

    /// A path, or a name to look up in `PATH`.
    let program: String
    private let arguments: [String]
    private var variables: [String: String] = [:]

    /// Creates the plugin for the kubeconfig's `cluster`, whose CA certificate is `authority`.
    init(_ program: String, _ exec: Value, cluster: Value, authority: String?) {
        self.program = program
        arguments = exec.items("args").compactMap(\.string)
        for entry in exec.items("env") { variables[entry.text("name")] = entry.text("value") }
        var spec: [String: Value] = ["interactive": false]
        if exec["provideClusterInfo"] == true {
            var info = ["server": cluster["server"], "proxy-url": cluster["proxy-url"]]
                .compactMapValues(\.self)
            info["certificate-authority-data"] = authority.map {
                .string(Base64Codec.text(Array($0.utf8)))
            }
            info["config"] =
                cluster.items("extensions").first {
                    $0["name"] == "client.authentication.k8s.io/exec"
                }?["extension"]
            spec["cluster"] = .object(info)
        }
        let request: Value = [
            "kind": "ExecCredential", "apiVersion": .string(exec.text("apiVersion")),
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
