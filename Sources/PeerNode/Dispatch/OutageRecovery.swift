internal import Vocabulary

/// Delays claims after an outage of the store, so that all nodes can first record ended runs.
///
/// The store still counts those as running, and would skip their jobs' next runs as overlapping.
struct OutageRecovery: Sendable {
    /// The delay before claiming, several times the retry interval of ``Completions``.
    private static let delay = Duration.seconds(2)

    private var claimsFrom: MonotonicInstant?

    /// Records an update of the session, and returns whether claims must still wait.
    ///
    /// The wait begins when the same session is renewed (`isRenewal`) after the node had stopped
    /// relying on it (`hadLapsed`). A new or lost session cancels the wait.
    mutating func delaysClaims(isRenewal: Bool, hadLapsed: Bool, at now: MonotonicInstant) -> Bool {
        // A further lapse does not prolong the wait, or a slow store would get no claims at all.
        if hadLapsed, claimsFrom == nil { claimsFrom = now + Self.delay }
        if !isRenewal || claimsFrom.isNil(orAtMost: now) { claimsFrom = nil }
        return claimsFrom != nil
    }
}
