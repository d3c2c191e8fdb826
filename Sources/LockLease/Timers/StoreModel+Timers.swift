// How the store applies requests (orders) to timers.
//
// A delivery is a webhook request stored as a timer. One that its job refused is kept as a failed
// timer, so that it can be evaluated again.

package import Vocabulary

/// The extra data that a back end loads when a node claims timers.
package struct TimerFacts {
    /// A store counter from which fencing tokens and sequence numbers are derived.
    package var number: Int64?
    /// The due times and key hashes of each job's waiting timers that were not loaded for a claim.
    ///
    /// They only serve to tell the node when to claim again, so the earliest ones are enough.
    package var ahead: [UID: [TimerPosition]] = [:]
    /// The running count and first waiting timers of each group that has its turn.
    package var fronts: [TimerID: GroupFront] = [:]
    /// The jobs for which loading ended at the size limit, so that more timers may be due.
    package var cutJobs: Set<UID> = []
}

/// When an operator last accepted a store that had lost recent writes, which began a new epoch.
package struct HistoryAcceptance: StoreEncodable {
    package static let key = "local/accepted"

    var epoch: UInt32 = 0
    package private(set) var at = Instant.startOfTime

    package init(ofEpoch epoch: UInt32, at now: Instant) {
        self.epoch = epoch
        at = now
    }

    package init(_ bytes: [UInt8]?) {
        var reader = ByteReader(bytes ?? [])
        guard let number = ifValid({ try reader.unsigned() }),
            let time = ifValid({ try reader.instant() })
        else { return }
        epoch = UInt32(clamping: number)
        at = time
    }

    package func write(to writer: inout ByteWriter) {
        writer.put(UInt64(epoch))
        writer.put(at)
    }
}

extension StoreModel {
    /// How many sequence numbers each call has for its changes.
    private static let sequencesPerCall: Int64 = 1_024

    /// Carries out `order`; see ``LeaseStore/timers(_:posting:)``.
    package mutating func execute(
        _ order: TimerOrder,
        at now: Instant
    ) throws(StoreError) -> TimerOutcome {
        self.now = now
        let job = liveJob(order.job)
        let acceptance = HistoryAcceptance(ledger[HistoryAcceptance.key])
        var call = TimerCall(acceptance: acceptance, outcome: TimerOutcome(at: now))
        switch order.action {
        case .change(let changes, let revision, let capacity):
            guard let job else { return TimerOutcome(.gone, at: now) }
            guard job.revision == revision else { return TimerOutcome(.stale, at: now) }
            for change in changes { apply(change, of: job.uid, capacity: capacity, &call) }
        case .claim(let claim):
            guard let view = sessions[claim.session]?.view, view.isLive else { throw .sessionLost }
            guard let job else { return TimerOutcome(.gone, at: now) }
            guard job.revision == claim.revision else { return TimerOutcome(.stale, at: now) }
            guard job.policy.isEnabled else { return TimerOutcome(.paused, at: now) }
            self.claim(claim, of: job, on: view.node.name, &call)
        case .finish(let ends):
            call.outcome.spans.reserveCapacity(ends.count)
            for end in ends { finish(end, of: order.job, under: job?.policy, &call) }
        case .kill(let key, let kill, let cancels):
            var timer = timer(TimerID(key, of: order.job), call)
            timer?.kill(kill, cancelling: cancels)
            if let timer { save(timer, &call) }
        case .purge(let state, let through, let limit):
            // A live job's timers must be settled; those of a deleted job need only not be running.
            let mayPurge = job == nil ? state != .running : state.isSettled
            guard mayPurge else { break }
            let old = timers(of: order.job, state).prefix(limit).filter { $0.at <= through }
            for timer in old { set(nil, as: timer.id) }
            call.outcome.removed = old.count
        case .restore(let saved):
            guard job != nil else { return TimerOutcome(.gone, at: now) }
            for timer in saved where timers[timer.id] == nil { restore(timer, &call) }
        }
        // Clear the flag, so that nodes check pending starts only for freed slots or new chains.
        isInFlow = false
        if call.outcome.hasChanged || call.outcome.removed > 0 {
            countWrite(pendingStarts: call.freesPool || call.outcome.hasStartedChains)
        }
        return call.outcome
    }

    /// A number that is higher than that of every call which ended before this one began.
    func number(of call: TimerCall) -> Int64 {
        StoreHistory.firstNumber(ofEpoch: call.acceptance.epoch)
            + (timerFacts.number ?? counters.writes) + 1
    }

    /// The ``TimerPlan/sequence`` of the change that `call` applies next.
    private func nextSequence(in call: TimerCall) -> Int64 {
        number(of: call) &* Self.sequencesPerCall &+ Int64(call.outcome.responses.count)
    }

    /// Returns a timer, marked as failed if it may have run in the history that the store lost.
    func timer(_ id: TimerID, _ call: TimerCall) -> TimerRecord? {
        guard var timer = timers[id] else { return nil }
        let accepted = call.acceptance
        if timer.state == .waiting, timer.epoch < accepted.epoch, timer.at <= accepted.at {
            timer.failUnconfirmed(at: now)
        }
        return timer
    }

    /// Stores `timer` with the current epoch if it changed, and updates the call's outcome.
    ///
    /// The outcome counts a new timer as added, and lists a waiting one that is due soon even if it
    /// is unchanged.
    mutating func save(_ timer: TimerRecord, _ call: inout TimerCall) {
        if timer.state == .waiting, timer.at <= now + TimerClaim.horizon, timer.group == nil {
            call.outcome.dueSoon.append(timer.position)
        }
        let old = timers[timer.id]
        guard timer != old else { return }
        var timer = timer
        // A run from before an accepted restore keeps its old epoch until it is closed.
        let isStillRunning = timer.state == .running && old?.state == .running
        if !isStillRunning { timer.epoch = call.acceptance.epoch }
        set(timer, as: timer.id)
        requestTurns(for: timer, after: old, &call)
        call.outcome.hasChanged = true
        if old == nil { call.outcome.added += 1 }
    }

    /// The timer with the change's key, unless the same request is stored under its alias.
    private func timerID(for change: TimerChange, of job: UID) -> TimerID {
        let id = TimerID(change.key, of: job)
        guard timers[id] == nil, case .set(let setting) = change.request, let alias = setting.alias,
            let other = timers[TimerID(alias.key, of: job)],
            other.requestTokens.contains(alias.requestToken)
        else { return id }
        return other.id
    }

    /// Whether `setting` may repeat a delivery of release 0.3.0, and is not marked as such.
    ///
    /// That release gave every delivery the token 0, and did not store its `Idempotency-Key`.
    private func needsRepeatMark(_ setting: TimerSetting, of job: UID) -> Bool {
        guard setting.data.refusal?.mayBeRepeat != true, let alias = setting.alias,
            let old = timers[TimerID(alias.key, of: job)], !old.isPlaceholder
        else { return false }
        // The period begins at the due time, because a failed timer is kept indefinitely.
        return old.requestTokens.contains(0) && now < old.plan.due + (setting.keep ?? .zero)
    }

    /// Applies one change, and adds its response to `call`; `capacity` limits the new timers.
    private mutating func apply(
        _ change: TimerChange,
        of job: UID,
        capacity: Int,
        _ call: inout TimerCall
    ) {
        let id = timerID(for: change, of: job)
        var timer = timer(id, call)
        if let result = timer?.earlierResult(of: change) {
            return call.outcome.responses.append(TimerResponse(result: result, timer: timer))
        }
        if let expected = change.expectedState, timer?.state != expected {
            return call.outcome.responses.append(TimerResponse(result: .wrongState, timer: timer))
        }
        let result: TimerResponse.Result
        var isRepeated = false
        let wouldExceedCapacity = timer == nil && call.outcome.added >= capacity
        switch change.request {
        case .retry: result = timer?.retry(at: now) ?? .nothingToRetry
        case .move(let time):
            result = timer?.move(to: time.resolved(from: now), at: now) ?? .wrongState
        case .rerun: result = timer?.rerun(at: now) ?? .wrongState
        case .resolve(let resolution, let requestToken):
            if var refused = timer, refused.requestToken == requestToken {
                result = resolve(&refused, by: resolution, &call)
                timer = refused
            } else {
                result = .nothingToRetry
            }
        case .set where wouldExceedCapacity, .cancel where wouldExceedCapacity:
            result = .overQuota
        case .set(let setting) where timer == nil && needsRepeatMark(setting, of: job):
            result = .refused
        case .set(let setting) where setting.isDelivery && timer?.refusal?.mayBeRepeat == true:
            result = .kept  // Only a retry may start a delivery that is held as a possible repeat.
        case .set(var setting):
            setting.sequence = nextSequence(in: call)
            isRepeated = timer?.remembers(setting.requestToken) == true
            result = timer?.set(setting, at: now) ?? .created
            timer = timer ?? TimerRecord(id, setting, at: now)
        case .cancel:
            // If another source cancelled the key before it was set, no outbox row may set it.
            let isOvertaken = timer?.isPlaceholder == true && timer?.isCancelledByOutbox == false
            result = timer?.cancel(at: now) ?? .cancelled
            timer = timer ?? TimerRecord(cancelling: id, at: now)
            timer?.isCancelledByOutbox = change.isFromOutbox && !isOvertaken
        }
        timer?.remember(result, of: change)
        if let timer { save(timer, &call) }
        var response = TimerResponse(result: result, timer: timers[id])
        response.isRepeated = isRepeated && result == .kept
        call.outcome.responses.append(response)
    }

    /// Starts a refused delivery under its proper key, or updates the reason why it cannot start.
    ///
    /// - Returns: `.kept` if another delivery with that key has been accepted in the meantime.
    private mutating func resolve(
        _ refused: inout TimerRecord,
        by resolution: TimerChange.Resolution,
        _ call: inout TimerCall
    ) -> TimerResponse.Result {
        guard let refusal = refused.refusal, refusal.successor == nil else {
            return .nothingToRetry
        }
        switch resolution {
        case .refuse(let reason):
            refused.plan.data.refusal?.reason = reason
            return .refused
        // If the proper key is the one that it already has, the timer is replaced in place.
        case .accept(var setting, refused.id.key):
            setting.sequence = nextSequence(in: call)
            refused = TimerRecord(refused.id, setting, at: now)
            return .retried
        case .accept(var setting, let key):
            setting.sequence = nextSequence(in: call)
            let id = TimerID(key, of: refused.id.job)
            var target = timer(id, call)
            let result = target?.set(setting, at: now) ?? .created
            save(target ?? TimerRecord(id, setting, at: now), &call)
            // Two copies of the body would not fit into one transaction of etcd.
            refused.plan.data = TimerData()
            refused.plan.data.refusal = modified(RefusedHookDelivery(refusal.reason)) {
                $0.successor = key
            }
            refused.enter(.cancelled, at: now)
            return result == .created ? .retried : .kept
        }
    }

    /// Ends a timer's run and frees its slots, or records a late report if it is already closed.
    private mutating func finish(
        _ end: TimerEnd,
        of job: UID,
        under policy: ClaimPolicy?,
        _ call: inout TimerCall
    ) {
        let completion = end.completion
        precondition(!completion.state.isOpen, "run \(completion.run) was finished as open")
        guard var timer = timers[TimerID(end.key, of: job)],
            let attempt = timer.attempts.last(where: { $0.run == completion.run })
        else { return call.outcome.ends.append(.noSuchRun) }
        guard attempt.state.isOpen else {
            if timer.epoch >= call.acceptance.epoch {
                timer.recordLate(completion, under: policy, at: now)
            }
            save(timer, &call)
            let isRepeated = attempt.state == completion.state
            call.outcome.ends.append(isRepeated ? .recorded(retry: nil) : .stale(attempt.state))
            return
        }
        for key in attempt.ledgerKeys { call.freesPool = releaseSlot(key) || call.freesPool }
        // Writes that the store lost may have ended this run, and even run the timer's replacement.
        let isOfLostHistory = timer.epoch < call.acceptance.epoch
        let link = timer.plan.traceContext
        timer.end(completion, under: isOfLostHistory ? nil : policy, at: now)
        if let span = RunSpan(lastOf: timer, link: link) { call.outcome.spans.append(span) }
        if isOfLostHistory, timer.state == .waiting, timer.plan.due <= call.acceptance.at {
            timer.failUnconfirmed(at: now)
        }
        save(timer, &call)
        call.outcome.ends.append(.recorded(retry: nil))
    }

    /// Adds a timer from a backup, without risking a second run.
    ///
    /// A run that was open is closed as lost. A waiting timer that is already due is marked as
    /// failed, because the old cluster may have run it after the backup.
    private mutating func restore(_ saved: TimerRecord, _ call: inout TimerCall) {
        var timer = saved
        // This store's numbers begin anew, so restored ones are made negative to come first.
        if timer.plan.sequence > 0 { timer.plan.sequence += .min }
        if let run = timer.run, run.state.isOpen {
            let reason = Reasons.endings.openInBackup()
            timer.end(Completion(losing: run, because: reason), under: nil, at: now)
        }
        if timer.state == .waiting, timer.at <= now { timer.failUnconfirmed(at: now) }
        save(timer, &call)
    }
}

/// The state accumulated while one timer order is applied.
struct TimerCall {
    let acceptance: HistoryAcceptance
    var outcome: TimerOutcome
    /// Whether the order has freed slots in a pool that other jobs use.
    var freesPool = false
}

extension TimerRecord {
    fileprivate var requestTokens: [UInt64] { earlierRequestTokens + [requestToken] }
}

extension Completion {
    /// Creates the completion of a timer run whose node cannot report its end.
    package init(losing run: TimerAttempt, as state: RunState = .lost, because reason: Reason) {
        let ending = RunEnding(reason, unconfirmedEnd: state == .lost ? .nodeSilent : nil)
        self.init(run: run.run, fence: run.fence, state: state, ending: ending)
    }
}
