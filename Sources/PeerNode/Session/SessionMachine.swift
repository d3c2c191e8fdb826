// A node's session: when to renew it, how long to trust it, and when other sessions are dead.

package import LockLease
package import Vocabulary

/// Keeps this node's session and detects dead sessions of others.
///
/// ```text
///           opened              refused
///   none ───────────▶ live ───────────────▶ none
///    ▲                 │ renewed: trust until sent + 0.6 term
///    └──── lost ───────┘
/// ```
///
/// The term is how long a session may go unrenewed. A restarted node first tries to resume its
/// session, and opens no other until the store responds, since that would end its active runs.
///
/// A node without a session still checks the others: after all nodes have died at once, each finds
/// its name taken by its former session, and no other node is left to expire that.
///
/// Another session is dead once its beat (renewal counter) is unchanged for 1.2 of its term on this
/// machine's own monotonic clock, or at once if the store knows that its process is gone. No wall
/// clock decides. Only time in which this node could read and write counts: a store that was
/// unavailable or read-only, kept the others from renewing too.
///
/// While no node reaches the store, an ``OutageExtension`` lets the session's tasks go on.
package struct SessionMachine: Equatable, Sendable {
    package enum Event: Equatable, Sendable {
        case start
        /// Starts by resuming the session of this node's previous process, if it is still alive.
        case resume(SessionID)
        /// The results of ``Action/resume(_:)``.
        case resumed(SessionID, sentAt: MonotonicInstant)
        case resumeFailed(SessionID, isLost: Bool)
        /// The results of ``Action/open``; the request was sent at `sentAt`.
        case opened(SessionID, sentAt: MonotonicInstant)
        /// The store works, and has a live session of this node's name.
        case openRefused
        case openFailed
        /// The results of ``Action/renew(_:)``.
        case renewed(SessionID, sentAt: MonotonicInstant)
        case renewFailed(SessionID, isLost: Bool)
        case observed([SessionView])
        /// Asks for an immediate renewal, because its response has news, such as kill orders.
        case renewNow
        /// The store has answered, but has lost writes; a person may accept it at any time.
        case storeRejected
        /// The result of ``Action/storePeers(_:of:)``.
        case peersStored(of: SessionID, hasSucceeded: Bool)
        /// Another node's ``Action/ask(_:_:)`` and ``Action/promise(_:by:to:)``.
        case asked(OutageQuestion, by: NodeName)
        case promised(OutageQuestion, by: SessionID)
        case deadlineReached
    }

    package enum Action: Equatable, Sendable {
        case open
        case resume(SessionID)
        case renew(SessionID)
        /// Read all nodes' sessions from the store, and respond with `observed`.
        case observe
        /// How long the session may be relied on; `nil`: not at all.
        case trust(SessionID?, until: MonotonicInstant?)
        /// End another node's session, unless its renewal counter has advanced beyond `observed`.
        case expire(SessionID, observed: Beat)
        /// Take over a session's runs, as far as ``takeoverAge(of:with:at:)`` allows.
        case takeOver(SessionID)
        /// Write the list to the ledger, and respond with `peersStored`.
        case storePeers(PeerList, of: SessionID)
        case ask(NodeName, OutageQuestion)
        case promise(OutageQuestion, by: SessionID, to: NodeName)
        /// The session's tasks may go on until ``tasksTrustedUntil``; nothing new may be claimed.
        case extendTrust(SessionID)
        case wake(at: MonotonicInstant)
    }

    private enum Phase: Equatable {
        case idle
        /// Resuming a session; `until` is the next retry, or `nil` while a response is pending.
        case resuming(SessionID, until: MonotonicInstant?)
        case opening
        case waiting(until: MonotonicInstant)
        case live(SessionID)
    }

    /// The last observed beat of another node's session, and when it was first seen.
    private struct Observation: Equatable {
        var beat: Beat
        var since: MonotonicInstant
    }

    let settings: SessionSettings
    private var phase = Phase.idle
    private var nextRenewal: MonotonicInstant?
    private var nextObservation: MonotonicInstant?
    private var observations: [SessionID: Observation] = [:]
    private var observedAt: MonotonicInstant?
    /// The time at which the store last responded to a write from this node.
    private var wroteAt: MonotonicInstant?
    private var takeovers: TakeoverRule
    /// `nil` without a session, and where ``SessionSettings/extendsInOutages`` is off.
    private var outage: OutageExtension?
    private var renewalsInFlight = 0
    /// When the oldest renewal since the last successful one was sent.
    private var unrenewedSince: MonotonicInstant?
    /// When this node was last asked while it had lost the store.
    private var confirmedOutageAt: MonotonicInstant?
    /// Whether the store has been rejected since the last renewal, which is no outage.
    private var isStoreRejected = false
    private var wakeAt: MonotonicInstant?

    /// `former` has the last sessions of this node's data folder, whose processes are gone.
    package init(
        settings: SessionSettings,
        succeeding former: [SessionID] = [],
        at now: MonotonicInstant
    ) {
        self.settings = settings
        takeovers = TakeoverRule(startedAt: now)
        takeovers.ownSessions = Set(former)
    }

    var ownSessions: [SessionID] { takeovers.ownSessions.sorted() }

    /// The time until which the session's tasks may go on, if an outage can extend it.
    package var tasksTrustedUntil: MonotonicInstant? { outage?.until }

    /// For how long the runs of the ended session `dead` have been free to take over.
    ///
    /// It is negative if they are not yet. `list` is what the store has for that session.
    package mutating func takeoverAge(
        of dead: SessionID,
        with list: PeerList?,
        at now: MonotonicInstant
    ) -> Duration {
        takeovers.age(of: dead, with: list, at: now)
    }

    package mutating func handle(_ event: Event, at now: MonotonicInstant) -> [Action] {
        switch (phase, event) {
        case (.idle, .start):
            phase = .opening
            return [.open]

        case (.idle, .resume(let session)):
            phase = .resuming(session, until: nil)
            return [.resume(session)]

        case (.resuming(let ours, nil), .resumed(let session, let sentAt)):
            return ours == session ? becomeLive(session, sentAt: sentAt, at: now) : []

        case (.resuming(let ours, nil), .resumeFailed(let session, let isLost)):
            return ours == session ? resumeFailed(session, isLost: isLost, at: now) : []

        case (.opening, .opened(let session, let sentAt)):
            return becomeLive(session, sentAt: sentAt, at: now)

        case (.opening, .openRefused), (.opening, .openFailed):
            if event == .openRefused { wroteAt = now }  // A refusal answers a write too.
            return openRefused(at: now)

        case (.live(let ours), .renewed(let session, let sentAt)):
            renewalsInFlight = max(0, renewalsInFlight - 1)
            wroteAt = now
            return ours == session ? recordRenewal(of: session, sentAt: sentAt) : []

        case (.live(let ours), .renewFailed(let session, let isLost)):
            renewalsInFlight = max(0, renewalsInFlight - 1)
            return ours == session && isLost ? abandon(session, at: now) : []

        case (.live(let ours), .observed(let views)):
            return checkSessions(views, ours: ours, at: now) + recordPeers(views, of: ours)

        case (.opening, .observed(let views)), (.waiting, .observed(let views)):
            return checkSessions(views, ours: nil, at: now)

        case (.live, .renewNow):
            nextRenewal = now
            return proceed(at: now)

        case (_, .deadlineReached): return proceed(at: now)
        case (_, .storeRejected), (_, .peersStored), (_, .asked), (_, .promised):
            return handleOutage(event, at: now)
        case (.idle, .resumed), (.idle, .resumeFailed),
            (.resuming, _), (_, .openFailed),
            (.opening, .resume), (.opening, .resumed), (.opening, .resumeFailed),
            (.waiting, .resume), (.waiting, .resumed), (.waiting, .resumeFailed),
            (.live, .resume), (.live, .resumed), (.live, .resumeFailed),
            (.idle, .opened), (.idle, .openRefused), (.idle, .renewed), (.idle, .renewFailed),
            (.idle, .observed), (.idle, .renewNow),
            (.opening, .start), (.opening, .renewed), (.opening, .renewFailed),
            (.opening, .renewNow),
            (.waiting, .start), (.waiting, .opened), (.waiting, .openRefused),
            (.waiting, .renewed), (.waiting, .renewFailed), (.waiting, .renewNow),
            (.live, .start), (.live, .opened), (.live, .openRefused):
            return []
        }
    }

    private mutating func recordRenewal(of session: SessionID, sentAt: MonotonicInstant) -> [Action]
    {
        (unrenewedSince, isStoreRejected) = (nil, false)
        outage?.recordRenewal(sentAt: sentAt)
        return [trust(session, sentAt: sentAt)]
    }

    private mutating func resumeFailed(
        _ session: SessionID,
        isLost: Bool,
        at now: MonotonicInstant
    ) -> [Action] {
        if isLost { return abandonSession() }
        let retry = now + settings.reopenInterval
        phase = .resuming(session, until: retry)
        return wake(at: retry, now)
    }

    private mutating func openRefused(at now: MonotonicInstant) -> [Action] {
        let retry = now + settings.reopenInterval
        phase = .waiting(until: retry)
        // The conflicting session may be that of this node's previous process, with no other node
        // left to expire it.
        return [.observe] + wake(at: retry, now)
    }

    private mutating func becomeLive(
        _ session: SessionID,
        sentAt: MonotonicInstant,
        at now: MonotonicInstant
    ) -> [Action] {
        phase = .live(session)
        takeovers.ownSessions.insert(session)
        outage =
            settings.extendsInOutages
            ? OutageExtension(term: settings.term, renewedAt: sentAt) : nil
        wroteAt = now
        nextRenewal = now + settings.renewalInterval
        nextObservation = now
        return [trust(session, sentAt: sentAt)] + proceed(at: now)
    }

    /// Extends trust from the time the request was sent, not from when the response arrived.
    private func trust(_ session: SessionID, sentAt: MonotonicInstant) -> Action {
        .trust(session, until: sentAt + settings.term * SessionSettings.trustedTerms)
    }

    private mutating func abandon(_ session: SessionID, at now: MonotonicInstant) -> [Action] {
        // After an extension its tasks stop only now; this promise delays taking over their runs.
        _ = takeovers.promise(to: session, at: now)
        return abandonSession()
    }

    /// Abandons a dead session for good, and immediately opens a new one.
    private mutating func abandonSession() -> [Action] {
        phase = .opening
        (outage, unrenewedSince, isStoreRejected) = (nil, nil, false)
        renewalsInFlight = 0
        observations = [:]
        observedAt = nil
        return [.trust(nil, until: nil), .open]
    }

    /// Returns the actions that are due, including the next wake-up.
    private mutating func proceed(at now: MonotonicInstant) -> [Action] {
        switch phase {
        case .idle, .opening, .resuming(_, nil):
            return []
        case .resuming(let session, let until?):
            guard now >= until else { return wake(at: until, now) }
            phase = .resuming(session, until: nil)
            return [.resume(session)]
        case .waiting(let until):
            guard now >= until else { return wake(at: until, now) }
            phase = .opening
            return [.open]
        case .live(let session):
            var actions: [Action] = []
            if let due = nextRenewal, due <= now {
                nextRenewal = now + settings.renewalInterval
                // Keep at most two renewals in flight to an unresponsive store.
                if renewalsInFlight < 2 {
                    renewalsInFlight += 1
                    unrenewedSince = unrenewedSince ?? now
                    actions.append(.renew(session))
                }
            }
            if let due = nextObservation, due <= now {
                nextObservation = now + settings.observationInterval
                actions.append(.observe)
            }
            actions += askPeersIfDue(for: session, at: now)
            let times = [nextRenewal, nextObservation, nextQuestion(after: now)]
            if let next = times.compactMap(\.self).min() { actions += wake(at: next, now) }
            return actions
        }
    }

    /// Requests a wake-up unless a pending one is early enough; each wake-up requests the next, so
    /// a duplicate would repeat forever.
    private mutating func wake(at time: MonotonicInstant, _ now: MonotonicInstant) -> [Action] {
        if let wakeAt, wakeAt > now, wakeAt <= time { return [] }
        wakeAt = time
        return [.wake(at: time)]
    }

    /// Records which sessions were renewed, and expires those that have stalled for too long.
    ///
    /// This node cannot take over runs without a session of its own.
    private mutating func checkSessions(
        _ views: [SessionView],
        ours: SessionID?,
        at now: MonotonicInstant
    ) -> [Action] {
        var actions: [Action] = []
        let gap = observedAt.map { $0.duration(to: now) } ?? .zero
        observedAt = now
        let trustedTime = settings.term * SessionSettings.trustedTerms
        let isWritable = wroteAt.map { $0.duration(to: now) <= trustedTime } ?? false
        for view in views where view.id != ours {
            guard view.isLive else {
                if view.openRuns > 0, ours != nil { actions.append(.takeOver(view.id)) }
                continue
            }
            // The silence starts over unless this node can write and has read without a long gap.
            let isWatched = isWritable && gap <= settings.observationInterval * 2 + view.term / 2
            if !isWatched || observations[view.id]?.beat != view.beat {
                observations[view.id] = Observation(beat: view.beat, since: now)
            }
            let silence = observations[view.id]?.since.duration(to: now) ?? .zero
            if view.isGone || silence > view.term * SessionSettings.takeoverTerms {
                actions.append(.expire(view.id, observed: view.beat))
            }
        }
        let present = Set(views.filter(\.isLive).map(\.id))
        observations = observations.filter { present.contains($0.key) }
        return actions
    }
}

// MARK: Outages of the store

extension SessionMachine {
    private mutating func handleOutage(_ event: Event, at now: MonotonicInstant) -> [Action] {
        guard case .live(let ours) = phase else { return [] }
        switch event {
        case .peersStored(of: ours, let hasSucceeded):
            outage?.finishWriting(hasSucceeded: hasSucceeded)
            return proceed(at: now)
        case .storeRejected:
            isStoreRejected = true
            return []
        case .asked(let question, let node) where !isStoreRejected:
            return answer(question, of: node, as: ours, at: now)
        case .promised(let question, let peer) where question.session == ours:
            let before = outage?.until
            outage?.recordPromise(by: peer, askedAt: question.askedAt, at: now)
            return outage?.until == before ? [] : [.extendTrust(ours)]
        default: return []
        }
    }

    private mutating func recordPeers(_ views: [SessionView], of ours: SessionID) -> [Action] {
        let others = views.filter { $0.isLive && $0.id != ours }.map { ($0.id, $0.node.name) }
        guard let list = outage?.record(live: Dictionary(others) { $1 }) else { return [] }
        return [.storePeers(list, of: ours)]
    }

    private func nextQuestion(after now: MonotonicInstant) -> MonotonicInstant? {
        isStoreRejected ? nil : outage?.nextQuestion(after: now)
    }

    private mutating func askPeersIfDue(for ours: SessionID, at now: MonotonicInstant) -> [Action] {
        guard let due = nextQuestion(after: now), due <= now else { return [] }
        let before = outage?.until  // `ask` extends it at once if there are no peers to ask.
        let questions = (outage?.ask(at: now) ?? []).map {
            Action.ask($0, OutageQuestion(of: ours, at: now))
        }
        return outage?.until == before ? questions : [.extendTrust(ours)]
    }

    /// Gives the promise if this node has lost the store too, or else finds out whether it has.
    private mutating func answer(
        _ question: OutageQuestion,
        of node: NodeName,
        as ours: SessionID,
        at now: MonotonicInstant
    ) -> [Action] {
        // The store counts as lost once a renewal is unconfirmed for 1/25 term (0.4 s by default).
        if let unrenewedSince, unrenewedSince.duration(to: now) >= settings.term / 25 {
            confirmedOutageAt = now
        }
        // An outage counts for one more term, since nodes do not get the store back all at once.
        guard let confirmedOutageAt, confirmedOutageAt.duration(to: now) < settings.term else {
            return unrenewedSince == nil ? handle(.renewNow, at: now) : []
        }
        return takeovers.promise(to: question.session, at: now)
            ? [.promise(question, by: ours, to: node)] : []
    }
}

/// The timing of session renewals and liveness checks.
package struct SessionSettings: Equatable, Sendable {
    /// For how many terms after a renewal was sent its node relies on the session.
    static let trustedTerms = 0.6
    /// For how many terms a session must have stood still before others may take its runs over.
    static let takeoverTerms = 1.2

    /// How long a session may go unrenewed (default 10 s); others expire it after 1.2 terms.
    package var term = Duration.seconds(10)
    /// How often other nodes' sessions are checked, which needs only a read; default 1 s.
    package var observationInterval = Duration.seconds(1)
    /// How long to wait after a refusal to open; default 1 s.
    package var reopenInterval = Duration.seconds(1)
    /// Whether tasks go on while all nodes have lost the store, which must be a server for that.
    package var extendsInOutages = false

    /// A quarter of the term, so that the session stays trusted if one renewal is lost.
    package var renewalInterval: Duration { term / 4 }

    package init() {}
}
