// Handles received frames, and merges statements (updates about members) into the member table.
//
// Statements are ordered by the member's boot epoch, which grows with each restart, and then by its
// incarnation, a counter that it raises to override earlier statements about itself.

internal import Vocabulary

extension GossipMachine {
    private static let correctionLimit = 4
    private static let maxEpoch: UInt64 = 1 << 61

    mutating func receive(_ frames: [Frame], from address: PeerAddress, at now: MonotonicInstant) {
        prober.lastReceivedAt = now
        var corrections: [Statement] = []
        for frame in frames {
            switch frame {
            case .ping(let number, let target, let requester):
                guard isOther(requester, at: address, now) else { continue }
                guard target == nil || target == me.name else { continue }
                recordContact(requester, from: address, at: now)
                send([.ack(number, from: responseSender)], to: address)
            case .ack(let number, let responder):
                guard isOther(responder, at: address, now) else { continue }
                recordContact(responder, from: address, at: now)
                receiveAck(number, from: responder, at: address, now: now)
                handleNewcomerReply(number, responder, onStream: false, at: now)
                recordLeaveAck(number, at: now)
            case .pingRequest(let number, let target, let targetAddress):
                relayProbe(number, target: target, at: targetAddress, for: address, now: now)
            case .nack(let number): if prober.probe?.number == number { prober.probe?.nacks += 1 }
            case .statement(let statement):
                guard let correction = merge(statement, at: now) else { continue }
                if corrections.count < Self.correctionLimit { corrections.append(correction) }
            case .batch(let batch): receive(batch, from: address, at: now)
            case .have(let peer):
                recordContact(peer, from: address, at: now, isAnnouncement: true)
            case .want(let revision): queueChangeRequest(after: revision, from: address)
            case .requestedBatch(let batch): receive(requested: batch, from: address, at: now)
            case .endOfBatches(let peer):
                recordContact(peer, from: address, at: now, isAnnouncement: true)
                receiveEnd(from: address, at: now)
            case .signal(let number, let signal, let origin):
                receive(signal, number: number, by: origin, from: address)
            case .signalAck(let number): orders.close(number)
            }
        }
        if !corrections.isEmpty { send(corrections.map(Frame.statement), to: address) }
    }

    /// Whether `sender` is a different member; reports another process that uses this peer's name.
    private mutating func isOther(
        _ sender: Sender,
        at address: PeerAddress,
        _ now: MonotonicInstant
    ) -> Bool {
        guard sender.name == me.name else { return true }
        if address != me.address, sender.bootEpoch != me.bootEpoch {
            reportNameConflict(about: address, at: now)
        }
        return false
    }

    /// Records that `sender` is alive, along with its replica position.
    mutating func recordContact(
        _ sender: Sender,
        from address: PeerAddress,
        at now: MonotonicInstant,
        isAnnouncement: Bool = false
    ) {
        guard sender.name != me.name else { return }
        prober.clearSilence(of: sender.name)
        roster.recordStatus(sender)
        let known = roster[sender.name]?.member
        let advertised = known?.address ?? address
        recordHead(sender.position, at: advertised, now, isAnnouncement: isAnnouncement)
        // Rosters are exchanged regardless of digests if the sender is new, failed or restarted.
        if let known, known.state != .failed, known.bootEpoch >= sender.bootEpoch {
            return compareIfDifferent(sender, at: known.address, now)
        }
        if let earliest = deadlines.unknownSenderSync, earliest > now { return }
        deadlines.unknownSenderSync = now + tuning.probeInterval
        pushPull(with: address, at: now)
    }

    /// Applies a membership update, and returns a correction for its sender if it is outdated.
    ///
    /// A join learned from a roster comparison is not rebroadcast: other peers compare too, and a
    /// cluster starting all at once would send every update to every member.
    mutating func merge(
        _ statement: Statement,
        at now: MonotonicInstant,
        isBroadcast: Bool = true
    ) -> Statement? {
        let name = statement.member.name
        guard name != me.name else { return refute(statement.member, at: now) }
        if isUnverified(statement) {
            verifyNewcomer(statement, at: now)
            return nil
        }
        guard acceptsSuspicion(statement, at: now) else { return nil }
        let isAlive = statement.member.state == .alive
        switch roster.merge(statement, at: now) {
        case .known: return nil
        case .accepted(let isAppearance):
            // A peer that relays an alive statement vouches for it.
            let accuser = isAlive ? me.name : statement.accuser
            if isBroadcast || !isAppearance {
                broadcasts.add(name, by: accuser, isUrgent: !isAppearance)
            }
            hasMemberChanges = true
            // The new member may need many updates, and its own probe may be seconds away.
            if isAppearance { queueForProbe(name) }
            if statement.member.state == .suspect { confirmSoon(name) }
            return nil
        case .confirmed:
            broadcasts.add(name, by: statement.accuser, isUrgent: true)
            return nil
        case .outdated(let correction): return self.statement(about: correction, at: now)
        }
    }

    /// Refutes statements that this peer is gone, or that predate its restart.
    ///
    /// A live process with the same name elsewhere is not refuted, but reported to operators. The
    /// later boot epoch, or else the process a member saw first, keeps the name until it is gone.
    private mutating func refute(_ claimed: Member, at now: MonotonicInstant) -> Statement? {
        let isElsewhere = claimed.address != me.address
        if claimed.bootEpoch > me.bootEpoch {
            let isLiveElsewhere = isElsewhere && claimed.isPresent
            // An epoch near the encodable maximum cannot have come from a clock.
            guard !isLiveElsewhere, claimed.bootEpoch < Self.maxEpoch else {
                reportNameConflict(about: claimed.address, at: now)
                return nil
            }
            // Our previous process had a clock that was ahead, and its last epoch was not saved.
            adoptBootEpoch(claimed.bootEpoch + 1)
            return announceSelf()
        }
        if claimed.bootEpoch < me.bootEpoch { return ownStatement }
        if isElsewhere, claimed.state == .alive {
            reportNameConflict(about: claimed.address, at: now)
            return nil
        }
        guard claimed.version > me.version else { return nil }  // Ours already overrides it.
        // Being accused suggests that this peer itself is slow, so its own health score suffers.
        if claimed.state != .alive, !isElsewhere { prober.degradeHealth(by: 1, at: now) }
        raiseIncarnation(above: claimed.incarnation)
        return announceSelf()
    }

    /// Advances past `incarnation`, starting a new boot epoch if the counter would overflow.
    private mutating func raiseIncarnation(above incarnation: UInt32) {
        guard incarnation < .max else { return adoptBootEpoch(me.bootEpoch + 1) }
        me.version.incarnation = incarnation + 1
    }

    private mutating func adoptBootEpoch(_ epoch: UInt64) {
        me.version.bootEpoch = epoch
        me.version.incarnation = 0
        outbox.append(.adoptBootEpoch(me.bootEpoch))
    }

    private mutating func announceSelf() -> Statement {
        broadcasts.add(me.name, by: me.name, isUrgent: true)
        hasMemberChanges = true
        return ownStatement
    }

    private mutating func reportNameConflict(about address: PeerAddress, at now: MonotonicInstant) {
        if let earliest = deadlines.nameConflictReport, earliest > now { return }
        deadlines.nameConflictReport = now + tuning.redialInterval
        outbox.append(.report(.nameTaken(by: address)))
    }

    /// Broadcasts that a failed member has left; if it is actually alive, it refutes this.
    mutating func markLeft(_ name: NodeName, at now: MonotonicInstant) {
        guard var member = roster[name]?.member, member.state == .failed else { return }
        member.version.state = .left
        _ = merge(Statement(member, by: me.name), at: now)
    }

    /// Declares suspects failed once their time to refute has run out.
    mutating func failOverdue(at now: MonotonicInstant) {
        guard roster.suspectCount > 0 else { return }
        for name in roster.failOverdue(at: now) {
            broadcasts.add(name, by: me.name, isUrgent: true)
            hasMemberChanges = true
        }
    }

    /// Edits this peer's metadata, and broadcasts it as a new incarnation if anything changed.
    mutating func advertise(_ change: (inout Member) -> Void) {
        let before = me
        change(&me)
        guard me != before else { return }
        raiseIncarnation(above: me.incarnation)
        _ = announceSelf()
    }

    mutating func gossipIfDue(at now: MonotonicInstant) {
        guard !broadcasts.isEmpty else { return }  // `send` below adds them to its empty packets.
        if let due = deadlines.gossip, due > now { return }
        deadlines.gossip = now + tuning.gossipInterval
        guard roster.presentCount > 0 else { return broadcasts.removeAll() }
        for address in randomPeers(tuning.gossipFanOut) { send([], to: address) }
    }
}
