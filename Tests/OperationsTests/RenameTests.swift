import StoreFixtures
import API
import Fields
import JobList
import LockLease
import Manifests
import Operations
import Synchronization
import Testing
import Vocabulary

@Suite struct `Renaming a job` {
    private static let spec: Value = ["shell": "true", "schedule": "0 * * * *"]
    private let shop: ServiceFixture
    private var operations: Operations { shop.operations }

    init() throws { shop = try ServiceFixture(followsRenames: true) }

    private func job(_ name: String) async throws -> (record: ObjectRecord, job: Job) {
        try await operations.editor.job(name, tenant: "acme")
    }

    private func manifest(_ name: String, from old: String? = nil) -> Value {
        ["name": .string(name), "spec": Self.spec, "renamed_from": old.map(Value.string) ?? .null]
    }

    @Test(arguments: [
        ("{{after.a.rows}}", "{{after.b.rows}}"),
        ("a {{ json.after.a.rows }}!", "a {{json.after.b.rows}}!"),
        // This is a result of the job `a.x`, which is not renamed.
        ("{{after.a.x.rows}}", "{{after.a.x.rows}}"),
    ])
    func `rewrites the templates of followers`(old: String, new: String) async throws {
        let uid = try await shop.makeJob("a").uid
        try await shop.makeJob("a.x", ["shell": "true", "after": "a"])
        let task: Value = ["command": "true", "environment": ["N": .string(old)]]
        try await shop.makeJob("load", ["shell": task, "after": ["a", "a.x"]])
        let renamed = try await operations.renames.renameJob("a", to: "b", as: .editor).record
        let (record, load) = try await job("load")
        #expect(record.revision == renamed.revision && load.links.after["b"] == uid)
        #expect(load.spec.task.program?.environment == ["N": new])
        _ = try await operations.renames.renameJob("load", to: "store", as: .editor)
        #expect(try await job("b").job.links.followers.keys.sorted() == ["a.x", "store"])
    }

    @Test func `lets a chain under way go on`() async throws {
        let first = try await shop.makeJob("a")
        try await shop.makeJob("load", ["shell": "true", "after": "a"])
        _ = try await shop.store.addManualStart(first.key, id: .random, author: "li")
        let run = try await shop.runNext(.succeeded)
        _ = try await operations.renames.renameJob("a", to: "b", as: .editor)
        // A new job takes the old name. The waiting start of `load` must still refer to `b`.
        try await shop.makeJob("a")
        let steps = try await shop.store.steps(of: shop.waiting().map(\.key))
        #expect(steps.map { $0?.upstreamStates } == [["b": .succeeded]])
        #expect(try await operations.runs.run(run, of: .editor).name.name == "b")
        try await shop.runNext(.succeeded)
    }

    @Test(arguments: [
        "rename-name-taken", "release-lacks-edit", "rename-by-app-token", "rename-in-window",
        "rename-declared-by-code",
    ])
    func `is refused, and changes nothing`(code: String) async throws {
        var caller = Caller.editor
        if code != "rename-declared-by-code" { try await shop.makeJob("a") }
        switch code {
        case "rename-name-taken": try await shop.makeJob("b")
        case "release-lacks-edit": shop.fleet.outdated.withLock { $0 = [NodeName("n1")] }
        case "rename-by-app-token": caller.app = "a"
        case "rename-in-window":
            var window = WindowRequest()
            window.jobs = ["a"]
            window.until = ServiceFixture.start.advanced(by: .seconds(7_200))
            _ = try await operations.windows.add(window, as: .editor, .once)
        default:
            var worker = Caller(name: "billing", tenant: "acme", role: .worker)
            worker.app = "billing"
            let jobs: [Value] = [["name": "a", "spec": ["schedule": "@daily"]]]
            _ = try await operations.apps.declare(
                jobs,
                of: "billing",
                build: 1,
                newestLiveBuild: 1,
                as: worker
            )
        }
        let before = try await job("a").record
        let problem = await #expect(throws: Problem.self) {
            try await operations.renames.renameJob("a", to: "b", as: caller)
        }
        #expect(problem?.reason.code == code)
        #expect(try await job("a").record == before)
    }

    @Test func `warns in a trial of what stays with the old name`() async throws {
        // Timer requests have the job's name in their URL, which causes the first warning.
        let before = try await shop.makeJob("a", ["shell": "true", "timers": [:]])
        let spec: Value = ["when": "failed", "channel": "ops", "jobs": ["a*"]]
        let policy = ManifestKind.policy.sample("ops").with(["spec": spec])
        _ = try await operations.manifests.apply(
            [ManifestKind.channel.sample("ops"), policy],
            as: .editor
        )
        let trial = try await operations.renames.renameJob("a", to: "b", as: .editor, .dryRun)
        let codes = ["rename-address-changes", "rename-leaves-records", "rename-extends-policy"]
        #expect(trial.warnings.map(\.code) == codes)
        #expect(try await job("a").record == before)
    }

    @discardableResult
    private func addPolicy(_ jobs: [String], in set: String? = nil) async throws -> Value {
        let spec: Value = ["when": "failed", "channel": "ops", "jobs": .of(jobs)]
        let policy = ManifestKind.policy.sample("ops").with(["spec": spec])
        let all = [ManifestKind.channel.sample("ops"), policy]
        _ = try await operations.manifests.apply(all, marking: SetAssignment(set), as: .editor)
        return policy
    }

    /// The policy's `jobs` gain `b` only if they select `a` but would not select `b`.
    @Test(arguments: [(["a"], ["a", "b"]), (["a*"], ["a*", "b"]), (["*"], ["*"]), (["x"], ["x"])])
    func `keeps the job in its policies`(before: [String], after: [String]) async throws {
        try await shop.makeJob("a")
        try await addPolicy(before)
        let renamed = try await operations.renames.renameJob("a", to: "b", as: .editor).record
        let key = ObjectKey(tenant: "acme", kind: .policy, name: "ops")
        let policy = try await operations.editor.record(key)
        #expect(ObjectDocument.spec(of: policy)?.texts("jobs") == after)
        // A policy that changes is written in the commit of the rename; any other is not written.
        #expect((policy.revision == renamed.revision) == (before != after))
    }

    @Test(arguments: ["in a set", "in the apply", "full"])
    func `is refused if a policy cannot follow`(cause: String) async throws {
        try await shop.makeJob("a")
        // A policy lists at most 50 patterns, so with `a` these leave no room for `b`.
        let others = cause == "full" ? (1..<50).map { "x\($0)" } : []
        let policy = try await addPolicy(["a"] + others, in: cause == "in a set" ? "git" : nil)
        let manifests = [manifest("b", from: "a")] + (cause == "in the apply" ? [policy] : [])
        let problem = await #expect(throws: Problem.self) {
            try await operations.manifests.apply(manifests, as: .editor)
        }
        let code = cause == "full" ? "rename-policy-full" : "rename-policy-in-manifest"
        #expect(problem?.reason.code == code)
    }

    @Test func `shows in every read of the store, also when the old name is reused`() async throws {
        let job = try await shop.makeJob("a")
        let start = await shop.store.eventHead()
        _ = try await shop.store.addManualStart(job.key, id: .random, author: "li")
        let run = try await shop.runNext(.failed)
        _ = try await shop.store.addManualStart(job.key, id: .random, author: "li")
        _ = try await operations.renames.renameJob("a", to: "b", as: .editor)
        try await shop.makeJob("a")
        let store = shop.store.namingJobs(by: shop.replica.jobNames)
        let table: [String: [ObjectKey]?] = try await [
            "by id": store.anyRun(run).map { [$0.name] },
            "runs": store.runs(RunFilter()).map(\.name),
            "recent": store.recentRuns(of: [job.uid], count: 1).runs[job.uid]?.map(\.name),
            "failures": store.lastFailures(in: "acme").map(\.name),
            "events": store.events(after: start, limit: 10)?.flatMap(\.events).map(\.name),
            "starts of the job": store.pendingStarts(of: job.uid).map(\.name),
            "all starts": store.pendingStarts(.tenant(nil), limit: 10).pendingStarts.map(\.name),
            "due starts": store.dueStarts(perJob: 1).map(\.name),
        ]
        for (read, keys) in table { #expect(Set((keys ?? []).map(\.name)) == ["b"], "\(read)") }
        _ = try await operations.jobs.remove("b", expecting: .anything, as: .editor)
        #expect(try await store.run(run)?.name.name == "b")
    }

    /// The job is named `a` on day 10, `b` on day 12, and `a` again on day 14, each time at noon.
    @Test(arguments: [(9, ""), (11, "a"), (12, "ab"), (13, "b"), (14, "ab"), (15, "a")])
    func `reads the sums of a day under the names of that day`(day: Int64, names: String) {
        func noon(_ day: Int64) -> Instant { Instant(unixSeconds: day * 86_400 + 43_200) }
        var history = NameHistory("a", since: noon(10))
        history.add("b", at: noon(12))
        history.add("a", at: noon(14))
        #expect(history.names(on: RunTotals.day(of: noon(day))).sorted().joined() == names)
    }

    @Test func `keeps its name history and the warnings about ignored fields`() async throws {
        let old = try await operations.foreignJobs.putForeignJob(
            "a",
            Self.spec,
            leftOut: ["glue"],
            as: .editor
        ).record
        let new = try await operations.renames.renameJob("a", to: "b", as: .editor).record
        #expect(try await operations.foreignJobs.clientWarnings(of: old.key).isEmpty)
        #expect(try await operations.foreignJobs.clientWarnings(of: new.key).count == 1)
        let history = try await operations.jobs.nameHistory(of: new)
        #expect(history.names(on: RunTotals.day(of: ServiceFixture.start)) == ["a", "b"])
    }

    @Test(arguments: [true, false])
    func `keeps the address of its pings`(hasUUID: Bool) async throws {
        let uuid = "5bf66975-d4c7-4bf5-bcc8-b8d8a82ea278"
        let task: Value = hasUUID ? ["uuid": .string(uuid)] : ["period": "1d"]
        let uid = try await shop.makeJob("a", ["ping": task]).uid
        _ = try await operations.renames.renameJob("a", to: "b", as: .editor)
        let found = try await operations.pings.pingedJob(
            hasUUID ? uuid.filter(\.isHexDigit) : uid.text
        )
        #expect(found?.uid == uid && found?.key.name == "b")
    }

    @Test(arguments: [true, false])
    func `keeps it in its set`(prunes: Bool) async throws {
        let set = SetAssignment("shop")
        _ = try await operations.manifests.apply(
            [manifest("a"), manifest("c")],
            marking: set,
            as: .editor
        )
        let uid = try await job("a").record.uid
        let applied = try await operations.manifests.apply(
            [manifest("b", from: "a")],
            pruning: prunes ? [.job] : [],
            marking: set,
            as: .editor
        )
        // Pruning deletes `c`, which is no longer listed, but `a` is renamed rather than deleted.
        #expect(applied.steps.map(\.name).sorted() == (prunes ? ["b", "c"] : ["b"]))
        let renamed = try await job("b")
        #expect(renamed.record.uid == uid && renamed.job.applySet == "shop")
    }

    @Test func `happens once by a manifest, and prunes nothing`() async throws {
        let uid = try await shop.makeJob("a").uid
        let renaming = manifest("b", from: "a")
        // The same apply may neither define the old name nor rename `a` a second time.
        for rival in [manifest("a"), manifest("c", from: "a")] {
            await #expect(throws: Problem.self) {
                try await operations.manifests.apply([renaming, rival], as: .editor)
            }
        }
        // The first apply renames the job, and the second changes nothing.
        for diff in [["name: a → b"], []] {
            let applied = try await operations.manifests.apply(
                [renaming],
                pruning: [.job],
                as: .editor
            )
            #expect(applied.steps.map(\.diff) == [diff])
            #expect(try await job("b").record.uid == uid)
        }
        try await shop.makeJob("a")
        let steps = try await operations.manifests.apply([renaming], as: .editor).steps
        #expect(steps.flatMap(\.warnings).map(\.code).contains("rename-both-exist"))
    }

    @Test func `can be repeated, but not with another job's name`() async throws {
        try await shop.makeJob("a")
        try await shop.makeJob("c")
        let first = try await operations.renames.renameJob("a", to: "b", as: .editor).record
        #expect(try await operations.renames.renameJob("a", to: "b", as: .editor).record == first)
        await #expect(throws: Problem.self) {
            try await operations.renames.renameJob("a", to: "c", as: .editor)
        }
    }

    @Test func `warns when a manifest brings the old name back`() async throws {
        try await shop.makeJob("a")
        _ = try await operations.renames.renameJob("a", to: "b", as: .editor)
        let steps = try await operations.manifests.apply([manifest("a")], as: .editor).steps
        #expect(steps.flatMap(\.warnings).map(\.code) == ["rename-old-name-reused"])
    }

    @Test(arguments: ["{{other}}", "{{"])
    func `rewrites a result beside braces that are not a placeholder`(rest: String) throws {
        func document(_ job: String) -> Value {
            let environment: Value = ["A": .string("{{after.\(job).x}} \(rest)")]
            return ["after": "old", "shell": ["command": "true", "environment": environment]]
        }
        // Only the template is rewritten here, so `after` is "old" in both documents.
        let spec = try JobSpec(checking: document("old"))
        let renamed = JobRenames(["old": "new"]).rewritingTemplates(in: document("old"), of: spec)
        #expect(renamed == document("new"))
    }
}
