// Verifies that new members are reachable.

internal import Vocabulary

/// Newcomers being probed at their advertised address before they are announced to others.
///
/// Otherwise a peer that can send but not receive would flap between suspect and alive.
struct NewcomerProbes: Equatable, Sendable {
    struct Newcomer: Equatable, Sendable {
        let statement: Statement
        /// The number shared by the newcomer's datagram probe and stream probe.
        let number: UInt64
        var hasRepliedByDatagram = false
        /// What it said of itself on a stream, once it has replied there.
        var streamReply: Sender?
        var triesLeft = NewcomerProbes.tries
        var due: MonotonicInstant

        var member: Member { statement.member }
    }

    /// The most newcomers probed at once; others retry, or are admitted by another member.
    static let limit = 512
    static let tries = 5

    var pending: [Newcomer] = []

    var nextDue: MonotonicInstant? { pending.lazy.map(\.due).min() }

    func index(of number: UInt64) -> Int? { pending.firstIndex { $0.number == number } }
}

extension GossipMachine {
    /// Whether `statement` is a member's own announcement that it is new or has a new address.
    ///
    /// The `accuser` of a statement is its author, even if it says that the member is alive.
    func isUnverified(_ statement: Statement) -> Bool {
        guard tuning.probesNewcomers, statement.accuser == statement.member.name,
            statement.member.isPresent
        else { return false }
        guard let held = roster[statement.member.name]?.member else { return true }
        return held.address != statement.member.address
            && statement.member.version > held.version
    }

    /// Probes a newcomer's advertised address by datagram and stream, unless already doing so.
    mutating func verifyNewcomer(_ statement: Statement, at now: MonotonicInstant) {
        let claimed = statement.member
        if let index = newcomers.pending.firstIndex(where: { $0.member.name == claimed.name }) {
            guard newcomers.pending[index].member.version < claimed.version else { return }
            newcomers.pending.remove(at: index)
        }
        guard newcomers.pending.count < NewcomerProbes.limit else { return }
        let due = now + tuning.newcomerProbeTimeout
        newcomers.pending.append(.init(statement: statement, number: nextNumber(), due: due))
        probeNewcomer(newcomers.pending.count - 1)
    }

    private mutating func probeNewcomer(_ index: Int) {
        let newcomer = newcomers.pending[index]
        let (name, address) = (newcomer.member.name, newcomer.member.address)
        if !newcomer.hasRepliedByDatagram {
            send([.ping(newcomer.number, target: name, from: sender)], to: address)
        }
        let purpose = Purpose.verifyNewcomer(newcomer.number)
        guard newcomer.streamReply == nil, !purposes.values.contains(purpose) else { return }
        exchange(.ping(target: name), with: address, for: purpose)
    }

    mutating func probeNewcomersIfDue(at now: MonotonicInstant) {
        for newcomer in newcomers.pending where newcomer.due <= now {
            guard let index = newcomers.index(of: newcomer.number) else { continue }
            guard newcomer.triesLeft > 1 else {
                newcomers.pending.remove(at: index)
                let member = newcomer.member  // Its last probe has timed out.
                if let reply = newcomer.streamReply {
                    // Probes fall back to streams, so it will not be suspected.
                    admit(newcomer, reply, at: now)
                    roster.recordStreamOnlyReply(of: member.name, after: NewcomerProbes.tries)
                } else {
                    outbox.append(.report(.unreachable(member.name, at: member.address)))
                }
                continue
            }
            newcomers.pending[index].triesLeft -= 1
            newcomers.pending[index].due = now + tuning.newcomerProbeTimeout
            probeNewcomer(index)
        }
    }

    /// Records a newcomer's response, and admits it once both probes have succeeded.
    mutating func handleNewcomerReply(
        _ number: UInt64,
        _ responder: Sender,
        onStream isStream: Bool,
        at now: MonotonicInstant
    ) {
        guard let index = newcomers.index(of: number) else { return }
        var newcomer = newcomers.pending[index]
        guard responder.name == newcomer.member.name else { return }
        if isStream { newcomer.streamReply = responder }
        if !isStream { newcomer.hasRepliedByDatagram = true }
        newcomers.pending[index] = newcomer
        guard newcomer.hasRepliedByDatagram, newcomer.streamReply != nil else { return }
        newcomers.pending.remove(at: index)
        admit(newcomer, responder, at: now)
    }

    private mutating func admit(
        _ newcomer: NewcomerProbes.Newcomer,
        _ responder: Sender,
        at now: MonotonicInstant
    ) {
        // With this member as its author, the statement no longer counts as unverified.
        _ = merge(modified(newcomer.statement) { $0.accuser = me.name }, at: now)
        roster.recordStatus(responder)
    }
}
