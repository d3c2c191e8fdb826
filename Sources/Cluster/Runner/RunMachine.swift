internal import Platform
package import Vocabulary

/// Decides when a run's task is started and signalled, and which outcome is reported.
///
/// Timeout, kill, lost session and shutdown all end a run the same way: TERM to every process, a
/// grace period, then KILL. The report comes only when every process is gone, so a reported kill
/// can be relied on. All waiting is bounded. Otherwise a run ends with its main process: leftover
/// processes may print briefly and are then ended, unless the job waits for or leaves them.
package struct RunMachine: Equatable, Sendable {
    static let forever = Duration.seconds(100 * 365 * 86_400)

    private enum Phase: Equatable {
        case idle
        case starting
        case running
        /// The task has ended or is being ended; the current step lasts until its deadline.
        case closing(Step, until: MonotonicInstant)
        case finished
    }

    private enum Step: Equatable {
        /// The main process exited by itself, but others remain in its session or hold its pipe.
        case lingering
        case terminating
        case killing
        /// The run's processes are gone, but one outside the session still holds the pipe.
        case flushing
    }

    /// Why Rota ends the run; `sessionLost` means that other nodes may take this one for dead.
    enum Stop: Equatable {
        case timeout(Duration)
        case killed(by: String)
        case sessionLost
        case shutdown
        case runnerEnded
    }

    let rules: Rules
    private var phase = Phase.idle
    /// The first reason to stop the run; set only if the main process was still running.
    private(set) var stop: Stop?
    /// Why the wait for leftover processes was ended; it becomes `stop` if any are then found.
    private var leftoverStop: Stop?
    /// Whether a kill or a timeout has occurred, even if another cause came first.
    private(set) var isKilledOrTimedOut = false
    /// How long the task was given between TERM and KILL.
    private(set) var givenGrace: Duration?
    /// The grace of a stop that came while the task was being started.
    private var pendingGrace: Duration?
    private var timeoutAt: MonotonicInstant?
    private var shutdownAt: MonotonicInstant?
    private var nextPoll: MonotonicInstant?
    private(set) var ending: Ending?
    /// Whether the run's Pod may have started, as ``PodMachine`` reports before each event.
    package var mayPodHaveStarted = false
    /// Whether the task is known to have exited, although its ending has not been read yet.
    var hasTaskExited = false
    /// Why the Pod's log was not read; the run's reason says so, which makes a cleanup keep it.
    var podLogError: String?
    /// The Kubernetes Node on which the Pod was last seen.
    var podMachineName: String?
    /// What the task's start was still waiting for when it was stopped.
    var startObstacle: Reason?
    /// Whether the run finished without a Pod that another node could take over, because the Pod
    /// was never allowed to start, was evicted or has vanished.
    package private(set) var hasNoPod = false
    /// Whether all of the run's processes have exited.
    private var isTreeGone = false
    private var isOutputClosed = false
    private(set) var ignoredTerm = false
    private(set) var survivedKill = false
    private(set) var leftoverNote: Reason?

    /// The searches in standard output and standard error, if the rules have one.
    private(set) var outputSearch: LineSearch?
    private(set) var errorSearch: LineSearch?

    package init(_ rules: Rules) {
        self.rules = rules
        (outputSearch, errorSearch) = (rules.failureSearch, rules.failureSearch)
    }

    /// Searches what the task has printed for the pattern that fails it.
    mutating func search(_ bytes: [UInt8], isError: Bool) {
        if isError { errorSearch?.read(bytes) } else { outputSearch?.read(bytes) }
    }

    package var isFinished: Bool { phase == .finished }

    /// Whether the run fails although its work has succeeded, so that a retry would repeat it.
    var forbidsRetry: Bool {
        guard case .unread(.code(let code), _) = ending else { return false }
        return rules.verdict(forExitCode: code).0 == .succeeded
    }

    /// Why Rota is ending the run, and the grace period that it allows.
    var cancellation: (reason: String, grace: Duration)? {
        stop.map { (reason(for: $0).text, givenGrace ?? rules.grace) }
    }

    package mutating func handle(_ event: Event, at now: MonotonicInstant) -> [Action] {
        guard phase != .finished else { return [] }
        if let actions = leave(at: event) { return actions }
        switch event {
        case .granted:
            guard phase == .idle else { return [] }
            phase = .starting
            return [.start]
        case .started:
            return started(at: now)
        case .inherited:
            guard phase == .idle else { return [] }
            phase = .running
            return end(.runnerEnded, grace: rules.grace, at: now)
        case .startFailed(let why):
            guard phase != .idle, ending == nil else { return [] }
            ending = .failed(why)
            return [.note(why)] + finish()
        case .declined(let why):
            guard phase != .idle, ending == nil else { return [] }
            return isKilledOrTimedOut ? finish() : giveBack(because: why)
        case .startCancelled:
            return stop.map { handle(.declined(reason(for: $0)), at: now) } ?? []
        case .ended(let ending):
            return ended(ending, at: now)
        case .outputClosed:
            isOutputClosed = true
            return finishIfDone(at: now)
        case .treeGone:
            // If the main process has not exited, this responds to an outdated check.
            guard ending != nil else { return [] }
            isTreeGone = true
            return finishIfDone(at: now)
        case .treeAlive, .handOver:
            return []
        case .leftovers(let names):
            return recordLeftovers(names)
        case .kill(let author, let grace):
            return end(.killed(by: author), grace: grace ?? rules.grace, at: now)
        case .sessionLost(let most):
            return end(.sessionLost, grace: min(most ?? rules.grace, rules.grace), at: now)
        case .shutdown(let grace):
            return shutDown(grace: grace, at: now)
        case .deadlineReached:
            return deadlineReached(at: now)
        }
    }

    /// Finishes a run whose task has not begun, so that any node can start it.
    private mutating func giveBack(because why: Reason) -> [Action] {
        phase = .finished
        return [.note(why.text), .finish(.returned, nil, RunEnding(why))]
    }

    /// Leaves a Kubernetes Pod running for another node, on an event that would end any other task.
    private mutating func leave(at event: Event) -> [Action]? {
        guard rules.outlivesNode else { return nil }
        let cause: Reason
        switch event {
        case .sessionLost: cause = reason(for: .sessionLost)
        case .shutdown: cause = reason(for: .shutdown)
        case .handOver:
            cause = .relaying("its node is drained, or is no longer allowed to watch it")
        case .declined(let why): cause = why
        case .ended(.unreachable(let why)): cause = .relaying(why)
        case .startFailed(let why) where rules.isAdopted: cause = .relaying(why)
        case .granted, .started, .startCancelled, .inherited, .startFailed, .ended, .outputClosed,
            .treeGone,
            .treeAlive, .leftovers, .kill, .deadlineReached:
            return nil
        }
        phase = .finished
        hasNoPod = !rules.isAdopted && !mayPodHaveStarted
        let whole =
            hasNoPod
            ? Reasons.endings.nodeLeftBeforePod().adding(note: cause)
            : cause.adding(note: Reasons.endings.podUnwatched())
        return [.note(whole.text), .finish(.returned, nil, RunEnding(whole))]
    }

    private mutating func started(at now: MonotonicInstant) -> [Action] {
        guard phase == .starting else { return [] }
        phase = .running
        if stop != nil { return terminate(grace: pendingGrace ?? rules.grace, at: now) }
        timeoutAt = rules.timeout.map { now + $0 }
        return timeoutAt.map { [.wake(at: $0)] } ?? []
    }

    private mutating func ended(_ ending: Ending, at now: MonotonicInstant) -> [Action] {
        guard self.ending == nil, phase != .idle else { return [] }
        self.ending = ending
        if rules.isRemote || rules.outlivesNode { return finish() }  // It has no local processes.
        if case .closing = phase { return [.checkTree] + poll(at: now) }
        let until = lingeringEnd(from: now)
        phase = .closing(.lingering, until: until)
        return [.checkTree, .wake(at: until)] + poll(at: now)
    }

    /// The time until which leftover processes may continue as part of the run.
    private func lingeringEnd(from now: MonotonicInstant) -> MonotonicInstant {
        guard rules.leftovers == .wait else { return now + rules.lingering }
        return [timeoutAt, shutdownAt].compactMap(\.self).min() ?? now + Self.forever
    }

    private mutating func shutDown(grace: Duration, at now: MonotonicInstant) -> [Action] {
        // `grace` is how long the task may go on; only then comes TERM, with `rules.grace`.
        guard grace > .zero, phase != .idle else {
            return end(.shutdown, grace: rules.grace, at: now)
        }
        let due = now + grace
        shutdownAt = shutdownAt.map { min($0, due) } ?? due
        if case .closing(.lingering, let until) = phase, due < until {
            phase = .closing(.lingering, until: due)
        }
        return [.wake(at: due)]
    }

    /// Ends the run because of `cause`; a second cause can only shorten what is left of the grace.
    private mutating func end(
        _ cause: Stop,
        grace: Duration,
        at now: MonotonicInstant
    ) -> [Action] {
        if ending == nil, !hasTaskExited, stop == nil { stop = cause }
        if state(for: cause) != .lost { isKilledOrTimedOut = true }  // Other causes count as lost.
        switch phase {
        case .idle where !isKilledOrTimedOut:
            return giveBack(because: reason(for: cause))
        case .idle:
            return [.note(reason(for: cause).text)] + finish()
        case .starting:
            pendingGrace = min(pendingGrace ?? grace, grace)
            return []
        case .running:
            return terminate(grace: grace, at: now)
        case .closing(.lingering, _):
            return endLeftovers(because: cause, grace: grace, at: now)
        case .closing(.terminating, let until):
            let sooner = now + grace
            givenGrace = min(givenGrace ?? grace, grace)
            guard sooner < until else { return [] }
            phase = .closing(.terminating, until: sooner)
            return grace > .zero ? [.wake(at: sooner)] : kill(at: now)
        case .closing(.killing, _), .closing(.flushing, _), .finished:
            return []
        }
    }

    /// Ends what the command left behind; that changes the outcome only if the job waits for it.
    private mutating func endLeftovers(
        because cause: Stop,
        grace: Duration,
        at now: MonotonicInstant
    ) -> [Action] {
        if rules.leftovers == .wait { leftoverStop = cause }
        return [.nameLeftovers] + terminate(grace: grace, at: now)
    }

    private mutating func terminate(grace: Duration, at now: MonotonicInstant) -> [Action] {
        let note = stop.map { [Action.note(reason(for: $0).text)] } ?? []
        if stop != nil { givenGrace = grace }
        guard grace > .zero else { return note + kill(at: now) }
        let until = now + grace
        phase = .closing(.terminating, until: until)
        return note + [.end(.terminate), .wake(at: until)]
    }

    private mutating func kill(at now: MonotonicInstant) -> [Action] {
        let until = now + rules.killTimeout
        phase = .closing(.killing, until: until)
        return [.end(.kill), .wake(at: until)] + poll(at: now)
    }

    /// Schedules the next check of the run's processes.
    private mutating func poll(at now: MonotonicInstant) -> [Action] {
        let next = now + rules.poll
        nextPoll = next
        return [.wake(at: next)]
    }

    private mutating func deadlineReached(at now: MonotonicInstant) -> [Action] {
        switch phase {
        case .idle, .starting, .finished:
            return []
        case .running:
            if let cause = expiredTimeout(at: now) {
                return end(cause, grace: rules.grace, at: now)
            }
            guard let shutdownAt, now >= shutdownAt else { return [] }
            return end(.shutdown, grace: rules.grace, at: now)
        case .closing(let step, let until):
            guard now < until else { return finishStep(step, at: now) }
            guard let nextPoll, now >= nextPoll, !isTreeGone else { return [] }
            // A process that was being forked during the last KILL is caught by the next one.
            let again: [Action] = step == .killing ? [.end(.kill)] : []
            return again + (ending == nil ? [] : [.checkTree]) + poll(at: now)
        }
    }

    private func expiredTimeout(at now: MonotonicInstant) -> Stop? {
        guard let timeout = rules.timeout, let timeoutAt, now >= timeoutAt else { return nil }
        return .timeout(timeout)
    }

    /// Escalates to the next step, or finishes the run, when the deadline of `step` has passed.
    private mutating func finishStep(_ step: Step, at now: MonotonicInstant) -> [Action] {
        switch step {
        case .lingering where rules.leftovers == .leave:
            return [.leave] + finish()
        case .lingering where !isTreeGone:
            // The cause matters only if the job waits for leftovers, until a timeout or shutdown.
            let cause = expiredTimeout(at: now) ?? .shutdown
            return endLeftovers(because: cause, grace: rules.leftoverGrace, at: now)
        case .lingering, .flushing:
            let note = """
                a process outside the run still holds the output open; further output is not logged
                """
            return [.closeOutput, .note(note)] + finish()
        case .terminating where rules.outlivesNode:
            let note = """
                the kill is not confirmed yet; the run stays open until Kubernetes reports that it \
                ended
                """
            return [.note(note)] + kill(at: now)
        case .terminating where rules.isRemote:
            return [.note("the cancelled handler has not stopped yet; the run stays open")]
                + kill(at: now)
        case .terminating where rules.isContainer && ending != nil:
            return kill(at: now)
        case .terminating:
            ignoredTerm = ending == nil
            let note = "still running after the grace period; sending KILL"
            return [.note(note)] + kill(at: now)
        case .killing:
            survivedKill = true
            return [.closeOutput, .note(Reasons.endings.survivedKill().text)] + finish()
        }
    }

    /// Names the leftover processes that are being ended, in the log and in the run's report.
    private mutating func recordLeftovers(_ names: [String]) -> [Action] {
        guard !names.isEmpty else { return [] }
        let some = Set(names).sorted().prefix(8).joined(separator: ", ")
        let note =
            names.count == 1
            ? Reasons.endings.leftoverEnded(some)
            : Reasons.endings.leftoversEnded(names.count, some)
        leftoverNote = note
        stop = stop ?? leftoverStop
        return [.note("the task is over; \(note)")]
    }

    /// Finishes once the task, its processes and its output are all over.
    private mutating func finishIfDone(at now: MonotonicInstant) -> [Action] {
        guard ending != nil, isTreeGone else { return [] }
        if isOutputClosed { return finish() }
        switch phase {
        case .closing(.terminating, _), .closing(.killing, _):
            let until = now + rules.flushing
            phase = .closing(.flushing, until: until)
            return [.wake(at: until)]
        case .closing(.lingering, _), .closing(.flushing, _), .idle, .starting, .running, .finished:
            return []
        }
    }

    private mutating func finish() -> [Action] {
        phase = .finished
        hasNoPod = ending == .vanished
        if case .disrupted = ending { hasNoPod = true }
        // Masters of earlier releases look for this line in the log of a lost run.
        let logLines = remoteUnconfirmedEnd?.note.map { [Action.note($0.text)] } ?? []
        let (state, why) = outcome
        return logLines + [.finish(state, status, why)]
    }
}
