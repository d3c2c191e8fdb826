// The scheduler's core: what is due, who goes first, what was missed.

package import CronEval
package import Vocabulary

/// Decides which runs this node claims and when, without doing any I/O.
///
/// The caller (the *shell*) passes in each event with a reading of both clocks, and performs the
/// actions in order. It must respond to every `claim` and `readCursors` with one event, at the
/// latest after its own timeout. It must report the end of a session with `trusted(until: nil)`
/// before it reports the next one.
///
/// How a run is claimed:
/// - The machine holds no job definitions. Schedules are in shared plans, and the shell looks up a
///   job's task before it sends a claim.
/// - Each job has a cached *cursor*, up to which every scheduled time is decided. The store's
///   cursor is authoritative, and claims are checked against it.
/// - When a run is due, this node's *rank* among the eligible members decides when it tries: the
///   first at once, the k-th after k fixed delays (*staggers*).
/// - If the first node has no free slot, it announces a *pass*, and the next tries at once.
/// - The other nodes drop a run when a *note* reports its virtual shard as settled. Otherwise they
///   read the cursor, and claim only what is still undecided. Notes apply to jobs that any node may
///   run, since a job with a selector may have a different first node than its shard.
/// - A note moves no cursor. A run that it covered wrongly is found when this node becomes the
///   first, and reads the cursors of all jobs that only notes have advanced. At the latest, it is
///   found by the job's next claim, which states the cursor it starts from.
///
/// The same events with the same seed produce the same actions.
package struct SchedulerMachine: Sendable {
    /// A job's row in the table, with its key to detect that another job has taken over the row.
    struct JobHandle: Sendable {
        let slot: JobSlot
        let key: JobKey
    }

    let settings: SchedulerSettings
    var random: SeededGenerator
    var startedAt: Instant?
    /// The clock readings at the last call, used to detect a jump of the wall clock.
    var lastMoment: Moment?

    var ranking: Ranking
    var jobs = JobTable()
    var plans: PlanLibrary
    var loading = Loading()
    /// The jobs, ordered by when each next needs attention.
    var fires = FireQueue()
    var pendingStarts = PendingStartTable()

    var settledShards = SettledShards()
    var passedShards = PassedShards()
    /// Jobs that wait for higher-ranked nodes to try first; may contain stale entries.
    var turns: [JobHandle] = []
    /// The number of jobs that are really waiting for their turn.
    var turnCount = 0
    /// The node on which each job with a sticky route last ran.
    var lastNodes: [JobSlot: LastNode] = [:]
    /// This node's starts of sticky jobs that have not been announced yet.
    var newLastNodes: [LastNode] = []
    var outages = StoreOutages()
    /// Since when the store has refused these jobs, for each of which it counts as unavailable.
    var refusedSince: [UID: Instant] = [:]
    var pendingClaims = PendingClaims()
    var planClock = PlanClock()
    /// Items ready to be claimed; tenants take turns, each with its oldest item first.
    var ready = FairQueue()
    /// Items that wait for a free slot.
    var slotWaits = FairQueue()
    var shareWaits = ShareWaits()  // Items whose job or tenant has used its share of the slots.
    /// The slots that open runs take; the caller keeps this up to date.
    package var heldSlots = HeldSlots()
    /// The slots that the caller's claims of timers may need.
    package var reservedByTimers = HeldSlots()
    /// The slots of the runs won during this call, which the caller has yet to count.
    var justWon = HeldSlots()
    /// Missed runs that wait for the catch-up rate limit.
    var paced = FairQueue()
    var quotaWaits = QuotaWaits()
    var workerWaits = WorkerWaits()
    var lanes = Lanes()  // Per-tenant queues for the claims that take the store longer.
    var budget: CatchUpBudget
    var latency = ClaimLatency()
    /// The delay between successive nodes' attempts: the setting, raised by measurements.
    var stagger: Duration
    /// How many missed runs each job has caught up so far under the misfire policy `all(limit)`.
    ///
    /// The store enforces the limit. This count only spares claims that it would turn into skips.
    var catchUps: [JobSlot: (cursor: Instant, runs: Int)] = [:]

    var pendingReads: [JobHandle] = []
    var readingCount = 0
    /// The slot at which the scan for unread jobs continues; `nil` if there are none.
    var unreadSlot: JobSlot?
    var readBackoff = Backoff()
    /// The slot at which cursors are reread next after a membership change; `nil` if finished.
    var auditSlot: JobSlot?
    /// When the rereading at `auditSlot` continues.
    var auditAt: MonotonicInstant?

    /// The jitter of each rank's turn, shared by all jobs due at the same time.
    var jitters: (base: Instant, delays: [Duration])?
    /// The jobs whose definitions the shell should reread, collected during one call.
    var jobsToRefresh: [UID] = []

    /// - Parameters:
    ///   - me: This node; it takes part once it is among the members.
    ///   - settings: Must have no ``SchedulerSettings/errors()``.
    ///   - zones: Where time zones are found.
    ///   - seed: Must differ from every other start of any node: request ids come from it.
    package init(me: NodeName, settings: SchedulerSettings, zones: ZoneCatalog, seed: UInt64) {
        let errors = settings.errors()
        precondition(errors.isEmpty, "scheduler settings: \(errors.joined(separator: "; "))")
        self.settings = settings
        random = SeededGenerator(seed: seed)
        plans = PlanLibrary(ScheduleLibrary(zones: zones))
        ranking = Ranking(me: me)
        budget = CatchUpBudget(rate: settings.catchUpRate)
        stagger = settings.stagger
    }

    /// Applies `event`, processes what is due at `now`, and returns the actions for the shell.
    ///
    /// One call returns at most one claim and one wake-up.
    ///
    /// - Complexity: O(due items · log jobs), bounded by the settings' limits per call.
    package mutating func handle(_ event: SchedulerEvent, at now: Moment) -> [SchedulerAction] {
        checkClocks(at: now)
        var actions: [SchedulerAction] = []
        switch event {
        case .put(let entries): for entry in entries { put(entry, at: now) }
        case .removed(let uids):
            for uid in uids { if let slot = jobs.slot(of: uid) { remove(slot) } }
        case .load(let page): load(page, at: now)
        case .calendars(let entries):
            for entry in entries where plans.calendars.put(entry) {
                recompile(using: entry.name, at: now)
            }
        case .loadCalendars(let entries):
            for entry in entries where plans.calendars.load(entry) {
                recompile(using: entry.name, at: now)
            }
        case .calendarsRemoved(let names):
            for name in names where plans.calendars.remove(name) { recompile(using: name, at: now) }
        case .zonesRenewed: renewZones(at: now)
        case .members(let candidates): update(candidates, at: now)
        case .trusted(let until): setTrusted(until: until, at: now)
        case .slots(let free): pendingClaims.free = free
        case .workers(let slots): workerWaits.update(slots)
        case .pendingStarts(let list): pendingStarts.update(list, at: now.wall)
        case .cursors(let cursors): applyCursors(cursors, at: now)
        case .cursorsUnavailable(let uids): readFailed(uids, at: now)
        case .claimed(let id, let outcomes): actions = applyOutcomes(id, outcomes, at: now)
        case .claimRefused(let id): handleRefusal(id, at: now)
        case .claimUnknown(let id): handleUnknownOutcome(id, at: now)
        case .withdrawn(let id, let uids): withdraw(uids, from: id, at: now)
        case .setAside(let id, let uids): setAside(uids, from: id, at: now)
        case .settled(let notes):
            settledShards.record(notes, upTo: now.wall + settings.noteLead)
        case .passed(let notes, let node): recordPasses(notes, by: node, at: now)
        case .ran(let lastNodes): for lastNode in lastNodes { recordLastNode(lastNode) }
        case .deadlineReached: break
        }
        findDue(at: now)
        audit(at: now)  // Continues to reread cursors after a membership change.
        retryShareWaits()
        retrySlotWaits(at: now)
        retryLaneWaits(at: now)
        retryWorkerWaits(at: now)
        retryPaced(at: now)
        retryQuotas(at: now)
        pruneTurns()
        let claim = nextClaim(at: now)
        let reads = nextReads(at: now)
        if !jobsToRefresh.isEmpty { actions.append(.refresh(exchange(&jobsToRefresh, with: []))) }
        justWon = HeldSlots()
        actions += claim + reads + settleActions(at: now) + announcements()
        if let wake = nextWake(at: now) { actions.append(.wake(at: wake)) }
        return actions
    }

    package var calendarNames: Set<ObjectKey> { plans.calendars.names }

    /// The index's size in bytes, including reserved and vacant capacity.
    ///
    /// Includes records, the uid table, queues and plans, but not compiled schedules.
    package var footprint: Int { jobs.footprint + fires.footprint + plans.footprint }

    /// The scheduler's current counts, for metrics and for display.
    package var status: SchedulerStatus {
        SchedulerStatus(
            jobs: jobs.count,
            schedules: plans.schedules.count,
            due: ready.count + slotWaits.count + paced.count + quotaWaits.count
                + lanes.waitingCount + shareWaits.count,
            waitingForSlots: slotWaits.count + shareWaits.count,
            catchingUp: paced.count,
            stagger: stagger,
            claims: pendingClaims.requests.count,
            reading: readingCount,
            unreadable: jobs.unreadable
        )
    }
}

package struct SchedulerStatus: Equatable, Sendable {
    package let jobs: Int
    /// Distinct compiled schedules.
    package let schedules: Int
    /// Jobs and pending starts that could be claimed, those that wait for slots included.
    package let due: Int
    package let waitingForSlots: Int
    /// Jobs with missed runs that wait for the catch-up rate limit.
    package let catchingUp: Int
    /// The measured delay between the attempts of successive nodes in the ranking.
    package let stagger: Duration
    /// The number of claims in flight.
    package let claims: Int
    /// Jobs whose cursor is being read.
    package let reading: Int
    /// Jobs that this node cannot schedule, with what is wrong with their schedule.
    package let unreadable: [UID: String]
}
