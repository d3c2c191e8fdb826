// Where the owner of this host lets it create Pods.

internal import Platform
package import Vocabulary

/// How a Kubernetes cluster is reached.
package struct KubernetesCluster: Equatable, Sendable {
    let address: String
    let authorityFile: String
    /// The token's file, which is read for each request since the kubelet renews it.
    let tokenFile: String

    /// The cluster in which this process runs, accessed with its Pod's service account.
    fileprivate static var inCluster: Self? {
        guard let host = ProcessVariables.value(of: "KUBERNETES_SERVICE_HOST") else { return nil }
        let port = ProcessVariables.value(of: "KUBERNETES_SERVICE_PORT") ?? "443"
        let folder = "/var/run/secrets/kubernetes.io/serviceaccount/"
        return Self(
            address: "https://" + (host.contains(":") ? "[\(host)]" : host) + ":" + port,
            authorityFile: folder + "ca.crt",
            tokenFile: folder + "token"
        )
    }
}

extension HostRule {
    /// All sites (Kubernetes namespaces) at which some tenant may run Pods, with their clusters.
    package var podSites: [PodSite: KubernetesCluster] {
        (sites + tenants.values.flatMap(\.sites)).reduce(into: [:]) {
            $0[$1] = cluster(named: $1.cluster)
        }
    }

    /// Whether `tenant` may have Pods at `site`.
    package func allows(_ site: PodSite, to tenant: String) -> Bool {
        ifValid { try narrowed(to: tenant).permit(site) } != nil
    }

    func cluster(named name: String) -> KubernetesCluster? {
        clusters[name] ?? (name == PodSite.defaultName ? .inCluster : nil)
    }

    /// Returns the cluster of `site`, or throws if Pods are not allowed there.
    func permit(_ site: PodSite) throws(HostDeniedError) -> KubernetesCluster {
        guard sites.contains(site), let cluster = cluster(named: site.cluster) else {
            throw refusal("Pods in \(site)", missingLine: "tenant NAME namespace \(site)")
        }
        return cluster
    }
}
