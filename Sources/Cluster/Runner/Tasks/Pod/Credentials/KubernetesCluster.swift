// Where the address and the credentials of a Kubernetes cluster come from.

internal import HTTPClient
internal import Platform
internal import Vocabulary

/// A `cluster` line of the host rule, whose files are read again for each request.
package enum KubernetesCluster: Hashable, Sendable {
    case token(address: String, authorityFile: String, tokenFile: String)
    /// A `context` of `nil` means the file's current context.
    case kubeconfig(path: String, context: String?)

    /// The cluster in which this process runs, accessed with its Pod's service account.
    static var inCluster: Self? {
        guard let host = ProcessVariables.value(of: "KUBERNETES_SERVICE_HOST") else { return nil }
        let port = ProcessVariables.value(of: "KUBERNETES_SERVICE_PORT") ?? "443"
        let folder = "/var/run/secrets/kubernetes.io/serviceaccount/"
        return .token(
            address: "https://" + (host.contains(":") ? "[\(host)]" : host) + ":" + port,
            authorityFile: folder + "ca.crt",
            tokenFile: folder + "token"
        )
    }

    /// The kubeconfig, if the cluster's address and credentials come from one.
    package var kubeconfigPath: String? {
        if case .kubeconfig(let path, _) = self { path } else { nil }
    }

    /// Returns an authenticated request for `path`, which has no leading slash.
    func request(_ method: String, _ path: String) async throws(CredentialError) -> HTTPCall {
        var access = try readAccess()
        if let plugin = access.plugin {
            try await PluginCredentials.shared.credential(from: plugin).apply(to: &access)
        }
        let authorization = access.token.map { [("Authorization", "Bearer " + $0)] } ?? []
        return HTTPCall(
            method: method,
            url: access.address + (access.address.hasSuffix("/") ? "" : "/") + path,
            headers: authorization + [("User-Agent", "rota/\(rotaVersion)")],
            identity: access.identity,
            proxy: access.proxy.map { url in ProxyChoice(url: { url }) } ?? ProxyChoice.none
        )
    }

    /// Records that the API server has answered 401, so that a plugin is asked for new credentials.
    func recordRejection() async {
        guard let plugin = ifSuccessful({ try readAccess() })?.plugin else { return }
        await PluginCredentials.shared.discard(of: plugin)
    }

    /// The lifetime of the token or certificate in the files, if they can be read and state one.
    package var credentialLifetime: CredentialLifetime? {
        ifAvailable { try readAccess() }.flatMap(CredentialLifetime.init)
    }

    private func readAccess() throws(CredentialError) -> KubernetesAccess {
        switch self {
        case .kubeconfig(let path, let context):
            return try Kubeconfig(path: path).access(in: context)
        case .token(let address, let authorityFile, let tokenFile):
            var access = KubernetesAccess(address: address)
            access.identity.authorities = authorityFile
            try access.readToken(from: tokenFile)
            return access
        }
    }
}

/// Why a request to Kubernetes cannot be authenticated.
struct CredentialError: Error, CustomStringConvertible {
    let description: String

    init(_ description: String) { self.description = description }
}

/// The address of an API server, and how to authenticate there.
struct KubernetesAccess {
    let address: String
    var identity = HTTPIdentity()
    var token: String?
    var proxy: String?
    var plugin: CredentialPlugin?

    mutating func readToken(from path: String) throws(CredentialError) {
        do { token = try TextFileDecoder.oneLine(FileStore.read(path, limit: 64 << 10)) } catch {
            throw CredentialError("the Kubernetes token cannot be read: \(error)")
        }
    }
}
