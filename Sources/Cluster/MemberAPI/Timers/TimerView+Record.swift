// Converts a stored timer to its API form.

internal import API
internal import Documents
internal import LockLease
internal import Vocabulary

extension TimerView {
    /// Creates the view for a list, which has only the size of a large payload.
    init(listing timer: TimerRecord, of job: String, at now: Instant) {
        let size = timer.plan.data.payload.utf8.count
        let isOmitted = size > TimerData.byteLimit
        self.init(
            isOmitted ? modified(timer) { $0.plan.data.payload = "" } : timer,
            of: job,
            at: now
        )
        if isOmitted { omittedPayloadBytes = size }
    }

    /// Creates the view; `wait` is what blocks the timer on all nodes, now or when it is due.
    init(_ timer: TimerRecord, of job: String, at now: Instant, wait: Reason? = nil) {
        self.init()
        self.job = job
        key = timer.id.key.text
        state = OpenEnum(timer.state)
        due = timer.plan.due
        at = timer.at
        latest = timer.plan.latest
        nextDue = timer.next?.due
        let text = timer.plan.data.payload
        payload = text.isEmpty ? nil : JSON.portable(text) ?? .string(text)
        // The original text is included only if encoding `payload` would not reproduce it.
        if let payload, !JSON.bytes(payload).elementsEqual(text.utf8) { payloadText = text }
        parameters = timer.plan.data.parameters
        group = timer.group?.text
        attempts = timer.started
        run = timer.run?.run
        reason = timer.failure?.label
        mayHaveRun = timer.mayHaveCompleted
        results = timer.run?.results ?? [:]
        hasIncompleteResults = timer.run?.hasIncompleteResults == true
        reasons = timer.reasons(at: now, wait: wait)
        verdict = reasons.map(\.text).joined(separator: "; ")
    }
}

extension TimerRecord {
    /// This timer as what the rest of its group waits for; `wait` is what blocks all of the job.
    func obstacleInGroup(at now: Instant, wait: Reason?) -> Reason {
        let own = reasons(at: now, wait: state == .waiting && at <= now ? wait : nil)
        return Reasons.timers.timerBehind(id.key.text, group?.text ?? "", own)
    }

    /// The sentences that explain the timer's last attempt and its current state.
    fileprivate func reasons(at now: Instant, wait: Reason?) -> [Reason] {
        let messages = Reasons.timers
        var past = refusal.map { [$0.explanation] } ?? []
        if let run, run.state.isOpen {
            past.append(messages.timerRunning(run.number, run.node))
        } else if let run {
            let why = run.ending.text.isEmpty ? nil : run.ending.text
            past.append(messages.timerAttemptEnded(run.number, run.state.rawValue, why))
        }
        if let chainTime { past.append(messages.timerStartedChain(chainTime)) }
        if mayHaveRun, state != .done { past.append(messages.timerInDoubt()) }
        if waitsForOwnBuild {
            past.append(messages.timerNeedsOwnBuild(plan.build))
        }
        let rest: [Reason?] =
            switch state {
            case .waiting where at <= now: [messages.timerDue(at, wait)]
            case .waiting where started > 0: [messages.timerAwaitsRetry(at, started + 1, wait)]
            case .waiting: [messages.timerWaits(at, wait)]
            case .running:
                [
                    isStopped ? messages.timerStopped() : nil,
                    next.map { messages.timerFollowed($0.due) },
                ]
            case .cancelled where hasStarted: [run?.kill == nil ? messages.timerStopped() : nil]
            case .cancelled:
                [isPlaceholder ? messages.timerCancelledEarly(at) : messages.timerCancelled(at)]
            case .expired: [messages.timerExpired()]
            case .done, .failed: []
            }
        return past + rest.compactMap(\.self)
    }
}

extension RefusedHookDelivery {
    /// Why the timer that was stored for this refused webhook request does not start.
    var explanation: Reason {
        successor.map { Reasons.timers.deliveryMoved($0.text) }
            ?? Reasons.timers.deliveryRefused(reason)
    }
}

extension TimerChangeView {
    init(_ answer: TimerResponse, key: String) {
        self.init()
        self.key = key
        let outcome: Result =
            switch answer.result {
            case .created: .created
            case .replaced: .replaced
            case .kept: .kept
            case .cancelled: .cancelled
            case .started: .started
            case .retried: .retried
            case .nothingToRetry: .nothingToRetry
            case .moved: .moved
            case .wrongState: .wrongState
            case .overQuota: .overQuota
            case .refused: .refused
            }
        result = OpenEnum(outcome)
        guard let timer = answer.timer else { return }
        state = OpenEnum(timer.state)
        isUnknown = timer.isPlaceholder
        isRepeated = answer.isRepeated
        due = isUnknown ? nil : (timer.next ?? timer.plan).due
        if answer.result == .moved, timer.state == .waiting { due = timer.at }
        run = timer.hasStarted ? timer.run?.run : nil
        // The cancel is a repeat and the timer has been set again since, so name the earlier run.
        if answer.result == .started, !timer.hasStarted { run = timer.attempts.last?.run }
    }
}
