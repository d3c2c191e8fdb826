internal import Vocabulary

/// Decides a node's next request to Kubernetes about one Pod, and when the run is over.
///
/// A Pod is created with a scheduling gate, which is opened by the Pod's uid. Once a Pod may be
/// running, only Kubernetes or a person ends the run. Every wait has a deadline and a fallback,
/// and is reported if it lasts; `design/tasks.md` lists them.
struct PodMachine: Sendable {
    enum Call: Equatable, Sendable {
        case create, read
        /// Restores the labels and annotations that a webhook has dropped.
        case mark(PodState)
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

        var isStop: Bool {
            switch self {
            case .expire, .delete: true
            case .create, .read, .mark, .openGate: false
            }
        }
    }

    enum Action: Equatable, Sendable {
        /// Reports what the run is waiting for; `nil` clears it.
        case wait(String?)
        /// Reports the machine that should have stopped the Pod by now; `nil` clears it.
        case stuck(on: String?)
        /// Reports why a necessary request keeps failing; `nil` clears it.
        case blocked(by: String?)
        /// Starts copying this container's log; emitted once.
        case follow(String, image: String)
        /// Replaces the current request for the log, which has stalled.
        case rereadLog
        /// Writes the states and last lines of the Pod's containers to the log.
        case recordEvidence(PodState)
        /// Removes the finalizer of a Pod that no cleanup will find, as it accepts no labels.
        case release(PodState)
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
        /// `isHeld` says that Kubernetes has asked Rota to wait.
        case stalled(String, isHeld: Bool = false)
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
    /// How long a request to leave holds back starts, and waits for the read that ends a doubt.
    private static let leaveInterval = Duration.seconds(5)
    private static let markLimit = 5

    private let task: PodTask
    /// Whether the Pod was taken over from an earlier run.
    private let isAdopted: Bool
    private var creation: PodCreation
    private var kubelet: KubeletDeadline
    private var logWait: PodLogWait?
    private var mayBeUngated: Bool
    private var pending: (call: Call, since: MonotonicInstant)?
    /// The time before which no work is started, because the node wants to leave.
    private var startsHeldUntil: MonotonicInstant
    private var markTries = 0
    /// The Pod as it was last seen.
    private var pod: PodState?
    /// Whether a request has failed since the Pod was last seen.
    private var isPodOutdated = false
    /// Whether a deadline has passed according to a state that Kubernetes must confirm.
    private var needsConfirmation = false
    private var waitingSince: MonotonicInstant
    private var reportedWait: String?
    /// The reason for which the Pod was waiting when its start timed out.
    private var startTimeoutReason: String?
    private var hadFinalizer = false
    private var isFollowed = false
    private var isGraceSent = false
    private var failedStops = 0
    /// Whether a request to stop the Pod may have taken effect.
    private var mayBeStopped = false
    private var seenAt: MonotonicInstant
    /// When Kubernetes last gave news of the Pod; reading a copy again is not news.
    private var heardAt: MonotonicInstant
    /// Since when a necessary request has been failing, even if others work.
    private var failingSince: MonotonicInstant?
    private var isBlocked = false
    private var retries: PodBackoff
    /// The pauses between reads while the namespace's watch does not have the Pod.
    private var polls: PodBackoff
    /// The deadline that the kubelet failed to enforce.
    private var missedDeadline: Duration?
    private var isStuck = false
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
        kubelet = KubeletDeadline(timeout: timeout)
        self.isAdopted = isAdopted
        creation = PodCreation(isAdopted: isAdopted, at: now)
        mayBeUngated = isAdopted
        waitingSince = now
        seenAt = now
        heardAt = now
        startsHeldUntil = now
        retries = PodBackoff(upTo: .seconds(16), seed: seed)
        polls = PodBackoff(upTo: .seconds(8), seed: ~seed)
    }

    /// Whether the work may have started or may yet start; if not, another Pod can replace it.
    var mayHaveStarted: Bool {
        mayBeUngated || creation.isInDoubt || pending?.call.canStartWork == true
    }
    /// Whether the Pod has ended, so that ``handle(log:at:)`` takes the place of calls.
    var awaitsLog: Bool { logWait != nil }
    /// The Kubernetes Node of the Pod, once it has one.
    var machineName: String? { pod?.machine.nonEmpty }
    /// Why the Pod has the only complete copy of its log, if it has.
    var logError: String? { pod?.isDeleted == false ? logWait?.error : nil }

    /// Whether to restore what a cleanup reads from the Pod; a kill comes first.
    private var needsMarks: Bool {
        guard let pod, markTries < Self.markLimit, !isKilled || pod.hasEnded else { return false }
        return !pod.hasLabels || pod.keepFailed < (task.keepFailed ?? .zero)
    }

    /// The next request; reading an uncertain Pod comes first, then marking, stopping or starting.
    var call: Call {
        guard let pod else { return creation.isDue && !isKilled ? .create : .read }
        if isPodOutdated || needsConfirmation { return .read }
        if needsMarks { return .mark(pod) }
        if isKilled || startTimeoutReason != nil || isStuck { return callToStop(pod) }
        return pod.gate.map { .openGate(uid: pod.uid, index: $0) } ?? .read
    }

    /// Chooses between deletion and expiry, which sets the Pod's deadline to one second.
    private func callToStop(_ pod: PodState) -> Call {
        let hasNewGrace = grace != nil && !isGraceSent
        let isExpired = pod.deadline == .seconds(1) && pod.isAdmitted
        let isBeingStopped = pod.isDeleted || (isExpired && !isStuck)
        if !hasNewGrace, isBeingStopped { return .read }
        let deletion = Call.delete(uid: pod.uid, grace: hasNewGrace ? grace : nil)
        guard pod.isAdmitted, !isExpired, !isStuck else { return deletion }
        // Expiry keeps the Pod and its log, but only a deletion can carry a new grace period.
        let isWorthKeeping = pod.hasStarted || (!isKilled && pod.keepFailed > .zero)
        let prefersExpiry = !hasNewGrace && isWorthKeeping
        // A quota or a policy may forbid either way of stopping it, so they take turns.
        let usesExpiry = failedStops.isMultiple(of: 2) ? prefersExpiry : !prefersExpiry
        return usesExpiry ? .expire(uid: pod.uid) : deletion
    }

    /// Records that `request` is about to be sent, or returns `false` if it must wait.
    mutating func begin(_ request: Call, at now: MonotonicInstant) -> Bool {
        guard !request.canStartWork || startsHeldUntil <= now else { return false }
        pending = (request, now)
        return true
    }

    /// Holds back starts for a moment, and returns whether the node can leave the run now.
    ///
    /// The caller repeats this while a creation is unsettled: only this run can find out that its
    /// work never began, whereas the next one would have to call it lost.
    mutating func prepareToLeave(at now: MonotonicInstant) -> Bool {
        startsHeldUntil = now + Self.leaveInterval
        if mayBeUngated { return true }
        if let end = creation.doubtEnd { return end + Self.leaveInterval <= now }
        return pending?.call != .create && !needsMarks
    }

    /// Records that the watch's copy of the Pod was current at `time`.
    mutating func recordContact(at time: MonotonicInstant) { heardAt = max(heardAt, time) }

    /// Handles the watch's copy of the Pod in place of a request; `nil` if one is needed after all.
    mutating func handle(copy: PodState, at now: MonotonicInstant) -> [Action]? {
        guard call == .read || call == .create, !needsConfirmation, let version = copy.version,
            version >= (pod?.version ?? 0)
        else { return nil }
        return observe(copy, isCopy: true, at: now)
    }

    mutating func handle(
        _ response: PodResponse,
        to request: Call,
        at now: MonotonicInstant
    ) -> [Action] {
        let sentAt = pending.take()?.since ?? now
        if case .mark = request { markTries += 1 }
        needsConfirmation = false
        isPodOutdated = true
        switch (request, response) {
        case (_, .done(let document)):
            if case .delete(_, grace: _?) = request { isGraceSent = true }
            if request.isStop { mayBeStopped = true }
            heardAt = now
            let found = PodState(document)
            let actions = observe(found, isCopy: false, at: now)
            // If the same write is still the next call, it has had no effect and counts as failed.
            guard request != .read, call == request, found.ending == nil else { return actions }
            return actions + fail(request, "Kubernetes has not stored the change", at: now)
        case (.create, .exists):
            creation.recordConflict(at: now)
            return []
        case (.create, .refused(let why)): return end(.failed(Reasons.endings.podRefused(why)))
        case (.read, .missing) where pod == nil:
            heardAt = now
            creation.recordAbsence(askedAt: sentAt)
            if creation.isInDoubt {
                return reportWait(reportedWait ?? "Kubernetes may still be creating its Pod")
                    + [.pause(creation.limit(polls.next(), at: now))]
            }
            guard creation.isAllowed else { return end(.vanished) }
            guard isKilled || isStartOverdue(at: now) else { return [] }
            return end(notStartedEnding(reportedWait ?? "Pending"))
        case (_, .missing): return end(.vanished)
        case (_, .exists): return fail(request, "Kubernetes reports a conflict", at: now)
        case (_, .refused(let why)), (_, .deferred(let why)): return fail(request, why, at: now)
        case (_, .unanswered(let why)):
            if request == .create { creation.recordNoResponse(at: now) }
            if request.isStop { mayBeStopped = true }
            if case .openGate = request { mayBeUngated = true }
            return fail(request, why, at: now)
        }
    }

    /// Waits for the rest of the log of a Pod that has ended, since the log has the run's results.
    mutating func handle(log progress: LogProgress, at now: MonotonicInstant) -> [Action] {
        guard let ending = logWait?.ending else { return [] }
        guard case .stalled(let error, let isHeld) = progress else {
            logWait = PodLogWait(after: ending, at: now)
            return progress == .complete ? end(ending) : recover() + [.pause(.seconds(1))]
        }
        let why = "the Pod's log cannot be read: " + error
        failingSince = failingSince ?? now
        let status: ExitStatus? = if case .exit(let status) = ending { status } else { nil }
        // A kill should be confirmed soon, and a kubelet removes the log of a deleted Pod.
        let isPatient = !isKilled && pod?.isDeleted == false
        let decision = logWait?.stall(isHeld: isHeld, isPatient: isPatient, at: now)
        if decision == .giveUp {
            logWait?.error = error
            return [.note("the end of the Pod's log may be missing: " + error)]
                + end(status.map { .unread($0, error) } ?? ending)
        }
        var actions = failingFor(at: now) < PodLogWait.shortTimeout ? [] : reportWait(why)
        if decision == .reread { actions.append(.rereadLog) }
        return actions + reportIfBlocked(by: why, at: now) + [.pause(.seconds(1))]
    }

    /// Ends a run that never began, leaves the Pod to another node, or pauses before a retry.
    private mutating func fail(_ request: Call, _ why: String, at now: MonotonicInstant) -> [Action]
    {
        if request.isStop { failedStops += 1 }
        let isStartGivenUp = isKilled || isStartOverdue(at: now)
        if !mayHaveStarted, isStartGivenUp { return end(notStartedEnding(why)) }
        failingSince = failingSince ?? now
        // Hand a kill over only once, or nodes that share an account would pass it around forever.
        let killFailingFor = isKilled && !isAdopted ? failingFor(at: now) : .zero
        // Only this run may create the Pod, so it keeps trying for as long as the job allows.
        let keepsCreating = creation.isAllowed && !isStartOverdue(at: now)
        let isFailingLong = failingFor(at: now) >= Self.reportDelay
        let shouldHandOver = max(heardAt.duration(to: now), killFailingFor) >= Self.silenceLimit
        if mayHaveStarted, !keepsCreating, isFailingLong, shouldHandOver { return [.leave(why)] }
        // A wait for room in a quota is ordinary, and `start_within` ends it.
        let report = creation.isDue ? [] : reportIfBlocked(by: why, at: now)
        return reportWait(why) + report + [.pause(creation.limit(retries.next(), at: now))]
    }

    /// Records the Pod's state, follows its log, and then handles its end or checks its deadlines.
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
        creation.recordPod()
        mayBeUngated = mayBeUngated || found.gate == nil
        if let container = found.logContainer, !isFollowed {
            isFollowed = true
            if seenAt.duration(to: now) >= Self.rotationInterval {
                actions.append(.note(Self.lateLogNote))
            }
            actions.append(.follow(container, image: found.image))
        }
        seenAt = now
        if found.hasStarted || found.isPreparing {
            waitingSince = now
            if !mayBeStopped { startTimeoutReason = nil }
        }
        if needsMarks { return actions }
        if let ending = ending(of: found) {
            guard isFollowed, ending != .vanished else { return actions + end(ending) }
            logWait = PodLogWait(after: ending, at: now)
            return actions + recover()
        }
        return actions + checkDeadlines(of: found, isCopy: isCopy, at: now)
    }

    private mutating func checkDeadlines(
        of found: PodState,
        isCopy: Bool,
        at now: MonotonicInstant
    ) -> [Action] {
        let isStartLate = isStartOverdue(at: now) && startTimeoutReason == nil && !isKilled
        let isEndLate = !isStuck && kubelet.isMissed(by: found, at: now)
        // A copy may be stale, so a read must confirm the delay, unless requests have long failed.
        if isStartLate || isEndLate, isCopy, failingFor(at: now) < Self.copyLifetime {
            needsConfirmation = true
            return []
        }
        var actions: [Action] = []
        if isEndLate {
            isStuck = true
            let isStopped = found.isDeleted || isKilled || startTimeoutReason != nil
            if !isStopped { missedDeadline = found.deadline ?? kubelet.timeout }
            actions.append(.stuck(on: found.machine))
        }
        // A node's cleanup removes the finalizer once a second kill has closed the run.
        hadFinalizer = hadFinalizer || found.finalizer != nil
        let isSwept = isKilled && found.isDeleted && hadFinalizer && found.finalizer == nil
        if isStuck, found.isForced || isSwept { return actions + end(.vanished) }
        // The failure is over if no write is needed, and there has been news since it began.
        if call == .read, failingSince.isNil(orAtMost: heardAt) { actions += recover() }
        if failingSince == nil, found.gate == nil { actions += reportWait(waitText(of: found)) }
        if isStartLate {
            startTimeoutReason = reportedWait ?? found.wait
            // Stopping the Pod changes the states of its containers, and may remove their logs.
            // Collecting them takes time, in which the Pod may start.
            needsConfirmation = true
            return actions + [.recordEvidence(found)]
        }
        return actions + (call == .read ? [.pause(isCopy ? .seconds(1) : polls.next())] : [])
    }

    /// How `pod` has ended, given the deadlines for which Rota has stopped it.
    private func ending(of pod: PodState) -> RunMachine.Ending? {
        guard let ending = pod.ending else { return nil }
        if let startTimeoutReason {
            if !pod.hasStarted { return notStartedEnding(startTimeoutReason) }
            if case .overdue(let exit?, _) = ending {
                let why = "it started while it was being stopped for exceeding start_within"
                return .limited(exit, Reasons.endings.podFailed(why))
            }
        }
        guard let missedDeadline else { return ending }
        if case .limited(let exit, _) = ending { return .overdue(exit, missedDeadline) }
        if case .disrupted(let exit, _) = ending { return .overdue(exit, missedDeadline) }
        return ending
    }

    private func waitText(of pod: PodState) -> String? {
        guard isStuck else {
            guard pod.hasStarted || pod.isPreparing else { return pod.wait }
            return isKilled ? "the kill is not confirmed until the container has exited" : nil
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
            \(pod.namespace) --force, or kill the run twice, 30 seconds apart
            """
    }

    private mutating func end(_ ending: RunMachine.Ending) -> [Action] {
        var actions = reportWait(nil) + recover() + (isStuck ? [.stuck(on: nil)] : [])
        let codes = (task.successCodes.isEmpty ? [0] : task.successCodes) + task.skipCodes
        let isSuccess = codes.contains { ending == .exit(.code(Int32(clamping: $0))) }
        let hasFailed = !isSuccess && !isKilled
        if let pod, hasFailed, startTimeoutReason == nil {
            actions.append(.recordEvidence(pod))
        }
        if let pod, !pod.hasLabels {
            actions.append(.release(pod))
        } else if hasFailed || logError != nil,
            let note = pod?.retentionNote(isLogUnread: logError != nil)
        {
            actions.append(.note(note))
        }
        return actions + [.end(ending)]
    }

    private func isStartOverdue(at now: MonotonicInstant) -> Bool {
        waitingSince.duration(to: now) >= task.startWithin
    }

    private func failingFor(at now: MonotonicInstant) -> Duration {
        (failingSince ?? now).duration(to: now)
    }

    private func notStartedEnding(_ why: String) -> RunMachine.Ending {
        .failed(Reasons.endings.podNotStarted(task.startWithin, why))
    }

    private mutating func reportWait(_ text: String?) -> [Action] {
        exchange(&reportedWait, with: text) == text ? [] : [.wait(text)]
    }

    private mutating func reportIfBlocked(by why: String, at now: MonotonicInstant) -> [Action] {
        guard failingFor(at: now) >= Self.reportDelay, !isBlocked else { return [] }
        isBlocked = true
        return [.blocked(by: why)]
    }

    /// Records that no necessary request is failing any more.
    private mutating func recover() -> [Action] {
        failingSince = nil
        retries.reset()
        return exchange(&isBlocked, with: false) ? [.blocked(by: nil)] : []
    }
}
