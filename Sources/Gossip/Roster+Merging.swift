// Merges statements (gossiped updates about members) into the roster, this peer's member table.

internal import Vocabulary

extension Roster {
    /// The number of confirmations that gives a suspect the least time to refute.
    private static let maxConfirmations = 2

    enum MergeResult: Equatable {
        /// The statement contains nothing new.
        case known
        /// The statement was accepted; `isAppearance` if the member was not present before.
        case accepted(isAppearance: Bool)
        /// An additional member confirmed an existing suspicion.
        case confirmed
        /// The statement is outdated, and its sender should receive this newer state.
        case outdated(Member)
    }

    /// Applies one statement to the roster.
    ///
    /// A failure statement only makes an alive member suspect: after a partition both sides hold
    /// such statements, and the member needs time to refute them.
    mutating func merge(_ statement: Statement, at now: MonotonicInstant) -> MergeResult {
        let claimed = statement.member.version
        guard let slot = index(of: statement.member.name) else {
            return addMember(statement, at: now)
        }
        let held = records[slot].member
        if claimed == held.version { return confirm(slot, by: statement.accuser) }
        if claimed < held.version {
            // Correct the sender only if it is wrong about whether the member is present.
            return held.isPresent == statement.member.isPresent ? .known : .outdated(held)
        }
        if claimed.state == .failed, held.isPresent {
            return downgradeToSuspect(slot, statement, at: now)
        }
        let suspicion =
            claimed.state == .suspect ? suspicion(by: statement.accuser, at: now) : nil
        adopt(statement, at: slot, since: now - statement.age, suspicion: suspicion)
        return .accepted(isAppearance: !held.isPresent && records[slot].member.isPresent)
    }

    /// Suspects a member that did not respond to our probe; returns whether that changed anything.
    mutating func suspect(_ name: NodeName, by me: NodeName, at now: MonotonicInstant) -> Bool {
        guard let slot = index(of: name) else { return false }
        switch records[slot].member.state {
        case .alive:
            let suspicion = suspicion(by: me, at: now)
            update(slot) { record in
                record.member.version.state = .suspect
                record.since = now
                record.suspicion = suspicion
            }
            return true
        case .suspect: return confirm(slot, by: me) == .confirmed
        case .failed, .left: return false
        }
    }

    /// Removes members that have been gone too long, and the oldest ones beyond the limit.
    ///
    /// - Returns: The removed members, since failed ones may come back at the same address.
    mutating func reap(at now: MonotonicInstant) -> [Member] {
        let gone = goneSlots.map { records[$0] }
        let isTooOld = { [self] (record: Record) in
            isExpired(record.member, after: record.since.duration(to: now))
        }
        let kept = gone.filter { !isTooOld($0) }
            .sorted { ($0.since, $0.member.name) < ($1.since, $1.member.name) }
        // The last `goneLimit` stay. Ephemeral nodes go first, so they displace no failed member.
        let byImportance =
            kept.filter(\.member.isEphemeral) + kept.filter { !$0.member.isEphemeral }
        let reaped = (gone.filter(isTooOld) + byImportance.dropLast(goneLimit)).map(\.member)
        for member in reaped {
            if let slot = index(of: member.name) { remove(slot) }
        }
        return reaped
    }

    /// The maximum number of failed or departed members to keep.
    var goneLimit: Int { max(tuning.goneLimit, 2 * presentCount) }

    private mutating func addMember(_ statement: Statement, at now: MonotonicInstant) -> MergeResult
    {
        guard records.count < RosterSnapshot.limit else { return .known }
        // Otherwise two peers would keep reviving a member that each has already removed.
        guard !isExpired(statement.member, after: statement.age) else { return .known }
        // A peer that reports many departed members must not fill our memory before the next reap.
        guard statement.member.isPresent || goneSlots.count < 2 * goneLimit else {
            return .known
        }
        var record = Record(statement.member, since: now - statement.age)
        record.member.position = .start
        record.member.streamOnlyReplies = 0
        record.member.isKnownIndirectly = true
        if statement.member.state == .suspect {
            record.suspicion = suspicion(by: statement.accuser, at: now)
        }
        insert(record)
        return .accepted(isAppearance: statement.member.isPresent)
    }

    /// Whether `member` has been gone for longer than it is remembered.
    private func isExpired(_ member: Member, after age: Duration) -> Bool {
        guard !member.isPresent else { return false }
        if member.isEphemeral { return age >= tuning.ephemeralRetention }
        return age >= (member.state == .left ? tuning.leftRetention : tuning.failedRetention)
    }

    /// Counts each `accuser` after the first as a confirmation, which shortens the time to refute.
    private mutating func confirm(_ slot: Int, by accuser: NodeName) -> MergeResult {
        guard var suspicion = records[slot].suspicion,
            suspicion.accusers.count <= Self.maxConfirmations,
            !suspicion.accusers.contains(accuser)
        else { return .known }
        suspicion.accusers.append(accuser)
        shorten(suspicion, of: slot, confirmations: suspicion.accusers.count - 1)
        return .confirmed
    }

    private mutating func shorten(_ suspicion: Suspicion, of slot: Int, confirmations: Int) {
        let soon = suspicion.started + suspicionTimeout(confirmations: confirmations)
        let shortened = modified(suspicion) { $0.deadline = min($0.deadline, soon) }
        update(slot) { $0.suspicion = shortened }
    }

    /// Handles a statement that a member we consider present has failed.
    private mutating func downgradeToSuspect(
        _ slot: Int,
        _ statement: Statement,
        at now: MonotonicInstant
    ) -> MergeResult {
        let held = records[slot]
        if held.member.state == .suspect,
            !statement.member.version.hasNewerMetadata(than: held.member.version)
        {
            if let suspicion = held.suspicion {
                shorten(suspicion, of: slot, confirmations: Self.maxConfirmations)
            }
            return .known
        }
        let suspected = modified(statement) { $0.member.version.state = .suspect }
        var suspicion = suspicion(by: statement.accuser, at: now)
        suspicion.deadline = now + suspicionTimeout(confirmations: Self.maxConfirmations)
        adopt(suspected, at: slot, since: now, suspicion: suspicion)
        return .accepted(isAppearance: false)
    }

    private mutating func adopt(
        _ statement: Statement,
        at slot: Int,
        since: MonotonicInstant,
        suspicion: Suspicion?
    ) {
        update(slot) { record in
            let held = record.member
            record.member = statement.member  // What we observed directly is restored below.
            if held.bootEpoch == statement.member.bootEpoch {
                record.member.position = held.position
                record.member.isKnownIndirectly = held.isKnownIndirectly
                record.member.load = held.load
                record.member.healthScore = held.healthScore
            } else {
                record.member.position = .start
                record.member.isKnownIndirectly = true
            }
            record.member.clockOffset = held.clockOffset
            record.member.roundTrip = held.roundTrip
            record.member.streamOnlyReplies = held.streamOnlyReplies
            record.since = since
            record.suspicion = suspicion
        }
    }

    private func suspicion(by accuser: NodeName, at now: MonotonicInstant) -> Suspicion {
        let deadline = now + suspicionTimeout(confirmations: 0)
        return Suspicion(started: now, deadline: deadline, accusers: [accuser])
    }

    /// The suspicion timeout, which shrinks with the number of confirmations.
    ///
    /// - SeeAlso: Dadgar, Phillips and Currey, "Lifeguard", 2017, section IV-B; their formula for
    ///   two expected confirmations gives the three factors.
    private func suspicionTimeout(confirmations: Int) -> Duration {
        let count = presentCount + 1  // The roster does not include this member.
        let shortest =
            tuning.probeInterval * Double(tuning.suspicionFactor)
            * max(1, RoughLogarithm.decimal(count))
        // Confirmations need at least two members besides us and the suspect.
        guard count >= 4 else { return shortest }
        let reduction = [0, 0.631, 1][min(confirmations, Self.maxConfirmations)]
        let longest = shortest * Double(tuning.suspicionMaxFactor)
        return longest - (longest - shortest) * reduction
    }
}

extension Statement {
    fileprivate var age: Duration { .seconds(Int64(clamping: ageInSeconds)) }
}
