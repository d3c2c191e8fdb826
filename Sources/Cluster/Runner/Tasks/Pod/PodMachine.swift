// The state machine of one Pod, as one node sees it.

internal import Vocabulary

/// Decides the next request to Kubernetes, and when the run is over.
///
/// A Pod is created with a scheduling gate, which is opened by the Pod's uid. Once a Pod may be
/// running, only Kubernetes or a person ends the run. Every wait has a deadline and a second way,
/// and is reported if it lasts; `design/tasks.md` lists them.
struct PodMachine: Sendable {
    enum Call: Equatable, Sendable {
        case create, read
        /// Removes the scheduling gate.
        case openGate(uid: String, index: Int)
        /// Makes the Pod's deadline expire, which stops it but keeps its log.
        case expire(uid: String)
        /// Deletes the Pod; `grace` overrides its own grace period.
        case delete(uid: String, grace: Duration? = nil)

        /// Whether the call can start the work, so that this node must certainly own the run.
        ///
        /// That includes the creation, because a webhook may drop the gate.
        var canStartWork: Bool { if case .openGate = self { true } else { self == .create } }
    }

    enum Action: Equatable, Sendable {
        /// Reports what the run is waiting for; an empty string clears it.
        case wait(String)
        /// Reports the machine that should have stopped the Pod by now; an empty string clears it.
        case stuck(on: String)
        /// Reports why a necessary request keeps failing; an empty string clears it.
        case blocked(by: String)
        /// Starts copying this container's log; emitted once.
        case follow(String, image: String)
        /// Replaces the current request for the log, which has stalled.
        case rereadLog
        /// Writes the states and last lines of the Pod's containers to the log; emitted once.
        case recordEvidence(PodState)
        /// Removes a Pod that no cleanup would find.
        case remove(PodState)
        case end(RunMachine.Ending)
        /// Waits for this long, or until there is news of the Pod.
        case pause(Duration)
        case note(String)
        /// Leaves the Pod to a node that can reach Kubernetes.
        case leave(String)
    }

    /// How the copying of the log has gone since the last check.
    enum LogProgress: Equatable, Sendable {
        case complete, advancing
        case stalled(String)
    }

    private static let lateLogNote =
        "Rota started reading the Pod's log late, so the beginning of a long log may be missing"
    /// How long a necessary request may keep failing before that is reported.
    private static let reportDelay = Duration.seconds(20)
    /// How long Kubernetes may keep failing before the Pod is left to another node.
    private static let silenceLimit = Duration.seconds(60)
    /// The time within which a watch that has died is noticed, and its copies are discarded.
    private static let copyLifetime = Duration.seconds(100)
    /// How often a kubelet looks for logs to rotate.
    private static let rotationInterval = Duration.seconds(10)
    /// How long after the grace a kubelet may take to report an end.
    private static let kubeletTimeout = Duration.seconds(10)
    /// How long the rest of the log may stall after an ordinary exit, and after any other end.
    private static let logTimeout = Duration.seconds(120)
    private static let shortLogTimeout = Duration.seconds(5)

    private let task: PodTask
    /// The deadline with which this run requested the Pod.
    private let timeout: Duration?
    /// Whether the Pod was taken over from an earlier run.
    private let isAdopted: Bool
    private var mayCreate: Bool
    /// Whether a Pod may exist that this node has not seen yet.
    private var isCreationInDoubt = false
    private var mayBeUngated: Bool
    /// The call that can start the work and awaits its response.
    private var startingCall: Call?
    /// The Pod as it was last seen.
    private var pod: PodState?
    /// Whether a request has failed since the Pod was last seen.
    private var isPodOutdated = false
    /// Whether a deadline has passed according to a copy, which Kubernetes must confirm.
    private var needsConfirmation = false
    private var waitingSince: MonotonicInstant
    /// The text last reported with ``Action/wait(_:)``.
    private var wait = ""
    /// The reason for which the Pod was waiting when its start timed out.
    private var startTimeoutReason: String?
    private var hadFinalizer = false
    private var isFollowed = false
    private var isGraceSent = false
    private var failedStops = 0
    private var seenAt: MonotonicInstant
    /// Since when a necessary request has been failing, even if others work.
    private var failingSince: MonotonicInstant?
    private var isBlocked = false
    private var retries: PodBackoff
    /// The pauses between reads while the namespace's watch does not have the Pod.
    private var polls: PodBackoff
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
    /// How the Pod has ended, while the rest of its log is awaited.
    private var pendingEnding: RunMachine.Ending?
    private var logRereads = 0
    /// Whether the run has been asked to stop; the Pod may still be running.
    var isKilled = false
    /// The grace period that a kill requested.
    var grace: Duration?

    init(
        _ task: PodTask,
        timeout: Duration? = nil,
        isAdopted: Bool,
        seed: UInt64,
        at now: MonotonicInstant
    ) {
        self.task = task
        self.timeout = timeout
        self.isAdopted = isAdopted
        mayCreate = !isAdopted
        mayBeUngated = isAdopted
        waitingSince = now
        seenAt = now
        retries = PodBackoff(upTo: .seconds(16), seed: seed)
        polls = PodBackoff(upTo: .seconds(8), seed: ~seed)
    }

    /// Whether the work may have started or may yet start; if not, another Pod can replace it.
    var mayHaveStarted: Bool { mayBeUngated || isCreationInDoubt || startingCall != nil }
    var isCreating: Bool { startingCall == .create }
    /// Whether the Pod has ended, so that ``handle(log:at:)`` takes the place of calls.
    var awaitsLog: Bool { pendingEnding != nil }

    /// The next request to send.
    var call: Call {
        guard let pod else { return mayCreate && !isCreationInDoubt && !isKilled ? .create : .read }
        if isPodOutdated || needsConfirmation { return .read }
        guard isKilled || startTimeoutReason != nil || isStuck else {
            return pod.gate.map { .openGate(uid: pod.uid, index: $0) } ?? .read
        }
        let hasNewGrace = grace != nil && !isGraceSent
        let isExpired = pod.deadline == .seconds(1) && pod.isAdmitted
        if !hasNewGrace, pod.isDeleted || isExpired && !isStuck { return .read }
        let deletion = Call.delete(uid: pod.uid, grace: hasNewGrace ? grace : nil)
        guard pod.isAdmitted, !isExpired, !isStuck else { return deletion }
        // A quota or a policy may forbid either way of stopping it, so they take turns.
        let prefersExpiry = !hasNewGrace && (pod.hasStarted || !isKilled && pod.keepFailed > .zero)
        return prefersExpiry == failedStops.isMultiple(of: 2) ? .expire(uid: pod.uid) : deletion
    }

    /// Records that `request`, which can start the work, is about to be sent.
    mutating func begin(_ request: Call) { startingCall = request }

    /// Handles the watch's copy of the Pod in place of a request; returns `nil` if the request is
    /// needed after all.
    mutating func handle(copy: PodState, at now: MonotonicInstant) -> [Action]? {
        guard call == .read || call == .create, !needsConfirmation, let version = copy.version,
            version >= pod?.version ?? 0
        else { return nil }
        return observe(copy, isCopy: true, at: now)
    }

    /// Handles the response to the call `request`.
    mutating func handle(
        _ response: PodResponse,
        to request: Call,
        at now: MonotonicInstant
    ) -> [Action] {
        startingCall = nil
        needsConfirmation = false
        isPodOutdated = true
        switch (request, response) {
        case (_, .done(let document)):
            if case .delete(_, grace: _?) = request { isGraceSent = true }
            let found = PodState(document)
            let actions = observe(found, isCopy: false, at: now)
            guard request != .read, call == request, found.ending == nil else { return actions }
            return actions + fail(request, "Kubernetes has not stored the change", at: now)
        case (.create, .exists):
            mayCreate = false
            isCreationInDoubt = true
            return []
        case (.create, .refused(let why)): return end(.failed(Reasons.endings.podRefused(why)))
        case (.read, .missing) where mayCreate:
            isCreationInDoubt = false
            return isKilled || isOverdue(at: now) ? end(notStartedEnding(wait)) : []
        case (_, .missing): return end(.vanished)
        case (_, .exists): return fail(request, "Kubernetes reports a conflict", at: now)
        case (_, .refused(let why)), (_, .deferred(let why)): return fail(request, why, at: now)
        case (_, .unanswered(let why)):
            if request == .create { isCreationInDoubt = true }
            if case .openGate = request { mayBeUngated = true }
            return fail(request, why, at: now)
        }
    }

    /// Waits for the rest of the log of a Pod that has ended, since the log has the run's results.
    mutating func handle(log progress: LogProgress, at now: MonotonicInstant) -> [Action] {
        guard let ending = pendingEnding else { return [] }
        guard case .stalled(let error) = progress else {
            logRereads = 0
            return progress == .complete ? end(ending) : recover() + [.pause(.seconds(1))]
        }
        let why = "the Pod's log cannot be read: " + error
        failingSince = failingSince ?? now
        let stalledFor = failingFor(at: now)
        let status: ExitStatus? = if case .exit(let status) = ending { status } else { nil }
        // A kill should be confirmed soon, and a kubelet removes the log of a deleted Pod.
        let isPatient = status != nil && !isKilled && pod?.isDeleted == false
        if stalledFor >= (isPatient ? Self.logTimeout : Self.shortLogTimeout) {
            return [.note("the end of the Pod's log may be missing: " + error)]
                + end(status.map { .unread($0, error) } ?? ending)
        }
        var actions = stalledFor < Self.shortLogTimeout ? [] : reportWait(why)
        if stalledFor >= Self.reportDelay * (logRereads + 1) {
            logRereads += 1
            actions.append(.rereadLog)
        }
        return actions + reportIfBlocked(by: why, at: now) + [.pause(.seconds(1))]
    }

    private mutating func fail(_ request: Call, _ why: String, at now: MonotonicInstant) -> [Action]
    {
        if request != .read, !request.canStartWork { failedStops += 1 }
        if !mayHaveStarted, isKilled || isOverdue(at: now) { return end(notStartedEnding(why)) }
        failingSince = failingSince ?? now
        // Hand a kill over only once, or nodes that share an account would pass it around forever.
        let killFailingFor = isKilled && !isAdopted ? failingFor(at: now) : .zero
        // Only this run may create the Pod, so it keeps trying for as long as the job allows.
        if mayHaveStarted, !mayCreate || isOverdue(at: now),
            max(seenAt.duration(to: now), killFailingFor) >= Self.silenceLimit
        {
            return [.leave(why)]
        }
        // A wait for room in a quota is ordinary, and `start_within` ends it.
        let report = mayCreate && !isCreationInDoubt ? [] : reportIfBlocked(by: why, at: now)
        return reportWait(why) + report + [.pause(retries.next())]
    }

    private mutating func observe(
        _ found: PodState,
        isCopy: Bool,
        at now: MonotonicInstant
    ) -> [Action] {
        // A delayed request has created the Pod again, which must not repeat the work.
        if let pod, pod.uid != found.uid { return end(.vanished) }
        var actions = pod == nil ? recover() : []
        if pod == nil, !isAdopted, let note = found.droppedPartsNote { actions.append(.note(note)) }
        if pod != found { polls.reset() }
        pod = found
        isPodOutdated = false
        mayCreate = false
        isCreationInDoubt = false
        mayBeUngated = mayBeUngated || found.gate == nil
        if let container = found.logContainer, !exchange(&isFollowed, with: true) {
            if seenAt.duration(to: now) >= Self.rotationInterval {
                actions.append(.note(Self.lateLogNote))
            }
            actions.append(.follow(container, image: found.image))
        }
        seenAt = now
        if let ending = ending(of: found) {
            guard isFollowed, ending != .vanished else { return actions + end(ending) }
            pendingEnding = ending
            return actions + recover()
        }
        if found.hasStarted || found.isPreparing { waitingSince = now }
        let isStartLate = isOverdue(at: now) && startTimeoutReason == nil && !isKilled
        let isEndLate = isKubeletLate(with: found, at: now)
        if isStartLate || isEndLate, isCopy, failingFor(at: now) < Self.copyLifetime {
            needsConfirmation = true
            return actions
        }
        if isEndLate {
            isStuck = true
            let isStopped = found.isDeleted || isKilled || startTimeoutReason != nil
            if !isStopped { missedDeadline = found.deadline ?? timeout }
            actions.append(.stuck(on: found.machine))
        }
        // A node's cleanup removes the finalizer once a second kill has closed the run.
        hadFinalizer = hadFinalizer || found.finalizer != nil
        let isSwept = isKilled && found.isDeleted && hadFinalizer && found.finalizer == nil
        if isStuck, found.isForced || isSwept { return actions + end(.vanished) }
        if call == .read { actions += recover() }
        if failingSince == nil, found.gate == nil { actions += reportWait(waitText(of: found)) }
        if isStartLate {
            startTimeoutReason = wait.isEmpty ? found.wait : wait
            // Stopping the Pod changes the states of its containers, and may remove their logs.
            actions.append(.recordEvidence(found))
        }
        return actions + (call == .read ? [.pause(isCopy ? .seconds(1) : polls.next())] : [])
    }

    /// How `pod` has ended, given the deadlines for which Rota has stopped it.
    private func ending(of pod: PodState) -> RunMachine.Ending? {
        guard let ending = pod.ending else { return nil }
        if let startTimeoutReason {
            if case .overdue = ending { return notStartedEnding(startTimeoutReason) }
            if !pod.hasStarted { return notStartedEnding(startTimeoutReason) }
        }
        guard let missedDeadline else { return ending }
        if case .limited(let exit, _) = ending { return .overdue(exit, missedDeadline) }
        if case .disrupted(let exit, _) = ending { return .overdue(exit, missedDeadline) }
        return ending
    }

    /// Tracks the Pod's deadline and grace, and returns whether its kubelet has just missed them.
    private mutating func isKubeletLate(with pod: PodState, at now: MonotonicInstant) -> Bool {
        guard !isStuck, !pod.machine.isEmpty else { return false }
        if pod.isAdmitted { admittedAt = admittedAt ?? now }
        let activeFor = (admittedAt ?? now).duration(to: now)
        let isLate = (pod.deadline ?? timeout).map { activeFor >= $0 } == true
        if exchange(&seenGrace, with: pod.grace) != pod.grace { endingSince = nil }
        if pod.isDeleted || isLate { endingSince = endingSince ?? now }
        return (endingSince ?? now).duration(to: now) >= pod.grace + Self.kubeletTimeout
    }

    private func waitText(of pod: PodState) -> String {
        guard isStuck else {
            guard pod.hasStarted || pod.isPreparing else { return pod.wait }
            return isKilled ? "the kill is not confirmed until the container has exited" : ""
        }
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
        var actions = reportWait("") + recover() + (isStuck ? [.stuck(on: "")] : [])
        let codes = (task.successCodes.isEmpty ? [0] : task.successCodes) + task.skipCodes
        let isSuccess = codes.contains { ending == .exit(.code(Int32(clamping: $0))) }
        if let pod, !isSuccess, !isKilled, startTimeoutReason == nil {
            actions.append(.recordEvidence(pod))
        }
        if let pod, !pod.hasLabels { actions.append(.remove(pod)) }
        return actions + [.end(ending)]
    }

    /// Whether the Pod has waited too long to start.
    private func isOverdue(at now: MonotonicInstant) -> Bool {
        waitingSince.duration(to: now) >= task.startWithin
    }

    private func failingFor(at now: MonotonicInstant) -> Duration {
        (failingSince ?? now).duration(to: now)
    }

    private func notStartedEnding(_ why: String) -> RunMachine.Ending {
        .failed(Reasons.endings.podNotStarted(task.startWithin, why))
    }

    private mutating func reportWait(_ text: String) -> [Action] {
        exchange(&wait, with: text) == text ? [] : [.wait(text)]
    }

    private mutating func reportIfBlocked(by why: String, at now: MonotonicInstant) -> [Action] {
        guard failingFor(at: now) >= Self.reportDelay else { return [] }
        return exchange(&isBlocked, with: true) ? [] : [.blocked(by: why)]
    }

    /// Records that no necessary request is failing any more.
    private mutating func recover() -> [Action] {
        failingSince = nil
        retries.reset()
        return exchange(&isBlocked, with: false) ? [.blocked(by: "")] : []
    }
}
