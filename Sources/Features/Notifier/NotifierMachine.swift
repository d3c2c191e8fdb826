// All that a node decides as the notifier, or as one who stands by.

package import Gossip
package import LockLease
package import Messages
internal import Operations
package import Scheduler
package import Vocabulary

/// Takes the office, keeps the list of incidents, and sends; it knows no clock, socket or chance.
///
/// It has one question at the store at a time, and any number of requests at channels. With
/// nothing to do it wakes once in a ``beat``.
package struct NotifierMachine {
    /// Whose request an answer belongs to.
    package enum Sender: Equatable, Sendable {
        case alarm
        /// By its number in this machine's life.
        case leaderTerm(Int)
    }

    package enum Event: Sendable {
        /// It is ``wakeAt``; the rules are wanted only if it ``needsRules``.
        case woke([Member], MessageRules?)
        /// Somebody has put something into the store for the notifier.
        case rung
        /// The node is leaving: begin no request, record the answers, and leave the office.
        case stopping
        case leadership(Leadership)
        case recoveredState(RecoveredState)
        case input(RoundInput)
        /// The store has not answered one of those three.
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
    /// The notifier writes its record so often, also if nothing has happened.
    private static let heartbeat = Duration.seconds(10)
    /// Before the store is asked again after a failure, or about an office that nobody has.
    private static let retryPause = Duration.milliseconds(500)
    /// However often it is rung, it looks and steps no more often.
    private static let shortest = Duration.milliseconds(25)

    /// When it wants ``Event/woke(_:_:)``.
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
    /// Whether the last thing that it did was to look; sending has its turn then.
    private var hasLooked = false
    private var nextBeat: MonotonicInstant
    private var nextHeartbeat: MonotonicInstant
    private var nextLook: MonotonicInstant
    private var restsUntil: MonotonicInstant
    private var lastCommit: MonotonicInstant

    /// `life`: Another text for each time that any node makes one.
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

    /// Whether it may have to tell without the store.
    package var needsRules: Bool { election.watches || leaderTerm != nil || alarm.isActive }

    /// Whether it has heard ``Event/stopping``, and the store knows all that it has sent.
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
        // One that no longer asks the store knows nothing against it.
        if leaderTerm == nil, !election.holds, !alarm.isActive { health = StoreHealth() }
        health.beat()
        soundAlarm(at: now)
    }

    private mutating func soundAlarm(at now: Moment) {
        let trouble = health.trouble(of: me)
        if trouble != nil { storeTroubleUntil = now.wall.advanced(by: .seconds(60)) }
        guard trouble != nil || alarm.isActive else { return }
        // Or Alertmanager would take every incident for resolved.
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
        leaderTerm?.alerts.storeTroubleUntil = storeTroubleUntil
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

    /// Sends what has been committed as being sent.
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
        // Without the rules that a look brings, every channel would seem to be gone.
        if leaderTerm?.hasNews == false { return look(at: now) }
        if isLookDue(at: now), !hasLooked { return look(at: now) }
        let isHeartbeatDue = exchange(&hasLooked, with: false) && now.monotonic >= nextHeartbeat
        if step(at: now) || isHeartbeatDue {
            commit(at: now)
        } else if isLookDue(at: now) {
            look(at: now)
        }
    }

    /// Answers whether there is something to commit.
    private mutating func step(at now: Moment) -> Bool {
        let leaves = isLeaving(at: now)
        leaderTerm?.step(mayStart: !leaves, at: now.wall)
        guard leaves, isLeaving(at: now), leaderTerm?.outbox.isSending == false else {
            return leaderTerm?.committer.pending.hasWrites == true
                || leaderTerm?.deliveries.isEmpty == false
        }
        // Nobody may begin before all that this shift knows is stored.
        guard leaderTerm?.committer.pending.hasWrites == false else { return true }
        leaderTerm?.committer.record.node = ""
        phase = .leaving
        // A stop is no fault of its own, so it may take the office again as soon as it is back.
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

    /// One that is leaving only waits for its answers: in a storm it would never be done.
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
    /// What the first master says, a living one if there is any; `nil` if none says anything.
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
