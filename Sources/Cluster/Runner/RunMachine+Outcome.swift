// What the runner reports of a run, from how its task ended and whether Rota stopped it.

internal import Vocabulary

extension RunMachine {
    /// The run's final state and the reason for it, with all notes.
    var outcome: (RunState, RunEnding) {
        let (state, reason) = verdict
        let isLostInApp = state == .lost && rules.isRemote
        let hasHandlerObeyed = stop != nil && hasHandlerStopped
        let unconfirmed = unconfirmedEnd(isLostInApp: isLostInApp)
        let isConfirmedLoss = state == .lost && unconfirmed == nil
        let unread = podLogError.map {
            Reasons.endings.podLogUnread(status?.description ?? "an error", $0)
        }
        let notes: [Reason?] = [
            startObstacle,
            unread == reason ? nil : unread,  // Omit the note if it is already the reason.
            ending == .vanished ? podMachineName.map { Reasons.endings.podMachine($0) } : nil,
            state == .lost && !isKilledOrTimedOut ? rules.lossAdvice : nil,
            remoteUnconfirmedEnd?.note,
            isLostInApp && hasHandlerObeyed ? Reasons.endings.handlerStopped() : nil,
            isConfirmedLoss && isCutShortByOutage ? Reasons.endings.stoppedByRota() : nil,
            isConfirmedLoss && rules.isRequest ? Reasons.endings.requestUnanswered() : nil,
            leftoverNote,
            survivedKill ? Reasons.endings.survivedKill() : nil,
        ]
        let whole = notes.reduce(RunEnding(reason)) { $0.adding(note: $1) }.reason
        return (state, RunEnding(whole, unconfirmedEnd: unconfirmed))
    }

    /// Why the work may still be running, here or on another machine, if it may.
    private func unconfirmedEnd(isLostInApp: Bool) -> UnconfirmedEnd? {
        if survivedKill { return .survivedKill }
        if let remoteUnconfirmedEnd { return remoteUnconfirmedEnd }
        return isLostInApp && !hasHandlerStopped ? .handlerSilent : nil
    }

    /// Whether the work was stopped before its end, for lack of contact with the store or the node.
    private var isCutShortByOutage: Bool {
        // A worker cancels its handler by itself when the node does not renew its lease.
        if case .cancelled = ending, stop == nil { return true }
        guard stop == .sessionLost, !isKilledOrTimedOut, !rules.isRequest else { return false }
        // A process that exits with success after TERM may have obeyed it, or done all its work.
        guard case .exit(.code(let code)) = ending, leftoverNote == nil else { return true }
        return rules.verdict(forExitCode: code).0 != .succeeded
    }

    /// Whether the task's own ending counts, although Rota has tried to stop it because of `stop`.
    private func hasEndedByItself(despite stop: Stop) -> Bool {
        let isLoss = state(for: stop) == .lost  // This stop is neither a timeout nor a kill.
        switch ending {
        case .reported(.returned, _): return isLoss
        // A failure that the cancellation may have caused arrives as `cancelled`.
        case .reported(let state, _): return state != .lost && isLoss && !isKilledOrTimedOut
        // A server's response, or a statement's success, cannot be the effect of a cancellation.
        case .exit(.httpStatus), .judged(.httpStatus?, _), .judged(_, failure: nil), .noRows:
            if case .timeout = stop { return !rules.isRemote }
            return isLoss && !isKilledOrTimedOut
        case .exit, .judged, .limited, .failed, .cancelled, .abandoned, .overdue, .disrupted,
            .unread, .vanished, .unreachable, nil:
            return false
        }
    }

    var status: ExitStatus? {
        switch ending {
        case .exit(let status), .limited(let status, _), .unread(let status, _): status
        case .judged(let status, _), .overdue(let status, _), .disrupted(let status, _): status
        case .failed, .noRows, .reported, .cancelled, .abandoned, .vanished, .unreachable, nil: nil
        }
    }

    /// Why the work may still be running on another machine, if it may.
    var remoteUnconfirmedEnd: UnconfirmedEnd? {
        switch ending {
        case .reported(let state, _): state == .lost ? .handlerSilent : nil
        case .abandoned, .vanished, .unreachable: .serverSilent
        case .exit, .limited, .failed, .judged, .noRows, .cancelled, .overdue, .disrupted, .unread,
            nil:
            nil
        }
    }

    /// Whether the application has confirmed that its handler ended, with any outcome.
    private var hasHandlerStopped: Bool {
        switch ending {
        case .cancelled, .judged: true
        case .reported(let state, _): state != .lost
        case .exit, .limited, .failed, .noRows, .abandoned, .overdue, .vanished, .unreachable,
            .disrupted, .unread, nil:
            false
        }
    }

    /// The first that applies of: a stop, a skip status, a match in the output, and the ending.
    private var verdict: (RunState, Reason?) {
        if let stop, !hasEndedByItself(despite: stop) {
            if case .timeout = stop, let fallback = rules.approvalFallback {
                let (state, message) = fallback.verdict
                return (state, .relaying(message))
            }
            guard ignoredTerm else { return (state(for: stop), reason(for: stop)) }
            let note = Reasons.endings.termIgnored(givenGrace ?? rules.grace)
            return (state(for: stop), reason(for: stop).adding(note: note))
        }
        if let status, rules.skips.contains(status), !hasNoPod {
            return (.skipped, Reasons.endings.nothingToDo(status.description))
        }
        if case .exit(.code(let code)) = ending, rules.verdict(forExitCode: code).0 == .succeeded,
            let line = errorSearch?.matchingLine ?? outputSearch?.matchingLine
        {
            let stream = errorSearch?.matchingLine == nil ? "stdout" : "stderr"
            return (.failed, Reasons.endings.outputMatched(line, stream))
        }
        return switch ending {
        case .noRows: (.skipped, Reasons.endings.noRows())
        case .exit(.code(let code)): rules.verdict(forExitCode: code)
        case .exit(.signal(let number)): (.failed, .relaying(rules.description(forSignal: number)))
        case .exit(.httpStatus(let number)): verdict(forHTTPStatus: number)
        case .reported(let state, let why): (state, why)
        case .overdue(_, let limit): (.timedOut, reason(for: .timeout(limit)))
        case .vanished: (.lost, Reasons.endings.podGone())
        case .disrupted(_, let why): (.lost, why)
        case .unread(let status, let why):
            (.failed, Reasons.endings.podLogUnread(status.description, why))
        case .cancelled(let why): (.lost, why)
        case .unreachable(let why): (.lost, .relaying(why))
        case .limited(_, let why), .failed(let why): (.failed, why)
        case .abandoned(let why): (.failed, .relaying(why))
        case .judged(_, failure: let why):
            (why == nil ? .succeeded : .failed, why.map(Reason.relaying))
        case nil: (.failed, Reasons.endings.neverStarted())
        }
    }

    func state(for stop: Stop) -> RunState {
        switch stop {
        case .timeout: .timedOut
        case .killed: .killed
        case .sessionLost, .shutdown, .runnerEnded: .lost
        }
    }

    func reason(for stop: Stop) -> Reason {
        switch stop {
        case .timeout(let limit): Reasons.endings.timedOut(limit)
        // A decision on an approval ends its wait in the same way as a kill.
        case .killed(let author) where rules.approvalFallback != nil:
            Reasons.endings.waitEnded(author)
        case .killed(let author): Reasons.endings.killed(author)
        case .sessionLost: Reasons.endings.sessionLost()
        case .shutdown: Reasons.endings.nodeStopped()
        case .runnerEnded: Reasons.endings.runnerEnded()
        }
    }

    private func verdict(forHTTPStatus number: Int) -> (RunState, Reason?) {
        let expected = rules.expectedStatus
        let ranges = expected.isEmpty ? [200...299] : expected
        guard !ranges.contains(where: { $0.contains(number) }) else { return (.succeeded, nil) }
        let wanted = ranges.map {
            $0.count == 1 ? "\($0.lowerBound)" : "\($0.lowerBound) to \($0.upperBound)"
        }.joined(separator: ", ")
        return (.failed, .relaying("HTTP \(number); expected \(wanted)"))
    }
}
