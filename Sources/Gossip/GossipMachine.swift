// The gossip state machine of one peer, with its events and actions.

package import Vocabulary

/// An input to the gossip state machine.
package enum GossipEvent: Equatable, Sendable {
    /// Starts the machine; sent once, before any other event.
    case start
    /// The timer set by ``GossipAction/wake(at:)`` fired; firing early or late is harmless.
    case wake
    /// A decrypted and decoded datagram.
    case packet([Frame], from: PeerAddress)
    /// Several datagrams in order, whose resulting messages are sent together.
    case packets([ReceivedPacket])
    /// A peer sent membership updates to merge; the response uses the same request number.
    case snapshot(RosterSnapshot, request: UInt64)
    /// A peer asks how the rosters differ; the response uses the same request number.
    case digest(RosterDigest, request: UInt64)
    case responded(UInt64, StreamReply)
    /// The other host accepted the connection, which does not prove that its process is running.
    case connected(UInt64)
    /// A stream request failed, and no response will arrive.
    case exchangeFailed(UInt64)
    /// The result of ``GossipAction/apply(_:)``.
    case applied(ReplicaApplyResult)
    /// The result of ``GossipAction/install(_:from:above:)``, with the replica's new position.
    case installed(UInt64, Position)
    /// The local replica was the first to receive this batch, and has already applied it.
    case published(ChangeBatch)
    /// The local replica advanced by means other than gossip.
    case advanced(Position)
    /// The local replica was replaced by another history, which may be shorter.
    case replaced(Position)
    /// Sends a signal to the member `to`, or to all present members.
    case sendSignal(Signal, to: NodeName?)
    /// Sets the flags that this peer advertises.
    case flags(MemberFlags)
    /// Sets this peer's load, which is piggybacked on its next messages.
    case load(MemberLoad)
    /// Sets this peer's time zone data version, and the zones that jobs use but it lacks.
    case zoneData(String, missing: [String] = [])
    /// All tags of this member, at most 32.
    case tags([String: String])
    /// Adds addresses at which other members may be found.
    case addContacts([PeerAddress])
    /// Marks a permanently failed member as having left.
    case markLeft(NodeName)
    case leave
}

package struct ReceivedPacket: Equatable, Sendable {
    package let frames: [Frame]
    package let address: PeerAddress

    package init(_ frames: [Frame], from address: PeerAddress) {
        self.frames = frames
        self.address = address
    }
}

package enum ReplicaApplyResult: Equatable, Sendable {
    /// All applied or known already.
    case applied(Position)
    /// An earlier batch is missing.
    case gap(have: Position)
    /// The batches' history conflicts with the replica's.
    case diverged(have: Position)
    /// The batch of this revision was quarantined as inconsistent, now or earlier.
    case refused(have: Position, batch: Revision)
    /// The replica could not be written.
    case failed(have: Position)
}

/// An output of the gossip state machine, for its driver to perform.
package enum GossipAction: Equatable, Sendable {
    case send([Frame], to: PeerAddress)
    /// Send a stream request; report ``GossipEvent/responded(_:_:)`` or a failure within seconds.
    case exchange(UInt64, StreamRequest, with: PeerAddress)
    case respond(UInt64, StreamReply)
    /// Apply the batches to the replica and report the result; at most one is outstanding.
    case apply([ChangeBatch])
    /// Send each address the ``GossipMachine/responsePackets(of:)`` packets for the immediately
    /// available changes after a revision, up to ``GossipMachine/maxResponseBatches``.
    case supply(after: Revision, to: [PeerAddress])
    /// Fetch a full snapshot and replace the replica, if the peer's revision exceeds `above`.
    case install(UInt64, from: PeerAddress, above: Revision)
    /// Catch up with the store itself, and report by ``GossipEvent/advanced(_:)``.
    case queryStore
    case deliver(Signal, from: NodeName)
    /// The replica has reached this position.
    case advanced(Position)
    case membersChanged
    /// Persist this boot epoch, raised because a peer knows of a later process with our name.
    case adoptBootEpoch(UInt64)
    case report(GossipNotice)
    /// Leaving is complete: enough peers have acknowledged it, or none will.
    case left
    case wake(at: MonotonicInstant)
}

/// A gossip event that an operator should see.
package enum GossipNotice: Equatable, Sendable {
    /// Another live process uses this peer's name.
    case nameTaken(by: PeerAddress)
    /// We were not running for this long.
    case stalled(Duration)
    /// Our wall clock jumped by this much, ahead if positive.
    case clockStepped(Duration)
    /// A peer does not respond over both datagrams and streams at its advertised address.
    case unreachable(NodeName, at: PeerAddress)
    /// A peer at our revision, or its batch, has another history; `mine` is ours.
    case historiesDiffer(mine: Position, theirs: Position)
    /// This revision's batch is no longer accepted from members, only from the store.
    case quarantined(Revision)
    /// A kill was not acknowledged; the store still has it.
    case killUnacknowledged(RunID, by: NodeName)
}

/// One peer's pure gossip state machine for membership, change dissemination and signals.
///
/// The roster is its table of members. A batch is one commit to the job list, and a position
/// identifies a point in the history of commits. A signal is a kill order or a scheduling hint.
package struct GossipMachine: Sendable {
    /// The purpose of a stream request in progress.
    enum Purpose: Equatable, Sendable {
        case pushPull(with: PeerAddress)
        case probe(UInt64)
        case pull(from: PeerAddress)
        case install(from: PeerAddress)
        /// Verifies the newcomer that was probed with this number.
        case verifyNewcomer(UInt64)
    }

    let tuning: GossipTuning
    var me: Member
    /// Configured addresses and those known to the previous process, dialed until a peer responds.
    var contacts: [PeerAddress]
    var generator: SeededGenerator
    var roster: Roster
    var broadcasts = BroadcastQueue()
    var prober = Prober()
    var changes: ChangeRelay
    /// The kill orders and leave announcements that await acknowledgement.
    var orders = ReliableSends()
    var newcomers = NewcomerProbes()
    var budget = SuspicionBudget()
    /// The number of entries at the end of `contacts` that come from reaped members.
    var reapedContactCount = 0
    var deadlines = Deadlines()
    var purposes: [UInt64: Purpose] = [:]
    var lastNumber: UInt64
    var isLeaving = false
    var outbox: [GossipAction] = []
    /// Whether membership changed; reported once per event, however many members are affected.
    var hasMemberChanges = false
    /// The wall clock time of the current event.
    var wallClock: Instant?
    var load = MemberLoad()
    var skew = ClockSkew()
    private var wakeDue: MonotonicInstant?

    struct Deadlines: Equatable, Sendable {
        var joins: [MonotonicInstant] = []
        /// When to ask a contact for its roster if alone; it is set whenever the machine runs.
        var pushPull: MonotonicInstant?
        var gossip: MonotonicInstant?
        var redial: MonotonicInstant?
        var reap: MonotonicInstant?
        var leave: MonotonicInstant?
        var leaveResend: MonotonicInstant?
        /// When we last compared rosters because digests differed, and what ours was.
        var compared: MonotonicInstant?
        var comparedDigest: UInt64 = 0
        /// The earliest time for the next roster comparison with an unexpected sender.
        var unknownSenderSync: MonotonicInstant?
        /// The earliest time for the next report of a name conflict.
        var nameConflictReport: MonotonicInstant?

        /// The earliest deadline that always needs a wake-up; `gossip` needs one only with updates.
        var next: MonotonicInstant? {
            var next = joins.first
            next.lower(to: pushPull)
            next.lower(to: redial)
            next.lower(to: reap)
            next.lower(to: leave)
            next.lower(to: leaveResend)
            return next
        }
    }

    /// - Parameters:
    ///   - me: This peer, alive, at incarnation 0 of a boot epoch above all earlier ones.
    ///   - contacts: Addresses of possible members; including this peer's own is harmless.
    ///   - position: The replica's position.
    ///   - tuning: The protocol's parameters.
    ///   - seed: A random seed, which must differ per process or peers act in lockstep.
    package init(
        me: Member,
        contacts: [PeerAddress],
        position: Position,
        tuning: GossipTuning = GossipTuning(),
        seed: UInt64
    ) {
        self.me = me
        self.me.position = position
        self.tuning = tuning
        self.contacts = contacts.withoutDuplicates.filter { $0 != me.address }
        generator = SeededGenerator(seed: seed)
        roster = Roster(tuning: tuning)
        changes = ChangeRelay(applied: position)
        lastNumber = generator.next() >> 16  // The shift leaves room to count without overflow.
    }

    /// All known members, including this peer, sorted by name.
    package var members: [Member] {
        var mine = me
        mine.load = load
        mine.healthScore = UInt8(prober.healthScore)
        return (roster.records.map(\.member.published) + [mine]).sorted { $0.name < $1.name }
    }

    package var presentCount: Int { roster.presentCount + (isLeaving ? 0 : 1) }

    package var gauges: GossipGauges {
        GossipGauges(
            members: roster.records.count,
            suspects: roster.suspectCount,
            broadcasts: broadcasts.count,
            newcomers: newcomers.pending.count,
            relays: prober.relays.count,
            exchanges: purposes.count,
            pendingSignals: orders.open.count,
            contacts: contacts.count,
            healthScore: prober.healthScore
        )
    }

    /// The replica's position, as last reported to gossip.
    package var position: Position { changes.applied }

    /// Whether the batch of `revision` is new; other batches need not be decoded.
    package func isNew(_ revision: Revision) -> Bool { changes.isNew(revision) }

    /// How far other members' wall clocks are ahead of ours, or `nil` before the third response.
    ///
    /// This is the median of the last 15 probes of any members, so a wrong clock shows up on its
    /// own peer rather than on the others.
    package var clockOffset: Duration? { skew.median }

    /// Processes one event, and returns the actions to perform, in order.
    ///
    /// `now` is on a monotonic clock that includes suspended time. `wallClock` is used only to
    /// measure clock offsets; without it, neither side can measure them.
    package mutating func handle(
        _ event: GossipEvent,
        at now: MonotonicInstant,
        wallClock: Instant? = nil
    ) -> [GossipAction] {
        detectClockStep(to: wallClock, at: now)
        detectStall(at: now)
        switch event {
        case .start: start(at: now)
        case .wake: handleEarlyWake(at: now)
        case .packet(let frames, let address):
            receive(frames, from: address, at: now)
            applyNewBatches(at: now)
        case .packets(let packets):
            for packet in packets { receive(packet.frames, from: packet.address, at: now) }
            applyNewBatches(at: now)
        case .snapshot(let snapshot, let request): respond(snapshot, request: request, at: now)
        case .digest(let digest, let request): respond(digest, request: request, at: now)
        case .responded(let number, let reply): receive(reply, to: number, at: now)
        case .connected(let number): recordConnection(number)
        case .exchangeFailed(let number): exchangeFailed(number, at: now)
        case .applied(let outcome): handleApplied(outcome, at: now)
        case .installed(let number, let position): handleInstalled(number, position, at: now)
        case .published(let batch): publish(batch, at: now)
        case .advanced(let position): advance(to: position, at: now)
        case .replaced(let position): restart(at: position)
        case .sendSignal(let signal, let name): sendSignal(signal, to: name, at: now)
        case .flags(let flags): advertise { $0.flags = flags }
        case .load(let load): self.load = load
        case .zoneData(let release, let missing):
            advertise { me in
                me.zoneData = release
                me.missingZones = Array(missing.sorted().prefix(WireLimit.zones))
            }
        case .tags(let tags): if tags.count <= WireLimit.tags { advertise { $0.tags = tags } }
        case .addContacts(let addresses): addContacts(addresses, at: now)
        case .markLeft(let name): markLeft(name, at: now)
        case .leave: leave(at: now)
        }
        runDueWork(at: now)
        if hasMemberChanges { outbox.append(.membersChanged) }
        hasMemberChanges = false
        scheduleWake(at: now)
        return Swift.exchange(&outbox, with: [])
    }

    /// Rearms the timer if rounding made it fire slightly early, since no other wake-up would come.
    private mutating func handleEarlyWake(at now: MonotonicInstant) {
        guard let due = wakeDue, due > now, now.duration(to: due) < .milliseconds(1) else { return }
        wakeDue = nil
    }

    /// Detects a stall of this process, so that peers are not blamed for silence during it.
    private mutating func detectStall(at now: MonotonicInstant) {
        guard let due = wakeDue else { return }
        let delay = due.duration(to: now)
        guard delay > tuning.stallTolerance else {
            if delay > tuning.lagTolerance { prober.recordLag(at: now, tuning.probeInterval) }
            return
        }
        wakeDue = nil
        roster.postpone(by: delay, atLeastTo: now + tuning.probeInterval)
        prober.resetAfterStall(at: now, next: now + tuning.probeInterval)
        outbox.append(.report(.stalled(delay)))
    }

    private mutating func runDueWork(at now: MonotonicInstant) {
        guard isRunning else { return }
        finishLeaving(at: now)
        probeIfDue(at: now)
        failOverdue(at: now)
        joinIfDue(at: now)
        redialIfDue(at: now)
        reapIfDue(at: now)
        probeNewcomersIfDue(at: now)
        repairIfDue(at: now)
        serveChangeRequests()
        pushIfDue(at: now)
        announceIfDue(at: now)
        queryStoreIfDue(at: now)
        announceTailIfDue(at: now)
        resendKillsIfDue(at: now)
        gossipIfDue(at: now)
    }

    private mutating func scheduleWake(at now: MonotonicInstant) {
        var first = deadlines.next
        first.lower(to: prober.nextDue(tuning))
        first.lower(to: roster.nextDeadline)
        first.lower(to: changes.nextDue)
        first.lower(to: orders.nextDue(tuning))
        if !broadcasts.isEmpty { first.lower(to: deadlines.gossip) }
        first.lower(to: newcomers.nextDue)
        guard let next = first?.roundedUp else { return }
        if let wakeDue, wakeDue > now, wakeDue <= next { return }  // The timer fires soon enough.
        wakeDue = next
        outbox.append(.wake(at: next))
    }

    // Shared by all parts of the protocol.

    /// This peer's identity and state, as attached to its messages.
    package var sender: Sender {
        let score = UInt8(prober.healthScore)
        let health = PeerHealth(load: load, healthScore: score, rosterDigest: rosterDigest)
        return Sender(name: me.name, bootEpoch: me.bootEpoch, position: position, health: health)
    }

    /// The `sender` value for responses, which includes the wall clock time.
    var responseSender: Sender { modified(sender) { $0.health.wallClock = wallClock } }

    /// Whether the machine has started and has not finished leaving.
    var isRunning: Bool { deadlines.pushPull != nil }

    var ownStatement: Statement { Statement(me, by: me.name) }

    mutating func nextNumber() -> UInt64 {
        lastNumber += 1
        return lastNumber
    }

    /// Sends `frames`, piggybacking as many broadcasts as fit.
    mutating func send(_ frames: [Frame], to address: PeerAddress) {
        send(frames, to: [address])
    }

    /// Sends `frames` to each of `addresses`.
    ///
    /// If nothing is piggybacked, all share one array, which is encoded and encrypted only once.
    mutating func send(_ frames: [Frame], to addresses: [PeerAddress]) {
        var used = 1  // The version byte. A lone frame with nothing to piggyback is not measured.
        if frames.count > 1 || !broadcasts.isEmpty {
            used = frames.reduce(1) { $0 + PacketCodec.size(of: $1) }
        }
        for address in addresses {
            guard used <= tuning.packetLimit else {
                sendSeparately(frames, to: address)
                continue
            }
            let piggybacked = piggybackFrames(used)
            guard !frames.isEmpty || !piggybacked.isEmpty else { continue }
            outbox.append(.send(piggybacked.isEmpty ? frames : frames + piggybacked, to: address))
        }
    }

    /// Returns the broadcasts that fit in a packet that already holds `used` bytes.
    private mutating func piggybackFrames(_ used: Int) -> [Frame] {
        guard !broadcasts.isEmpty else { return [] }
        return broadcasts.nextFrames(
            capacity: tuning.packetLimit - used,
            maxFrameSize: tuning.packetLimit - 1,
            limit: transmitLimit
        ) { [roster, me] name, accuser in
            let member = name == me.name ? me : roster[name]?.member
            return member.map { .statement(Statement($0, by: accuser)) }
        }
    }

    /// Sends each frame in its own packet, dropping any that is too large even alone.
    private mutating func sendSeparately(_ frames: [Frame], to address: PeerAddress) {
        for frame in frames where 1 + PacketCodec.size(of: frame) <= tuning.packetLimit {
            outbox.append(.send([frame], to: address))
        }
    }

    mutating func exchange(_ request: StreamRequest, with address: PeerAddress, for use: Purpose) {
        let number = nextNumber()
        purposes[number] = use
        outbox.append(.exchange(number, request, with: address))
    }

    /// The addresses of up to `count` random present members that satisfy `isWanted`.
    ///
    /// - Complexity: O(`count`) if most members qualify, O(members) if few do.
    mutating func randomPeers(
        _ count: Int,
        where isWanted: (Member) -> Bool = { _ in true }
    ) -> [PeerAddress] {
        let candidates = roster.presentSlots
        // In a large roster, try a few random draws before filtering all members.
        if candidates.count > 4 * count {
            var chosen: [Int] = []
            for _ in 0..<4 * count where chosen.count < count {
                let index = candidates[Int.random(in: candidates.indices, using: &generator)]
                if !chosen.contains(index), isWanted(roster.records[index].member) {
                    chosen.append(index)
                }
            }
            if chosen.count == count { return chosen.map { roster.records[$0].member.address } }
        }
        let wanted = candidates.filter { isWanted(roster.records[$0].member) }
        return sample(count, of: wanted).map { roster.records[$0].member.address }
    }

    mutating func sample<Item>(_ count: Int, of items: [Item]) -> [Item] {
        var rest = items
        let wanted = min(count, rest.count)
        for index in 0..<wanted {
            rest.swapAt(index, Int.random(in: index..<rest.count, using: &generator))
        }
        return Array(rest.prefix(wanted))
    }

    mutating func jitter(below limit: Duration) -> Duration {
        .microseconds(Int64.random(in: 0..<max(1, limit.milliseconds * 1_000), using: &generator))
    }

    /// How often each membership update is transmitted; it grows with the log of the cluster size.
    private var transmitLimit: Int {
        RoughLogarithm.naturalCeiling(roster.presentCount + 2) + 4
    }
}

extension MonotonicInstant? {
    /// Moves this deadline to `due` if that is earlier; `nil` means never.
    mutating func lower(to due: MonotonicInstant?) {
        if let due { self = min(self ?? due, due) }
    }
}
