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
        var hasRepliedByStream = false
        var triesLeft: Int
        var due: MonotonicInstant
    }

    /// The most newcomers probed at once; others retry, or are admitted by another member.
    static let limit = 512
    static let tries = 5

    var pending: [Newcomer] = []

    var nextDue: MonotonicInstant? { pending.lazy.map(\.due).min() }

    func index(of number: UInt64) -> Int? { pending.firstIndex { $0.number == number } }
}

extension GossipMachine {
    /// Whether `statement` is a member's own claim to be new or to have a new address.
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
        if let index = newcomers.pending.firstIndex(where: {
            $0.statement.member.name == statement.member.name
        }) {
            guard newcomers.pending[index].statement.member.version < statement.member.version
            else {
                return
            }
            newcomers.pending.remove(at: index)
        }
        guard newcomers.pending.count < NewcomerProbes.limit else { return }
        newcomers.pending.append(
            NewcomerProbes.Newcomer(
                statement: statement,
                number: nextNumber(),
                triesLeft: NewcomerProbes.tries,
                due: now + tuning.newcomerProbeTimeout
            )
        )
        probeNewcomer(newcomers.pending.count - 1)
    }

    private mutating func probeNewcomer(_ index: Int) {
        let newcomer = newcomers.pending[index]
        let (name, address) = (newcomer.statement.member.name, newcomer.statement.member.address)
        if !newcomer.hasRepliedByDatagram {
            send([.ping(newcomer.number, target: name, from: sender)], to: address)
        }
        guard !newcomer.hasRepliedByStream,
            !purposes.values.contains(.verifyNewcomer(newcomer.number))
        else {
            return
        }
        exchange(.ping(target: name), with: address, for: .verifyNewcomer(newcomer.number))
    }

    mutating func probeNewcomersIfDue(at now: MonotonicInstant) {
        for newcomer in newcomers.pending where newcomer.due <= now {
            guard let index = newcomers.index(of: newcomer.number) else { continue }
            guard newcomer.triesLeft > 1 else {
                newcomers.pending.remove(at: index)
                let member = newcomer.statement.member
                outbox.append(.report(.unreachable(member.name, at: member.address)))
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
        let statement = newcomers.pending[index].statement
        guard responder.name == statement.member.name else { return }
        if isStream {
            newcomers.pending[index].hasRepliedByStream = true
        } else {
            newcomers.pending[index].hasRepliedByDatagram = true
        }
        guard newcomers.pending[index].hasRepliedByDatagram,
            newcomers.pending[index].hasRepliedByStream
        else {
            return
        }
        newcomers.pending.remove(at: index)
        var verified = statement
        verified.accuser = me.name
        _ = merge(verified, at: now)
        roster.recordStatus(responder)
    }
}
