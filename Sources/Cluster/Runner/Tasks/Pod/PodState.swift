internal import Documents
internal import Fields
internal import Platform
package import Vocabulary

/// A Pod as Kubernetes returned it, and what that means for its run.
package struct PodState: Equatable, Sendable {
    /// The field in which Rota adds the Pod's last warning event.
    static let warningField = "warning"

    private let pod: PodDocument
    private let warning: PodDocument.StatusReason?

    package init(_ document: Value) {
        pod = PodDocument(value: document)
        warning = document[Self.warningField].map(PodDocument.StatusReason.init)
    }

    package var name: String { pod.metadata.name }
    /// The run that created the Pod.
    package var run: RunID { RunID(pod.metadata.label(PodLabel.run)) }
    package var job: UID { UID(pod.metadata.label(PodLabel.job)) }
    package var createdAt: Instant? { pod.metadata.createdAt }
    /// Whether the Pod's container has ended, or was never allowed to start.
    package var isIdle: Bool { hasEnded || gate != nil }

    /// The job's start timeout and exit codes as of the Pod's creation, ignoring later edits.
    package var terms: PodTask? {
        let text = pod.metadata.annotation(PodLabel.terms)
        return ifValid { try PodTask(checking: JSON.parse(Array(text.utf8))) }
    }

    /// How long the Pod is to be kept if its run fails.
    var keepFailed: Duration {
        DurationText.parse(pod.metadata.annotation(PodLabel.keepFailed)) ?? .zero
    }

    /// How long the Pod is kept after a failure; at least a day if it has the only copy of its log.
    package func retention(isLogUnread: Bool) -> Duration {
        max(keepFailed, isLogUnread ? .seconds(86_400) : .zero)
    }

    /// Says whether the Pod of a failed run is kept; `nil` if nothing asks for that.
    func retentionNote(isLogUnread: Bool) -> String? {
        let length = retention(isLogUnread: isLogUnread)
        guard length > .zero else { return nil }
        guard hasEnded, !isDeleted else {
            return "the Pod cannot be kept, because it is deleted or only a deletion can stop it"
        }
        return """
            the Pod is kept for up to \(DurationText.format(length)); inspect it with kubectl \
            describe pod \(name) -n \(namespace)
            """
    }

    /// Until when the Pod is kept, once a cleanup has decided to keep it.
    package var keptUntil: Instant? {
        finalizer == nil ? annotations[PodLabel.keptUntil]?.instant : nil
    }

    /// Whether the run's container has ended, or can no longer start.
    package var hasEnded: Bool { ending != nil }
    /// Whether all containers have ended.
    package var isFinished: Bool { pod.status.hasFailed || pod.status.hasSucceeded }

    /// Names the parts of Rota's request that a new Pod lacks, if any.
    var droppedPartsNote: String? {
        let parts = [
            ("scheduling gate", gate != nil), ("finalizer", finalizer != nil),
            ("labels", hasLabels),
            ("annotations", terms != nil && pod.metadata.annotation(PodLabel.container) != ""),
        ]
        let names = parts.filter { !$1 }.map(\.0).joined(separator: ", ")
        guard !names.isEmpty else { return nil }
        return """
            Kubernetes has stored the Pod without Rota's \(names); look for an outdated webhook \
            with kubectl get mutatingwebhookconfigurations
            """
    }

    /// Whether a cleanup can find the Pod and its run.
    var hasLabels: Bool { !pod.metadata.label(PodLabel.run).isEmpty }
    var labels: Value { pod.metadata.labels }
    var annotations: Value { pod.metadata.annotations }
    /// A number that grows with each change; `nil` if the server's versions cannot be compared.
    var version: UInt64? { pod.metadata.version }
    var containers: [PodDocument.Container] { pod.status.initContainers + pod.status.containers }
    var namespace: String { pod.metadata.namespace }
    package var uid: String { pod.metadata.uid }
    /// Whether deletion has been requested; the Pod may still be running.
    package var isDeleted: Bool { pod.metadata.deletedAt != nil }
    var deadline: Duration? { pod.spec.deadline }
    /// The name of the container whose exit decides the run's outcome.
    ///
    /// A webhook may drop or change the annotation, but only that container gets the run's id.
    var container: String {
        let named = pod.metadata.annotation(PodLabel.container)
        let marked = pod.spec.containers(withVariable: ProcessMarker.variable)
        return marked.contains(named) ? named : marked.first ?? named
    }
    var image: String { mainContainer?.image ?? "" }
    var hasStarted: Bool { mainContainer?.isRunning == true || mainContainer?.end != nil }

    /// The Kubernetes Node of the Pod; empty until it is scheduled.
    var machine: String { pod.spec.machine }
    /// Whether the kubelet has admitted the Pod, which starts its deadline.
    var isAdmitted: Bool { pod.status.startedAt != nil }
    /// The delay between TERM and KILL.
    var grace: Duration { pod.metadata.deletionGrace ?? pod.spec.grace }
    /// Whether the Pod was force-deleted, without waiting for its kubelet.
    var isForced: Bool { pod.metadata.deletionGrace == .zero && pod.spec.grace > .zero }

    /// The indexes of Rota's scheduling gate and finalizer, while the Pod has them.
    var gate: Int? { pod.spec.gates.firstIndex(of: PodLabel.gate) }
    var finalizer: Int? { pod.metadata.finalizers.firstIndex(of: PodLabel.finalizer) }

    /// Whether an init container is running.
    var isPreparing: Bool { setupSteps.contains(where: \.isRunning) }

    /// The container whose log to copy: the run's own, or the init container that failed.
    var logContainer: String? { hasStarted ? container : failedStep?.name }

    /// Whether the Pod only reports being set up, so that its events must explain any delay.
    var waitsWithoutReason: Bool {
        !isPreparing && [.creating, .initializing].contains(waitReason?.code)
    }

    /// Why the Pod has not started, in Kubernetes' words.
    var wait: String {
        let crashed = pod.status.initContainers.first { container in
            guard let lastEnd = container.end ?? container.formerEnd else { return false }
            return lastEnd.exitCode != 0
        }
        if let crashed { return crashed.summary.truncated(to: PodDocument.messageLimit) }
        return (waitsWithoutReason ? warning ?? waitReason : waitReason)?.text ?? "Pending"
    }

    /// Whether a warning event can be the reason why a scheduled Pod does not start.
    static func mayExplainWait(_ event: Value) -> Bool {
        ![.unscheduled, .missingDNS, .shortenedDNS].contains(PodDocument.StatusReason(event).code)
    }

    private var waitReason: PodDocument.StatusReason? {
        // Kubernetes may still report the Pod as gated after its last gate has been removed.
        let isOutdated = pod.status.unscheduled?.code == .gated && pod.spec.gates.isEmpty
        let outer = [isOutdated ? nil : pod.status.unscheduled]
        let all = (outer + pod.status.initContainers.map(\.wait) + [mainContainer?.wait])
            .compactMap(\.self)
        return all.first { $0.code != .initializing } ?? all.first
    }

    /// How the run's container ended; `nil` while it is running or may yet start.
    var ending: RunMachine.Ending? {
        if let end = mainContainer?.end { return ending(by: end) }
        let isDeletedUnscheduled = isDeleted && machine.isEmpty
        guard pod.status.hasFailed || isDeletedUnscheduled else { return nil }
        // Kubernetes has given up a silent kubelet, or the kubelet has lost the container.
        if hasStarted || mainContainer?.hasEndedBefore == true { return .vanished }
        if let exceededDeadline { return .overdue(nil, exceededDeadline) }
        // A kubelet that turns a Pod away gives a reason, and has run none of its containers.
        let isRejected =
            pod.status.statusReason.code != .unsaid && !containers.contains(where: \.hasRun)
        if let disruption, isRejected || pod.status.eviction != nil {
            return .disrupted(nil, Reasons.endings.podDisrupted(disruption))
        }
        let step = failedStep.map {
            "the init container \($0.name) ended with exit \($0.end?.exitCode ?? 0)"
        }
        return .failed(Reasons.endings.podFailed(disruption ?? step ?? wait))
    }

    /// Decides, in this order, on a timeout, a stop from outside, and a plain or abnormal exit.
    private func ending(by end: PodDocument.End) -> RunMachine.Ending {
        let exit = ExitStatus.code(end.exitCode)
        // With a sidecar, or while nobody watches, the Pod may be ended long after its container.
        if let limit = exceededDeadline, let start = pod.status.startedAt,
            start.duration(to: end.time) >= limit
        {
            return .overdue(exit, limit)
        }
        let stopRequests = [pod.metadata.deletedAt, pod.status.evictedAt].compactMap(\.self)
        // Kubernetes may announce an eviction and then not carry it out.
        let isCutShort =
            (isDeleted || pod.status.hasFailed) && stopRequests.contains { $0 <= end.time }
        if let disruption, isCausedByKubelet(end) || isCutShort {
            // Kubernetes sets no eviction condition if the Pod has exceeded its own limits.
            return pod.status.eviction == nil
                ? .limited(exit, Reasons.endings.podFailed(disruption))
                : .disrupted(exit, Reasons.endings.podDisrupted(disruption))
        }
        let hasOrdinaryReason = [.completed, .error, .unsaid].contains(end.statusReason.code)
        if end.exitCode == 0 || hasOrdinaryReason { return .exit(exit) }
        return .limited(exit, Reasons.endings.podFailed(end.statusReason.text))
    }

    private func isCausedByKubelet(_ end: PodDocument.End) -> Bool {
        if [.unsaid, .deadlineExceeded].contains(pod.status.statusReason.code) { return false }
        // A kubelet that stops a Pod itself records that only after the containers have ended.
        let latestRecord = end.time + grace + KubeletDeadline.reportTimeout
        // After a reboot that record is late, but an exit code from 128 up still shows a signal.
        if let evictedAt = pod.status.evictedAt, evictedAt > latestRecord, end.exitCode < 128 {
            return false
        }
        // If a container outlived this one by more than the grace, the kubelet did not end it.
        if containers.contains(where: \.isRunning) { return false }
        return containers.compactMap(\.end).allSatisfy { $0.time <= end.time + grace }
    }

    private var mainContainer: PodDocument.Container? {
        pod.status.containers.first { $0.name == container }
    }

    /// The init containers that are not sidecars.
    private var setupSteps: [PodDocument.Container] {
        pod.status.initContainers.filter { !pod.spec.sidecars.contains($0.name) }
    }

    private var failedStep: PodDocument.Container? {
        setupSteps.first { ($0.end?.exitCode ?? 0) != 0 }
    }

    /// The deadline for which Kubernetes stopped the Pod, if it did.
    private var exceededDeadline: Duration? {
        pod.status.statusReason.code == .deadlineExceeded ? deadline : nil
    }

    /// Why something other than Rota ended the Pod.
    var disruption: String? {
        let causes = [pod.status.statusReason.text, pod.status.eviction?.text ?? ""]
        return causes.first { !$0.isEmpty } ?? (isDeleted ? "it was deleted" : nil)
    }
}
