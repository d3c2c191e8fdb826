// Where the owner of this host lets it create Pods.

package import Vocabulary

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
