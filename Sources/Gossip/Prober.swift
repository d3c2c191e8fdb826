// Failure detection: probes one member per interval, in random order.

internal import Vocabulary

/// Tracks the probe (a ping that checks a member) in flight, the order of probes, and relayed ones.
struct Prober: Sendable {
    struct Probe: Equatable, Sendable {
        let number: UInt64
        let target: NodeName
        let address: PeerAddress
        let sent: MonotonicInstant
        /// Our wall clock time when the probe was sent.
        var wallClock: Instant?
        var isIndirect = false
        /// Whether the target's host accepted a stream connection.
        var isConnected = false
        /// The number of indirect probes requested, and the number that reported no response.
        var helpers = 0
        var nacks = 0
    }

    /// Another member's indirect probe, forwarded under one of our own numbers.
    struct Relay: Equatable, Sendable {
        let number: UInt64
        let requester: PeerAddress
        let requesterNumber: UInt64
        /// When to report that the target has not responded (a nack); `nil` once that is sent.
        var nackDue: MonotonicInstant?
    }

    static let relayLimit = 64
    static let maxHealthScore = 8
    /// The local health score at or above which a member may not suspect others.
    static let unhealthyScore = 4
    private static let maxRoundTrips = 64
    private static let minRoundTrips = 8

    var probe: Probe?
    var queue: [NodeName] = []
    var due: MonotonicInstant?
    var relays: [Relay] = []
    /// When the last datagram came in.
    var lastReceivedAt = MonotonicInstant(sinceBoot: .zero)
    /// The local health score; higher values slow our probes and lengthen their timeouts.
    ///
    /// - SeeAlso: Lifeguard, section IV-A.
    private(set) var healthScore = 0
    /// The last round trips, the oldest first.
    private var roundTrips: [Duration] = []
    private var longestTrip = Duration.zero
    /// When each member with a reachable host went silent, and when to probe it again.
    private var silentSince: [NodeName: MonotonicInstant] = [:]
    private var rechecks: [(name: NodeName, due: MonotonicInstant)] = []
    private var lagNoticed: MonotonicInstant?
    /// When `healthScore` last increased or decayed.
    private var scoreChangedAt = MonotonicInstant(sinceBoot: .zero)
    private static let scoreDecayInterval = Duration.seconds(3)

    /// The timeout before indirect probes start: four times the longest recent round trip (about
    /// the 99th percentile), within bounds.
    func timeout(_ tuning: GossipTuning) -> Duration {
        guard roundTrips.count >= Self.minRoundTrips else { return tuning.probeTimeout }
        return min(tuning.longestTimeout, max(tuning.shortestTimeout, longestTrip * 4))
    }

    /// When to start indirect probes for the probe in flight.
    func indirectProbeDue(_ tuning: GossipTuning) -> MonotonicInstant? {
        guard let probe, !probe.isIndirect else { return nil }
        return probe.sent + timeout(tuning) * (healthScore + 1)
    }

    func nextDue(_ tuning: GossipTuning) -> MonotonicInstant? {
        var next = due
        next.lower(to: indirectProbeDue(tuning))
        next.lower(to: relays.lazy.compactMap(\.nackDue).min())
        return next
    }

    /// Discards the probe in flight after a local stall, which makes its result meaningless.
    mutating func resetAfterStall(at now: MonotonicInstant, next: MonotonicInstant) {
        probe = nil
        if due != nil { due = next }
        degradeHealth(by: 2, at: now)
    }

    /// Raises `healthScore` after a late wake-up short of a stall, at most once per `interval`.
    mutating func recordLag(at now: MonotonicInstant, _ interval: Duration) {
        if let lagNoticed, lagNoticed.duration(to: now) < interval { return }
        lagNoticed = now
        degradeHealth(by: 1, at: now)
    }

    mutating func degradeHealth(by more: Int, at now: MonotonicInstant) {
        healthScore = min(Self.maxHealthScore, healthScore + more)
        scoreChangedAt = now
    }

    /// Decays `healthScore` without responses, so that a sole survivor can declare others failed.
    mutating func recover(at now: MonotonicInstant) {
        guard healthScore > 0, scoreChangedAt.duration(to: now) >= Self.scoreDecayInterval else {
            return
        }
        healthScore -= 1
        scoreChangedAt = now
    }

    mutating func recordSuccess() {
        probe = nil
        healthScore = max(0, healthScore - 1)
    }

    mutating func recordRoundTrip(_ trip: Duration) {
        roundTrips.append(trip)
        longestTrip = max(longestTrip, trip)
        guard roundTrips.count > Self.maxRoundTrips else { return }
        if roundTrips.removeFirst() == longestTrip { longestTrip = roundTrips.max() ?? .zero }
    }

    /// Whether a silent member with a reachable host may be suspected; if not, schedules a recheck.
    mutating func maySuspect(
        _ probe: Probe,
        at now: MonotonicInstant,
        after grace: Duration
    ) -> Bool {
        let name = probe.target
        let since = silentSince[name] ?? probe.sent
        guard since.duration(to: now) < grace else { return true }
        if silentSince[name] == nil, rechecks.count < Self.relayLimit {
            rechecks.append((name, now + grace))  // Rechecks have the same limit as relays.
        }
        silentSince[name] = since
        return false
    }

    mutating func takeRecheck(at now: MonotonicInstant) -> NodeName? {
        guard let first = rechecks.first, first.due <= now else { return nil }
        return rechecks.removeFirst().name
    }

    mutating func clearSilence(of name: NodeName) {
        if !silentSince.isEmpty { silentSince[name] = nil }
    }
}

extension GossipMachine {
    mutating func probeIfDue(at now: MonotonicInstant) {
        if let indirectProbeDue = prober.indirectProbeDue(tuning), indirectProbeDue <= now {
            probeIndirectly()
        }
        nackIfDue(at: now)
        guard let due = prober.due, due <= now, !isLeaving else { return }
        prober.recover(at: now)
        if let silent = prober.probe { handleProbeTimeout(silent, at: now) }
        prober.due = now + tuning.probeInterval * (prober.healthScore + 1)
        guard let target = nextTarget(at: now) else { return }
        let number = nextNumber()
        prober.probe = Prober.Probe(
            number: number,
            target: target.name,
            address: target.address,
            sent: now,
            wallClock: wallClock
        )
        var frames = [Frame.ping(number, target: target.name, from: sender)]
        // Send a suspect its suspicion directly, so that it can refute it to us.
        if target.state != .alive {
            frames.insert(.statement(statement(about: target, at: now)), at: 0)
        }
        send(frames, to: target.address)
    }

    /// Handles a probe that timed out both directly and indirectly.
    private mutating func handleProbeTimeout(_ silent: Prober.Probe, at now: MonotonicInstant) {
        prober.probe = nil
        // Missing nacks suggest that the fault is ours, unless any datagram arrived meanwhile.
        // Without that exception, a crash of most members would make the rest doubt themselves.
        let lacksMostNacks = silent.helpers > 0 && 2 * silent.nacks < silent.helpers
        let hasReceivedNothing = prober.lastReceivedAt < silent.sent
        if lacksMostNacks, hasReceivedNothing { prober.degradeHealth(by: 1, at: now) }
        guard prober.healthScore < Prober.unhealthyScore else { return }
        let grace = tuning.suspendedGrace
        // A host that accepts connections has a suspended process, which gets extra time.
        if silent.isConnected, !prober.maySuspect(silent, at: now, after: grace) { return }
        // A new suspicion needs room in the budget; confirming an existing one does not.
        let isNewSuspicion = roster[silent.target]?.member.state == .alive
        if isNewSuspicion, !budget.spend(at: now, members: roster.presentCount) { return }
        guard roster.suspect(silent.target, by: me.name, at: now) else { return }
        broadcasts.add(silent.target, by: me.name, isUrgent: true)
        hasMemberChanges = true
    }

    /// Requests indirect probes of the silent target, and also pings it over a stream.
    private mutating func probeIndirectly() {
        guard var probe = prober.probe else { return }
        let target = probe.target
        let helpers = randomPeers(tuning.indirectProbes) { $0.name != target && $0.state == .alive }
        probe.isIndirect = true
        probe.helpers = helpers.count
        prober.probe = probe
        send([.pingRequest(probe.number, target: target, at: probe.address)], to: helpers)
        exchange(.ping(target: target), with: probe.address, for: .probe(probe.number))
    }

    /// Notes that the stream exchange `number` has connected, if it serves the probe in flight.
    mutating func recordConnection(_ number: UInt64) {
        guard case .probe(let probe)? = purposes[number], prober.probe?.number == probe else {
            return
        }
        prober.probe?.isConnected = true
    }

    private mutating func nextTarget(at now: MonotonicInstant) -> Member? {
        if let name = prober.takeRecheck(at: now), let member = roster[name]?.member,
            member.isPresent
        {
            return member
        }
        // The second pass takes from a newly shuffled queue.
        for _ in 0..<2 {
            while let name = prober.queue.popLast() {
                if let member = roster[name]?.member, member.isPresent { return member }
            }
            let names = roster.presentSlots.map { roster.records[$0].member.name }
            prober.queue = sample(names.count, of: names)
        }
        return nil
    }

    /// Queues a new suspect as our next probe, with odds such that only a few members do so.
    mutating func confirmSoon(_ name: NodeName) {
        let draw = Int.random(in: 0..<max(1, roster.presentCount), using: &generator)
        guard draw < tuning.indirectProbes + 1, prober.queue.last != name else { return }
        prober.queue.append(name)
    }

    /// Inserts a new member at a random position in the current probe round.
    mutating func queueForProbe(_ name: NodeName) {
        prober.queue.append(name)
        let last = prober.queue.count - 1
        prober.queue.swapAt(last, Int.random(in: 0...last, using: &generator))
    }

    mutating func relayProbe(
        _ number: UInt64,
        target: NodeName,
        at address: PeerAddress,
        for requester: PeerAddress,
        now: MonotonicInstant
    ) {
        let ours = nextNumber()
        if prober.relays.count >= Prober.relayLimit { prober.relays.removeFirst() }
        prober.relays.append(
            Prober.Relay(
                number: ours,
                requester: requester,
                requesterNumber: number,
                nackDue: now + prober.timeout(tuning) * 4 / 5
            )
        )
        send([.ping(ours, target: target, from: sender)], to: address)
    }

    private mutating func nackIfDue(at now: MonotonicInstant) {
        for index in prober.relays.indices {
            guard let due = prober.relays[index].nackDue, due <= now else { continue }
            prober.relays[index].nackDue = nil
            let relay = prober.relays[index]
            send([.nack(relay.requesterNumber)], to: relay.requester)
        }
    }

    /// Completes our probe, or forwards the acknowledgement of one relayed for another member.
    ///
    /// `address` is the response's source address, or `nil` for a stream, which is slower.
    mutating func receiveAck(
        _ number: UInt64,
        from sender: Sender,
        at address: PeerAddress?,
        now: MonotonicInstant
    ) {
        if let probe = prober.probe, probe.number == number, probe.target == sender.name {
            // A relayed ack does not measure the direct path.
            if address == probe.address { measure(probe, answeredBy: sender, at: now) }
            if address != nil, !probe.isIndirect { roster.recordDatagramReply(of: sender.name) }
            if address == nil { handleStreamOnlyReply(of: sender.name, at: now) }
            prober.recordSuccess()
        }
        if let index = prober.relays.firstIndex(where: { $0.number == number }) {
            let relay = prober.relays.remove(at: index)
            send([.ack(relay.requesterNumber, from: sender)], to: relay.requester)
        }
    }

    /// Counts the reply, and repeats by stream a suspicion that datagrams cannot deliver.
    private mutating func handleStreamOnlyReply(of name: NodeName, at now: MonotonicInstant) {
        roster.recordStreamOnlyReply(of: name)
        guard let member = roster[name]?.member, member.state == .suspect
        else { return }
        sendByStream([statement(about: member, at: now)], to: member.address)
    }

    func statement(about member: Member, at now: MonotonicInstant) -> Statement {
        roster[member.name].map { statement(of: $0, at: now) } ?? Statement(member, by: me.name)
    }

    func statement(of record: Roster.Record, at now: MonotonicInstant) -> Statement {
        let age = max(0, record.since.duration(to: now).components.seconds)
        return Statement(record.member, ageInSeconds: UInt64(age), by: me.name)
    }
}
