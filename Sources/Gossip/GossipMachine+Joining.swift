// Joining, comparing rosters (member lists), reconnecting and leaving.
//
// A statement is an update about one member, and a contact is an address where one may be found.

internal import Vocabulary

extension GossipMachine {
    private static let contactLimit = 4_096
    private static let contactsPerJoin = 3
    private static let contactsPerRedial = 8
    private static let failedPerRedial = 3
    /// The most addresses kept in `contacts` for failed members that the roster has forgotten.
    private static let reapedContactLimit = 128
    private static let reapInterval = Duration.seconds(60)
    private static let leaveFanOut = 64
    private static let leaveQuorum = 3
    private static let leaveResendInterval = Duration.milliseconds(250)

    mutating func start(at now: MonotonicInstant) {
        deadlines.joins = tuning.joinDelays.map { now + $0 }
        deadlines.pushPull = now + tuning.pushPullInterval + jitter(below: tuning.pushPullInterval)
        scheduleRedial(at: now)
        deadlines.reap = now + Self.reapInterval
        prober.due = now + jitter(below: tuning.probeInterval)
    }

    /// Adds addresses of possible members, and starts a join attempt immediately.
    mutating func addContacts(_ addresses: [PeerAddress], at now: MonotonicInstant) {
        let known = Set(contacts)
        let others = addresses.filter { $0 != me.address && !known.contains($0) }
        let added = others.prefix(max(0, Self.contactLimit - contacts.count)).withoutDuplicates
        // Only the reaped members at the end are ever displaced, so `addresses` go before them.
        let reaped = contacts.suffix(reapedContactCount)
        let given = Set(addresses)
        let displaceable = reaped.filter { !given.contains($0) }
        contacts = Array(contacts.dropLast(reapedContactCount)) + reaped.filter(given.contains)
        contacts += added + displaceable
        reapedContactCount = displaceable.count
        guard !added.isEmpty, isRunning, !isLeaving else { return }
        deadlines.joins.insert(now, at: 0)
    }

    /// Compares rosters with a few contacts at each join attempt, and periodically while alone.
    mutating func joinIfDue(at now: MonotonicInstant) {
        if let join = deadlines.joins.first, join <= now {
            deadlines.joins.removeFirst()
            let absent = contacts.filter { !roster.isPresent(at: $0) }
            for address in sample(Self.contactsPerJoin, of: absent) {
                pushPull(with: address, at: now)
            }
        }
        guard let due = deadlines.pushPull, due <= now, !isLeaving else { return }
        deadlines.pushPull = now + tuning.pushPullInterval + jitter(below: tuning.probeInterval)
        guard roster.presentCount == 0 else { return }
        for address in sample(1, of: contacts) { pushPull(with: address, at: now) }
    }

    // Comparing rosters.

    /// A digest that is equal on all peers with the same view of the membership.
    package var rosterDigest: UInt64 { roster.digest &+ me.rosterHash }

    /// Compares full rosters with a member whose digest differs.
    ///
    /// Comparisons are rate-limited, more so while pending updates may explain the difference.
    mutating func compareIfDifferent(
        _ sender: Sender,
        at address: PeerAddress,
        _ now: MonotonicInstant
    ) {
        // 0 means no digest, as in messages that are not liveness signals.
        guard sender.health.rosterDigest != 0, sender.health.rosterDigest != rosterDigest,
            !isLeaving
        else { return }
        if let compared = deadlines.compared {
            let isNewAndSettled = deadlines.comparedDigest != rosterDigest && broadcasts.isEmpty
            let pause = isNewAndSettled ? tuning.minCompareInterval : tuning.pushPullInterval
            guard compared.duration(to: now) >= pause else { return }
        }
        deadlines.compared = now
        deadlines.comparedDigest = rosterDigest
        pushPull(with: address, at: now)
    }

    /// Asks a peer how the two rosters differ; the missing entries are exchanged afterwards.
    mutating func pushPull(with address: PeerAddress, at now: MonotonicInstant) {
        let hashes = [me.rosterHash] + roster.hashes.prefix(RosterSnapshot.limit - 1)
        let digest = RosterDigest(sender: sender, statement: ownStatement, hashes: hashes)
        exchange(.compare(digest), with: address, for: .pushPull(with: address))
    }

    /// Replies with the statements that the requester lacks, and the hashes of those we lack.
    mutating func respond(_ theirs: RosterDigest, request: UInt64, at now: MonotonicInstant) {
        let snapshot = RosterSnapshot(sender: theirs.sender, statements: [theirs.statement])
        mergeRoster(snapshot, at: now)
        let known = Set(theirs.hashes)
        // A peer that sent only its own hash also receives the failed and departed members.
        let knowsNobody = known.count <= 1
        var statements = known.contains(me.rosterHash) ? [] : [ownStatement]
        var own: Set<UInt64> = [me.rosterHash]
        for record in roster.records {
            own.insert(record.rosterHash)
            let isLacking =
                record.member.isPresent ? !known.contains(record.rosterHash) : knowsNobody
            guard isLacking, record.member.name != theirs.sender.name,
                statements.count < RosterSnapshot.limit
            else { continue }
            statements.append(statement(of: record, at: now))
        }
        let wanted = theirs.hashes.filter { !own.contains($0) }
        let lacking = RosterSnapshot(sender: sender, statements: statements)
        outbox.append(.respond(request, .difference(lacking, wanted: wanted)))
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
        if wanted.contains(me.rosterHash) { statements.append(ownStatement) }
        for record in roster.records where wanted.contains(record.rosterHash) {
            statements.append(statement(of: record, at: now))
        }
        guard !statements.isEmpty else { return }
        sendByStream(Array(statements.prefix(RosterSnapshot.limit)), to: address)
    }

    /// Sends `statements` on a stream, whose response brings any corrections.
    mutating func sendByStream(_ statements: [Statement], to address: PeerAddress) {
        let snapshot = RosterSnapshot(sender: sender, statements: statements)
        exchange(.pushPull(snapshot), with: address, for: .pushPull(with: address))
    }

    mutating func respond(_ theirs: RosterSnapshot, request: UInt64, at now: MonotonicInstant) {
        let corrections = mergeRoster(theirs, at: now)
        let snapshot = RosterSnapshot(sender: sender, statements: corrections)
        outbox.append(.respond(request, .roster(snapshot)))
    }

    /// Merges a peer's statements into the roster, and returns corrections for the outdated ones.
    @discardableResult
    mutating func mergeRoster(
        _ theirs: RosterSnapshot,
        from address: PeerAddress? = nil,
        at now: MonotonicInstant
    ) -> [Statement] {
        let corrections = theirs.statements.compactMap { merge($0, at: now, isBroadcast: false) }
        guard let senderAddress = roster[theirs.sender.name]?.member.address ?? address else {
            return corrections
        }
        var sender = theirs.sender
        // The rosters were just compared, so avoid triggering another comparison.
        sender.health.rosterDigest = 0
        recordContact(sender, from: senderAddress, at: now)
        return corrections
    }

    // Reconnecting.

    /// Pings addresses of missing members indefinitely, since a partition cannot heal otherwise.
    mutating func redialIfDue(at now: MonotonicInstant) {
        guard let due = deadlines.redial, due <= now, !isLeaving else { return }
        let failed = sample(Self.failedPerRedial, of: roster.gone.filter { $0.state == .failed })
        // Include members that left, since they may have rejoined unnoticed.
        let absent = contacts.filter { address in
            !roster.isPresent(at: address) && !failed.contains { $0.address == address }
        }
        let targets = sample(Self.contactsPerRedial, of: absent)
        scheduleRedial(asking: failed.count + targets.count, at: now)
        if roster.present.contains(where: \.isStreamOnly),
            let address = failed.first?.address ?? targets.first
        {
            // Where datagrams are blocked, only a stream can end a partition.
            pushPull(with: address, at: now)
        }
        // A failed member is also sent our statement about it, so that it can refute that.
        let mine = Frame.statement(ownStatement)
        for member in failed {
            let ping = Frame.ping(nextNumber(), target: nil, from: sender)
            send([.statement(statement(about: member, at: now)), mine, ping], to: member.address)
        }
        for address in targets {
            let ping = Frame.ping(nextNumber(), target: nil, from: sender)
            send([mine, ping], to: address)
        }
    }

    /// Schedules the next redial with ±50% jitter, since synchronized redials prolong a partition.
    ///
    /// Small clusters have fewer members dialing, so they redial sooner if that costs few packets.
    private mutating func scheduleRedial(asking count: Int = 1, at now: MonotonicInstant) {
        let byClusterSize = tuning.probeInterval * (roster.presentCount + 1)
        let byPacketCount = tuning.redialPause * max(1, count)
        let interval = min(tuning.redialInterval, max(byPacketCount, byClusterSize))
        deadlines.redial = now + interval / 2 + jitter(below: interval)
    }

    /// Once a minute, removes members that failed or left long ago from the roster.
    mutating func reapIfDue(at now: MonotonicInstant) {
        guard let due = deadlines.reap, due <= now else { return }
        deadlines.reap = now + Self.reapInterval
        let reaped = roster.reap(at: now)
        guard !reaped.isEmpty else { return }
        hasMemberChanges = true
        // Keep the addresses of reaped members: one may be the only way to rejoin.
        for member in reaped where member.state == .failed {
            guard !contacts.contains(member.address) else { continue }
            if reapedContactCount >= Self.reapedContactLimit {
                contacts.remove(at: contacts.count - reapedContactCount)
                reapedContactCount -= 1
            }
            contacts.append(member.address)
            reapedContactCount += 1
        }
    }

    // Leaving.

    mutating func leave(at now: MonotonicInstant) {
        guard !isLeaving else { return }
        isLeaving = true
        guard isRunning else { return outbox.append(.left) }
        me.flags.insert(.draining)
        me.version.state = .left
        // Clear the other timers, since one left overdue would wake the machine constantly.
        deadlines.joins = []
        deadlines.pushPull = now + tuning.leaveTimeout * 2  // `nil` would make `isRunning` false.
        deadlines.redial = nil
        deadlines.reap = nil
        prober.due = nil
        // A newcomer that we are still probing may already have admitted us.
        let unverified = newcomers.pending.map(\.statement.member.address)
        newcomers = NewcomerProbes()
        let isAlone = roster.presentCount == 0 && unverified.isEmpty
        deadlines.leave = isAlone ? now : now + tuning.leaveTimeout
        orders.requiredLeaveAcks = min(Self.leaveQuorum, roster.presentCount + unverified.count)
        announceLeave(to: unverified)
        for peer in roster.present.filter({ $0.streamOnlyReplies > 0 }).prefix(Self.leaveFanOut) {
            sendByStream([ownStatement], to: peer.address)
        }
        announceLeave(at: now)
        broadcasts.add(me.name, by: me.name, isUrgent: true)
    }

    private mutating func announceLeave(at now: MonotonicInstant) {
        deadlines.leaveResend = now + Self.leaveResendInterval
        announceLeave(to: randomPeers(Self.leaveFanOut).filter { !orders.hasAckedLeave($0) })
    }

    private mutating func announceLeave(to addresses: [PeerAddress]) {
        let farewell = Frame.statement(ownStatement)
        for address in addresses {
            let number = nextNumber()
            orders.leaveMessages[number] = address
            send([farewell, .ping(number, target: nil, from: sender)], to: address)
        }
    }

    mutating func recordLeaveAck(_ number: UInt64, at now: MonotonicInstant) {
        guard let address = orders.leaveMessages.removeValue(forKey: number),
            !orders.hasAckedLeave(address)
        else { return }
        orders.leaveAcks.append(address)
        if orders.leaveAcks.count >= orders.requiredLeaveAcks { deadlines.leave = now }
    }

    /// Repeats the leave announcement if due, and stops the machine on enough acks or a timeout.
    mutating func finishLeaving(at now: MonotonicInstant) {
        if let farewell = deadlines.leaveResend, farewell <= now { announceLeave(at: now) }
        guard let due = deadlines.leave, due <= now else { return }
        deadlines = Deadlines()
        prober.due = nil
        prober.probe = nil
        prober.relays = []
        newcomers = NewcomerProbes()
        outbox.append(.left)
    }
}
