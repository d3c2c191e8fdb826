// The fields of a Pod that Rota reads.

internal import Vocabulary

/// Typed access to the JSON of a Kubernetes Pod; missing fields are empty.
///
/// - SeeAlso: Kubernetes API reference, core/v1 Pod.
struct PodDocument: Equatable, Sendable {
    /// The length to which a message of Kubernetes is cut before it is quoted.
    static let messageLimit = 600

    let value: Value

    var metadata: Metadata { Metadata(value: value["metadata"] ?? .null) }
    var spec: Spec { Spec(value: value["spec"] ?? .null) }
    var status: Status { Status(value: value["status"] ?? .null) }

    struct Metadata {
        let value: Value

        var name: String { value.text("name") }
        var namespace: String { value.text("namespace") }
        var uid: String { value.text("uid") }
        var version: UInt64? { UInt64(value.text("resourceVersion")) }
        var labels: Value { value["labels"] ?? [:] }
        var annotations: Value { value["annotations"] ?? [:] }
        var finalizers: [String] { value.items("finalizers").map { $0.string ?? "" } }
        var createdAt: Instant? { value["creationTimestamp"]?.instant }
        var deletionGrace: Duration? { value.seconds("deletionGracePeriodSeconds") }
        /// When deletion was requested; `deletionTimestamp` is that time plus the grace period.
        var deletedAt: Instant? {
            value["deletionTimestamp"]?.instant.map { $0 - (deletionGrace ?? .zero) }
        }

        func label(_ name: String) -> String { value["labels"]?.text(name) ?? "" }
        func annotation(_ name: String) -> String { value["annotations"]?.text(name) ?? "" }
    }

    struct Spec {
        let value: Value

        /// How long the Pod may be active before Kubernetes stops it.
        var deadline: Duration? { value.seconds("activeDeadlineSeconds") }
        var gates: [String] { value.items("schedulingGates").map { $0.text("name") } }
        var grace: Duration { value.seconds("terminationGracePeriodSeconds") ?? .seconds(30) }
        /// The name of its Node, cut to Kubernetes' limit for names; empty while it has none.
        var machine: String { value.text("nodeName").sanitized.truncated(to: 253) }
        func containers(withVariable name: String) -> [String] {
            value.items("containers").filter {
                $0.items("env").contains { $0.text("name") == name }
            }
            .map { $0.text("name") }
        }
        /// The init containers that keep running alongside the others.
        var sidecars: [String] {
            value.items("initContainers").filter { $0["restartPolicy"] == "Always" }
                .map { $0.text("name") }
        }
    }

    struct Status {
        let value: Value

        var hasFailed: Bool { value["phase"] == "Failed" }
        var hasSucceeded: Bool { value["phase"] == "Succeeded" }
        var statusReason: StatusReason { StatusReason(value) }
        var startedAt: Instant? { value["startTime"]?.instant }
        var initContainers: [Container] { value.items("initContainerStatuses").map(Container.init) }
        var containers: [Container] { value.items("containerStatuses").map(Container.init) }
        /// Why the Pod has not been scheduled.
        var unscheduled: StatusReason? { condition("PodScheduled", "False").map(StatusReason.init) }
        /// Why the Pod is being evicted.
        var eviction: StatusReason? { disruption.map(StatusReason.init) }
        var evictedAt: Instant? { disruption?["lastTransitionTime"]?.instant }
        private var disruption: Value? { condition("DisruptionTarget", "True") }

        private func condition(_ type: Value, _ state: Value) -> Value? {
            value.items("conditions").first { $0["type"] == type && $0["status"] == state }
        }
    }

    struct Container {
        let value: Value

        var name: String { value.text("name") }
        var image: String { value.text("imageID") }
        var wait: StatusReason? { value["state"]?["waiting"].map(StatusReason.init) }
        var isRunning: Bool { value["state"]?["running"] != nil }
        var formerEnd: End? { value["lastState"]?["terminated"].map(End.init) }
        var hasEndedBefore: Bool { formerEnd != nil }
        var hasRun: Bool { isRunning || end != nil || hasEndedBefore }
        /// The container's name and state, with its exit code and termination message.
        var summary: String {
            let waiting = wait.map { "is waiting (\($0.text))" } ?? "is in an unknown state"
            let state = end?.summary ?? (isRunning ? "is running" : waiting)
            return "the container \(name.sanitized) \(state)"
                + (formerEnd.map { ", and earlier " + $0.summary } ?? "")
        }
        var end: End? {
            let reported = value["state"]?["terminated"].map(End.init)
            // A kubelet makes up an exit code for a container that it does not know.
            return reported?.statusReason.code == .statusUnknown ? nil : reported
        }
    }

    /// How a container terminated.
    struct End {
        let value: Value

        var exitCode: Int32 { Int32(clamping: value.count("exitCode") ?? -1) }
        var summary: String {
            // Kubernetes allows a termination message of 4 KiB; the rest is room for the reason.
            let text = StatusReason(value, limit: 4_200).text
            return "ended with exit \(exitCode)" + (text.isEmpty ? "" : " (\(text))")
        }
        var time: Instant { value["finishedAt"]?.instant ?? .epoch }
        var statusReason: StatusReason { StatusReason(value) }
    }

    /// The `reason` and `message` of a state, a condition or an event.
    struct StatusReason: Equatable, Sendable {
        /// The reasons that affect Rota's decisions.
        enum Code: String {
            case unsaid = ""
            case gated = "SchedulingGated"
            case initializing = "PodInitializing"
            case creating = "ContainerCreating"
            case completed = "Completed"
            case error = "Error"
            case statusUnknown = "ContainerStatusUnknown"
            case deadlineExceeded = "DeadlineExceeded"
            case unscheduled = "FailedScheduling"
            case missingDNS = "MissingClusterDNS"
            case shortenedDNS = "DNSConfigForming"
        }

        let code: Code?
        /// The reason and message together, sanitized for quoting.
        let text: String

        init(_ value: Value) { self.init(value, limit: PodDocument.messageLimit) }

        init(_ value: Value, limit: Int) {
            let reason = value.text("reason")
            code = Code(rawValue: reason)
            text = [reason, value.text("message")].filter { !$0.isEmpty }
                .joined(separator: ": ").split(whereSeparator: \.isNewline).joined(separator: " ")
                .sanitized.truncated(to: limit)
        }
    }
}

/// One event of a watch.
struct PodChange {
    enum Kind: String { case added, modified, deleted, bookmark, error }

    /// `nil` for a type that Rota does not know.
    let kind: Kind?
    let object: Value

    init?(_ event: Value) {
        guard let object = event["object"] else { return nil }
        (kind, self.object) = (Kind(rawValue: event.text("type").lowercased()), object)
    }

    /// The version from which the watch can continue, if it can.
    var version: String? { kind == .error ? nil : object.text(at: "metadata.resourceVersion") }
}

extension Value {
    fileprivate func seconds(_ name: String) -> Duration? { count(name).map { .seconds($0) } }
}
