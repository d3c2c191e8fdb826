import StoreFixtures
import LockLease
import Manifests
import Operations
import Testing
import Vocabulary

/// A stored body, a commit and a graph may each have 16 MiB, and an unpaged read of jobs 32 MiB.
@Suite struct `The size limit of an edit` {
    private let shop: ServiceFixture
    private var operations: Operations { shop.operations }

    init() throws { shop = try ServiceFixture() }

    /// Makes a job whose stored body has `bytes`, as a release without these limits would take it.
    private func make(_ name: String, _ spec: Value = [:], bytes: Int) async throws {
        try await shop.makeJob(name, spec.with(["shell": "true"]))
        try await pad(name, to: bytes)
    }

    /// Appends spaces to the job's stored JSON, directly in the store, where no limit applies.
    private func pad(_ name: String, to bytes: Int) async throws {
        let (record, job) = try await operations.editor.job(name, tenant: "acme")
        let body = record.body + Array(repeating: 0x20, count: bytes - record.body.count)
        let edit = ObjectEdit(
            key: record.key,
            expecting: .any,
            uid: record.uid,
            change: .put(body: body, policy: ClaimPolicy(job))
        )
        _ = try await shop.store.commit([edit], id: .random, author: "li")
    }

    private func manifest(_ name: String, _ spec: Value = [:]) -> Value {
        ["name": .string(name), "spec": spec.with(["shell": "true"])]
    }

    /// The refusal of `manifests`, or `nil` if they are applied.
    private func refusal(_ manifests: [Value], pruning: Set<ManifestKind> = []) async -> Problem? {
        do {
            _ = try await operations.manifests.apply(manifests, pruning: pruning, as: .editor)
            return nil
        } catch { return error.problem }
    }

    @Test func `counts what it replaces or prunes, and changes nothing beyond the limit`()
        async throws
    {
        try await make("a", bytes: 1_000)
        // `b` is too large to be decoded, so any manifest replaces it, and its size counts.
        try await make("b", bytes: Limits.storedBodyBytes + 1)
        // This has the member's copy catch up with the store.
        _ = try await operations.apps.jobs(in: "acme") { _ in false }
        #expect(await refusal([manifest("c"), manifest("b")])?.kind == .tooLarge)
        #expect(await refusal([manifest("c")], pruning: [.job])?.kind == .tooLarge)
        #expect(
            await shop.store.object(ObjectKey(tenant: "acme", kind: .job, name: "c")) == nil
        )
        // One object by itself always fits. That makes `b` small, so it can then be pruned.
        #expect(await refusal([manifest("b")]) == nil)
        #expect(await refusal([manifest("c")], pruning: [.job]) == nil)
    }

    @Test func `counts invalid manifests too, and reading stops after 100 errors`() async throws {
        try await make("a", bytes: 1 << 20)
        let wrong = manifest("a", ["timeout": "soon"])
        // Each manifest reads the stored job of 1 MiB, and the limit is 16 MiB.
        #expect(await refusal(Array(repeating: wrong, count: 15))?.errors.count == 15)
        #expect(await refusal(Array(repeating: wrong, count: 17))?.kind == .tooLarge)
        // What follows the hundred and first fault is not read, and so is not too large.
        let many = (0..<101).map { manifest("j\($0)", ["timeout": "soon"]) }
        let problem = await refusal(many + Array(repeating: wrong, count: 17))
        #expect(problem?.detail == "Nothing was applied: more than 100 errors.")
    }

    @Test func `also caps the jobs that are read for a protocol without paging`() async throws {
        for name in ["a", "b"] { try await make(name, bytes: Limits.unpagedJobsBytes / 2) }
        try await shop.makeJob("c")
        let refusal = await #expect(throws: Problem.self) {
            try await operations.apps.jobs(in: "acme") { _ in true }
        }
        #expect(refusal?.kind == .tooLarge)
    }

    @Test func `lets no graph grow beyond its limit, and lets one shrink that has`() async throws {
        try await shop.makeJob("a")
        try await shop.makeJob("b", ["shell": "true", "after": "a"])
        // The body of `b` becomes spaces. It cannot be decoded, but its size still counts.
        let b = try await operations.editor.job("b", tenant: "acme").record
        let body = [UInt8](repeating: 0x20, count: Limits.graphBytes + 1)
        let edit = ObjectEdit(
            key: b.key,
            expecting: .any,
            uid: b.uid,
            change: .put(body: body, policy: ClaimPolicy(try Editor.decode(b)))
        )
        _ = try await shop.store.commit([edit], id: .random, author: "li")
        let problem = await refusal([manifest("c", ["after": "a", "schedule": "@daily"])])
        #expect(
            problem?.kind == .tooLarge && problem?.detail.contains("by the after field") == true
        )
        // The oversized graph can still be shown without `b`, and its jobs can be paused.
        #expect(try await operations.runs.graph(around: "a", as: .editor).order == ["a"])
        _ = try await operations.pauses.pause("a", reason: "too large", as: .editor)
        #expect(try await shop.pause(of: "a")?.reason == "too large")
    }

    @Test func `does not count the stored objects that it leaves as they are`() async throws {
        for name in ["a", "b"] { try await make(name, bytes: Limits.commitBytes / 2) }
        #expect(await refusal([manifest("a"), manifest("b")]) == nil)
        // But an object that is named several times counts.
        #expect(await refusal(Array(repeating: manifest("a"), count: 3))?.kind == .tooLarge)
    }

    @Test func `counts each calendar that its jobs name, and each once`() async throws {
        let short = CalendarDocument.encodeBody(CalendarBody(spec: CalendarSpec()))
        let body = short + [UInt8](repeating: 0x20, count: Limits.commitBytes / 2)
        for name in ["x", "y"] {
            let edit = ObjectEdit(
                key: ObjectKey(tenant: "acme", kind: .calendar, name: name),
                expecting: .absent,
                uid: Editor.newUID(),
                change: .put(body: body, policy: nil)
            )
            _ = try await shop.store.commit([edit], id: .random, author: "li")
        }
        // Each calendar is just over half the limit, so one fits and two do not.
        let x: Value = ["schedule": "@daily", "calendar": ["except": ["x"]]]
        let y: Value = ["schedule": "@daily", "calendar": ["except": ["y"]]]
        #expect(await refusal([manifest("a", x), manifest("b", y)])?.kind == .tooLarge)
        #expect(await refusal([manifest("a", x), manifest("b", x)]) == nil)
    }

    @Test func `lets one job leave a graph, however large the neighbours that it relinks`()
        async throws
    {
        try await shop.makeJob("a")
        try await shop.makeJob("b", ["shell": "true", "after": "a"])
        // `b` drops its `after`, so `a` is rewritten too, and together they exceed the limit.
        try await pad("a", to: Limits.commitBytes - 100)
        #expect(await refusal([manifest("b")]) == nil)
        #expect(try await operations.editor.job("a", tenant: "acme").job.links.followers.isEmpty)
    }

    @Test func `gives a sweep only the first jobs if all of them would exceed it`() async throws {
        for name in ["a", "b"] { try await make(name, bytes: Limits.unpagedJobsBytes / 2) }
        for name in ["c", "d"] { try await shop.makeJob(name) }
        let found = try await operations.editor.firstJobs(in: "acme") { _, _ in true }
        // `a` and `b` use up the limit, and the first job beyond it is still included.
        #expect(found.jobs.map(\.record.key.name) == ["a", "b", "c"])
        #expect(!found.fits)
    }

    @Test func `pauses an app in parts where one commit does not hold its jobs`() async throws {
        let names = ["a", "b", "c", "d"]
        for name in names {
            try await shop.makeJob(name, ["worker": ["app": "billing", "handler": "close"]])
        }
        for name in ["a", "b"] { try await pad(name, to: Limits.unpagedJobsBytes / 2) }
        #expect(try await operations.apps.setPaused(true, app: "billing", as: .editor) == names)
        for name in names { #expect(try await shop.pause(of: name) != nil) }
    }

    @Test func `keeps the task of a job whose links it changes, though graphs hold none`()
        async throws
    {
        try await shop.makeJob("a", ["shell": "echo mine", "parameters": ["n": ["default": 1]]])
        let before = try await operations.editor.job("a", tenant: "acme").job
        try await shop.makeJob("b", ["shell": "true", "after": "a"])
        let after = try await operations.editor.job("a", tenant: "acme").job
        #expect(after.spec == before.spec && Array(after.links.followers.keys) == ["b"])
        // The graph's copy of the job has an empty task and no parameters.
        let held = try await operations.runs.graph(around: "b", as: .editor).members["a"]?.job.spec
        #expect(held?.task == .shell(ShellTask(command: "")) && held?.flow.parameters == [:])
    }
}

@Suite struct `The ledger in a backup` {
    @Test func `is paged by bytes, and omits entries that are local to the store`() async throws {
        let shop = try ServiceFixture()
        // Only keys under `local/` are omitted; `localize/1` merely begins alike.
        let saved =
            ["a/1", "localize/1", "tenant/1"] + (100..<150).map { "version/\($0)" } + ["worker/1"]
        let body = [UInt8](repeating: 0x20, count: 10_000)
        try await shop.store.post((saved + ["local/message/1"]).map { .put($0, body) })
        let admin = Caller(name: "root", tenant: "default", role: .admin, clusterRole: .admin)
        let backup = try shop.operations.backups.backup(as: admin)
        var pages: [[String]] = []
        repeat {
            pages.append(try await backup.ledger(after: pages.last?.last ?? "").map(\.key))
        } while pages.last != [] && pages.count < 10
        // A page of 256 KiB holds 26 of the 54 entries, and an empty page ends the list.
        #expect(pages.map(\.count) == [26, 26, 2, 0])
        #expect(pages.flatMap(\.self) == saved)
    }
}
