internal import LockLease
internal import Vocabulary

/// Decides when an ended session's runs have certainly stopped, despite an ``OutageExtension``.
struct TakeoverRule: Equatable, Sendable {
    /// The sessions that this process holds or has held, and the last ones of its data folder.
    var ownSessions: Set<SessionID> = []
    /// When this process began; a former one may have made promises until then.
    private let startedAt: MonotonicInstant
    private var promisedAt: [SessionID: MonotonicInstant] = [:]
    private var ended = EndedSessions()

    init(startedAt: MonotonicInstant) { self.startedAt = startedAt }

    /// Promises not to take over `session` for 1.2 of its terms; `false` if it is too late.
    mutating func promise(to session: SessionID, at now: MonotonicInstant) -> Bool {
        guard !ended.contains(session) else { return false }
        promisedAt = promisedAt.filter { $1.duration(to: now) < FlowSpec.outageGraceLimit * 2 }
        promisedAt[session] = now
        return true
    }

    /// For how long the runs of the ended session have been free to take over; negative if not yet.
    ///
    /// `list` is what that session has stored; without one, it has had no extension.
    mutating func age(
        of dead: SessionID,
        with list: PeerList?,
        at now: MonotonicInstant
    ) -> Duration {
        let age = ended.age(of: dead, at: now)
        guard let list else { return age }
        // A node that owned `dead` itself counts as being on its list of peers.
        let isOnList = !ownSessions.isDisjoint(with: list.sessions.union([dead]))
        guard isOnList else {
            // An extension needed no promise from this node, so wait out the longest possible one.
            // The margin covers clocks that run at different rates.
            return age - max(list.term, OutageExtension.limit) * 1.2
        }
        let sincePromise = (promisedAt[dead] ?? startedAt).duration(to: now)
        return min(age, sincePromise - list.term * SessionSettings.takeoverTerms)
    }
}
