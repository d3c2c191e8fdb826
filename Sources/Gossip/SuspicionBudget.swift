// Rate-limits new suspicions of members.

internal import Vocabulary

/// A token bucket for new suspicions; refutations are never limited.
///
/// Without it, heavy packet loss would lead to every member suspecting every other.
struct SuspicionBudget: Equatable, Sendable {
    private var left = 0.0
    private var filled: MonotonicInstant?

    /// Takes a token if one is available; the refill rate grows with the member `count`.
    mutating func spend(at now: MonotonicInstant, members count: Int) -> Bool {
        let rate = 2 + Double(count) / 100
        let most = 2 * rate
        if let filled {
            let seconds = Double(filled.duration(to: now).milliseconds) / 1_000
            left = min(most, left + seconds * rate)
        } else {
            left = most
        }
        filled = now
        guard left >= 1 else { return false }
        left -= 1
        return true
    }
}

extension GossipMachine {
    /// Whether to accept a suspicion, which needs budget and an accuser that is itself healthy.
    mutating func mayDoubt(_ statement: Statement, at now: MonotonicInstant) -> Bool {
        switch statement.member.state {
        case .alive, .left: return true
        case .suspect, .failed: break
        }
        guard let held = roster[statement.member.name]?.member, held.isPresent else { return true }
        if let accuser = roster[statement.accuser]?.member,
            Int(accuser.burden) >= Prober.burdenWithoutVote
        {
            return false
        }
        guard held.state == .alive, statement.member.standing > held.standing else { return true }
        return budget.spend(at: now, members: roster.presentCount)
    }
}
