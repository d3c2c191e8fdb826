// Limits how fast members are newly suspected of having failed.

internal import Vocabulary

/// A token bucket for new suspicions; refutations are never limited.
///
/// Without it, heavy packet loss would lead to every member suspecting every other.
struct SuspicionBudget: Equatable, Sendable {
    private var tokens = 0.0
    private var refilledAt: MonotonicInstant?

    /// Takes a token if one is available; the refill rate grows with the member `count`.
    mutating func spend(at now: MonotonicInstant, members count: Int) -> Bool {
        let rate = 2 + Double(count) / 100
        let capacity = 2 * rate
        if let refilledAt {
            let seconds = Double(refilledAt.duration(to: now).milliseconds) / 1_000
            tokens = min(capacity, tokens + seconds * rate)
        } else {
            tokens = capacity
        }
        refilledAt = now
        guard tokens >= 1 else { return false }
        tokens -= 1
        return true
    }
}

extension GossipMachine {
    /// Whether to accept a suspicion, which needs budget and an accuser that is itself healthy.
    mutating func acceptsSuspicion(_ statement: Statement, at now: MonotonicInstant) -> Bool {
        switch statement.member.state {
        case .alive, .left: return true
        case .suspect, .failed: break
        }
        guard let held = roster[statement.member.name]?.member, held.isPresent else { return true }
        if let accuser = roster[statement.accuser]?.member,
            Int(accuser.healthScore) >= Prober.unhealthyScore
        {
            return false
        }
        guard held.state == .alive, statement.member.version > held.version else { return true }
        return budget.spend(at: now, members: roster.presentCount)
    }
}
