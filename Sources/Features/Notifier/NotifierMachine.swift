// A node's decisions as the notifier or as a standby.

package import Gossip
package import LockLease
package import Messages
internal import Operations
package import Scheduler
package import Vocabulary

/// Acquires leadership, tracks incidents and sends messages, without clocks, I/O or randomness.
///
/// Each round reads new events, commits the resulting changes, and then sends. The machine has at
/// most one store request in flight, and any number of channel requests. When idle, it wakes once
/// per ``tickInterval``.
package struct NotifierMachine {
    /// The origin of a channel request, used to route its response.
    package enum Sender: Equatable, Sendable {
        /// The store outage alert, which is sent without the store.
        case alarm
        /// A term as leader, numbered within this machine's lifetime.
        case leaderTerm(Int)
    }

    package enum Event: Sendable {
        /// The time ``wakeAt`` has come; the rules are required only if ``needsRules`` is true.
        case woke([Member], MessageRules?)
        /// The newest error of this node's calls to the store that have not succeeded since.
        case storeError(String?)
        /// The store has new work for the notifier.
        case signalled
        /// The node is stopping: start no request, record the responses, and give up leadership.
        case stopping
        /// Whether the cluster is on hold, in which case no node is the notifier.
        case held(Bool)
        case leadership(Leadership)
        case recoveredState(RecoveredState)
        case input(RoundInput)
        /// A read of the leadership, the recovered state or a round's input failed.
        case readFailed(String)
        case committed(CommitResult)
        case responded(Sender, channel: ObjectKey, Attempt)
    }

    package enum Action: Sendable {
        case readLeadership
        /// Read the incidents and unsent messages that the previous leader left.
        case load
        case readRound(RoundRequest)
        case commit([LedgerWrite])
        case send(MessageDelivery, MessageRules, by: Sender)
        case log(NotifierLogEvent)
    }

    /// The stages of a term as leader: take the record, load the state, work, and hand over.
    private enum Phase { case claiming, loading, working, leaving }

    package static let tickInterval = Duration.seconds(2)
    /// The interval at which the notifier writes its record even when idle.
    private static let heartbeat = Duration.seconds(10)
    /// The delay before querying the store again after a failure, or while there is no leader.
    private static let retryPause = Duration.milliseconds(500)
    /// The minimum interval between reads and between steps, however often the machine is woken.
    private static let minInterval = Duration.milliseconds(25)
    /// How long after a store outage missed starts are still attributed to it.
    private static let outageAftermath = Duration.seconds(60)

    /// When the next ``Event/woke(_:_:)`` is due.
    package private(set) var wakeAt: MonotonicInstant
    private let me: NodeName
    private let instanceID: String
    private let timings: Timings
    private let offset: Policy.ZoneOffset
    private var members: [Member] = []
    private var rules = MessageRules()
    private var origin = AlertOrigin()
    private var election: LeaderElection
    private var health = StoreHealth()
    /// The alert about a store outage, which is sent without the store.
    private var alarm: LocalIncident
    private var storeError: String?
    /// Whether the last tick has found the store failing.
    private var isStoreFailing = false
    private var storeOutageUntil = Instant.epoch
    private var leaderTerm: NotifierTerm?
    private var phase = Phase.claiming
    private var termNumber = 0
    private var commits = 0
    private var actions: [Action] = []

    private var isAwaitingStore = false
    private var isCommitting = false
    private var isCommitFailing = false
    private var isStopping = false
    private var isHeld = false
    private var isSignalled = false
    private var isTickDue = true
    /// Whether the last action was to read a round's input, in which case sending goes next.
    private var hasReadRound = false
    private var nextTick: MonotonicInstant
    private var nextHeartbeat: MonotonicInstant
    private var nextRound: MonotonicInstant
    private var pausedUntil: MonotonicInstant
    /// When the latest commit began; the deadlines of its deliveries count from then.
    private var lastCommit: MonotonicInstant

    /// Creates a machine; `instanceID` must be unique among all instances on all nodes.
    package init(
        _ me: NodeName,
        instanceID: String,
        timings: Timings = Timings(),
        at now: MonotonicInstant,
        offset: @escaping Policy.ZoneOffset
    ) {
        self.me = me
        self.instanceID = instanceID
        self.timings = timings
        self.offset = offset
        election = LeaderElection(me)
        alarm = LocalIncident(.storeTrouble, of: Incident.storeSubject, on: me)
        wakeAt = now
        nextTick = now
        nextHeartbeat = now
        nextRound = now
        pausedUntil = now
        lastCommit = now
    }

    /// Whether the node needs current rules, because it may have to alert without the store.
    package var needsRules: Bool { election.watchesStore || leaderTerm != nil || alarm.isActive }

    /// Whether ``Event/stopping`` was received and all sent messages are recorded in the store.
    package var hasStopped: Bool { isStopping && (leaderTerm == nil || phase == .leaving) }

    package mutating func handle(_ event: Event, at now: Moment) -> [Action] {
        switch event {
        case .woke(let members, let rules): wake(members, rules, at: now)
        case .storeError(let error): storeError = error
        case .signalled: isSignalled = true
        case .stopping: isStopping = true
        case .held(let isHeld): self.isHeld = isHeld
        case .leadership(let leadership): apply(leadership, at: now)
        case .recoveredState(let recoveredState):
            finishRead()
            leaderTerm?.load(recoveredState, at: now.wall)
            phase = .working
            actions.append(.log(.began))
        case .input(let input): apply(input, at: now)
        case .readFailed(let error):
            isAwaitingStore = false
            health.record(error: error)
            election.resetTimeout()
            pausedUntil = now.monotonic + Self.retryPause
            actions.append(.log(.readFailed(error)))
        case .committed(let result): apply(result, at: now)
        case .responded(.alarm, let channel, let attempt):
            alarm.record(attempt, from: channel)
            updateStoreAlarm(at: now)
        case .responded(.leaderTerm(let number), let channel, let attempt):
            guard number == termNumber else { break }
            leaderTerm?.record(attempt, from: channel, at: now.wall)
        }
        if !isAwaitingStore, now.monotonic >= pausedUntil { proceed(at: now) }
        wakeAt = nextWake(after: now)
        let logEvents =
            (leaderTerm?.outbox.logEvents ?? []) + (leaderTerm?.committer.logEvents ?? [])
        leaderTerm?.outbox.logEvents = []
        leaderTerm?.committer.logEvents = []
        return exchange(&actions, with: []) + logEvents.map(Action.log)
    }

    // MARK: Handling events

    private mutating func wake(_ members: [Member], _ rules: MessageRules?, at now: Moment) {
        self.members = members
        self.rules = rules ?? self.rules
        guard now.monotonic >= nextTick else { return }
        nextTick = now.monotonic + Self.tickInterval
        isTickDue = true
        election.rank(members)
        origin = AlertOrigin(members) ?? origin
        // A node that no longer polls the store has no evidence that it is unhealthy.
        if leaderTerm == nil, !election.pollsStore, !alarm.isActive { health = StoreHealth() }
        health.tick()
        updateStoreAlarm(at: now)
    }

    private mutating func updateStoreAlarm(at now: Moment) {
        // Once it has begun, an outage lasts while any of this node's store calls still fails.
        var failure = health.failure(of: me)
        if failure == nil, isStoreFailing, let storeError {
            failure = Reasons.incidents.storeRefusesWrites(me, storeError)
        }
        isStoreFailing = failure != nil
        if failure != nil { storeOutageUntil = now.wall + Self.outageAftermath }
        guard failure != nil || alarm.isActive else { return }
        // Keep refreshing, or Alertmanager would consider every incident resolved.
        if failure != nil, election.isOnlyCandidate {
            alarm.add(leaderTerm?.alerts.refreshes(at: now.wall) ?? [], rules)
        }
        let reports = election.reportsOutages(isReadable: health.isReadable)
        let tenants = reports ? Array(rules.policies.keys) : []
        let deliveries = alarm.update(
            failure,
            for: tenants,
            rules,
            from: origin,
            at: now.wall,
            offset: offset
        )
        actions += deliveries.map { .send($0, rules, by: .alarm) }
    }

    private mutating func finishRead() {
        isAwaitingStore = false
        health.finishRead()
    }

    private mutating func apply(_ leadership: Leadership, at now: Moment) {
        finishRead()
        health.record(leadership)
        guard !isStopping, !isHeld,
            election.shouldAcquire(leadership, at: now.monotonic, wall: now.wall)
        else {
            isTickDue = election.isVacant && !isHeld  // Poll again soon if nobody leads.
            pausedUntil = now.monotonic + Self.retryPause
            return
        }
        leaderTerm = NotifierTerm(on: me, after: leadership.record, timings: timings, at: now.wall)
        termNumber += 1
        phase = .claiming
        isCommitting = true
    }

    private mutating func apply(_ input: RoundInput, at now: Moment) {
        finishRead()
        hasReadRound = true
        leaderTerm?.alerts.origin = origin
        leaderTerm?.alerts.storeOutageUntil = storeOutageUntil
        leaderTerm?.apply(input, members, at: now.wall, offset: offset)
    }

    private mutating func apply(_ result: CommitResult, at now: Moment) {
        isAwaitingStore = false
        guard let progress = leaderTerm?.committer.handle(result, at: now.wall) else { return }
        if case .stuck(let error) = progress {
            if !isCommitFailing { actions.append(.log(.notRecorded(error))) }
            isCommitFailing = true
            health.record(error: "\(error)")
            if case .full = error { health.recordRefusal("\(error)") }
            pausedUntil = now.monotonic + Self.retryPause
            return
        }
        isCommitFailing = false
        health.finishWrite()
        guard progress != .more else { return }
        isCommitting = false
        nextHeartbeat = now.monotonic + Self.heartbeat
        if progress == .deposed || phase == .leaving {
            leaderTerm = nil
            isTickDue = true
        } else if phase == .claiming {
            phase = .loading
            election.recordLeadership()
        } else {
            sendCommitted()
        }
    }

    /// Sends the deliveries whose `sending` state has been committed.
    private mutating func sendCommitted() {
        guard let rules = leaderTerm?.alerts.rules else { return }
        for var delivery in leaderTerm?.deliveries ?? [] {
            delivery.deadline = lastCommit + Outbox.deliveryTimeout
            actions.append(.send(delivery, rules, by: .leaderTerm(termNumber)))
        }
        leaderTerm?.deliveries = []
    }

    // MARK: Choosing actions

    /// Starts the next read or commit of the store, if one is due.
    private mutating func proceed(at now: Moment) {
        guard leaderTerm != nil else {
            if isTickDue, election.pollsStore || alarm.isActive { startRead(.readLeadership) }
            isTickDue = false
            return
        }
        if isCommitting { return commit(at: now) }
        if phase == .loading { return startRead(.load) }
        // Until the first round loads the rules, every channel would appear deleted.
        if leaderTerm?.hasInput == false { return readRound(at: now) }
        // Reading and sending take turns, so that neither starves the other.
        if isRoundDue(at: now), !hasReadRound { return readRound(at: now) }
        let isHeartbeatDue = hasReadRound && now.monotonic >= nextHeartbeat
        hasReadRound = false
        if step(at: now) || isHeartbeatDue {
            commit(at: now)
        } else if isRoundDue(at: now) {
            readRound(at: now)
        }
    }

    /// Advances sending and any hand-over, and returns whether there is something to commit.
    private mutating func step(at now: Moment) -> Bool {
        let wasLeaving = isLeaving(at: now)
        leaderTerm?.step(mayStart: !wasLeaving, at: now.wall)
        // Hand over only if nothing is being sent, and the reason to leave outlasted the step.
        guard wasLeaving, isLeaving(at: now), leaderTerm?.outbox.isSending == false else {
            return leaderTerm?.committer.pending.hasWrites == true
                || leaderTerm?.deliveries.isEmpty == false
        }
        // A successor must not start until all of this term's state is stored.
        guard leaderTerm?.committer.pending.hasWrites == false else { return true }
        leaderTerm?.committer.record.node = ""  // An empty name means that there is no leader.
        phase = .leaving
        // Stopping and a hold are not faults, so the node may lead again as soon as it is back.
        guard !isStopping, !isHeld else { return true }
        leaderTerm?.committer.record.handOvers[me.text] = now.wall
        actions.append(.log(.handsOver))
        return true
    }

    /// Whether to give up leadership: this node is stopping or less fit, or the cluster is on hold.
    private func isLeaving(at now: Moment) -> Bool {
        guard let leaderTerm else { return false }
        return isStopping || isHeld
            || election.shouldHandOver(
                leaderTerm.committer.record,
                failing: leaderTerm.failingChannels,
                at: now.wall
            )
    }

    /// Whether to read more input; not while leaving, which an alert storm would delay forever.
    private func wantsRound(at now: Moment) -> Bool {
        (isTickDue || isSignalled || leaderTerm?.hasMore == true) && !isLeaving(at: now)
    }

    private func isRoundDue(at now: Moment) -> Bool {
        wantsRound(at: now) && now.monotonic >= nextRound
    }

    private mutating func readRound(at now: Moment) {
        guard let request = leaderTerm?.nextRequest(withScan: isTickDue) else { return }
        isTickDue = false
        isSignalled = false
        nextRound = now.monotonic + Self.minInterval
        startRead(.readRound(request))
    }

    private mutating func startRead(_ action: Action) {
        isAwaitingStore = true
        health.beginRead()
        actions.append(action)
    }

    private mutating func commit(at now: Moment) {
        commits += 1
        guard let writes = leaderTerm?.committer.writes(commitID: "\(instanceID)-\(commits)") else {
            return
        }
        isAwaitingStore = true
        isCommitting = true
        lastCommit = now.monotonic
        health.beginWrite()
        actions.append(.commit(writes))
    }

    private func nextWake(after now: Moment) -> MonotonicInstant {
        guard !isAwaitingStore else { return nextTick }
        guard let leaderTerm else { return isTickDue ? min(pausedUntil, nextTick) : nextTick }
        guard now.monotonic >= pausedUntil else { return min(pausedUntil, nextTick) }
        guard !isLeaving(at: now) else { return nextTick }
        let step = leaderTerm.outbox.nextStep(leaderTerm.alerts.rules, after: now.wall).map {
            now.monotonic + max(Self.minInterval, now.wall.duration(to: $0))
        }
        return min(nextTick, step ?? nextTick, wantsRound(at: now) ? nextRound : nextTick)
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
