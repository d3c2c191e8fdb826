// Limits how fast members are newly suspected of having failed.

internal import Vocabulary

/// A token bucket for new suspicions; refutations are never limited.
///
/// Without it, heavy packet loss would lead to every member suspecting every other.
struct SuspicionBudget: Equatable, Sendable {
    /// Starts full: the first refill caps it at two seconds' worth.
    private var tokens = Double.infinity
    private var refilledAt: MonotonicInstant?

    /// Takes a token if one is available; the refill rate grows with the member `count`.
    mutating func spend(at now: MonotonicInstant, members count: Int) -> Bool {
        let rate = 2 + Double(count) / 100
        let seconds = Double((refilledAt ?? now).duration(to: now).milliseconds) / 1_000
        tokens = min(2 * rate, tokens + seconds * rate)
        refilledAt = now
        guard tokens >= 1 else { return false }
        tokens -= 1
        return true
    }
}

extension GossipMachine {
    /// Whether to accept a gossiped update about a member.
    ///
    /// One that suspects a present member needs a healthy author and, if it is new, a token.
    mutating func acceptsSuspicion(_ statement: Statement, at now: MonotonicInstant) -> Bool {
        guard [.suspect, .failed].contains(statement.member.state) else { return true }
        guard let held = roster[statement.member.name]?.member, held.isPresent else { return true }
        let accuserScore = Int(roster[statement.accuser]?.member.healthScore ?? 0)
        guard accuserScore < Prober.unhealthyScore else { return false }
        guard held.state == .alive, statement.member.version > held.version else { return true }
        return budget.spend(at: now, members: roster.presentCount)
    }
}
