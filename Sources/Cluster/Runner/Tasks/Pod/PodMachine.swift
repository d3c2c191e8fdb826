// The state machine of one Pod, as one node sees it.

internal import Vocabulary

/// Decides the next request to Kubernetes, and when the run is over.
///
/// A Pod is created with a scheduling gate, which is opened by the Pod's uid. A delayed request can
/// therefore only create a Pod that never starts. Once a Pod may be running, only Kubernetes or a
/// person ends the run.
struct PodMachine: Sendable {
    enum Call: Equatable, Sendable {
        case create, read
        /// Removes the scheduling gate; allowed only while this node certainly still owns the run.
        case openGate(uid: String, index: Int)
        /// Makes the Pod's deadline expire, which stops it but keeps its log.
        case expire(uid: String)
        /// Deletes the Pod; `grace` overrides its own grace period.
        case delete(uid: String, grace: Duration? = nil)
    }

    enum Action: Equatable, Sendable {
        /// Reports what the run is waiting for; an empty string clears it.
        case wait(String)
        /// Reports the machine that should have stopped the Pod by now; an empty string clears it.
        case stuck(on: String)
        /// Starts copying this container's log; emitted once.
        case follow(String, image: String)
        case end(RunMachine.Ending)
        case pause(Duration)
        case note(String)
        /// Leaves the Pod to a node that can reach Kubernetes.
        case leave(String)
    }

    private static let lateLogNote =
        "Rota started reading the Pod's log late, so the beginning of a long log may be missing"
    /// How long Kubernetes may keep failing before the Pod is left to another node.
    private static let silenceLimit = Duration.seconds(60)
    /// How often a kubelet looks for logs to rotate.
    private static let rotationInterval = Duration.seconds(10)
    /// How long after the grace a kubelet may take to report an end.
    private static let kubeletTimeout = Duration.seconds(10)

    private let startWithin: Duration
    /// Whether the Pod was taken over from an earlier run.
    private let isAdopted: Bool
    private var mayCreate: Bool
    /// Whether any node may have opened the Pod's gate.
    private var mayStart: Bool
    /// The Pod from the last response, if that contained one.
    private var pod: PodState?
    private var waitingSince: MonotonicInstant
    /// The text last reported with ``Action/wait(_:)``.
    private var wait = ""
    /// The reason for which the Pod was waiting when its start timed out.
    private var startTimeoutReason: String?
    private var isFollowed = false
    private var isGraceSent = false
    private var failedExpiries = 0
    private var seenAt: MonotonicInstant
    /// Since when a required change to the Pod has been failing, even if reads still work.
    private var refusedSince: MonotonicInstant?
    /// When this node first saw that the kubelet had admitted the Pod.
    ///
    /// The Pod's own start time uses the kubelet's clock. If that lags, a healthy Pod would be cut
    /// short.
    private var admittedAt: MonotonicInstant?
    /// When the Pod was first seen deleted or past its deadline; reset if its grace period changes.
    private var endingSince: MonotonicInstant?
    private var seenGrace: Duration?
    /// The deadline that the kubelet failed to enforce.
    private var missedDeadline: Duration?
    private var isStuck = false
    /// Whether the run has been asked to stop; the Pod may still be running.
    var isKilled = false
    /// The grace period that a kill requested.
    var grace: Duration?

    init(startWithin: Duration, isAdopted: Bool, at now: MonotonicInstant) {
        self.startWithin = startWithin
        self.isAdopted = isAdopted
        mayCreate = !isAdopted
        mayStart = isAdopted
        waitingSince = now
        seenAt = now
    }

    /// The next request to send.
    var call: Call {
        guard let pod else { return mayCreate ? .create : .read }
        guard isKilled || startTimeoutReason != nil || missedDeadline != nil else {
            return pod.gate.map { .openGate(uid: pod.uid, index: $0) } ?? .read
        }
        if grace != nil, !isGraceSent { return .delete(uid: pod.uid, grace: grace) }
        if pod.isDeleted { return .read }
        guard pod.hasStarted, missedDeadline == nil else { return .delete(uid: pod.uid) }
        guard pod.deadline != .seconds(1) else { return .read }
        // A quota or a policy may forbid the change of its deadline, but not its deletion.
        return failedExpiries < 3 ? .expire(uid: pod.uid) : .delete(uid: pod.uid)
    }

    /// Handles the response to the call `request`.
    mutating func handle(
        _ response: PodResponse,
        to request: Call,
        at now: MonotonicInstant
    ) -> [Action] {
        pod = nil
        switch (request, response) {
        case (_, .done(let document)):
            if request != .read { refusedSince = nil }
            if case .delete(_, grace: _?) = request { isGraceSent = true }
            return observe(PodState(document), at: now)
        case (.create, .exists):
            mayCreate = false
            return []
        case (.create, .refused(let why)):
            return reportWait("") + [.end(.failed(Reasons.endings.podRefused(why)))]
        case (_, .missing): return end(.vanished)
        case (_, .exists): return [.pause(.seconds(1))]
        case (_, .refused(let why)), (_, .unanswered(let why)):
            if case .expire = request { failedExpiries += 1 }
            if case .openGate = request, response == .unanswered(why) { mayStart = true }
            if !mayStart, isKilled || isOverdue(at: now) {
                return reportWait("") + [.end(notStartedEnding(why))]
            }
            if request != .read, request != .create { refusedSince = refusedSince ?? now }
            // Hand over only once, or nodes that share an account would pass it around forever.
            let killRefusedSince = isKilled && !isAdopted ? refusedSince : nil
            let failingFor = min(seenAt, killRefusedSince ?? seenAt).duration(to: now)
            if mayStart, failingFor >= Self.silenceLimit { return [.leave(why)] }
            return reportWait(why) + [.pause(.seconds(1))]
        }
    }

    private mutating func observe(_ pod: PodState, at now: MonotonicInstant) -> [Action] {
        self.pod = pod
        mayCreate = false
        mayStart = mayStart || pod.gate == nil
        var actions: [Action] = []
        if let container = pod.logContainer, !exchange(&isFollowed, with: true) {
            if seenAt.duration(to: now) >= Self.rotationInterval {
                actions = [.note(Self.lateLogNote)]
            }
            actions.append(.follow(container, image: pod.image))
        }
        seenAt = now
        if var ending = pod.ending {
            if let missedDeadline, case .limited(let exit, _) = ending {
                ending = .overdue(exit, missedDeadline)
            }
            return actions
                + end(pod.hasStarted ? ending : startTimeoutReason.map(notStartedEnding) ?? ending)
        }
        actions += watchKubelet(of: pod, at: now)
        if call == .read { refusedSince = nil }
        if isStuck {
            // A node's periodic cleanup removes the finalizer once a second kill has closed the
            // run.
            let isSwept = isKilled && pod.isDeleted && pod.finalizer == nil
            if pod.isForced || isSwept { return actions + end(.vanished) }
            if refusedSince == nil { actions += reportWait(stuckMessage(of: pod)) }
        } else if pod.hasStarted || pod.isPreparing {
            waitingSince = now
            let text = isKilled ? "the kill is not confirmed until the container has exited" : ""
            if refusedSince == nil { actions = reportWait(text) + actions }
        } else {
            if pod.gate == nil, refusedSince == nil { actions += reportWait(pod.wait) }
            if isOverdue(at: now), startTimeoutReason == nil {
                startTimeoutReason = wait.isEmpty ? pod.wait : wait
            }
        }
        guard call == .read else { return actions }
        // The end of the log is noticed at once, so a running Pod is polled rarely.
        let isCalm = pod.hasStarted && !isKilled || waitingSince.duration(to: now) > .seconds(20)
        return actions + [.pause(isCalm ? .seconds(3) : .milliseconds(400))]
    }

    /// Enforces the Pod's deadline and grace period, in case its kubelet does not.
    private mutating func watchKubelet(of pod: PodState, at now: MonotonicInstant) -> [Action] {
        guard !isStuck, !pod.machine.isEmpty else { return [] }
        if pod.isAdmitted { admittedAt = admittedAt ?? now }
        let isLate = pod.deadline.map { (admittedAt ?? now).duration(to: now) >= $0 } == true
        if exchange(&seenGrace, with: pod.grace) != pod.grace { endingSince = nil }
        if pod.isDeleted || isLate { endingSince = endingSince ?? now }
        guard let endingSince, endingSince.duration(to: now) >= pod.grace + Self.kubeletTimeout
        else { return [] }
        isStuck = true
        if !pod.isDeleted, !isKilled { missedDeadline = pod.deadline }
        return [.stuck(on: pod.machine)]
    }

    private func stuckMessage(of pod: PodState) -> String {
        let cause =
            if missedDeadline != nil {
                "is past its timeout"
            } else if startTimeoutReason != nil {
                "has not started in time"
            } else {
                isKilled ? "was killed" : "was deleted"
            }
        return """
            its Pod \(cause), but the machine \(pod.machine) has not reported that it stopped. If \
            that machine is gone, abandon the run: kubectl delete pod \(pod.name) -n \
            \(pod.namespace) --force
            """
    }

    private mutating func end(_ ending: RunMachine.Ending) -> [Action] {
        reportWait("") + (isStuck ? [.stuck(on: "")] : []) + [.end(ending)]
    }

    /// Whether the Pod has waited too long to start.
    private func isOverdue(at now: MonotonicInstant) -> Bool {
        waitingSince.duration(to: now) >= startWithin
    }

    private func notStartedEnding(_ why: String) -> RunMachine.Ending {
        .failed(Reasons.endings.podNotStarted(startWithin, why))
    }

    private mutating func reportWait(_ text: String) -> [Action] {
        exchange(&wait, with: text) == text ? [] : [.wait(text)]
    }
}
