// What a Pod's document says of it.

internal import Documents
internal import Fields
internal import Manifests
package import Vocabulary

/// A Pod as Kubernetes has answered it.
///
/// - SeeAlso: Kubernetes API reference, core/v1 Pod.
package struct PodState: Equatable, Sendable {
    /// Where Rota adds the last warning among its events.
    static let warningField = "warning"

    private let warning: Value?
    private let metadata: Value
    private let spec: Value
    private let status: Value

    package init(_ document: Value) {
        metadata = document["metadata"] ?? [:]
        warning = document[Self.warningField]
        spec = document["spec"] ?? [:]
        status = document["status"] ?? [:]
    }

    package var name: String { metadata.text("name") }
    /// The run that has created it.
    package var run: RunID { RunID(metadata["labels"]?.text(PodMark.run) ?? "") }
    package var job: UID { UID(metadata["labels"]?.text(PodMark.job) ?? "") }
    package var createdAt: Instant? { metadata["creationTimestamp"]?.instant }
    /// Whether its container has ended, or was never let start.
    package var isIdle: Bool { ending != nil || gate != nil }

    /// What its job has said of its start and its end, whatever that says now.
    package var terms: PodTask {
        let text = metadata["annotations"]?.text(PodMark.terms) ?? ""
        return (try? PodTask(checking: JSON.parse(Array(text.utf8))))
            ?? PodTask(anyOf: PodSite.standardName)
    }

    var uid: String { metadata.text("uid") }
    var isDeleted: Bool { metadata["deletionTimestamp"]?.instant != nil }
    var deadline: Int? { spec.count("activeDeadlineSeconds") }
    var container: String { metadata["annotations"]?.text(PodMark.container) ?? "" }
    var image: String { own.text("imageID") }
    var hasStarted: Bool { own["state"]?["running"] != nil || Self.end(of: own) != nil }

    /// The places of Rota's own gate and finalizer, while it has them.
    var gate: Int? { spec.items("schedulingGates").firstIndex { $0.text("name") == PodMark.gate } }
    var finalizer: Int? { metadata.items("finalizers").firstIndex(of: .string(PodMark.finalizer)) }

    /// Whether an init container is at work.
    var isPreparing: Bool { steps.contains { $0["state"]?["running"] != nil } }

    /// The container whose log tells of the run: its own, or the init container that has failed.
    var speaker: String? { hasStarted ? container : failedStep?.text("name") }

    var waitsWithoutReason: Bool {
        !isPreparing && ["ContainerCreating", "PodInitializing"].contains(wait)
    }

    /// Kubernetes' reason why it has not started.
    var wait: String {
        if let warning { return Self.words(warning) }
        let waits = (status.items("initContainerStatuses") + [own]).compactMap {
            $0["state"]?["waiting"]
        }
        let unplaced = conditions("PodScheduled", are: "False").filter {
            $0["reason"] != "SchedulingGated" || spec["schedulingGates"] != nil
        }
        let all = (unplaced + waits).map(Self.words)
        return all.first { $0 != "PodInitializing" } ?? all.first ?? "Pending"
    }

    /// How the run's container has ended; `nil` while it is at work, or may yet start.
    var ending: RunMachine.Ending? {
        if let end = Self.end(of: own) { return ending(by: end) }
        let isNeverPlaced = isDeleted && spec.text("nodeName").isEmpty
        guard status["phase"] == "Failed" || isNeverPlaced else { return nil }
        // Kubernetes has given up a silent kubelet, or the kubelet has lost the container.
        if hasStarted || own["lastState"]?["terminated"] != nil { return .vanished }
        if let overdue { return .overdue(nil, overdue) }
        let step = failedStep.map {
            "the init container \($0.text("name")) ended with exit "
                + ($0.text(at: "state.terminated.exitCode") ?? "")
        }
        return .failed(Reasons.endings.podFailed(disruption ?? step ?? wait).text)
    }

    private func ending(by end: Value) -> RunMachine.Ending {
        let exit = ExitStatus.code(Int32(clamping: end.count("exitCode") ?? -1))
        let time = end["finishedAt"]?.instant ?? .epoch
        // With a sidecar, or while nobody watches, the Pod may be ended long after its container.
        if let overdue, let start = status["startTime"]?.instant,
            start.duration(to: time) >= overdue
        {
            return .overdue(exit, overdue)
        }
        let grace = Duration.seconds(metadata.count("deletionGracePeriodSeconds") ?? 0)
        let deletion = metadata["deletionTimestamp"]?.instant?.advanced(by: .zero - grace)
        let eviction = conditions("DisruptionTarget", are: "True").first?["lastTransitionTime"]
        let isCutShort = [deletion, eviction?.instant].contains { $0.map { $0 <= time } ?? false }
        if let disruption, isCutShort || eviction == nil && status["reason"] == "Evicted" {
            return .limited(exit, Reasons.endings.podFailed(disruption).text)
        }
        guard !["Completed", "Error", ""].contains(end.text("reason")), exit != .code(0) else {
            return .exit(exit)
        }
        return .limited(exit, Reasons.endings.podFailed(Self.words(end)).text)
    }

    private var own: Value {
        status.items("containerStatuses").first { $0.text("name") == container } ?? [:]
    }

    /// The init containers that are no sidecars.
    private var steps: [Value] {
        let sidecars = spec.items("initContainers").filter { $0["restartPolicy"] == "Always" }
        return status.items("initContainerStatuses").filter { step in
            !sidecars.contains { $0["name"] == step["name"] }
        }
    }

    private var failedStep: Value? { steps.first { Self.end(of: $0)?["exitCode"] ?? 0 != 0 } }

    private var overdue: Duration? {
        status["reason"] == "DeadlineExceeded" ? deadline.map { .seconds($0) } : nil
    }

    /// Why somebody else has ended it.
    private var disruption: String? {
        let causes = ([status] + conditions("DisruptionTarget", are: "True")).map(Self.words)
        return causes.first { !$0.isEmpty } ?? (isDeleted ? "it was deleted" : nil)
    }

    private func conditions(_ type: Value, are state: Value) -> [Value] {
        status.items("conditions").filter { $0["type"] == type && $0["status"] == state }
    }

    /// A kubelet makes up an exit code for a container that it does not know.
    private static func end(of container: Value) -> Value? {
        let end = container["state"]?["terminated"]
        return end?["reason"] == "ContainerStatusUnknown" ? nil : end
    }

    private static func words(_ value: Value) -> String {
        [value.text("reason"), value.text("message")].filter { !$0.isEmpty }
            .joined(separator: ": ").plain.cut(to: 600)
    }
}
