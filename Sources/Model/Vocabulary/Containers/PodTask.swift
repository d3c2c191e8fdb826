// A task that Kubernetes runs.

/// A namespace of a Kubernetes cluster, by the name that hosts' rules give the cluster.
package struct PodSite: Hashable, Sendable, CustomStringConvertible {
    /// Of a cluster and of a namespace that nobody has named.
    package static let standardName = "default"

    package var cluster = standardName
    package var namespace = standardName

    package init() {}

    /// Reads `CLUSTER/NAMESPACE`, or a namespace of the standard cluster.
    package init?(_ text: String) {
        let parts = text.parts(between: "/")
        guard parts.count <= 2, parts.allSatisfy(Self.isName) else { return nil }
        cluster = parts.count == 2 ? parts[0] : Self.standardName
        namespace = parts[parts.count - 1]
    }

    package var description: String { "\(cluster)/\(namespace)" }

    /// Whether it is a label of RFC 1123 in small letters.
    package static func isName(_ text: String) -> Bool {
        (1...63).contains(text.utf8.count) && text.first != "-" && text.last != "-"
            && text.utf8.allSatisfy("abcdefghijklmnopqrstuvwxyz0123456789-".utf8.contains)
    }
}

/// A Pod, which a node creates and watches, and which outlives that node.
package struct PodTask: Hashable, ProgramTask {
    /// The tag of a node that reaches clusters: their names, with commas between.
    package static let nodeTag = "rota.kubernetes"
    /// The result that says what a Pod waits for, while it does.
    package static let waitResult = "waits_for"
    /// The result that names a Pod's machine, while that is late to report the Pod's end.
    package static let stuckResult = "stuck_on"

    package var site = PodSite()
    /// Whose log and end are the run's; `nil`: the first one's.
    package var container: String?
    /// How long it may wait while none of its containers is at work.
    package var startWithin = Duration.seconds(300)
    /// Kubernetes' `PodSpec`.
    package var spec: Value = [:]
    package var labels: [String: String] = [:]
    package var annotations: [String: String] = [:]
    package var environment: [String: String] = [:]
    package var successCodes: [Int] = []
    package var skipCodes: [Int] = []

    package init() {}

    /// Stands for any Pod of `cluster`, where none is to be created.
    package init(anyOf cluster: String) {
        site.cluster = cluster
        spec = ["containers": [["name": "any"]]]
    }

    package var containerNames: [String] { spec.items("containers").map { $0.text("name") } }

    /// Between TERM and KILL, if its `spec` says so.
    package var grace: Duration? {
        spec.count("terminationGracePeriodSeconds").map { .seconds(min(max(0, $0), 1 << 24)) }
    }
}

extension JobSpec {
    package var pod: PodTask? { if case .pod(let task) = task { task } else { nil } }
}
