// Resolves conflicting statements about a member, and computes suspicion timeouts.

internal import Vocabulary

extension Roster {
    /// The effect of a statement on the roster.
    enum Verdict: Equatable {
        /// The statement contains nothing new.
        case known
        /// The statement was accepted; `isAppearance` if the member was not present before.
        case news(isAppearance: Bool)
        /// An additional member confirmed an existing suspicion.
        case confirmed
        /// The statement is outdated, and its sender should receive this newer state.
        case outdated(Member)
    }

    /// Applies one statement to the roster.
    ///
    /// A failure statement only makes an alive member suspect: after a partition both sides hold
    /// such statements, and the member needs time to refute them.
    mutating func weigh(_ statement: Statement, at now: MonotonicInstant) -> Verdict {
        let claimed = statement.member.standing
        guard let place = place(of: statement.member.name) else {
            return meet(statement, at: now)
        }
        let held = records[place].member
        if claimed == held.standing {
            return confirm(place, by: statement.accuser, at: now)
        }
        if claimed < held.standing {
            let isPresentClaimed = statement.member.isPresent
            return held.isPresent == isPresentClaimed ? .known : .outdated(held)
        }
        if claimed.state == .failed, held.isPresent {
            return doubt(place, statement, at: now)
        }
        let suspicion =
            claimed.state == .suspect ? suspicion(by: statement.accuser, at: now) : nil
        adopt(statement, at: place, since: now - statement.age, suspicion: suspicion)
        return .news(isAppearance: !held.isPresent && records[place].member.isPresent)
    }

    /// Suspects a member that did not respond to our probe; returns whether that changed anything.
    mutating func suspect(_ name: NodeName, by me: NodeName, at now: MonotonicInstant) -> Bool {
        guard let place = place(of: name) else { return false }
        switch records[place].member.state {
        case .alive:
            let doubt = suspicion(by: me, at: now)
            update(place) { record in
                record.member.standing.state = .suspect
                record.since = now
                record.suspicion = doubt
            }
            return true
        case .suspect: return confirm(place, by: me, at: now) == .confirmed
        case .failed, .left: return false
        }
    }

    /// Removes members that have been gone too long, and the oldest ones beyond the limit.
    ///
    /// - Returns: The removed members, since failed ones may come back at the same address.
    mutating func reap(at now: MonotonicInstant) -> [Member] {
        var reaped = gone.filter { member in
            guard let since = self[member.name]?.since else { return false }
            let kept = member.state == .left ? tuning.leftKept : tuning.failedKept
            return since.duration(to: now) >= kept
        }
        let excess = gonePlaces.count - reaped.count - goneLimit
        if excess > 0 {
            let names = Set(reaped.map(\.name))
            let oldest = gonePlaces.map { records[$0] }
                .filter { !names.contains($0.member.name) }
                .sorted { ($0.since, $0.member.name) < ($1.since, $1.member.name) }
            reaped += oldest.prefix(excess).map(\.member)
        }
        for member in reaped {
            if let place = place(of: member.name) { remove(place) }
        }
        return reaped
    }

    /// The maximum number of failed or departed members to keep.
    var goneLimit: Int { max(tuning.goneLimit, 2 * presentCount) }

    private mutating func meet(_ statement: Statement, at now: MonotonicInstant) -> Verdict {
        guard records.count < RosterSnapshot.limit, !isForgotten(statement) else { return .known }
        // A peer that reports many departed members must not fill our memory before the next reap.
        guard statement.member.isPresent || gonePlaces.count < 2 * goneLimit else {
            return .known
        }
        var record = Record(statement.member, since: now - statement.age)
        record.member.position = .start
        record.member.isHearsay = true
        if statement.member.state == .suspect {
            record.suspicion = suspicion(by: statement.accuser, at: now)
        }
        insert(record)
        return .news(isAppearance: statement.member.isPresent)
    }

    /// Whether `statement` is past retention; accepting it would let two peers revive it forever.
    private func isForgotten(_ statement: Statement) -> Bool {
        switch statement.member.state {
        case .alive, .suspect: false
        case .failed: statement.age >= tuning.failedKept
        case .left: statement.age >= tuning.leftKept
        }
    }

    private mutating func confirm(
        _ place: Int,
        by accuser: NodeName,
        at now: MonotonicInstant
    ) -> Verdict {
        guard var suspicion = records[place].suspicion, suspicion.accusers.count < 3,
            !suspicion.accusers.contains(accuser)
        else { return .known }
        suspicion.accusers.append(accuser)
        suspicion.deadline = min(
            suspicion.deadline,
            suspicion.started + patience(confirmations: suspicion.accusers.count - 1)
        )
        update(place) { $0.suspicion = suspicion }
        return .confirmed
    }

    /// Handles a statement that a member we consider present has failed.
    private mutating func doubt(
        _ place: Int,
        _ statement: Statement,
        at now: MonotonicInstant
    ) -> Verdict {
        let held = records[place]
        if held.member.state == .suspect,
            !statement.member.standing.isNewerDescription(than: held.member.standing)
        {
            guard var suspicion = held.suspicion else { return .known }
            let soon = suspicion.started + patience(confirmations: 2)
            suspicion.deadline = min(suspicion.deadline, soon)
            update(place) { $0.suspicion = suspicion }
            return .known
        }
        var doubted = statement
        doubted.member.standing.state = .suspect
        var suspicion = suspicion(by: statement.accuser, at: now)
        suspicion.deadline = now + patience(confirmations: 2)
        adopt(doubted, at: place, since: now, suspicion: suspicion)
        return .news(isAppearance: false)
    }

    private mutating func adopt(
        _ statement: Statement,
        at place: Int,
        since: MonotonicInstant,
        suspicion: Suspicion?
    ) {
        update(place) { record in
            let held = record.member
            record.member = statement.member
            if held.bootEpoch == statement.member.bootEpoch {
                record.member.position = held.position
                record.member.isHearsay = held.isHearsay
                record.member.load = held.load
                record.member.burden = held.burden
            } else {
                record.member.position = .start
                record.member.isHearsay = true
            }
            record.member.clockOffset = held.clockOffset
            record.member.roundTrip = held.roundTrip
            record.since = since
            record.suspicion = suspicion
        }
    }

    private func suspicion(by accuser: NodeName, at now: MonotonicInstant) -> Suspicion {
        Suspicion(
            started: now,
            deadline: now + patience(confirmations: 0),
            accusers: [accuser]
        )
    }

    /// The suspicion timeout, which shrinks with the number of confirmations.
    ///
    /// - SeeAlso: Dadgar, Phillips and Currey, "Lifeguard", 2017, section IV-B; their formula for
    ///   two expected confirmations gives the three factors.
    private func patience(confirmations: Int) -> Duration {
        let count = presentCount + 1
        let least =
            tuning.probeInterval * Double(tuning.suspicionFactor)
            * max(1, RoughLogarithm.decimal(count))
        // Confirmations need at least two members besides us and the suspect.
        guard count >= 4 else { return least }
        let used = [0, 0.631, 1][min(confirmations, 2)]
        let most = least * Double(tuning.suspicionStretch)
        return most - (most - least) * used
    }
}

extension Statement {
    fileprivate var age: Duration { .seconds(Int64(clamping: ageInSeconds)) }
}
