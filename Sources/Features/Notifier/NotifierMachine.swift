// The decisions that a node makes as the notifier or as a standby.

package import Gossip
package import LockLease
package import Messages
internal import Operations
package import Scheduler
package import Vocabulary

/// Acquires leadership, tracks incidents and sends messages, without clocks, I/O or randomness.
///
/// It has at most one store request in flight, and any number of channel requests. When idle, it
/// wakes once per ``beat``.
package struct NotifierMachine {
    /// The origin of a channel request, used to route its response.
    package enum Sender: Equatable, Sendable {
        case alarm
        /// A term as leader, numbered within this machine's lifetime.
        case leaderTerm(Int)
    }

    package enum Event: Sendable {
        /// The time ``wakeAt`` has come; the rules are required only if ``needsRules`` is true.
        case woke([Member], MessageRules?)
        /// The store has new work for the notifier.
        case rung
        /// The node is stopping: start no request, record the responses, and give up leadership.
        case stopping
        case leadership(Leadership)
        case recoveredState(RecoveredState)
        case input(RoundInput)
        /// A read of the leadership, the recovered state or a round's input failed.
        case unread(String)
        case committed(CommitResult)
        case answered(Sender, channel: ObjectKey, Attempt)
    }

    package enum Action: Sendable {
        case readLeadership
        case load
        case look(RoundRequest)
        case commit([LedgerWrite])
        case send(Delivery, MessageRules, by: Sender)
        case note(NotifierLogEvent)
    }

    private enum Phase { case claiming, loading, working, leaving }

    package static let beat = Duration.seconds(2)
    /// The interval at which the notifier writes its record even when idle.
    private static let heartbeat = Duration.seconds(10)
    /// The delay before querying the store again after a failure, or while there is no leader.
    private static let retryPause = Duration.milliseconds(500)
    /// The minimum interval between reads and between steps, however often the machine is woken.
    private static let shortest = Duration.milliseconds(25)

    /// When the next ``Event/woke(_:_:)`` is due.
    package private(set) var wakeAt: MonotonicInstant
    private let me: NodeName
    private let life: String
    private let timings: Timings
    private let offset: Policy.ZoneOffset
    private var members: [Member] = []
    private var rules = MessageRules()
    private var origin = AlertOrigin()
    private var election: LeaderElection
    private var health = StoreHealth()
    private var alarm: LocalIncident
    private var storeTroubleUntil = Instant.epoch
    private var leaderTerm: NotifierTerm?
    private var phase = Phase.claiming
    private var shifts = 0
    private var commits = 0
    private var actions: [Action] = []

    private var isAsking = false
    private var isCommitting = false
    private var isStuck = false
    private var isStopping = false
    private var isRung = false
    private var isBeatDue = true
    /// Whether the last action was to read a round's input, in which case sending goes next.
    private var hasLooked = false
    private var nextBeat: MonotonicInstant
    private var nextHeartbeat: MonotonicInstant
    private var nextLook: MonotonicInstant
    private var restsUntil: MonotonicInstant
    private var lastCommit: MonotonicInstant

    /// Creates a machine; `life` must be unique among all instances on all nodes.
    package init(
        _ me: NodeName,
        life: String,
        timings: Timings = Timings(),
        at now: MonotonicInstant,
        offset: @escaping Policy.ZoneOffset
    ) {
        self.me = me
        self.life = life
        self.timings = timings
        self.offset = offset
        election = LeaderElection(me)
        alarm = LocalIncident(.storeTrouble, of: Incident.storeSubject, on: me)
        wakeAt = now
        nextBeat = now
        nextHeartbeat = now
        nextLook = now
        restsUntil = now
        lastCommit = now
    }

    /// Whether the node needs current rules, because it may have to alert without the store.
    package var needsRules: Bool { election.watches || leaderTerm != nil || alarm.isActive }

    /// Whether ``Event/stopping`` was received and all sent messages are recorded in the store.
    package var hasStopped: Bool { isStopping && (leaderTerm == nil || phase == .leaving) }

    package mutating func handle(_ event: Event, at now: Moment) -> [Action] {
        switch event {
        case .woke(let members, let rules): wake(members, rules, at: now)
        case .rung: isRung = true
        case .stopping: isStopping = true
        case .leadership(let leadership): hear(leadership, at: now)
        case .recoveredState(let recoveredState):
            hasRead()
            leaderTerm?.load(recoveredState, at: now.wall)
            phase = .working
            actions.append(.note(.began))
        case .input(let input): hear(input, at: now)
        case .unread(let error):
            isAsking = false
            election.forget()
            restsUntil = now.monotonic.advanced(by: Self.retryPause)
            actions.append(.note(.unread(error)))
        case .committed(let result): hear(result, at: now)
        case .answered(.alarm, let channel, let attempt):
            alarm.hear(attempt, from: channel)
            soundAlarm(at: now)
        case .answered(.leaderTerm(let number), let channel, let attempt):
            guard number == shifts else { break }
            leaderTerm?.hear(attempt, from: channel, at: now.wall)
        }
        if !isAsking, now.monotonic >= restsUntil { proceed(at: now) }
        wakeAt = nextWake(after: now)
        let notes = (leaderTerm?.outbox.notes ?? []) + (leaderTerm?.committer.notes ?? [])
        leaderTerm?.outbox.notes = []
        leaderTerm?.committer.notes = []
        return exchange(&actions, with: []) + notes.map(Action.note)
    }

    // MARK: Hearing

    private mutating func wake(_ members: [Member], _ rules: MessageRules?, at now: Moment) {
        self.members = members
        self.rules = rules ?? self.rules
        guard now.monotonic >= nextBeat else { return }
        nextBeat = now.monotonic.advanced(by: Self.beat)
        isBeatDue = true
        election.rank(members)
        origin = AlertOrigin(members) ?? origin
        // A node that no longer polls the store has no evidence that it is unhealthy.
        if leaderTerm == nil, !election.holds, !alarm.isActive { health = StoreHealth() }
        health.beat()
        soundAlarm(at: now)
    }

    private mutating func soundAlarm(at now: Moment) {
        let trouble = health.trouble(of: me)
        if trouble != nil { storeTroubleUntil = now.wall.advanced(by: .seconds(60)) }
        guard trouble != nil || alarm.isActive else { return }
        // Keep refreshing, or Alertmanager would consider every incident resolved.
        if trouble != nil, election.isUnrivalled {
            alarm.add(leaderTerm?.alerts.refreshes(at: now.wall) ?? [], rules)
        }
        let tells = election.tellsOfStore(isReadable: health.isReadable)
        let tenants = tells ? Array(rules.policies.keys) : []
        actions += alarm.look(
            trouble,
            for: tenants,
            rules,
            from: origin,
            at: now.wall,
            offset: offset
        )
        .map { .send($0, rules, by: .alarm) }
    }

    private mutating func hasRead() {
        isAsking = false
        health.hasRead()
    }

    private mutating func hear(_ leadership: Leadership, at now: Moment) {
        hasRead()
        health.saw(leadership)
        guard !isStopping, election.takes(leadership, at: now.monotonic, wall: now.wall) else {
            isBeatDue = election.isVacant
            restsUntil = now.monotonic.advanced(by: Self.retryPause)
            return
        }
        leaderTerm = NotifierTerm(on: me, after: leadership.record, timings: timings, at: now.wall)
        shifts += 1
        phase = .claiming
        isCommitting = true
    }

    private mutating func hear(_ input: RoundInput, at now: Moment) {
        hasRead()
        hasLooked = true
        leaderTerm?.alerts.origin = origin
        leaderTerm?.alerts.storeOutageUntil = storeTroubleUntil
        leaderTerm?.take(input, members, at: now.wall, offset: offset)
    }

    private mutating func hear(_ result: CommitResult, at now: Moment) {
        isAsking = false
        guard let progress = leaderTerm?.committer.hear(result, at: now.wall) else { return }
        if case .stuck(let error) = progress {
            if !exchange(&isStuck, with: true) { actions.append(.note(.notRecorded(error))) }
            if case .full = error { health.hasRefused("\(error)") }
            restsUntil = now.monotonic.advanced(by: Self.retryPause)
            return
        }
        isStuck = false
        health.hasWritten()
        guard progress != .more else { return }
        isCommitting = false
        nextHeartbeat = now.monotonic.advanced(by: Self.heartbeat)
        if progress == .relieved || phase == .leaving {
            leaderTerm = nil
            isBeatDue = true
        } else if phase == .claiming {
            phase = .loading
            election.hasTaken()
        } else {
            release()
        }
    }

    /// Sends the deliveries whose `sending` state has been committed.
    private mutating func release() {
        guard let rules = leaderTerm?.alerts.rules else { return }
        for var delivery in leaderTerm?.deliveries ?? [] {
            delivery.deadline = lastCommit.advanced(by: Outbox.deliveryTerm)
            actions.append(.send(delivery, rules, by: .leaderTerm(shifts)))
        }
        leaderTerm?.deliveries = []
    }

    // MARK: Doing

    private mutating func proceed(at now: Moment) {
        guard leaderTerm != nil else {
            if isBeatDue, election.holds || alarm.isActive { ask(.readLeadership) }
            isBeatDue = false
            return
        }
        if isCommitting { return commit(at: now) }
        if phase == .loading { return ask(.load) }
        // Until the first round loads the rules, every channel would appear deleted.
        if leaderTerm?.hasNews == false { return look(at: now) }
        if isLookDue(at: now), !hasLooked { return look(at: now) }
        let isHeartbeatDue = exchange(&hasLooked, with: false) && now.monotonic >= nextHeartbeat
        if step(at: now) || isHeartbeatDue {
            commit(at: now)
        } else if isLookDue(at: now) {
            look(at: now)
        }
    }

    /// Advances sending and any hand-over, and returns whether there is something to commit.
    private mutating func step(at now: Moment) -> Bool {
        let leaves = isLeaving(at: now)
        leaderTerm?.step(mayStart: !leaves, at: now.wall)
        guard leaves, isLeaving(at: now), leaderTerm?.outbox.isSending == false else {
            return leaderTerm?.committer.pending.hasWrites == true
                || leaderTerm?.deliveries.isEmpty == false
        }
        // A successor must not start until all of this term's state is stored.
        guard leaderTerm?.committer.pending.hasWrites == false else { return true }
        leaderTerm?.committer.record.node = ""
        phase = .leaving
        // Stopping is not a fault, so the node may lead again as soon as it is back.
        guard !isStopping else { return true }
        leaderTerm?.committer.record.handOvers[me.text] = now.wall
        actions.append(.note(.handsOver))
        return true
    }

    private func isLeaving(at now: Moment) -> Bool {
        guard let leaderTerm else { return false }
        return isStopping
            || election.leaves(leaderTerm.committer.record, unable: leaderTerm.faults, at: now.wall)
    }

    /// Whether to read more input; not while leaving, which an alert storm would delay forever.
    private func wantsLook(at now: Moment) -> Bool {
        (isBeatDue || isRung || leaderTerm?.hasMore == true) && !isLeaving(at: now)
    }

    private func isLookDue(at now: Moment) -> Bool {
        wantsLook(at: now) && now.monotonic >= nextLook
    }

    private mutating func look(at now: Moment) {
        guard let look = leaderTerm?.look(withScan: isBeatDue) else { return }
        isBeatDue = false
        isRung = false
        nextLook = now.monotonic.advanced(by: Self.shortest)
        ask(.look(look))
    }

    private mutating func ask(_ question: Action) {
        isAsking = true
        health.reads()
        actions.append(question)
    }

    private mutating func commit(at now: Moment) {
        commits += 1
        guard let writes = leaderTerm?.committer.writes(turn: "\(life)-\(commits)") else { return }
        isAsking = true
        isCommitting = true
        lastCommit = now.monotonic
        health.writes()
        actions.append(.commit(writes))
    }

    private func nextWake(after now: Moment) -> MonotonicInstant {
        guard !isAsking else { return nextBeat }
        guard let leaderTerm else { return isBeatDue ? min(restsUntil, nextBeat) : nextBeat }
        guard now.monotonic >= restsUntil else { return min(restsUntil, nextBeat) }
        guard !isLeaving(at: now) else { return nextBeat }
        let step = leaderTerm.outbox.nextStep(leaderTerm.alerts.rules, after: now.wall).map {
            now.monotonic.advanced(by: max(Self.shortest, now.wall.duration(to: $0)))
        }
        return min(nextBeat, step ?? nextBeat, wantsLook(at: now) ? nextLook : nextBeat)
    }
}

extension AlertOrigin {
    /// The origin advertised by the first master, preferring live ones; `nil` if none has one.
    package init?(_ members: [Member]) {
        let masters = members.filter { $0.role == .master }.sorted {
            ($0.isPresent ? 0 : 1, $0.name) < ($1.isPresent ? 0 : 1, $1.name)
        }
        guard let origin = masters.lazy.compactMap({ Self(tags: $0.tags) }).first else {
            return nil
        }
        self = origin
    }
}
