// Claims and ends of plain jobs wait for no chain, and no tenant's chains for another's.

import CronEval
import JobList
import LockLease
import Platform
import Runner
import Scheduler
import Synchronization
import TestSupport
import Testing
import Vocabulary

@testable import PeerNode

@Suite struct ClaimLaneTests {
    private struct Claim: Equatable {
        let id: RequestID
        let jobs: [String]
    }

    private let start = Instant(unixSeconds: 1_780_272_000)
    private var machine: DispatchMachine
    private var definitions: [UID: JobDefinition] = [:]
    private var started: [String] = []

    /// Sets up jobs that are named `tenant-suffix`, each due at one second of every minute.
    ///
    /// The jobs of the tenant `plain` and those with the suffix `p` are plain. The others use a
    /// pool, and so are claimed in their tenant's lane.
    init() {
        let me = NodeName("n1")
        let scheduler = SchedulerMachine(
            me: me,
            settings: SchedulerSettings(),
            zones: ZoneCatalog(load: ZoneInfoFiles.bytes(named:)),
            seed: 1
        )
        machine = DispatchMachine(me: me, scheduler: scheduler, slots: 8)
        let seconds = [
            "plain-1": 1, "shop-1": 1, "bank-1": 1, "shop-2": 2, "shop-3": 3, "plain-4": 4,
            "shop-p": 30, "mill-p": 40,
        ]
        var entries: [JobEntry] = []
        for (name, second) in seconds.sorted(by: <) {
            var spec = JobSpec(
                task: .shell(ShellTask(command: "true")),
                schedule: "\(second) * * * * *"
            )
            let tenant = String(name.dropLast(2))
            if tenant != "plain", !name.hasSuffix("-p") { spec.flow.pool = "db" }
            let key = ObjectKey(tenant: tenant, kind: .job, name: name)
            definitions[UID(name)] = JobDefinition(name: key, digest: .zero, spec: spec)
            entries.append(
                JobEntry(
                    uid: UID(name),
                    name: key,
                    revision: .zero,
                    job: Job(spec: spec),
                    createdAt: start
                )
            )
        }
        _ = at(0, .began)
        _ = at(0, .trusted(SessionID(7), until: MonotonicInstant(sinceBoot: .seconds(10))))
        _ = at(0, .scheduler(.members([Candidate(name: me)])))
        _ = at(0, .scheduler(.put(entries)))
        _ = at(0, .scheduler(.cursors(cursors)))
    }

    private var cursors: [UID: Instant] { definitions.mapValues { _ in start } }

    /// Handles `event`, `seconds` after the start, and returns the claims that are sent.
    private mutating func at(_ seconds: Int, _ event: DispatchMachine.Event) -> [Claim] {
        let elapsed = Duration.seconds(seconds)
        let now = Moment(
            wall: start.advanced(by: elapsed),
            monotonic: MonotonicInstant(sinceBoot: elapsed)
        )
        var claims: [Claim] = []
        for action in machine.handle(event, at: now) {
            if case .loadDefinitions(let id, _) = action {
                claims += at(seconds, .definitionsLoaded(id, definitions))
            }
            if case .claim(let id, let items, _) = action {
                claims.append(Claim(id: id, jobs: items.map(\.job.text)))
            }
            if case .start(let order) = action { started.append(order.name.name) }
        }
        return claims
    }

    private func win(_ claim: Claim) -> DispatchMachine.Event {
        let outcomes = claim.jobs.enumerated().map { index, job in
            let key = RunKey(job: UID(job), scheduledTime: start)
            let grant = Grant(
                run: RunID("\(job)/\(index)"),
                key: key,
                cause: .schedule,
                fence: FencingToken(1),
                digest: .zero
            )
            return ClaimOutcome.won([grant])
        }
        return .claimed(claim.id, outcomes)
    }

    private func pendingShards(_ numbers: ClosedRange<Int>, of job: String) -> [PendingStart] {
        numbers.map { number in
            PendingStart(
                id: PendingStartID(Int64(number)),
                key: RunKey(
                    job: UID(job),
                    scheduledTime: start,
                    shard: Shard(index: number, of: 99)
                ),
                name: ObjectKey(tenant: String(job.dropLast(2)), kind: .job, name: job),
                cause: .shard(on: nil),
                notBefore: start
            )
        }
    }

    /// Returns the claim of the shop, which is in flight while two more of its jobs come due.
    ///
    /// Afterwards `plain-1` is running, and the bank's claim is unanswered too.
    private mutating func stallTenant() throws -> Claim {
        let first = at(1, .scheduler(.deadlineReached))
        try #require(first.map(\.jobs) == [["plain-1"], ["bank-1"], ["shop-1"]])
        #expect(at(1, win(first[0])) == [])
        #expect(at(2, .scheduler(.deadlineReached)) == [])
        #expect(at(3, .scheduler(.deadlineReached)) == [])
        return first[2]
    }

    @Test mutating func `plain jobs are claimed and started while chains wait`() throws {
        _ = try stallTenant()
        #expect(started == ["plain-1"])
        #expect(at(4, .scheduler(.deadlineReached)).map(\.jobs) == [["plain-4"]])
    }

    @Test mutating func `items queued in a lane are sent in one claim, and started`() throws {
        let shop = try stallTenant()
        let next = at(3, win(shop))
        try #require(next.map(\.jobs) == [["shop-2", "shop-3"]])
        #expect(at(3, win(next[0])) == [])
        #expect(started == ["plain-1", "shop-1", "shop-2", "shop-3"])
    }

    @Test mutating func `queued items are not sent once the node drains`() throws {
        let shop = try stallTenant()
        #expect(at(3, .draining(true)) == [])
        #expect(at(3, win(shop)) == [])
    }

    @Test mutating func `a refused lane blocks no plain job, and is retried`()
        throws
    {
        let shop = try stallTenant()
        #expect(at(4, .failed(shop.id, isUnknown: false)).map(\.jobs) == [["plain-4"]])
        let again = at(5, .scheduler(.deadlineReached)) + at(5, .scheduler(.cursors(cursors)))
        #expect(again.flatMap(\.jobs).contains("shop-1"))
    }

    @Test mutating func `a lane leaves as many slots free as it holds, and resumes when it can`()
        throws
    {
        let shop = try stallTenant()
        let pendingStarts = pendingShards(1...20, of: "shop-1")
        #expect(at(3, .scheduler(.pendingStarts(pendingStarts))) == [])
        #expect(at(4, .scheduler(.deadlineReached)).map(\.jobs) == [["plain-4"]])
        // Each response frees the lane for its next claim, until all 20 shards have been claimed.
        var claims = [shop]
        var count = 0
        for _ in 0..<30 {
            guard let claim = claims.popLast() else { break }
            count += claim == shop ? 0 : claim.jobs.count { $0 == "shop-1" }
            claims += at(4, .claimed(claim.id, claim.jobs.map { _ in .won([]) }))
        }
        #expect(count == 20)
    }

    @Test mutating func `a freed slot bypasses items that wait for a full lane`() throws {
        _ = try stallTenant()
        // These take all free slots but one, which the shop has to leave to the other tenants.
        let others = pendingShards(1...1, of: "plain-4") + pendingShards(2...2, of: "mill-p")
        let filling = try #require(at(3, .scheduler(.pendingStarts(others))).first)
        try #require(filling.jobs.count == 2)
        #expect(at(3, win(filling)) == [])
        let waiting = pendingShards(4...40, of: "shop-1") + pendingShards(41...41, of: "shop-p")
        #expect(at(3, .scheduler(.pendingStarts(waiting))) == [])
        let end = RunReport(
            run: RunID("plain-1/0"),
            key: RunKey(job: UID("plain-1"), scheduledTime: start),
            fence: FencingToken(1),
            state: .succeeded,
            exit: nil,
            ending: .unexplained
        )
        // The shards of `shop-1` wait for the shop's lane, so the plain job gets the freed slot.
        #expect(at(3, .ended([end])).map(\.jobs) == [["shop-p"]])
    }

    @Test mutating func `a claim of unknown outcome is resent unchanged`() throws {
        let shop = try stallTenant()
        #expect(at(3, .failed(shop.id, isUnknown: true)) == [])
        #expect(machine.scheduling.claims == 2)  // The shop's and the bank's are still in flight.
        #expect(at(4, .scheduler(.deadlineReached)) == [shop])
    }

    @Test mutating func `queued items are not sent once the session is no longer trusted`() throws {
        let shop = try stallTenant()
        // The session is trusted only until second 10.
        #expect(at(11, .claimed(shop.id, [.taken(cursor: start)])) == [])
        #expect(machine.scheduling.claims == 1)  // Only the bank's is still in flight.
    }
}

@Suite struct CompletionLaneTests {
    private func item(
        _ run: String,
        _ lane: CommitLane,
        as state: RunState = .succeeded
    ) -> Completions.Item {
        var completion = Completion(
            run: RunID(run),
            fence: FencingToken(1),
            state: state,
            exit: nil,
            ending: .unexplained,
            retryDelay: .zero
        )
        completion.lane = lane
        return Completions.Item(session: SessionID(7), completion: completion)
    }

    @Test func `an end waits for those of its own lane only, and is sent once`() async throws {
        let loop = EventLoop(name: "test")
        defer { loop.stop() }
        let store = StalledTenantStore()
        let recorded = Mutex<Set<String>>([])
        let completions = Completions(
            loop: loop,
            store: store,
            log: DaemonLog(name: "test", minimumLevel: .error)
        ) { update in
            guard case .recorded(let runs) = update else { return }
            recorded.withLock { $0.formUnion(runs.map(\.text)) }
        }
        let running = Task { await completions.run() }
        await completions.add(item("shop-1", .flows(tenant: "shop")))
        await completions.add(item("shop-2", .flows(tenant: "shop")))
        await completions.add(item("plain", .plain))
        await completions.add(item("bank", .flows(tenant: "bank")))
        try await requireEventually { recorded.withLock { $0 } == ["plain", "bank"] }
        // A second end of a run that is still queued is ignored, so no `lost` reaches the store.
        #expect(await completions.has(RunID("shop-1")))
        await completions.add(item("shop-1", .plain, as: .lost))
        store.gate.open()
        try await requireEventually { await completions.count == 0 }
        #expect(store.states.withLock { $0 } == Array(repeating: .succeeded, count: 4))
        running.cancel()
        await running.value
    }

    @Test func `the ends of timers are sent together when the node claims again`() async throws {
        let loop = EventLoop(name: "test")
        defer { loop.stop() }
        let commits = Mutex<[[String]]>([])
        let completions = Completions(
            loop: loop,
            store: SmallStore(),
            log: DaemonLog(name: "test", minimumLevel: .error),
            batchDelay: .seconds(3_600)
        ) { update in
            guard case .recorded(let runs) = update else { return }
            commits.withLock { $0.append(runs.map(\.text)) }
        }
        let running = Task { await completions.run() }
        for (run, job) in [("a1", "a"), ("b1", "b"), ("a2", "a")] {
            await completions.add(
                modified(item(run, .plain)) { $0.timer = (UID(job), TimerKey(run)) }
            )
        }
        await completions.flushTimers()
        try await requireEventually { await completions.count == 0 }
        #expect(Set(commits.withLock { $0 }) == [["a1", "a2"], ["b1"]])
        running.cancel()
        await running.value
    }

    @Test func `an end that is too large for the store blocks no other`() async throws {
        let loop = EventLoop(name: "test")
        defer { loop.stop() }
        let completions = Completions(
            loop: loop,
            store: SmallStore(),
            log: DaemonLog(name: "test", minimumLevel: .error)
        ) { _ in }
        // The store never accepts `huge`, so it is the one end that stays queued.
        for run in ["before", "huge", "after"] { await completions.add(item(run, .plain)) }
        let running = Task { await completions.run() }
        try await requireEventually { await completions.count == 1 }
        // The store refuses this end with its results, but accepts it without them.
        var wordy = item("wordy", .plain).completion
        wordy.results = ["rows": "7"]
        await completions.add(Completions.Item(session: SessionID(1), completion: wordy))
        await completions.add(item("later", .plain))
        try await requireEventually { await completions.count == 1 }
        #expect(await completions.has(RunID("huge")))
        running.cancel()
        await running.value
    }
}

/// Refuses every batch that has the run `huge`, or results.
private final class SmallStore: PartialStore {
    func timers(
        _ order: TimerOrder,
        posting writes: [LedgerWrite]
    ) throws(StoreError) -> TimerOutcome {
        modified(TimerOutcome(at: .epoch)) {
            $0.ends = order.ids.map { _ in .recorded(retry: nil) }
        }
    }

    func finish(
        _ session: SessionID,
        completions: [Completion]
    ) throws(StoreError) -> [FinishOutcome] {
        if completions.contains(where: { $0.run.text == "huge" || !$0.results.isEmpty }) {
            throw .tooLarge("the request")
        }
        return completions.map { _ in .recorded(retry: nil) }
    }
}

/// Blocks every end of the tenant `shop` until it is released.
private final class StalledTenantStore: PartialStore {
    let gate = Gate()
    let states = Mutex<[RunState]>([])

    func finish(_ session: SessionID, completions: [Completion]) async -> [FinishOutcome] {
        if completions.contains(where: { $0.lane.tenant == "shop" }) { await gate.opened() }
        states.withLock { $0 += completions.map(\.state) }
        return completions.map { _ in .recorded(retry: nil) }
    }
}
