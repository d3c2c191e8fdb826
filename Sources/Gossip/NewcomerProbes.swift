// Verifies that new members are reachable.

internal import Vocabulary

/// Newcomers being probed at their advertised address before they are announced to others.
///
/// A peer that can send but not receive would be suspected and refute it forever.
struct NewcomerProbes: Equatable, Sendable {
    struct Guest: Equatable, Sendable {
        let statement: Statement
        /// The number shared by the newcomer's datagram probe and stream probe.
        let number: UInt64
        var hasAnswered = false
        var hasAnsweredStream = false
        var triesLeft: Int
        var due: MonotonicInstant
    }

    /// The most newcomers probed at once; others retry, or are admitted by another member.
    static let limit = 512
    static let tries = 5

    var guests: [Guest] = []

    var nextDue: MonotonicInstant? { guests.lazy.map(\.due).min() }

    func place(of number: UInt64) -> Int? { guests.firstIndex { $0.number == number } }
}

extension GossipMachine {
    /// Whether `statement` is a member's own claim to be new or to have a new address.
    func isUnproved(_ statement: Statement) -> Bool {
        guard tuning.knocks, statement.accuser == statement.member.name,
            statement.member.isPresent
        else { return false }
        guard let held = roster[statement.member.name]?.member else { return true }
        return held.address != statement.member.address
            && statement.member.standing > held.standing
    }

    /// Probes a newcomer's advertised address by datagram and stream, unless already doing so.
    mutating func knock(_ statement: Statement, at now: MonotonicInstant) {
        if let place = newcomers.guests.firstIndex(where: {
            $0.statement.member.name == statement.member.name
        }) {
            guard newcomers.guests[place].statement.member.standing < statement.member.standing
            else {
                return
            }
            newcomers.guests.remove(at: place)
        }
        guard newcomers.guests.count < NewcomerProbes.limit else { return }
        newcomers.guests.append(
            NewcomerProbes.Guest(
                statement: statement,
                number: nextNumber(),
                triesLeft: NewcomerProbes.tries,
                due: now + tuning.knockInterval
            )
        )
        askGuest(newcomers.guests.count - 1)
    }

    private mutating func askGuest(_ place: Int) {
        let guest = newcomers.guests[place]
        let (name, address) = (guest.statement.member.name, guest.statement.member.address)
        if !guest.hasAnswered {
            send([.ping(guest.number, target: name, from: sender)], to: address)
        }
        guard !guest.hasAnsweredStream, !purposes.values.contains(.knock(guest.number)) else {
            return
        }
        exchange(.ping(target: name), with: address, for: .knock(guest.number))
    }

    mutating func knockIfDue(at now: MonotonicInstant) {
        for guest in newcomers.guests where guest.due <= now {
            guard let place = newcomers.place(of: guest.number) else { continue }
            guard guest.triesLeft > 1 else {
                newcomers.guests.remove(at: place)
                let member = guest.statement.member
                outbox.append(.note(.unreachable(member.name, at: member.address)))
                continue
            }
            newcomers.guests[place].triesLeft -= 1
            newcomers.guests[place].due = now + tuning.knockInterval
            askGuest(place)
        }
    }

    /// Records a newcomer's response, and admits it once both probes have succeeded.
    mutating func guestAnswered(
        _ number: UInt64,
        _ answerer: Sender,
        onStream isStream: Bool,
        at now: MonotonicInstant
    ) {
        guard let place = newcomers.place(of: number) else { return }
        let statement = newcomers.guests[place].statement
        guard answerer.name == statement.member.name else { return }
        if isStream {
            newcomers.guests[place].hasAnsweredStream = true
        } else {
            newcomers.guests[place].hasAnswered = true
        }
        guard newcomers.guests[place].hasAnswered, newcomers.guests[place].hasAnsweredStream else {
            return
        }
        newcomers.guests.remove(at: place)
        var proved = statement
        proved.accuser = me.name
        _ = weigh(proved, at: now)
        roster.recordSignOfLife(answerer)
    }
}
