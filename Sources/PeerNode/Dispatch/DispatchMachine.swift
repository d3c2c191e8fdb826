// The state machine that turns scheduler actions into claims, and granted claims into started runs.

package import JobList
package import LockLease
package import Runner
package import Scheduler
package import Vocabulary
internal import Documents

/// Decides what is claimed, started and reported, without side effects.
///
/// The shell, ``Dispatcher``, performs the actions. It must answer every `loadDefinitions` with
/// `definitionsLoaded` or `definitionsUnavailable`, and every `claim` with `claimed` or `failed`.
///
/// Jobs with a flow (a chain, shards or a pool) are claimed in a queue for each tenant, called a
/// lane. A lane has one claim in flight, and batches what arrives meanwhile into the next.
package struct DispatchMachine: Sendable {
    package enum Event: Sendable {
        /// The shell is ready to carry out actions, or its number of slots has changed.
        case began
        /// An event that concerns only the scheduler; claims, slots and trust have their own cases.
        case scheduler(SchedulerEvent)
        /// The pending starts that may be claimed now, and each job's number of pending starts.
        case pendingStarts([PendingStart], waiting: [UID: Int])
        /// This node's session, if any, and how long it is valid.
        case trusted(SessionID?, until: MonotonicInstant?)
        /// Whether this node takes no new runs.
        case draining(Bool)
        /// Whether the whole cluster is on hold, or may be.
        case held(Bool)
        /// Whether the host can start tasks, as the runner's last start or trial start has shown.
        case host(canStart: Bool)
        /// Whether the runner is too old to enforce this host's task restrictions, so gets no runs.
        case runner(isOutdated: Bool)
        /// This node is shutting down, and stays drained regardless of the job list.
        case stopping
        /// The runs of this node's previous process that are still active.
        case adopted([RunOrder])
        /// The runner reports that these HTTP calls are waiting for slow servers.
        case slowCalls([RunID])
        /// These runs have ended; their slots are freed together, so that one claim refills them.
        case ended([RunReport])
        /// The definitions of a claim's jobs, except those that cannot be read.
        case definitionsLoaded(RequestID, [UID: JobDefinition])
        /// Some of a claim's job definitions must be read from the store, which is unavailable.
        case definitionsUnavailable(RequestID)
        case claimed(RequestID, [ClaimOutcome])
        /// A claim failed; with `isUnknown`, the store may still have committed it.
        case failed(RequestID, isUnknown: Bool)
        /// The store has refused these jobs of a claim; `claimed` follows, for its other items.
        case setAside(RequestID, [UID])
        case surveyed(JobSurvey)
        case timers(TimerEvent)
    }

    package enum Action: Sendable {
        case loadDefinitions(RequestID, [UID])
        case claim(RequestID, [ClaimItem], SessionID)
        case start(RunOrder)
        /// Tell the runner the earliest start of a run that must not overlap with this one.
        case successor(of: RunID, at: Instant)
        /// Report why a run that was won is not started; its `finish` follows.
        case refuse(Grant, NotStartedReason)
        case finish(EndedRun)
        /// Ask the store for each job's cursor, the last scheduled time that any node has handled.
        case readCursors([UID])
        /// Ask the store where these jobs last ran.
        case readLastNodes([UID])
        /// Notify the other nodes of the time up to which groups of jobs need no more claims.
        case settle([VirtualShardProgressReport])
        /// Notify the other nodes that this node has no slot for these due runs.
        case pass([VirtualShardProgressReport])
        /// Notify the other nodes of where these jobs have started.
        case placement([LastNode])
        /// The replica of these jobs is behind the store.
        case refresh([UID])
        /// Ask to be woken at this wall time, with `deadlineReached` for the scheduler.
        case wake(at: Instant)
        /// Read the definitions of running jobs and their chains, to predict when a conflicting run
        /// could start; respond with `surveyed` unless that fails.
        case survey(JobSurvey)
        case timers(TimerAction)
    }

    /// Why a run that was won is not started.
    package enum NotStartedReason: String, Sendable {
        case notInList = "the job is not in this node's job list"
        case ownerAway = "its node did not claim this shard within start_deadline"
        case differs = "this node's copy of the job differs from the store's"
        case untrusted = "the node's session may have expired before the claim was confirmed"
    }

    private struct Request {
        var items: [ClaimItem]
        let session: SessionID
        /// The definitions of the claim's jobs; `nil` while they are read, before anything is sent.
        var definitions: [UID: JobDefinition]?
        /// Whether the store may have committed an earlier attempt at this request.
        var mayHaveCommitted = false
        var lane = CommitLane.plain
    }

    /// The number of items at which a claim that is waiting in its lane is full.
    private static let laneBatch = 250
    private static let unconfirmedLimit = 10_000  // Beyond this, `unconfirmedRuns` is emptied.

    private let me: NodeName
    /// How many runs this node takes at once.
    package var slots: Int
    var scheduler: SchedulerMachine
    private var requests: [RequestID: Request] = [:]
    /// The queued claims of each non-empty flow lane; the first is in flight.
    private var lanes: [CommitLane: [RequestID]] = [:]
    /// The job definitions for the claim whose response is being processed.
    private var granted: [UID: JobDefinition] = [:]
    var timers: TimerDispatch
    var openRuns: [RunID: OpenRun] = [:]
    var slowCalls: WaitingPlaces
    var approvals = WaitingPlaces(limit: freeApprovals)
    /// The runs of failed claims, which the store may have opened but this node never started.
    ///
    /// A run is removed if a later response grants it.
    private(set) var unconfirmedRuns: Set<RunID> = []
    private var successors = SuccessorForecast()
    private var recovery = OutageRecovery()
    private var sticky = StickyJobFinder()
    private var isDraining = false
    private(set) var isHeld = false
    private var canStart = true
    private(set) var isRunnerOutdated = false
    private(set) var isStopping = false
    package private(set) var session: SessionID?
    private var trustedUntil: MonotonicInstant?

    /// `seed` generates timer claim nonces, and must differ in each node process.
    package init(
        me: NodeName,
        scheduler: SchedulerMachine,
        slots: Int,
        slowCallLimit: Int = 0,
        seed: UInt64 = 0
    ) {
        slowCalls = WaitingPlaces(limit: slowCallLimit)
        timers = TimerDispatch(random: SeededGenerator(seed: seed))
        self.me = me
        self.scheduler = scheduler
        self.slots = slots
    }

    /// Handles `event` at `now`, and returns the actions for the shell to perform in order.
    package mutating func handle(_ event: Event, at now: Moment) -> [Action] {
        let actions = apply(event, at: now) + successors.handle(event, by: &scheduler, at: now.wall)
        return actions + advanceTimers(at: now)
    }

    private mutating func apply(_ event: Event, at now: Moment) -> [Action] {
        switch event {
        case .timers(let event): return handle(event, at: now)
        case .surveyed: return []  // Only `successors` uses this event.
        case .began: break
        case .pendingStarts(let due, _): return schedule(.pendingStarts(due), at: now)
        case .scheduler(let event):
            let actions = schedule(event, at: now)
            if case .members(let nodes) = event {
                timers.record(ownTags: nodes.first { $0.name == me }?.tags)
            }
            let uids = sticky.jobs(in: event)
            return uids.isEmpty ? actions : actions + [.readLastNodes(uids)]
        case .trusted(let session, let until): return updateTrust(session, until: until, at: now)
        case .draining(let isDraining): self.isDraining = isDraining || isStopping
        case .held(let isHeld): self.isHeld = isHeld
        case .host(let canStart): self.canStart = canStart
        case .runner(let isOutdated): isRunnerOutdated = isOutdated
        case .stopping:
            isStopping = true
            isDraining = true
        case .adopted(let orders): for order in orders { adopt(order) }
        case .slowCalls(let runs): recordSlow(runs)
        case .ended(let reports):
            let ends = reports.compactMap { close($0, at: now) }.map(Action.finish)
            return ends.isEmpty ? [] : ends + schedule(.slots(free: freeSlots), at: now)
        case .definitionsLoaded(let id, let found): return applyDefinitions(id, found, at: now)
        case .definitionsUnavailable(let id):
            requests[id] = nil
            return schedule(.claimRefused(id), at: now)
        case .claimed(let id, let outcomes):
            // Grants of a session that has ended meanwhile are lost already; nothing may start.
            guard let request = requests.removeValue(forKey: id) else {
                return schedule(.claimRefused(id), at: now)
            }
            let next = advance(request.lane, at: now)
            granted = request.definitions ?? [:]
            defer { granted = [:] }
            return next + schedule(.claimed(id, outcomes), at: now)
        case .failed(let id, let isUnknown):
            return handleClaimFailure(id, isUnknown: isUnknown, at: now)
        case .setAside(let id, let jobs):
            recordUnconfirmed(requests[id]?.items.filter { jobs.contains($0.job) } ?? [])
            return schedule(.setAside(id, jobs), at: now)
        }
        // The remaining events change only the number of free slots.
        return schedule(.slots(free: freeSlots), at: now)
    }

    /// Records the session and how long it is valid; just after an outage, claims still wait.
    private mutating func updateTrust(
        _ session: SessionID?,
        until: MonotonicInstant?,
        at now: Moment
    ) -> [Action] {
        // The scheduler drops its requests with the session; none is sent again.
        if session != self.session || until == nil {
            requests = [:]
            lanes = [:]
        }
        let waits = recovery.delaysClaims(
            isRenewal: session == self.session && until != nil,
            hadLapsed: !isTrusted(at: now.monotonic),
            at: now.monotonic
        )
        self.session = session
        trustedUntil = until
        return waits ? [] : schedule(.trusted(until: until), at: now)
    }

    private mutating func handleClaimFailure(
        _ id: RequestID,
        isUnknown: Bool,
        at now: Moment
    ) -> [Action] {
        if isUnknown { requests[id]?.mayHaveCommitted = true }
        recordUnconfirmed(requests[id]?.items ?? [])
        let lane = requests[id]?.lane ?? .plain
        var actions = dropWaiting(in: lane, at: now)
        // A claim that may have committed is kept for the retry, which must have the same items.
        if requests[id]?.mayHaveCommitted == false {
            requests[id] = nil
            actions += advance(lane, at: now)
        }
        return actions + schedule(isUnknown ? .claimUnknown(id) : .claimRefused(id), at: now)
    }

    private mutating func recordUnconfirmed(_ items: [ClaimItem]) {
        if unconfirmedRuns.count > Self.unconfirmedLimit { unconfirmedRuns = [] }
        unconfirmedRuns.formUnion(items.flatMap(\.runIDs))
    }

    // MARK: Status

    /// Whether an earlier attempt at a claim may have committed, so that it must be repeated whole.
    func mayHaveCommitted(_ id: RequestID) -> Bool { requests[id]?.mayHaveCommitted == true }

    package func isTrusted(at now: MonotonicInstant) -> Bool {
        trustedUntil.map { now < $0 } ?? false
    }

    package func isOpen(_ run: RunID) -> Bool { openRuns[run] != nil }
    package var openCount: Int { openRuns.count }

    /// The claims that may have reached the store and have no response yet.
    package var sent: Set<RequestID> {
        Set(requests.filter { $0.value.definitions != nil }.keys)
    }

    /// Whether a claim is under way, or about to be sent.
    var isClaiming: Bool { !requests.isEmpty || timers.queues.isClaiming }

    package var status: (jobs: Int, openRuns: Int, slots: Int, isDraining: Bool) {
        (scheduler.status.jobs, openRuns.count, slots, isDraining)
    }

    package var scheduling: SchedulerStatus { scheduler.status }
    package var calendarNames: Set<ObjectKey> { scheduler.calendarNames }

    var acceptsRuns: Bool { !isDraining && !isHeld && canStart && !isRunnerOutdated }

    // MARK: The scheduler's actions

    /// Passes `event` to the scheduler, opens the granted runs, and turns decisions into actions.
    mutating func schedule(_ event: SchedulerEvent, at now: Moment) -> [Action] {
        updateReservations()
        let decisions = scheduler.handle(event, at: now)
        // Open all granted runs first, so that each has taken its slot before any frees one.
        var hasNewApproval = false
        for case .start(let grant) in decisions {
            open(grant)
            if approvals.has(grant.run) { hasNewApproval = true }
        }
        var actions: [Action] = []
        var refused: [(grant: Grant, why: NotStartedReason)] = []
        var inputFailures: [RunReport] = []
        for decision in decisions {
            switch decision {
            case .claim(let id, let items): actions += claim(id, items, at: now)
            case .start(let grant):
                guard let session else { continue }
                if let why = refusal(of: grant, at: now.monotonic) {
                    if why == .differs { actions.append(.refresh([grant.key.job])) }
                    refused.append((grant, why))
                } else if let report = granted[grant.key.job]?.spec.failure(ofInputsOf: grant) {
                    inputFailures.append(report)
                } else if let known = granted[grant.key.job] {
                    actions.append(.start(order(grant, of: known, by: session, at: now)))
                }
            case .readCursors(let uids): actions.append(.readCursors(uids))
            case .settle(let notes): actions.append(.settle(notes))
            case .pass(let notes): actions.append(.pass(notes))
            case .ran(let lastNodes): actions.append(.placement(lastNodes))
            case .refresh(let uids): actions.append(.refresh(uids))
            case .wake(let time): actions.append(.wake(at: time))
            }
        }
        for (grant, why) in refused { actions += refuse(grant, why, at: now) }
        for report in inputFailures { actions += end(report, at: now) }
        // An approval waits without a slot, but the scheduler counted one, so correct its count.
        if hasNewApproval { actions += schedule(.slots(free: freeSlots), at: now) }
        return actions
    }

    /// Begins a claim by requesting its jobs' definitions; a retry is resent unchanged.
    private mutating func claim(_ id: RequestID, _ items: [ClaimItem], at now: Moment) -> [Action] {
        guard let session else { return schedule(.claimRefused(id), at: now) }
        // Definitions are read once per request, because a retry must have the same items.
        if let sent = requests[id], sent.definitions != nil {
            return [.claim(id, sent.items, session)]
        }
        requests[id] = Request(items: items, session: session)
        return [.loadDefinitions(id, items.map(\.job))]
    }

    /// Continues a claim once its definitions are loaded: sends the plain items, and queues the
    /// others in their tenants' lanes.
    ///
    /// Jobs whose definitions cannot be read are withdrawn, since they could not start.
    private mutating func applyDefinitions(
        _ id: RequestID,
        _ found: [UID: JobDefinition],
        at now: Moment
    ) -> [Action] {
        guard let request = requests[id] else { return schedule(.claimRefused(id), at: now) }
        requests[id]?.definitions = found
        let missing = Set(request.items.map(\.job)).filter { found[$0] == nil }
        func exceededLimit(for item: ClaimItem) -> LateStartLimit? {
            found[item.job].flatMap { scheduler.exceededLimit(for: item, $0.spec, at: now.wall) }
        }
        // Catch-up runs and late restarts need more of the store's data, so they use a lane too. A
        // lane takes all items of a job or none.
        let late = Set(
            request.items.filter { $0.catchUp != nil || exceededLimit(for: $0) != nil }.map(\.job)
        )
        let claimable = request.items.compactMap { item -> ClaimItem? in
            guard let job = found[item.job] else { return nil }
            var item = item
            item.exclude(job.decidedAhead)
            if case .all(let limit) = job.spec.misfire { item.queueLimit = limit }
            if job.hasFlow || late.contains(item.job) {
                item.snapshot = scheduler.claimContext(
                    for: item,
                    job.spec,
                    job.links,
                    creationTimes: job.upstreamCreatedAt
                )
                item.snapshot?.tenant = job.name.tenant
                let limit = exceededLimit(for: item)
                item.snapshot?.lateStartLimit = limit
            }
            // Each executor, or each node even if gossip has lost it, gets one shard.
            if job.spec.flow.shards == .executors {
                item.snapshot?.nodes = job.executors.keys.sorted().map { NodeName($0) }
            } else if !job.unreachableNodes.isEmpty, let heard = item.snapshot?.nodes {
                item.snapshot?.nodes = Set(heard + job.unreachableNodes).sorted()
            }
            return item
        }
        let plain = claimable.filter { $0.snapshot == nil }  // The others go into lanes.
        requests[id]?.items = plain
        if plain.isEmpty { requests[id] = nil }
        var actions = plain.isEmpty ? [] : [Action.claim(id, plain, request.session)]
        if plain.count < claimable.count {
            let byTenant = Dictionary(grouping: claimable, by: \.lane.tenant)
            for tenant in byTenant.keys.compactMap(\.self).sorted() {
                let subrequest = Request(
                    items: byTenant[tenant] ?? [],
                    session: request.session,
                    definitions: found.filter { $1.name.tenant == tenant },
                    lane: .flows(tenant: tenant)
                )
                actions += enqueue(subrequest, of: tenant, from: id)
            }
        }
        if !missing.isEmpty { return schedule(.withdrawn(id, missing.sorted()), at: now) + actions }
        // If every item went into a lane, wake the scheduler, which may now make another request.
        return plain.isEmpty ? actions + schedule(.deadlineReached, at: now) : actions
    }

    // MARK: Lanes of flows

    /// Queues a part of the request `id` as a claim in its lane, or merges it into a waiting one.
    private mutating func enqueue(
        _ subrequest: Request,
        of tenant: String,
        from id: RequestID
    ) -> [Action] {
        let queue = lanes[subrequest.lane] ?? []
        // The first claim is in flight, so only the last of the others may take more items.
        let joinable = queue.dropFirst().last.flatMap { last -> RequestID? in
            guard let waiting = requests[last] else { return nil }
            return waiting.items.count < Self.laneBatch ? last : nil
        }
        let jobs = Set(subrequest.items.map(\.job))
        guard let queued = scheduler.moveToLane(jobs, of: tenant, from: id, joining: joinable)
        else { return [] }
        if joinable != nil {
            requests[queued]?.items += subrequest.items
            requests[queued]?.definitions?.merge(subrequest.definitions ?? [:]) { $1 }
            return []
        }
        requests[queued] = subrequest
        lanes[subrequest.lane] = queue + [queued]
        return queue.isEmpty ? [.claim(queued, subrequest.items, subrequest.session)] : []
    }

    /// Sends the next claim of `lane` after its first has received a final response.
    private mutating func advance(_ lane: CommitLane, at now: Moment) -> [Action] {
        guard lanes[lane] != nil else { return [] }
        // Drop the waiting claims if this node could not start the runs that they would win.
        let mayClaim = isTrusted(at: now.monotonic) && acceptsRuns
        let dropped = mayClaim ? [] : dropWaiting(in: lane, at: now)
        lanes[lane]?.removeFirst()
        guard let id = lanes[lane]?.first, let next = requests[id] else {
            lanes[lane] = nil
            return dropped
        }
        return dropped + [.claim(id, next.items, next.session)]
    }

    /// Returns the claims waiting in `lane` to the scheduler, since their plans would become stale.
    private mutating func dropWaiting(in lane: CommitLane, at now: Moment) -> [Action] {
        guard let queue = lanes[lane] else { return [] }
        lanes[lane] = Array(queue.prefix(1))
        return queue.dropFirst().flatMap { id in
            requests[id] = nil
            return schedule(.claimRefused(id), at: now)
        }
    }

    // MARK: Runs

    private mutating func adopt(_ order: RunOrder) {
        let grant = order.grant
        successors.adopt(order)
        // An order does not say whether other jobs run after this one, so assume that some do.
        let tenant = order.name.tenant
        let lane = CommitLane.flows(tenant: tenant)
        let run = OpenRun(grant, of: order.spec, in: tenant, by: order.session, lane: lane)
        open(grant.run, as: run)
        if grant.cause.timer != nil { timers.runs[grant.run] = grant.key.job }
    }

    /// Builds the order to start `grant`, and begins tracking when a conflicting run could start.
    mutating func order(
        _ grant: Grant,
        of job: JobDefinition,
        by session: SessionID,
        localTime: LocalTime? = nil,
        sharing spec: SharedSpec? = nil,
        at now: Moment
    ) -> RunOrder {
        let (name, spec) = (job.name, spec ?? SharedSpec(job.spec))
        var order = RunOrder(grant: grant, name: name, sharing: spec, node: me, session: session)
        if !job.executors.isEmpty {
            let json = JSON.bytes(.object(job.executors.mapValues(Value.string)))
            order.grant.inputs[ExecutorTask.executorsInput] = String(decoding: json, as: UTF8.self)
        }
        if grant.freeAttempts > 0 {
            order.grant.inputs[InputName.freeAttempts] = "\(grant.freeAttempts)"
        }
        order.body = job.body
        order.secrets = job.secrets
        order.localTime = localTime ?? scheduler.localTime(of: grant, job.spec)
        if !job.spec.flow.parameters.isEmpty {
            let day = order.localTime?.day
            order.grant.inputs = job.spec.resolvingDays(in: order.grant.inputs, as: day)
        }
        order.successorAt = successors.add(order, links: job.links, by: &scheduler, at: now.wall)
        return order
    }

    /// Records a run that the store has granted to this node as open, before it is started.
    private mutating func open(_ grant: Grant) {
        guard let session else { return }
        unconfirmedRuns.remove(grant.run)
        let job = granted[grant.key.job]
        let (tenant, lane) = (job?.name.tenant ?? "", job?.lane ?? .plain)
        open(grant.run, as: OpenRun(grant, of: job?.spec, in: tenant, by: session, lane: lane))
    }

    /// Returns why this node cannot start a run that it has won, or `nil` if it can.
    private func refusal(of grant: Grant, at now: MonotonicInstant) -> NotStartedReason? {
        guard let known = granted[grant.key.job] else { return .notInList }
        if case .shard(let owner?) = grant.cause, owner != me { return .ownerAway }
        // Forged or stale gossip starts nothing: the store names the body that may run.
        guard known.digest == grant.digest else { return .differs }
        return isTrusted(at: now) ? nil : .untrusted
    }

    /// Gives a granted run back without starting it; the store decides whether it starts again.
    ///
    /// The shard of an unavailable node is lost with that node, since no other can run it.
    mutating func refuse(_ grant: Grant, _ why: NotStartedReason, at now: Moment) -> [Action] {
        let ending = RunEnding(Reasons.endings.notStarted(why.rawValue))
        let report = RunReport(grant, why == .ownerAway ? .lost : .returned, nil, ending)
        return [.refuse(grant, why)] + end(report, at: now)
    }

    /// Reports how a run ended, and frees its slot.
    mutating func end(_ report: RunReport, at now: Moment) -> [Action] {
        apply(.ended([report]), at: now)
    }

    private mutating func close(_ report: RunReport, at now: Moment) -> EndedRun? {
        guard let run = removeOpenRun(report.run) else { return nil }
        successors.remove(report.run)
        return run.ended(with: report, isInOutage: !isTrusted(at: now.monotonic))
    }
}

/// Finds, in the scheduler's events, the jobs that prefer the node of their last run (sticky).
private struct StickyJobFinder {
    /// The number of scheduling settings (outlines) loaded, and the indices of the sticky ones.
    private var count = 0
    private var indices: Set<Int> = []

    mutating func jobs(in event: SchedulerEvent) -> [UID] {
        switch event {
        case .put(let entries): Self.jobs(among: entries)
        case .load(let page): jobs(on: page)
        default: []
        }
    }

    private mutating func jobs(on page: JobPage) -> [UID] {
        if page.isFirst { (count, indices) = (0, []) }
        for (offset, outline) in page.outlines.enumerated()
        where outline.job.spec.route == .sticky {
            indices.insert(count + offset)
        }
        count += page.outlines.count
        return page.rows.filter { indices.contains($0.outline) }.map(\.uid.uid)
            + Self.jobs(among: page.others)
    }

    private static func jobs(among entries: [JobEntry]) -> [UID] {
        entries.filter { $0.job.spec.route == .sticky }.map(\.uid)
    }
}

extension JobDefinition {
    fileprivate var hasFlow: Bool { spec.needsFlows || !links.isEmpty }
    fileprivate var lane: CommitLane { hasFlow ? .flows(tenant: name.tenant) : .plain }
}
