// Handles membership updates about other members and about this peer.

internal import Vocabulary

extension GossipMachine {
    private static let correctionLimit = 4
    private static let lastEpoch: UInt64 = 1 << 61

    mutating func receive(
        _ frames: [Frame],
        from address: PeerAddress,
        at now: MonotonicInstant
    ) {
        prober.heard = now
        var corrections: [Frame] = []
        for frame in frames {
            switch frame {
            case .ping(let number, let target, let asker):
                guard isOther(asker, at: address, now) else { continue }
                guard target == nil || target == me.name else { continue }
                hear(asker, from: address, at: now)
                send([.ack(number, from: answerer)], to: address)
            case .ack(let number, let answerer):
                guard isOther(answerer, at: address, now) else { continue }
                hear(answerer, from: address, at: now)
                receiveAck(number, from: answerer, at: address, now: now)
                guestAnswered(number, answerer, onStream: false, at: now)
                countFarewell(number, at: now)
            case .pingRequest(let number, let target, let place):
                passOn(number, target: target, at: place, for: address, now: now)
            case .nack(let number): prober.receiveNack(number)
            case .statement(let statement):
                guard let better = weigh(statement, at: now) else { continue }
                if corrections.count < Self.correctionLimit { corrections.append(better) }
            case .batch(let batch): receive(batch, from: address, at: now)
            case .have(let haver): hear(haver, from: address, at: now, isAnnouncement: true)
            case .want(let revision): receiveWant(after: revision, from: address)
            case .given(let batch): receive(given: batch, from: address, at: now)
            case .gaveAll(let giver):
                hear(giver, from: address, at: now, isAnnouncement: true)
                receiveEnd(from: address, at: now)
            case .signal(let number, let signal, let teller):
                receive(signal, number: number, by: teller, from: address)
            case .signalAck(let number): orders.close(number)
            }
        }
        if !corrections.isEmpty { send(corrections, to: address) }
    }

    /// Whether `sender` is a different member; reports another process that uses this peer's name.
    private mutating func isOther(
        _ sender: Sender,
        at address: PeerAddress,
        _ now: MonotonicInstant
    ) -> Bool {
        guard sender.name == me.name else { return true }
        if address != me.address, sender.bootEpoch != me.bootEpoch {
            complain(about: address, at: now)
        }
        return false
    }

    /// Records that `sender` is alive, along with its replica position.
    mutating func hear(
        _ sender: Sender,
        from address: PeerAddress,
        at now: MonotonicInstant,
        isAnnouncement: Bool = false
    ) {
        guard sender.name != me.name else { return }
        prober.noteLife(of: sender.name)
        roster.recordSignOfLife(sender)
        let record = roster[sender.name]
        noteHead(
            sender.position,
            at: record?.member.address ?? address,
            now,
            isAnnouncement: isAnnouncement
        )
        // If we do not consider the sender present, compare rosters regardless of its digest.
        if let record, record.member.state != .failed,
            record.member.bootEpoch >= sender.bootEpoch
        {
            return compareIfDifferent(sender, at: record.member.address, now)
        }
        if let greeting = calendar.greeting, greeting > now { return }
        calendar.greeting = now + tuning.probeInterval
        pushPull(with: address, at: now)
    }

    /// Applies a membership update, and returns a correction for its sender if it is outdated.
    ///
    /// A join learned from a roster comparison is not rebroadcast: other peers compare too, and a
    /// cluster starting all at once would send every update to every member.
    mutating func weigh(
        _ statement: Statement,
        at now: MonotonicInstant,
        isRumour: Bool = true
    ) -> Frame? {
        let name = statement.member.name
        guard name != me.name else { return hearAboutMyself(statement.member, at: now) }
        if isUnproved(statement) {
            knock(statement, at: now)
            return nil
        }
        guard mayDoubt(statement, at: now) else { return nil }
        let isAlive = statement.member.state == .alive
        switch roster.weigh(statement, at: now) {
        case .known: return nil
        case .news(let isAppearance):
            // A peer that relays an alive statement vouches for it.
            let accuser = isAlive ? me.name : statement.accuser
            if isRumour || !isAppearance {
                broadcasts.add(name, by: accuser, isUrgent: !isAppearance)
            }
            hasNews = true
            // The new member may need many updates, and its own probe may be seconds away.
            if isAppearance { queueForProbe(name) }
            if statement.member.state == .suspect { confirmSoon(name) }
            return nil
        case .confirmed:
            broadcasts.add(name, by: statement.accuser, isUrgent: true)
            return nil
        case .outdated(let better): return held(better, at: now)
        }
    }

    /// Refutes statements that this peer is gone, or that predate its restart.
    ///
    /// A live process with the same name elsewhere is not refuted, but reported to operators. The
    /// later boot epoch, or else the process that a member saw first, keeps the name until it is
    /// gone.
    private mutating func hearAboutMyself(
        _ claimed: Member,
        at now: MonotonicInstant
    ) -> Frame? {
        let isElsewhere = claimed.address != me.address
        if claimed.bootEpoch > me.bootEpoch {
            // An epoch near the encodable maximum cannot have come from a clock.
            guard !isElsewhere || !claimed.isPresent, claimed.bootEpoch < Self.lastEpoch else {
                complain(about: claimed.address, at: now)
                return nil
            }
            // Our previous process had a clock that was ahead, and its last epoch was not saved.
            me.standing.bootEpoch = claimed.bootEpoch + 1
            me.standing.incarnation = 0
            outbox.append(.adoptBootEpoch(me.bootEpoch))
            return object()
        }
        if claimed.bootEpoch < me.bootEpoch {
            return .statement(Statement(me, by: me.name))
        }
        if isElsewhere, claimed.state == .alive {
            complain(about: claimed.address, at: now)
            return nil
        }
        guard claimed.standing > me.standing else { return nil }
        if claimed.state != .alive, !isElsewhere { prober.doubtMyself(by: 1, at: now) }
        raiseIncarnation(above: claimed.incarnation)
        return object()
    }

    /// Advances past `incarnation`, starting a new boot epoch if the counter would overflow.
    private mutating func raiseIncarnation(above incarnation: UInt32) {
        guard incarnation == .max else {
            me.standing.incarnation = incarnation + 1
            return
        }
        me.standing.bootEpoch += 1
        me.standing.incarnation = 0
        outbox.append(.adoptBootEpoch(me.bootEpoch))
    }

    private mutating func object() -> Frame {
        broadcasts.add(me.name, by: me.name, isUrgent: true)
        hasNews = true
        return .statement(Statement(me, by: me.name))
    }

    private mutating func complain(about address: PeerAddress, at now: MonotonicInstant) {
        if let complaint = calendar.complaint, complaint > now { return }
        calendar.complaint = now + tuning.redialInterval
        outbox.append(.note(.nameTaken(by: address)))
    }

    /// Broadcasts that a failed member has left; if it is actually alive, it refutes this.
    mutating func dismiss(_ name: NodeName, at now: MonotonicInstant) {
        guard var member = roster[name]?.member, member.state == .failed else { return }
        member.standing.state = .left
        _ = weigh(Statement(member, by: me.name), at: now)
    }

    mutating func failOverdue(at now: MonotonicInstant) {
        guard roster.suspectCount > 0 else { return }
        for name in roster.failOverdue(at: now) {
            broadcasts.add(name, by: me.name, isUrgent: true)
            hasNews = true
        }
    }

    mutating func setFlags(_ flags: MemberFlags) {
        guard me.flags != flags else { return }
        me.flags = flags
        raiseIncarnation(above: me.incarnation)
        _ = object()
    }

    mutating func setZoneData(_ release: String, missing: [String]) {
        let told = Array(missing.sorted().prefix(WireLimit.zones))
        guard me.zoneData != release || me.missingZones != told else { return }
        me.zoneData = release
        me.missingZones = told
        raiseIncarnation(above: me.incarnation)
        _ = object()
    }

    mutating func setTags(_ tags: [String: String]) {
        guard me.tags != tags, tags.count <= WireLimit.tags else { return }
        me.tags = tags
        raiseIncarnation(above: me.incarnation)
        _ = object()
    }

    mutating func gossipIfDue(at now: MonotonicInstant) {
        guard !broadcasts.isEmpty else { return }
        if let due = calendar.gossip, due > now { return }
        calendar.gossip = now + tuning.gossipInterval
        guard roster.presentCount > 0 else { return broadcasts.forgetAll() }
        for address in somePeers(tuning.gossipFanOut) { send([], to: address) }
    }
}
