// Joining, comparing rosters, reconnecting and leaving.

internal import Vocabulary

extension GossipMachine {
    private static let contactLimit = 4_096
    private static let contactsPerJoin = 3
    private static let contactsPerRedial = 8
    private static let failedPerRedial = 3
    private static let reapedContacts = 128
    private static let farewellLimit = 64
    private static let farewellQuorum = 3
    private static let farewellRepeat = Duration.milliseconds(250)

    mutating func start(at now: MonotonicInstant) {
        calendar.joins = tuning.joinDelays.map { now + $0 }
        calendar.pushPull = now + tuning.pushPullInterval + jitter(below: tuning.pushPullInterval)
        planRedial(at: now)
        calendar.reap = now + .seconds(60)
        prober.due = now + jitter(below: tuning.probeInterval)
    }

    /// Adds addresses of possible members, and starts a join attempt immediately.
    mutating func meet(_ addresses: [PeerAddress], at now: MonotonicInstant) {
        let known = Set(contacts)
        let others = addresses.filter { $0 != me.address && !known.contains($0) }
        for address in others.prefix(max(0, Self.contactLimit - contacts.count))
        where !contacts.contains(address) {
            contacts.append(address)
        }
        guard contacts.count > known.count, calendar.pushPull != nil, !isLeaving else { return }
        calendar.joins.insert(now, at: 0)
    }

    mutating func joinIfDue(at now: MonotonicInstant) {
        if let join = calendar.joins.first, join <= now {
            calendar.joins.removeFirst()
            let strangers = contacts.filter { !roster.isPresent(at: $0) }
            for address in sample(Self.contactsPerJoin, of: strangers) {
                pushPull(with: address, at: now)
            }
        }
        guard let due = calendar.pushPull, due <= now, !isLeaving else { return }
        calendar.pushPull = now + tuning.pushPullInterval + jitter(below: tuning.probeInterval)
        guard roster.presentCount == 0 else { return }
        for address in sample(1, of: contacts) { pushPull(with: address, at: now) }
    }

    // Comparing rosters.

    /// A digest that is equal on all peers with the same view of the membership.
    package var rosterDigest: UInt64 { roster.digest &+ me.mark }

    /// Compares full rosters with a member whose digest differs.
    ///
    /// Comparisons are rate-limited, more so while pending updates may explain the difference.
    mutating func compareIfDifferent(
        _ sender: Sender,
        at address: PeerAddress,
        _ now: MonotonicInstant
    ) {
        // 0 means no digest, as in messages that are not liveness signals.
        guard sender.vitals.rosterDigest != 0, sender.vitals.rosterDigest != rosterDigest,
            !isLeaving
        else { return }
        if let compared = calendar.compared {
            let hasChanged = calendar.comparedDigest != rosterDigest
            let pause =
                hasChanged && broadcasts.isEmpty ? tuning.comparePause : tuning.pushPullInterval
            guard compared.duration(to: now) >= pause else { return }
        }
        calendar.compared = now
        calendar.comparedDigest = rosterDigest
        pushPull(with: address, at: now)
    }

    /// Asks a peer how the two rosters differ; the missing entries are exchanged afterwards.
    mutating func pushPull(with address: PeerAddress, at now: MonotonicInstant) {
        let marks = RosterDigest(
            sender: sender,
            statement: Statement(me, by: me.name),
            marks: [me.mark] + roster.marks.prefix(RosterSnapshot.limit - 1)
        )
        exchange(.compare(marks), with: address, for: .pushPull(with: address))
    }

    mutating func answer(_ theirs: RosterDigest, request: UInt64, at now: MonotonicInstant) {
        let sheet = RosterSnapshot(sender: theirs.sender, statements: [theirs.statement])
        _ = mergeRoster(sheet, at: now)
        let known = Set(theirs.marks)
        // A peer that knows no members yet also receives the failed and departed ones.
        let isNew = known.count <= 1
        var statements: [Statement] = known.contains(me.mark) ? [] : [Statement(me, by: me.name)]
        var own: Set<UInt64> = [me.mark]
        for record in roster.records {
            own.insert(record.mark)
            let isLacking = record.member.isPresent ? !known.contains(record.mark) : isNew
            guard isLacking, record.member.name != theirs.sender.name,
                statements.count < RosterSnapshot.limit
            else { continue }
            statements.append(statement(of: record, at: now))
        }
        let wanted = theirs.marks.filter { !own.contains($0) }
        let lacking = RosterSnapshot(sender: sender, statements: statements)
        outbox.append(.answer(request, .difference(lacking, wanted: wanted)))
    }

    /// Merges the statements that this peer lacked, and sends those that the other lacks.
    mutating func mergeRoster(
        _ theirs: RosterSnapshot,
        wanted: [UInt64],
        from address: PeerAddress,
        at now: MonotonicInstant
    ) {
        var statements = mergeRoster(theirs, from: address, at: now)
        let wanted = Set(wanted)
        if !wanted.isEmpty {
            if wanted.contains(me.mark) { statements.append(Statement(me, by: me.name)) }
            for record in roster.records where wanted.contains(record.mark) {
                statements.append(statement(of: record, at: now))
            }
        }
        guard !statements.isEmpty else { return }
        let sheet = RosterSnapshot(
            sender: sender,
            statements: Array(statements.prefix(RosterSnapshot.limit))
        )
        exchange(.pushPull(sheet), with: address, for: .pushPull(with: address))
    }

    mutating func answer(_ theirs: RosterSnapshot, request: UInt64, at now: MonotonicInstant) {
        let better = mergeRoster(theirs, at: now)
        let sheet = RosterSnapshot(sender: sender, statements: better)
        outbox.append(.answer(request, .sheet(sheet)))
    }

    /// - Returns: Corrections for the sender's outdated statements.
    @discardableResult
    mutating func mergeRoster(
        _ theirs: RosterSnapshot,
        from address: PeerAddress? = nil,
        at now: MonotonicInstant
    ) -> [Statement] {
        var better: [Statement] = []
        for statement in theirs.statements {
            guard case .statement(let other)? = weigh(statement, at: now, isRumour: false) else {
                continue
            }
            better.append(other)
        }
        guard let place = roster[theirs.sender.name]?.member.address ?? address else {
            return better
        }
        var sender = theirs.sender
        // The rosters were just compared, so avoid triggering another comparison.
        sender.vitals.rosterDigest = 0
        hear(sender, from: place, at: now)
        return better
    }

    // Reconnecting.

    /// Pings addresses of missing members indefinitely, since a partition cannot heal otherwise.
    mutating func redialIfDue(at now: MonotonicInstant) {
        guard let due = calendar.redial, due <= now, !isLeaving else { return }
        let failed = sample(Self.failedPerRedial, of: roster.gone.filter { $0.state == .failed })
        // Include members that left, since they may have rejoined unnoticed.
        let strangers = contacts.filter { address in
            !roster.isPresent(at: address) && !failed.contains { $0.address == address }
        }
        let asked = sample(Self.contactsPerRedial, of: strangers)
        planRedial(asking: failed.count + asked.count, at: now)
        let mine = Frame.statement(Statement(me, by: me.name))
        for member in failed {
            let ping = Frame.ping(nextNumber(), target: nil, from: sender)
            send([held(member, at: now), mine, ping], to: member.address)
        }
        for address in asked {
            let ping = Frame.ping(nextNumber(), target: nil, from: sender)
            send([mine, ping], to: address)
        }
    }

    /// Schedules the next redial with ±50% jitter, since synchronized redials prolong a partition.
    ///
    /// Small clusters have fewer members dialing, so they redial sooner if that costs few packets.
    private mutating func planRedial(asking count: Int = 1, at now: MonotonicInstant) {
        let share = tuning.probeInterval * (roster.presentCount + 1)
        let interval = min(
            tuning.redialInterval,
            max(tuning.redialPause * max(1, count), share)
        )
        calendar.redial = now + interval / 2 + jitter(below: interval)
    }

    mutating func reapIfDue(at now: MonotonicInstant) {
        guard let due = calendar.reap, due <= now else { return }
        calendar.reap = now + .seconds(60)
        let reaped = roster.reap(at: now)
        guard !reaped.isEmpty else { return }
        hasNews = true
        // Keep the addresses of reaped members: one may be the only way to rejoin.
        for member in reaped where member.state == .failed {
            guard !contacts.contains(member.address) else { continue }
            if reapedContacts >= Self.reapedContacts {
                contacts.remove(at: contacts.count - reapedContacts)
                reapedContacts -= 1
            }
            contacts.append(member.address)
            reapedContacts += 1
        }
    }

    // Leaving.

    mutating func leave(at now: MonotonicInstant) {
        guard !isLeaving else { return }
        isLeaving = true
        guard calendar.pushPull != nil else { return outbox.append(.left) }
        me.flags.insert(.draining)
        me.standing.state = .left
        // Clear the other timers, since one left overdue would wake the machine constantly.
        calendar.joins = []
        calendar.pushPull = now + tuning.leaveLimit * 2
        calendar.redial = nil
        calendar.reap = nil
        prober.due = nil
        // A newcomer that we are still probing may already have admitted us.
        let guests = newcomers.guests.map(\.statement.member.address)
        newcomers = NewcomerProbes()
        let isAlone = roster.presentCount == 0 && guests.isEmpty
        calendar.leave = isAlone ? now : now + tuning.leaveLimit
        orders.farewellsWanted = min(Self.farewellQuorum, roster.presentCount + guests.count)
        sayGoodbye(to: guests)
        sayGoodbye(at: now)
        broadcasts.add(me.name, by: me.name, isUrgent: true)
    }

    private mutating func sayGoodbye(at now: MonotonicInstant) {
        calendar.farewell = now + Self.farewellRepeat
        sayGoodbye(to: somePeers(Self.farewellLimit).filter { !orders.hasAnswered($0) })
    }

    private mutating func sayGoodbye(to addresses: [PeerAddress]) {
        let farewell = Frame.statement(Statement(me, by: me.name))
        for address in addresses {
            let number = nextNumber()
            orders.farewells[number] = address
            send([farewell, .ping(number, target: nil, from: sender)], to: address)
        }
    }

    mutating func countFarewell(_ number: UInt64, at now: MonotonicInstant) {
        guard let address = orders.farewells.removeValue(forKey: number),
            !orders.hasAnswered(address)
        else { return }
        orders.answered.append(address)
        if orders.answered.count >= orders.farewellsWanted { calendar.leave = now }
    }

    mutating func finishLeaving(at now: MonotonicInstant) {
        if let farewell = calendar.farewell, farewell <= now { sayGoodbye(at: now) }
        guard let due = calendar.leave, due <= now else { return }
        calendar = Calendar()
        prober.due = nil
        prober.probe = nil
        prober.relays = []
        newcomers = NewcomerProbes()
        outbox.append(.left)
    }
}
