// The waits that `PodMachine` times: for a creation, for the kubelet, and for the log.

internal import Vocabulary

/// Whether a Pod that this node has not seen may exist, or may still come to exist.
struct PodCreation: Sendable {
    /// The time after which Kubernetes is told to abandon a creation.
    static let serverTimeout = Duration.seconds(25)
    /// How long a creation can take effect after its sender has stopped waiting for it.
    static let lifetime = serverTimeout + .seconds(5)

    /// Whether this run may still request the Pod.
    private(set) var isAllowed: Bool
    /// The time from which a read that finds no Pod is conclusive; `nil` if there is no doubt.
    private(set) var doubtEnd: MonotonicInstant?

    init(isAdopted: Bool, at now: MonotonicInstant) {
        isAllowed = !isAdopted
        // The former node may have left a creation unanswered.
        doubtEnd = isAdopted ? now + Self.lifetime : nil
    }

    var isInDoubt: Bool { doubtEnd != nil }
    /// Whether to request the Pod now; not while an earlier request could create a second one.
    var isDue: Bool { isAllowed && !isInDoubt }

    mutating func recordNoResponse(at now: MonotonicInstant) { doubtEnd = now + Self.lifetime }
    mutating func recordConflict(at now: MonotonicInstant) { (isAllowed, doubtEnd) = (false, now) }
    mutating func recordPod() { (isAllowed, doubtEnd) = (false, nil) }

    mutating func recordAbsence(askedAt time: MonotonicInstant) {
        if let end = doubtEnd, end <= time { doubtEnd = nil }
    }

    /// Shortens `pause` so that the conclusive read is not delayed.
    func limit(_ pause: Duration, at now: MonotonicInstant) -> Duration {
        guard let doubtEnd, now < doubtEnd else { return pause }
        return min(pause, now.duration(to: doubtEnd))
    }
}

/// The time by which a kubelet must report the end of a Pod that is deleted or past its deadline.
struct KubeletDeadline: Sendable {
    /// How long after the grace a kubelet may take to report an end.
    static let reportTimeout = Duration.seconds(10)

    /// The deadline with which this run requested the Pod.
    let timeout: Duration?
    /// When this node first saw that the kubelet had admitted the Pod.
    ///
    /// The Pod's start time is by the kubelet's clock, whose lag would cut a healthy Pod short.
    private var admittedAt: MonotonicInstant?
    /// When the Pod was first seen deleted or past its deadline; reset if its grace period changes.
    private var endingSince: MonotonicInstant?
    private var seenGrace: Duration?

    init(timeout: Duration?) { self.timeout = timeout }

    /// Tracks the Pod's deadline and grace, and returns whether its kubelet has missed them.
    mutating func isMissed(by pod: PodState, at now: MonotonicInstant) -> Bool {
        guard !pod.machine.isEmpty else { return false }  // The Pod is not scheduled yet.
        if pod.isAdmitted { admittedAt = admittedAt ?? now }
        let activeFor = (admittedAt ?? now).duration(to: now)
        let isLate = (pod.deadline ?? timeout).map { activeFor >= $0 } == true
        if exchange(&seenGrace, with: pod.grace) != pod.grace { endingSince = nil }
        if pod.isDeleted || isLate { endingSince = endingSince ?? now }
        return (endingSince ?? now).duration(to: now) >= pod.grace + Self.reportTimeout
    }
}

/// The wait for the rest of the log of a Pod that has ended.
struct PodLogWait: Sendable {
    enum Decision { case wait, reread, giveUp }

    static let shortTimeout = Duration.seconds(5)
    private static let timeout = Duration.seconds(120)
    private static let rereadInterval = Duration.seconds(20)

    let ending: RunMachine.Ending
    /// The error with which the wait was given up.
    var error: String?
    private var checkedAt: MonotonicInstant
    private var stalledFor = Duration.zero
    private var rereads = 0

    init(after ending: RunMachine.Ending, at now: MonotonicInstant) {
        self.ending = ending
        checkedAt = now
    }

    /// Records a check without progress; `isPatient` is false once the Pod is killed or deleted.
    ///
    /// A patient wait is longer, and does not count time under `Retry-After` (`isHeld`).
    mutating func stall(isHeld: Bool, isPatient: Bool, at now: MonotonicInstant) -> Decision {
        let elapsed = exchange(&checkedAt, with: now).duration(to: now)
        if !isHeld || !isPatient { stalledFor += elapsed }
        if stalledFor >= (isPatient ? Self.timeout : Self.shortTimeout) { return .giveUp }
        guard stalledFor >= Self.rereadInterval * (rereads + 1) else { return .wait }
        rereads += 1
        return .reread
    }
}
