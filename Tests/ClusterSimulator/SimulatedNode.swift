// One node: the real cores, and a shell that does in virtual time what the product's shells do.

internal import StoreFixtures
internal import Notifier
internal import CronEval
internal import JobList
internal import LockLease
internal import Membership
internal import PeerNode
internal import Platform
internal import Runner
internal import Scheduler
internal import Vocabulary

/// A machine, on which a node's process may be running.
///
/// The cores, including `DispatchMachine`, are the product's own. This type reimplements what
/// `SessionManager`, `Dispatcher`, `Completions`, `RunManager`, `StoreWatch` and `JobListFollower`
/// do around them, because those are actors on real clocks and sockets, and too thin to be split.
final class SimulatedNode {
    /// What outlives the process.
    struct Disk {
        var records: [ObjectKey: ObjectRecord] = [:]
        var position = Position.start
        var seen: HistoryCheckpoint?
        var session: SessionID?
        /// Runs with a note that they are about to start or under way.
        var journal: Set<RunID> = []
    }

    struct Active {
        var order: RunOrder
        var machine: RunMachine
        var task: SimulatedTask?
        let isByHand: Bool
        var isOverdue = false
    }

    /// What the node knows of a claim that it has sent more than once.
    enum ResentClaim {
        case unanswered, won
        /// The answer was that no item was won, but an earlier copy may still arrive and win.
        case lost
    }

    static let zones = ZoneCatalog(load: ZoneInfoFiles.bytes(named:))
    /// For the mutant (a deliberate bug) `zonesDiffer`: Berlin has the rules of Moscow.
    static let otherZones = ZoneCatalog { name in
        ZoneInfoFiles.bytes(named: name == "Europe/Berlin" ? "Europe/Moscow" : name)
    }

    unowned let world: World
    let index: Int
    let name: NodeName
    let tags: [String: String]

    // The process.
    var isUp = false
    /// Counts processes: what was meant for an earlier one is dropped.
    var life = 0
    /// Counts boots of the machine.
    var boot = 1
    var frozenUntil: Int64 = 0
    /// The events that came while the process was frozen, to be handled in order afterwards.
    var inbox: [World.Entry] = []
    var isLeaving = false
    var isPulsePlanned = false
    var clock: NodeClock
    var disk = Disk()

    // The session.
    var sessions = SessionMachine(
        settings: SessionSettings(),
        at: MonotonicInstant(sinceBoot: .zero)
    )
    var session: SessionID? { dispatch.session }
    /// When trust in the session ends, by this machine's boot clock.
    ///
    /// The checks work this out independently of the product.
    var trustDeadline: Int64 = 0
    var witness = HistoryWitness()
    /// The highest write count that the store has reported to this node, with the epoch.
    var highestWriteCount: (epoch: UInt32, writes: Int64) = (0, 0)

    // The race.
    var dispatch: DispatchMachine
    /// What the jobs are, as its copy of the list says.
    var known: [UID: JobDefinition] = [:]
    /// The run that a mutant has started although the core refused it.
    var startedAnyway: RunOrder?
    /// The simulated time of the next planned wake-up for dispatching.
    var wakeAt: Int64?
    var lastPulse: StorePulse?
    var startWatch = PendingStartMachine()
    /// How many starts of each job were pending at the last update.
    var waitingStarts: [UID: Int]?
    var isCatchingUp = false
    var needsAnotherCatchUp = false
    /// How often each claim was sent; the mutant `newIDForUnknown` makes new ids from this.
    var sendCounts: [RequestID: Int] = [:]
    /// The claims whose outcome is not known yet.
    var claims: [RequestID: [ClaimItem]] = [:]
    /// The claims that were sent more than once.
    var resentClaims: [RequestID: ResentClaim] = [:]
    var members: [Candidate] = []
    var clockWatch = ClockWatch()
    var isClockOff = false
    /// What the checks make of its clock.
    var clockVerdict = ClockVerdict()

    var notifier: NotifierMachine?
    var notifierWake: MonotonicInstant?
    var activities = ActivityHealth(threshold: .zero)
    /// How many self-checks in a row have failed.
    var failedSelfChecks = 0

    // The runs.
    var runnerTrust: SessionTrust?
    /// When it was dead or paused, and so could not end any task.
    var absences: [Evidence.TimeSpan] = []
    var runs: [RunID: Active] = [:]
    var finished: Set<RunID> = []
    /// Kill orders that arrived before their run began here.
    var earlyKills: [RunID: KillOrder] = [:]
    var completions: [(session: SessionID, completion: Completion)] = []
    /// Runs of timers whose ends are on their way.
    var timerEnds: Set<RunID> = []
    var isFlushing = false
    var flushFailures = 0

    init(_ index: Int, in world: World) {
        self.world = world
        self.index = index
        name = NodeName("n\(index + 1)")
        tags = ["rack": index % 2 == 0 ? "a" : "b"]
        clock = NodeClock(bootBase: Int64(index) * 100_000 + 10_000)
        dispatch = Self.dispatch(name, Self.zones, slots: world.setup.slots, seed: 0)
    }

    private static func dispatch(
        _ name: NodeName,
        _ zones: ZoneCatalog,
        slots: Int,
        seed: UInt64
    ) -> DispatchMachine {
        let scheduler = SchedulerMachine(
            me: name,
            settings: SchedulerSettings(),
            zones: zones,
            seed: seed
        )
        return DispatchMachine(me: name, scheduler: scheduler, slots: slots, seed: seed)
    }

    var isFrozen: Bool { frozenUntil > world.now }

    var wall: Instant { world.instant(clock.wall(at: world.now)) }

    /// What the process reads as elapsed time.
    var monotonic: MonotonicInstant {
        let reading = clock.boot(at: world.now)
        let missed = world.mutant == .suspendNotCounted ? clock.suspended : 0
        return MonotonicInstant(sinceBoot: .milliseconds(reading - missed))
    }

    var moment: Moment { Moment(wall: wall, monotonic: monotonic) }

    /// How long until the boot clock shows `instant`.
    func delay(until instant: MonotonicInstant) -> Int64 {
        let (seconds, attoseconds) = instant.sinceBoot.components
        // In milliseconds, rounded up.
        let reading = seconds * 1_000 + (attoseconds + 999_999_999_999_999) / 1_000_000_000_000_000
        let missed = world.mutant == .suspendNotCounted ? clock.suspended : 0
        return max(1, clock.time(ofBoot: reading + missed) - world.now)
    }

    // MARK: Birth and death

    /// Starts the process; first it ends what a former one left running.
    func start() {
        guard !isUp else { return }
        isUp = true
        life += 1
        forgetProcess()
        world.logLine("\(name) starts")
        let orphans = disk.journal.sorted().compactMap { world.evidence.tasks[$0] }
            .filter { $0.isAlive && $0.host == index && $0.boot == boot }
        // Orphans get TERM now and KILL after 2 s. All delays are in simulated milliseconds.
        for orphan in orphans { orphan.signal(.terminate) }
        world.after(orphans.isEmpty ? 5 : 2_000, on: self, "adopt") { [unowned self] in
            for orphan in orphans where orphan.isAlive { orphan.signal(.kill) }
            world.after(orphans.isEmpty ? 1 : 100, on: self, "begin") { [unowned self] in
                disk.journal = []
                begin()
            }
        }
    }

    /// Resets the in-memory state for a new process, which starts from what is in `disk`.
    private func forgetProcess() {
        var settings = SessionSettings.scaled(to: world.setup.term)
        // Tasks go on during an outage of the store only if that store is a server.
        settings.extendsInOutages = !world.setup.isOnOneHost && world.mutant != .outageNotExtended
        sessions = SessionMachine(
            settings: settings,
            succeeding: disk.session.map { [$0] } ?? [],
            at: monotonic
        )
        trustDeadline = 0
        witness = HistoryWitness(seen: disk.seen)
        highestWriteCount = (0, 0)
        let differs = world.mutant == .zonesDiffer && index == 1
        dispatch = Self.dispatch(
            name,
            differs ? Self.otherZones : Self.zones,
            slots: world.setup.slots,
            seed: world.chance.next()
        )
        (known, startedAnyway, runs, claims, sendCounts) = ([:], nil, [:], [:], [:])
        wakeAt = nil
        lastPulse = nil
        waitingStarts = nil
        startWatch = PendingStartMachine()
        (isCatchingUp, needsAnotherCatchUp, isLeaving) = (false, false, false)
        (finished, earlyKills, completions) = ([], [:], [])
        (isFlushing, flushFailures, inbox, members) = (false, 0, [], [])
        timerEnds = []
        isPulsePlanned = false
        (clockWatch, isClockOff, clockVerdict) = (ClockWatch(), false, ClockVerdict())
        world.evidence.noteClock(index, isDoubtful: false, at: world.now)
    }

    private func begin() {
        if world.judge != nil { beginSelfChecks() }
        handle(.began)
        handle(SessionMachine.Event.start)
        loadAll()
        catchUp()
        learnMembers([self])
        world.announceMembers()
        readPulse()
        watchClock()
        if world.alerting != nil { beginNotifier() }
    }

    /// Checks the clock every 30 s, in place of the continuous measurements of gossip.
    private func watchClock() {
        world.after(30_000, on: self, "clock") { [unowned self] in
            lookAtClock()
            watchClock()
        }
    }

    /// SIGKILL: the process is gone, its tasks are not.
    func crash() {
        guard isUp else { return }
        world.logLine("\(name) is killed")
        absences.append(Evidence.TimeSpan(from: world.now, to: world.now))
        isUp = false
        life += 1
        inbox = []
        frozenUntil = 0
        if world.setup.isOnOneHost, let session { world.store.model.loseProcess(of: session) }
        world.announceMembers()
    }

    /// The machine loses its power.
    func losePower() {
        crash()
        for task in world.evidence.living(on: index) { task.vanish() }
        boot += 1
        clock.reboot(at: world.now)
    }

    /// Pauses the process for `length`; if the whole machine is suspended, its tasks pause too.
    func freeze(for length: Int64, withTasks isSuspended: Bool) {
        guard isUp, !isFrozen else { return }
        world.logLine(
            "\(name) stands still for \(length) ms\(isSuspended ? " with its tasks" : "")"
        )
        frozenUntil = world.now + length
        absences.append(Evidence.TimeSpan(from: world.now, to: frozenUntil))
        if isSuspended {
            for task in world.evidence.living(on: index) { task.sleep(for: length) }
        }
        world.announceMembers()
        world.after(length, "thaw") { [unowned self] in
            if isSuspended { clock.suspended += length }
            guard isUp, !isFrozen else { return }
            world.logLine("\(name) goes on")
            world.drainInbox(of: self)
            world.announceMembers()
        }
    }

    /// Stops in good order: no more claims, the runs end, the session is closed.
    func leave() {
        guard isUp, !isFrozen, !isLeaving else { return }
        world.logLine("\(name) leaves")
        isLeaving = true
        handle(.draining(true))
        for run in runs.keys.sorted() { handle(.shutdown(grace: .seconds(3)), for: run) }
        world.announceMembers()
        finishLeaving(by: world.now + 30_000)
    }

    private func finishLeaving(by deadline: Int64) {
        let isIdle =
            runs.isEmpty && dispatch.openCount == 0 && completions.isEmpty && timerEnds.isEmpty
        if isIdle || world.now >= deadline {
            guard let session else { return crash() }
            return ask(.close(session)) { [unowned self] _ in crash() }
        }
        world.after(100, on: self, "leaving") { [unowned self] in finishLeaving(by: deadline) }
    }

    /// Pauses or kills the process at `point`, by chance, if the scenario has the trouble `points`.
    ///
    /// - Returns: Whether it happened, so that what comes next must wait.
    @discardableResult
    func mayCrashOrFreeze(_ point: Point, oneIn odds: Int = 150) -> Bool {
        guard world.setup.has(.points), !world.evidence.isHealing, world.draw(0...odds - 1) == 0
        else {
            return false
        }
        world.logLine("\(name): \(point.rawValue)")
        let term = world.setup.term
        // One in three faults is a crash. Either kind lasts up to two session terms.
        let crashes = world.draw(0...2) == 0
        let length = world.draw((crashes ? 500 : 100)...term * 2)
        // As after any other fault, the time to recover begins when the node is back.
        world.evidence.trouble(index, from: world.now, to: world.now + length + term * 3)
        if crashes {
            crash()
            world.after(length, "restart") { [unowned self] in start() }
        } else {
            freeze(for: length, withTasks: world.draw(0...1) == 0)
        }
        return true
    }
}

extension SessionSettings {
    /// The product's proportions for a term of so many milliseconds.
    static func scaled(to term: Int64) -> Self {
        var settings = Self()
        settings.term = .milliseconds(term)
        settings.observationInterval = .milliseconds(term / 10)
        settings.reopenInterval = .milliseconds(term / 10)
        return settings
    }
}
