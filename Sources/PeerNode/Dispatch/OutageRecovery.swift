// When a node claims again after an outage of the store.

internal import Vocabulary

/// Gives all nodes a moment to record the runs that have ended during an outage.
///
/// The store still counts those as running, and would skip their jobs' next runs as overlapping.
struct OutageRecovery: Sendable {
    /// The delay before claiming, several times the retry interval of ``Completions``.
    private static let delay = Duration.seconds(2)

    private var claimsFrom: MonotonicInstant?

    /// Whether claims must still wait, given whether the session was just renewed and had lapsed.
    mutating func delaysClaims(isRenewal: Bool, hadLapsed: Bool, at now: MonotonicInstant) -> Bool {
        // A further lapse does not prolong the wait, or a slow store would get no claims at all.
        if hadLapsed, claimsFrom == nil { claimsFrom = now + Self.delay }
        if !isRenewal || claimsFrom ?? now <= now { claimsFrom = nil }
        return claimsFrom != nil
    }
}
