// The fields of a Pod that Rota reads.

internal import Vocabulary

/// The typed fields of a Pod's document; missing ones are empty.
///
/// - SeeAlso: Kubernetes API reference, core/v1 Pod.
struct PodDocument: Equatable, Sendable {
    let metadata: Metadata
    let spec: Spec
    let status: Status

    init(_ value: Value) {
        metadata = Metadata(value["metadata"] ?? .null)
        spec = Spec(value["spec"] ?? .null)
        status = Status(value["status"] ?? .null)
    }

    struct Metadata: Equatable, Sendable {
        let name: String
        let namespace: String
        let uid: String
        let labels: [String: String]
        let annotations: [String: String]
        let finalizers: [String]
        let createdAt: Instant?
        /// When deletion was requested; Kubernetes itself records the end of the grace period.
        let deletedAt: Instant?
        let deletionGrace: Duration?

        init(_ value: Value) {
            deletionGrace = value.count("deletionGracePeriodSeconds").map { .seconds($0) }
            let grace = deletionGrace ?? .zero
            name = value.text("name")
            namespace = value.text("namespace")
            uid = value.text("uid")
            labels = value["labels"]?.object?.compactMapValues(\.string) ?? [:]
            annotations = value["annotations"]?.object?.compactMapValues(\.string) ?? [:]
            finalizers = value.items("finalizers").map { $0.string ?? "" }
            createdAt = value["creationTimestamp"]?.instant
            deletedAt = value["deletionTimestamp"]?.instant?.advanced(by: .zero - grace)
        }
    }

    struct Spec: Equatable, Sendable {
        let deadline: Duration?
        let gates: [String]
        /// The init containers that keep running alongside the others.
        let sidecars: [String]
        let grace: Duration
        /// The name of its Node in Kubernetes; empty while it has none.
        let machine: String

        init(_ value: Value) {
            deadline = value.count("activeDeadlineSeconds").map { .seconds($0) }
            gates = value.items("schedulingGates").map { $0.text("name") }
            sidecars = value.items("initContainers").filter { $0["restartPolicy"] == "Always" }
                .map { $0.text("name") }
            grace = .seconds(value.count("terminationGracePeriodSeconds") ?? 30)
            machine = value.text("nodeName").sanitized.truncated(to: 253)
        }
    }

    struct Status: Equatable, Sendable {
        let hasFailed: Bool
        let statusReason: StatusReason
        let startedAt: Instant?
        let initContainers: [Container]
        let containers: [Container]
        /// Why the Pod has not been scheduled.
        let unscheduled: StatusReason?
        /// Why the Pod is being evicted, and since when.
        let eviction: StatusReason?
        let evictedAt: Instant?

        init(_ value: Value) {
            func condition(_ type: Value, is state: Value) -> Value? {
                value.items("conditions").first { $0["type"] == type && $0["status"] == state }
            }
            let disruption = condition("DisruptionTarget", is: "True")
            hasFailed = value["phase"] == "Failed"
            statusReason = StatusReason(value)
            startedAt = value["startTime"]?.instant
            initContainers = value.items("initContainerStatuses").map(Container.init)
            containers = value.items("containerStatuses").map(Container.init)
            unscheduled = condition("PodScheduled", is: "False").map(StatusReason.init)
            eviction = disruption.map(StatusReason.init)
            evictedAt = disruption?["lastTransitionTime"]?.instant
        }
    }

    struct Container: Equatable, Sendable {
        let name: String
        let image: String
        let wait: StatusReason?
        let isRunning: Bool
        let end: End?
        let hasEndedBefore: Bool

        init(_ value: Value) {
            let state = value["state"]
            let reported = state?["terminated"].map(End.init)
            name = value.text("name")
            image = value.text("imageID")
            wait = state?["waiting"].map(StatusReason.init)
            isRunning = state?["running"] != nil
            // A kubelet makes up an exit code for a container that it does not know.
            end = reported?.statusReason.code == .statusUnknown ? nil : reported
            hasEndedBefore = value["lastState"]?["terminated"] != nil
        }
    }

    /// How a container terminated.
    struct End: Equatable, Sendable {
        let exitCode: Int32
        let time: Instant
        let statusReason: StatusReason

        init(_ value: Value) {
            exitCode = Int32(clamping: value.count("exitCode") ?? -1)
            time = value["finishedAt"]?.instant ?? .epoch
            statusReason = StatusReason(value)
        }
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
            case evicted = "Evicted"
        }

        let code: Code?
        /// The reason and message together, sanitized for quoting.
        let text: String

        init(_ value: Value) {
            let reason = value.text("reason")
            code = Code(rawValue: reason)
            text = [reason, value.text("message")].filter { !$0.isEmpty }
                .joined(separator: ": ").sanitized.truncated(to: 600)
        }
    }
}
