// A task that Kubernetes runs.

/// A Kubernetes namespace and its cluster, which is named as in host rules.
package struct PodSite: Hashable, Sendable, CustomStringConvertible {
    /// The default name of both a cluster and a namespace.
    package static let defaultName = "default"
    /// The longest RFC 1123 label.
    package static let nameBytes = 63

    package var cluster = defaultName
    package var namespace = defaultName

    package init() {}

    /// Parses `CLUSTER/NAMESPACE`, or a namespace of the default cluster.
    package init?(_ text: String) {
        let parts = text.parts(between: "/")
        guard parts.count <= 2, parts.allSatisfy(Self.isName) else { return nil }
        cluster = parts.count == 2 ? parts[0] : Self.defaultName
        namespace = parts[parts.count - 1]
    }

    package var description: String { "\(cluster)/\(namespace)" }

    /// Whether `text` is a lower-case RFC 1123 label.
    package static func isName(_ text: String) -> Bool {
        (1...nameBytes).contains(text.utf8.count) && text.first != "-" && text.last != "-"
            && text.utf8.allSatisfy("abcdefghijklmnopqrstuvwxyz0123456789-".utf8.contains)
    }
}

/// A Pod, which a node creates and watches, and which outlives that node.
package struct PodTask: Hashable, ProgramTask {
    /// The node tag that lists the clusters that the node can reach, separated by commas.
    package static let nodeTag = "rota.kubernetes"
    /// The key of the run result that says why the Pod has not started yet.
    package static let waitResult = "waits_for"
    /// The key of the run result that names the Pod's Kubernetes node, set when that node is late
    /// in confirming that the Pod has ended.
    package static let stuckResult = "stuck_on"
    /// The key of the run result that says why a request that the run needs keeps failing.
    package static let blockedResult = "rota_blocked"

    package var site = PodSite()
    /// The container that supplies the run's log and outcome; `nil` for the first.
    package var container: String?
    /// How long the Pod may wait while none of its containers is running.
    package var startWithin = Duration.seconds(300)
    /// How long the Pod of a failed run is kept; `nil` deletes it at once.
    package var keepFailed: Duration?
    /// Kubernetes' `PodSpec`.
    package var spec: Value = [:]
    package var labels: [String: String] = [:]
    package var annotations: [String: String] = [:]
    package var environment: [String: String] = [:]
    package var successCodes: [Int] = []
    package var skipCodes: [Int] = []

    package init() {}

    /// Creates a placeholder for any Pod of `cluster`, for uses that never create the Pod.
    package init(anyOf cluster: String) {
        site.cluster = cluster
        spec = ["containers": [["name": "any"]]]
    }

    package var containerNames: [String] { spec.items("containers").map { $0.text("name") } }

    /// The time between TERM and KILL, if `spec` sets one.
    package var grace: Duration? {
        spec.count("terminationGracePeriodSeconds").map { .seconds(min(max(0, $0), 1 << 24)) }
    }
}

extension JobSpec {
    package var pod: PodTask? { if case .pod(let task) = task { task } else { nil } }
}
