internal import Vocabulary

/// Tracks how long ago sessions ended, as their runs may continue for a grace period after that.
struct EndedSessions: Equatable, Sendable {
    private var firstSeen: [SessionID: MonotonicInstant] = [:]

    func contains(_ session: SessionID) -> Bool { firstSeen[session] != nil }

    /// Returns the time since `session` was first queried; it ended at least that long ago.
    mutating func age(of session: SessionID, at now: MonotonicInstant) -> Duration {
        if let since = firstSeen[session] { return since.duration(to: now) }
        firstSeen = firstSeen.filter { $1.duration(to: now) < FlowSpec.outageGraceLimit * 2 }
        firstSeen[session] = now
        return .zero
    }
}
