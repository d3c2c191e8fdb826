// The simulated store server: its state, its faults, and its injected bugs.

internal import StoreFixtures
internal import LockLease
internal import Vocabulary

/// What a member asks of the store.
enum StoreRequest {
    case identify
    case open(NodeIdentity, term: Duration)
    case renew(SessionID)
    case sessions
    case expire(SessionID, Beat)
    case takeOver(SessionID, by: SessionID, endedFor: Duration)
    case close(SessionID)
    case claim(SessionID, RequestID, [ClaimItem])
    case cursors([UID])
    case finish(SessionID, [Completion])
    case pendingStarts
    case head
    case changes(Revision)
    case snapshot
    case object(ObjectKey)
    case commit([ObjectEdit], RequestID)
    case pendingStart(ObjectKey, RequestID)
    case kill(KillOrder)
    case runs([RunID])
    case lastRun(UID)
    case prune(StoreRetention)
    case accept
    /// A call of a notifier or a person, which does its work on the model itself.
    case work(isWriting: Bool, () throws(StoreError) -> Void)

    /// Whether it changes the store, and so must not go to one that was rolled back.
    var isWriting: Bool {
        switch self {
        case .identify, .sessions, .cursors, .pendingStarts, .head, .changes, .snapshot, .object,
            .runs,
            .lastRun:
            false
        case .open, .renew, .expire, .takeOver, .close, .claim, .finish, .commit, .pendingStart,
            .kill,
            .prune, .accept:
            true
        case .work(let isWriting, _): isWriting
        }
    }
}

extension StoreRequest {
    var isIdentify: Bool {
        if case .identify = self { true } else { false }
    }

    /// Whether it may see writes that are not durable yet.
    var allowsDirtyRead: Bool {
        if case .runs = self { true } else { false }
    }
}

/// What the store answers, or why there is no answer.
enum StoreReply {
    case identity(StoreIdentity)
    case session(SessionID)
    case renewal(Renewal)
    case views([SessionView])
    case expired(Bool)
    case lost([RunRecord])
    case outcomes([ClaimOutcome])
    case cursors([UID: Instant])
    case finished([FinishOutcome])
    case pendingStarts(PendingStartOutlook)
    case pulse(StorePulse)
    case changes([ChangeBatch])
    case snapshot([ObjectRecord], Position)
    case object(ObjectRecord?)
    case committed(ChangeBatch)
    case triggered(PendingStart)
    case runs([RunRecord])
    case done
    case failed(StoreError)
}

/// The store with its faults.
struct StoreService {
    var model: ModelStore
    /// How far its clock is ahead of true time.
    var clockError: Int64 = 0
    var isAway = false
    /// Nothing is answered before then.
    var stalledUntil: Int64 = 0
    var latency: ClosedRange<Int64> = 1...12
    /// The shares of calls that are refused, lost before they are applied, and lost afterwards.
    var refusedPercent = 0
    var lostRequestPercent = 0
    var lostAnswerPercent = 0
    /// While acknowledgements are held back: the state that a failover keeps, and its time.
    var durableState: (model: ModelStore, at: Int64)?
    /// Counts restarts and failovers: calls that were under way over one have no known outcome.
    var life = 0
    /// Which incarnation of the store each member is connected to.
    var contacts: [Int: Int] = [:]

    init(requestMemory: Duration) {
        model = ModelStore(id: "cell", requestMemory: requestMemory)
    }
}

extension World {
    var storeClock: Instant { instant(now + store.clockError) }

    /// Carries `request` to the store and its answer back; every call is answered at last.
    func send(
        _ request: StoreRequest,
        from sender: Int,
        answer: @escaping (StoreReply) -> Void
    ) {
        let call = Call(request, from: sender, at: now, life: store.life, answer: answer)
        let isCut = network.cutFromStore.contains(sender)
        if isCut || store.isAway || happens(store.refusedPercent) {
            return fail(call, .unavailable("cut"), soon: draw(0...1) == 0)
        }
        // The connections are to a server that is gone: only a request for its identity proceeds.
        if store.contacts[sender, default: store.life] != store.life, !request.isIdentify {
            // A node keeps failing until it asks; the master and the mutant simply reconnect.
            let mustIdentify = sender != Self.masterIndex && mutant != .historyIgnored
            if !mustIdentify { store.contacts[sender] = nil }
            return fail(call, .unavailable("connection lost"), soon: true)
        }
        store.contacts[sender] = store.life
        if happens(store.lostRequestPercent) { return lose(call) }
        // A packet may be held up for longer than its sender waits, or lives.
        let isStraggler = setup.has(.delay) && draw(0...99) == 0
        let delay =
            isStraggler
            ? draw(100...setup.term * 3) : max(draw(store.latency), store.stalledUntil - now)
        // The delay is recorded as a fault of the sender.
        if isStraggler { evidence.trouble(sender, from: now, to: now + delay + 1_000) }
        // The sender gives up, but the request still arrives and may take effect.
        if delay > Self.callTimeout { fail(call, .unknown("no answer"), soon: false) }
        after(delay, "arrive") { [unowned self] in arrive(call) }
    }

    private final class Call {
        let request: StoreRequest
        let sender: Int
        let sentAt: Int64
        /// The store's `life` when the call was sent; a connection does not outlive its server.
        let life: Int
        private var answer: ((StoreReply) -> Void)?

        init(
            _ request: StoreRequest,
            from sender: Int,
            at now: Int64,
            life: Int,
            answer: @escaping (StoreReply) -> Void
        ) {
            (self.request, self.sender, sentAt) = (request, sender, now)
            self.life = life
            self.answer = answer
        }

        /// Only the first answer counts.
        func finish(_ reply: StoreReply) {
            let answer = answer
            self.answer = nil
            answer?(reply)
        }
    }

    private static let callTimeout: Int64 = 5_000

    /// Answers with `error`: within 50 ms if `soon`, and otherwise at the call's timeout.
    private func fail(_ call: Call, _ error: StoreError, soon: Bool) {
        let rest = max(1, call.sentAt + Self.callTimeout - now)
        after(soon ? draw(1...min(50, rest)) : rest, "fail") { call.finish(.failed(error)) }
    }

    /// The call is lost, or only its connection: then it arrives after its sender has given up.
    ///
    /// A read in between sees nothing of a call that is yet to be applied.
    private func lose(_ call: Call) {
        guard happens(50) else { return fail(call, .unknown("lost"), soon: false) }
        fail(call, .unknown("connection reset"), soon: true)
        after(draw(20...150), "arrive") { [unowned self] in arrive(call) }
    }

    private func arrive(_ call: Call) {
        let isTooLate = now - call.sentAt > Self.callTimeout
        if store.isAway || network.cutFromStore.contains(call.sender) {
            return fail(call, isTooLate ? .unknown("late") : .unavailable("away"), soon: true)
        }
        guard call.life == store.life else {
            return fail(call, .unknown("connection lost"), soon: true)
        }
        if store.stalledUntil > now {
            return after(store.stalledUntil - now, "arrive") { [unowned self] in arrive(call) }
        }
        // The pulse summarizes the store's state; if a write changes it, the nodes are notified.
        let before = call.request.isWriting ? store.model.pulse : nil
        let reply = serve(call.request, from: call.sender)
        if let before, store.model.pulse != before {
            pulse()
            followNewStarts()
        }
        guard !isTooLate, !happens(store.lostAnswerPercent) else {
            return fail(call, .unknown("answer lost"), soon: true)
        }
        deliver(call, reply, life: store.life)
    }

    /// Delivers the reply, unless the sender is cut off or the store has restarted by then.
    private func deliver(_ call: Call, _ reply: StoreReply, life: Int) {
        after(draw(store.latency), "answer") { [unowned self] in
            let isCut = network.cutFromStore.contains(call.sender)
            if store.life != life || isCut {
                return fail(call, .unknown("connection lost"), soon: !isCut)
            }
            if store.durableState != nil, !call.request.allowsDirtyRead {
                // The write is not durable yet, so its answer is held back.
                if now - call.sentAt > Self.callTimeout {
                    return fail(call, .unknown("not durable yet"), soon: true)
                }
                return deliver(call, reply, life: life)
            }
            call.finish(reply)
        }
    }

    /// Notifies every node of a change, each with its own delay.
    func pulse() {
        for node in nodes where node.isUp && !node.isPulsePlanned {
            node.isPulsePlanned = true
            after(draw(5...200), "pulse") { [unowned self, unowned node] in
                node.isPulsePlanned = false
                guard node.isUp, !store.isAway, !network.cutFromStore.contains(node.index) else {
                    return
                }
                let pulse = store.model.pulse
                after(draw(store.latency), on: node, "pulse") { node.handlePulse(pulse) }
            }
        }
    }

    /// Restarts the store: connections break, and it is unavailable for `length`.
    func restartStore(for length: Int64) {
        store.life += 1
        store.isAway = true
        after(length, "store-back") { [unowned self] in
            store.isAway = false
            pulse()
        }
    }
}
