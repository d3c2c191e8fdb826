import API
import Fields
import LockLease
import Manifests
import Synchronization
import Testing
import Vocabulary

@testable import Operations

@Suite struct `Processes that declare jobs under their names` {
    private let shop: ServiceFixture
    private let worker = Caller.editor.asWorker(of: "billing")

    init() throws { shop = try ServiceFixture() }

    private static func report(_ name: String, _ state: WorkerView.State = .idle) -> WorkerView {
        WorkerView { ($0.name, $0.state) = (name, OpenEnum(state)) }
    }

    /// Declares `specs` as `process`; the processes `live` and the workers `newer` count as alive.
    @discardableResult
    private func declare(
        _ specs: [String: Value],
        by process: String = "a",
        build: Int = 0,
        formerly: [String: Value] = [:],
        beside live: [String] = [],
        newer: [WorkerView] = []
    ) async throws -> DeclarationView {
        let items = specs.map { name, spec in
            let item: Value = ["name": .string(name), "spec": spec]
            return item.with(formerly[name].map { ["formerly": $0] } ?? [:])
        }
        return try await shop.operations.apps.declare(
            items,
            of: "billing",
            build: build,
            newestLiveBuild: newer.first?.build ?? build,
            liveWorkers: { LiveWorkers(live.map { Self.report($0) } + newer) },
            as: modified(worker) { $0.process = process }
        )
    }

    private func job(_ name: String) async throws -> StoredJob {
        try await shop.operations.editor.job(name, tenant: "acme")
    }

    private func listed() async throws -> [Reason] {
        try await shop.operations.rejections.saveRefusals()
        return try await shop.operations.rejections.listedRefusals().map(\.reason)
    }

    private func setTimer(of job: String) async throws {
        let request = modified(TimerRequest()) { $0.delay = .seconds(3_600) }
        let items = [TimerItem(.set, "k", request)]
        _ = try await shop.operations.timers.changeTimers(of: job, items, as: worker)
    }

    @Test func `keep a former name from other apps for as long as it forwards`() async throws {
        try await declare(["pay": ["timers": [:]]])
        try await declare(["settle": ["timers": [:]]], build: 1, formerly: ["settle": ["pay"]])
        /// Declares `item` for the app `payroll`, and returns whether a job `pay` exists then.
        func take(_ item: Value) async throws -> Bool {
            _ = try? await shop.operations.apps.declare(
                [item],
                of: "payroll",
                build: 0,
                newestLiveBuild: 0,
                as: Caller.editor.asWorker(of: "payroll")
            )
            return try await shop.operations.editor.current(worker.job("pay")) != nil
        }
        #expect(try await !take(["name": "pay", "spec": ["timers": [:]]]))
        _ = try await take(["name": "wages", "spec": ["timers": [:]]])
        #expect(try await job("wages").job.spec.task.app == "payroll")
        #expect(try await !take(["name": "pay", "formerly": ["wages"], "spec": ["timers": [:]]]))
        // With the renamed job deleted, `pay` no longer forwards to it, and is free.
        _ = try await shop.operations.jobs.remove("settle", expecting: .anything, as: .editor)
        #expect(try await take(["name": "pay", "formerly": ["wages"], "spec": ["timers": [:]]]))
    }

    @Test(arguments: 0..<5 as Range<UInt64>)
    func `change a job exactly when no live process owns it`(seed: UInt64) async throws {
        var dice = SeededGenerator(seed: seed)
        // Up to four live processes each declare their own hour. The job keeps its hour for as long
        // as a live process has declared that hour.
        var hours: [String: Int] = [:]
        var declarers: Set<String> = []
        var expectedHour = 0
        for step in 0..<60 {
            if hours.count < 4 { hours["p\(step)"] = Int.random(in: 1...3, using: &dice) }
            let process = try #require(hours.keys.sorted().randomElement(using: &dice))
            let hour = try #require(hours[process])
            let spec: Value = ["schedule": .string("0 \(hour) * * *")]
            try await declare(["j": spec], by: process, beside: Array(hours.keys))
            if !declarers.contains(where: { hours[$0] == expectedHour }) { expectedHour = hour }
            declarers.insert(process)
            #expect(try await job("j").job.spec.schedule == "0 \(expectedHour) * * *")
            if Int.random(in: 0..<5, using: &dice) == 0 { hours[process] = nil }
            shop.clock.advance(by: .seconds(2))
        }
    }

    @Test(arguments: ["a", "b"])
    func `are both named after ten minutes of conflict, until one is left`(
        left: String
    ) async throws {
        let specs: [String: [String: Value]] = ["a": ["j": [:]], "b": ["j": ["timeout": "1m"]]]
        for _ in 0...10 {
            #expect(try await listed() == [])
            for name in ["a", "b"] {
                let view = try await declare(specs[name] ?? [:], by: name, beside: ["a", "b"])
                // `a` declared first and owns the job, so only `b` is told to declare again.
                #expect((view.repeatMilliseconds != nil) == (name == "b"))
            }
            shop.clock.advance(by: .seconds(60))
        }
        #expect(
            try await listed().map(\.text) == [
                Problems.apps.workersDisagree("j", "a", "b").reason.text
            ]
        )
        try await declare(specs[left] ?? [:], by: left, beside: [left])
        #expect(try await listed() == [])
        #expect(try await job("j").record.author.hasSuffix("(\(left))"))
    }

    @Test func `count as gone only if the nodes can tell`() {
        // `states` are the reports on the worker; `isPartial` means that a node did not answer.
        // A worker is gone if a report says it is leaving, or if all nodes answer without it.
        let cases: [(states: [WorkerView.State], isPartial: Bool, isAlive: Bool)] = [
            ([.silent, .idle], false, true), ([.idle, .leaving], true, false),
            ([.silent], false, true), ([], false, false), ([], true, true),
        ]
        for (states, isPartial, isAlive) in cases {
            let live = LiveWorkers(states.map { Self.report("a", $0) }, isPartial: isPartial)
            #expect(live.mayInclude("a", after: .seconds(60)) == isAlive)
        }
    }

    @Test func `cause few writes if a thousand are equal, and all own the job`() {
        var log = DeclarationLog()
        var writes = 0
        var now = ServiceFixture.start
        for step in 0..<2_000 {
            let name = "p\(step % 1_000)"
            let code = Declaration(app: "x", build: 0, process: name, id: "1", specs: ["j": [:]])
            let before = log
            now = now.advanced(by: .milliseconds(60))
            log.enter(code, at: now)
            _ = log.settle(code, as: .applied, at: now)
            if log != before { writes += 1 }
        }
        // Two minutes pass, and the writes in each are bounded by the log's limit on senders.
        #expect(writes <= 2 * (DeclarationLog.senderLimit + 2))
        #expect(DeclarationLog(lenient: log.encoded) == log)
        let rival = Declaration(app: "x", build: 0, process: "laptop", id: "2")
        let live = LiveWorkers([Self.report("p999")])
        #expect(log.owners(of: ["j"], against: rival, among: live, at: now).count == 1)
    }

    /// Each spec is refused for the job `m`.
    ///
    /// The schedule is invalid, code may not declare a shell task, the pool is not the app's, and
    /// the empty spec would stop accepting timers while one is waiting.
    @Test(
        arguments: [
            ["schedule": "no"], ["shell": "id"], ["timers": [:], "pool": "theirs"], [:],
        ] as [Value]
    )
    func `have their other jobs applied if one is refused`(wrong: Value) async throws {
        try await declare(["m": ["timers": [:]]], build: 1)
        try await setTimer(of: "m")
        var specs: [String: Value] = ["a": ["after": "z"], "m": wrong, "z": [:]]
        let view = try await declare(specs, by: "b", build: 2)
        #expect(view.results.map(\.action.known) == [.create, .refused, .create])
        #expect(try await job("m").job.pause == nil)
        #expect(try await listed().map(\.code) == ["declared-job-refused"])
        // The refusal stays listed while another process declares other jobs, until `m` is fixed.
        try await declare(["other": [:]], by: "web", build: 2, beside: ["b"])
        #expect(try await listed().count == 1)
        specs["m"] = ["timers": [:]]
        try await declare(specs, by: "c", build: 2)
        #expect(try await listed() == [])
    }

    @Test func `are warned of the fields that another process contests`() async throws {
        try await declare(["j": ["schedule": "0 1 * * *"]])
        let view = try await declare(["j": ["schedule": "0 2 * * *"]], by: "b", beside: ["a"])
        #expect(view.results.first?.warnings.last?.hasPrefix("not applied (schedule)") == true)
    }

    @Test func `are told a refused field without the position of its job`() async throws {
        let view = try await declare(["j": ["schedule": "no"], "k": [:]])
        #expect(view.results.first?.detail?.hasPrefix("The value of spec/schedule ") == true)
    }

    @Test func `are not told to change timer requests after a rename`() async throws {
        try await declare(["old": ["timers": [:]]])
        let view = try await declare(["new": ["timers": [:]]], build: 1, formerly: ["new": ["old"]])
        #expect(view.results.flatMap(\.codedWarnings).map(\.code) == ["rename-leaves-records"])
    }

    @Test func `get as many jobs as the quota allows`() async throws {
        let admin = Caller(name: "root", tenant: "acme", role: .admin, clusterRole: .admin)
        try await shop.operations.tenants.update(["quotas": ["jobs": 2]], as: admin)
        let view = try await declare(["a": [:], "b": [:], "c": [:]])
        #expect(view.results.map(\.action.known) == [.create, .create, .refused])
    }

    @Test func `rename jobs with their timers and followers, and can be rolled back`() async throws
    {
        let old: [String: Value] = ["t": ["timers": [:]], "e": [:], "load": ["after": "e"]]
        let new: [String: Value] = ["t2": ["timers": [:]], "e2": [:], "load": ["after": "e2"]]
        try await declare(old, build: 1)
        let uid = try await job("t").record.uid
        // In the rollback to build 1 the jobs keep their new names, and only the handler changes.
        for build in [2, 1, 2] {
            shop.clock.advance(by: .seconds(20))
            let specs = build == 1 ? old : new
            let view = try await declare(specs, build: build, formerly: ["t2": ["t"], "e2": ["e"]])
            #expect(Set(view.results.map(\.name)) == Set(specs.keys))
            #expect(view.results.allSatisfy { $0.kept.isEmpty && $0.detail == nil })
            try await setTimer(of: "t")
            #expect(try await shop.operations.timers.jobOfTimers("t", as: .editor) == uid)
            let all = try await shop.operations.apps.jobs(in: "acme") { _ in true }
            #expect(all.map(\.record.key.name) == ["e2", "load", "t2"])
            #expect(all.allSatisfy { $0.job.pause == nil })
            #expect(try await job("load").job.spec.flow.after.keys.sorted() == ["e2"])
            let task = WorkerTask(app: "billing", handler: build == 1 ? "t" : "t2")
            #expect(try await job("t2").job.spec.task == .worker(task))
        }
    }

    /// The job `theirs` is not the app's, and the name `shop/mine` belongs to another app.
    @Test(arguments: [("mine", "theirs"), ("shop/mine", "own")])
    func `rename nothing into or out of their app`(name: String, former: String) async throws {
        try await shop.makeJob("theirs")
        try await declare(["own": [:]])
        let problem = await #expect(throws: Problem.self) {
            try await declare([name: [:]], formerly: [name: [.string(former)]])
        }
        #expect(problem?.kind == .notAllowed)
        #expect(try await job(former).job.pause == nil)
    }

    @Test func `keep a new payload from older builds, until a rollback`() async throws {
        // `needed` is the lowest build of a worker that may run the job after that declaration.
        // It rises to a build that changes the payload, and falls with each rollback.
        let steps: [(build: Int, payload: Value, needed: Int, action: DeclarationView.Action)] = [
            (1, .null, 0, .create), (2, .null, 0, .unchanged), (4, "x", 4, .update),
            (5, "x", 4, .unchanged), (3, "x", 3, .update), (2, .null, 2, .update),
        ]
        for (build, payload, needed, action) in steps {
            shop.clock.advance(by: .seconds(20))
            let view = try await declare(["j": ["worker": ["payload": payload]]], build: build)
            #expect(view.results.map(\.action.known) == [action])
            let task = try await job("j").job.spec.task
            #expect(WorkerRequirement(of: task, in: "acme")?.build == needed)
        }
    }

    private func task(_ name: String) async throws -> WorkerTask? {
        if case .worker(let task) = try await job(name).job.spec.task { task } else { nil }
    }

    /// A newer worker has `handler`; after `wait` seconds build 1 declares, and `build` wins.
    ///
    /// For 15 seconds after build 2 has declared, its own worker may not be known yet, so it counts
    /// as alive. Other tests wait 20 seconds before a rollback for the same reason.
    @Test(arguments: [("j", 20, 2), ("web", 5, 2), ("web", 20, 1)])
    func `take over a job that no newer worker runs`(
        handler: String,
        wait: Int,
        build: Int
    ) async throws {
        let new: [String: Value] = ["j": ["worker": ["payload": 2]]]
        try await declare(new, by: "new", build: 2)
        shop.clock.advance(by: .seconds(wait))
        let other = modified(Self.report("other")) { ($0.build, $0.handlers) = (2, [handler]) }
        try await declare(["j": ["worker": ["payload": 1]]], build: 1, newer: [other])
        #expect(try await task("j")?.build == build)
        #expect(try await task("j")?.payload == Value.of(build))
        try await declare(new, by: "again", build: 2, beside: ["a"])
        #expect(try await task("j")?.build == 2)
    }

    @Test func `can run a job that is refused in a rollback`() async throws {
        try await declare(["j": ["worker": ["payload": 2]]], by: "new", build: 2)
        shop.clock.advance(by: .seconds(20))
        try await declare(["j": ["schedule": "no"], "k": [:]], build: 1)
        #expect(try await task("j")?.build == 1)
    }

    @Test func `require no build while a member is outdated`() async throws {
        shop.fleet.outdated.withLock { $0 = [NodeName("n2")] }
        try await declare(["j": ["worker": ["payload": 2]]], build: 2)
        #expect(try await task("j")?.build == 0)
    }

    @Test func `keep a renamed job in its policy, and are warned if it is taken out`() async throws
    {
        let spec: Value = ["when": "failed", "channel": "ops", "jobs": ["a"]]
        let policy = ManifestKind.policy.sample("ops").with(["spec": spec])
        try await declare(["a": [:]], build: 1)
        let manifests = [ManifestKind.channel.sample("ops"), policy]
        _ = try await shop.operations.manifests.apply(manifests, as: .editor)
        func warnings() async throws -> [String] {
            let view = try await declare(["b": [:]], build: 2, formerly: ["b": ["a"]])
            return view.results.flatMap(\.codedWarnings).map(\.code).filter {
                $0.hasPrefix("rename")
            }
        }
        #expect(try await warnings() == ["rename-leaves-records", "rename-extends-policy"])
        #expect(try await warnings() == [])
        // Applying the original policy again takes the new name out of it.
        _ = try await shop.operations.manifests.apply([policy], as: .editor)
        #expect(try await warnings() == ["rename-leaves-policy"])
    }

    @Test func `have a refusal shown only for the refused job`() async throws {
        try await declare(["j": [:], "k": [:]], build: 1)
        shop.clock.advance(by: .seconds(20))
        try await declare(["j": ["schedule": "no"], "k": [:]], build: 2)
        #expect(try await listed().count == 1)
        for (name, count) in [("j", 1), ("k", 0)] {
            let record = try await job(name).record
            let found = try await shop.operations.rejections.refusals(of: record, app: "billing")
            #expect(found.count == count)
        }
    }

    /// An editor has created the job.
    ///
    /// Declaring it later does not help: code could not have created a name under `ops/`.
    @Test(arguments: [("close", false), ("ops/close", false), ("ops/close", true)])
    func `rename no job of an editor`(name: String, isDeclared: Bool) async throws {
        try await shop.makeJob(name, ["worker": ["app": "billing", "handler": "close"]])
        if isDeclared { try await declare([name: ["worker": ["handler": "close"]]]) }
        let problem = await #expect(throws: Problem.self) {
            try await declare(["mine": [:]], formerly: ["mine": [.string(name)]])
        }
        #expect(problem?.reason.code == "former-job-not-from-code")
    }

    @Test func `leave a former name to webhooks, until a later build takes it`() async throws {
        try await declare(["a": ["timers": [:]]], build: 1)
        try await declare(["b": ["timers": [:]]], build: 2, formerly: ["b": ["a"]])
        try await shop.operations.editor.catchUp()
        let (names, editor) = (FormerNameCache(), shop.operations.editor)
        #expect(try await names.presentKey(of: worker.job("a"), editor).name == "b")
        #expect(try await names.presentKey(of: worker.job("x"), editor).name == "x")
        try await declare(["a": [:]], by: "web", build: 3)
        try await editor.catchUp()
        #expect(try await names.presentKey(of: worker.job("a"), editor).name == "a")
        #expect(try await job("a").record.uid != job("b").record.uid)
    }

    /// The former names are no list, include a number, or include a job that is still declared.
    @Test(arguments: ["a", ["a", 1], ["a", "k"]] as [Value])
    func `keep the old job if its former names are invalid`(formerly: Value) async throws {
        try await declare(["a": [:], "k": [:]], build: 1)
        let view = try await declare(["b": [:], "k": [:]], build: 2, formerly: ["b": formerly])
        #expect(view.results.map(\.action.known) == [.refused, .unchanged])
        #expect(try await job("a").job.pause == nil)
    }

    @Test(arguments: [["timers": [:]], ["schedule": "@daily"]] as [Value])
    func `run only the timers of a former job that stays`(spec: Value) async throws {
        try await declare(["a": spec, "k": [:]], build: 1)
        try await declare(["b": spec, "k": [:]], build: 2)
        try await declare(["b": spec, "k": [:]], build: 3, formerly: ["b": ["a"]])
        // Jobs exist under both names, so nothing is renamed. `a` stays active for its timers,
        // but is paused if it has a schedule, since the same work would run under both names.
        let isActive = try await job("a").job.pause == nil
        #expect(isActive == (spec["timers"] != nil))
    }

    @Test func `update a job beside many that exceed the quota`() async throws {
        let admin = Caller(name: "root", tenant: "acme", role: .admin, clusterRole: .admin)
        try await shop.operations.tenants.update(["quotas": ["jobs": 1]], as: admin)
        try await declare(["z": [:]], build: 1)
        var specs: [String: Value] = ["z": ["timeout": "1m"]]
        for index in 0..<80 { specs["j\(index)"] = [:] }
        #expect(try await declare(specs, build: 2).results.last?.action.known == .update)
    }
}
