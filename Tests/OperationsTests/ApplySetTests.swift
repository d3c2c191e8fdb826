import StoreFixtures
import JobList
import LockLease
import Manifests
import Operations
import Synchronization
import Testing
import Vocabulary

extension ManifestKind {
    /// Returns a minimal manifest; only a policy needs another object, the channel called `name`.
    func sample(_ name: String) -> Value {
        let spec: Value =
            switch self {
            case .calendar: [:]
            case .pool: ["limit": 1]
            case .secret: ["value": "hunter2"]
            case .channel: ["type": "slack", "url": "https://chat.example.org/t"]
            case .template: ["title": "x"]
            case .policy: ["when": "failed", "channel": .string(name)]
            case .job: ["shell": "true", "schedule": "@daily"]
            }
        return ["kind": .string(rawValue), "name": .string(name), "spec": spec]
    }
}

@Suite struct `A set of manifests` {
    private static let kinds = ManifestKind.allCases
    private let fixture: ServiceFixture

    init() throws { fixture = try ServiceFixture() }

    private func all(_ name: String) -> [Value] { Self.kinds.map { $0.sample(name) } }
    private func job(_ name: String) -> Value { ManifestKind.job.sample(name) }

    @discardableResult
    private func apply(
        _ manifests: [Value],
        _ marking: SetAssignment = SetAssignment(),
        pruning: [ManifestKind] = []
    ) async throws -> [ManifestStep] {
        try await fixture.operations
            .manifests.apply(manifests, pruning: Set(pruning), marking: marking, as: .editor).steps
    }

    private func record(_ kind: ManifestKind, _ name: String) async -> ObjectRecord? {
        await fixture.store.object(ObjectKey(tenant: "acme", kind: kind.objectKind, name: name))
    }

    /// For each kind, the set of the object `name`: `-` for none, `gone` if it is not there.
    private func sets(of name: String) async -> Set<String> {
        var found: Set<String> = []
        for kind in Self.kinds { found.insert(await set(of: kind, name)) }
        return found
    }

    private func set(of kind: ManifestKind, _ name: String) async -> String {
        guard let record = await record(kind, name), !record.isDeleted else { return "gone" }
        return ObjectDocument.value(of: record)["set"]?.string ?? "-"
    }

    @Test func `prunes its own objects of every kind, and no others`() async throws {
        try await apply(all("dropped") + [job("kept")], SetAssignment("shop"))
        try await apply(all("theirs"), SetAssignment("bank"))
        try await apply(all("by-hand"))
        let steps = try await apply([job("kept")], SetAssignment("shop"), pruning: Self.kinds)
        #expect(steps.map(\.action) == [.unchanged] + Self.kinds.map { _ in .delete })
        #expect(await sets(of: "dropped") == ["gone"])
        #expect(await sets(of: "theirs") == ["bank"])
        #expect(await sets(of: "by-hand") == ["-"])
        #expect(await set(of: .job, "kept") == "shop")
    }

    @Test func `is left alone by pruning without a set`() async throws {
        try await apply(all("theirs"), SetAssignment("bank"))
        try await apply(all("dropped"))
        try await apply(all("kept"), pruning: Self.kinds)
        #expect(await sets(of: "theirs") == ["bank"])
        #expect(await sets(of: "dropped") == ["gone"])
    }

    @Test func `prunes what another master has just applied`() async throws {
        try await apply([job("kept")], SetAssignment("shop"))
        let body = try #require(await record(.job, "kept")).body
        let job = try JobDocument.decodeBody(body)
        let edit = ObjectEdit(
            key: ObjectKey(tenant: "acme", kind: .job, name: "late"),
            expecting: .absent,
            uid: Editor.newUID(),
            change: .put(body: body, policy: ClaimPolicy(job))
        )
        // Committing directly to the store bypasses this master's replica.
        _ = try await fixture.store.commit([edit], id: RequestID("r"), author: "ada")
        try await apply([self.job("kept")], SetAssignment("shop"), pruning: [.job])
        #expect(await set(of: .job, "late") == "gone")
    }

    @Test func `adopts objects that are in no set, and changes nothing else`() async throws {
        try await apply(all("a"))
        var before: [[UInt8]] = []
        for kind in Self.kinds { before.append(await record(kind, "a")?.body ?? []) }
        let steps = try await apply(all("a"), SetAssignment("shop"))
        #expect(steps.allSatisfy { $0.action == .update && $0.diff == ["set: (none) → shop"] })
        #expect(await sets(of: "a") == ["shop"])
        #expect(
            try await apply(all("a"), SetAssignment("shop")).allSatisfy { $0.action == .unchanged }
        )
        // Taking over without naming a set removes the objects from theirs, restoring their bodies.
        try await apply(all("a"), SetAssignment(takesOver: true))
        for (kind, body) in zip(Self.kinds, before) {
            #expect(await record(kind, "a")?.body == body)
        }
    }

    @Test func `refuses an object of another set, unless it takes it over`() async throws {
        try await apply([job("a")], SetAssignment("bank"))
        let problem = await #expect(throws: Problem.self) {
            try await apply([job("b"), job("a")], SetAssignment("shop"))
        }
        #expect(problem?.errors.map(\.pointer) == ["#/items/1/name"])
        #expect(problem?.errors.first?.detail.contains("already exists in the set bank;") == true)
        #expect(await set(of: .job, "b") == "gone")
        let steps = try await apply([job("a")], SetAssignment("shop", takesOver: true))
        #expect(steps.map(\.diff) == [["set: bank → shop"]])
    }

    @Test func `is named by a manifest too, which has to agree`() async throws {
        let marked = job("a").with(["set": "bank"])
        let problem = await #expect(throws: Problem.self) {
            try await apply([marked], SetAssignment("shop"))
        }
        #expect(problem?.errors.map(\.pointer) == ["#/items/0/set"])
        // "A b" is not a valid name for a set.
        await #expect(throws: Problem.self) { try await apply([job("a").with(["set": "A b"])]) }
        try await apply([marked])
        #expect(await set(of: .job, "a") == "bank")
    }

    @Test func `does not adopt an object whose version does not match`() async throws {
        try await apply([job("a")])
        let problem = await #expect(throws: Problem.self) {
            try await apply([job("a").with(["version": 7])], SetAssignment("shop"))
        }
        #expect(problem?.kind == .changed)
    }

    @Test func `keeps an object that is applied without it, with a warning`() async throws {
        try await apply(all("a"), SetAssignment("shop"))
        for kind in [ManifestKind.calendar, .pool, .channel, .job] {
            let sample = kind.sample("a")
            let edited = sample.with(["spec": sample["spec"]?.with(["description": "x"]) ?? .null])
            let warnings = try await apply([edited]).flatMap(\.warnings).map(\.text)
            let expected = """
                this object is managed by the manifests of the set shop, so the next rota apply \
                of that set may undo this change
                """
            #expect(warnings == [expected])
            #expect(try await apply([sample], SetAssignment("shop")).flatMap(\.warnings) == [])
        }
        #expect(await sets(of: "a") == ["shop"])
    }

    @Test func `keeps a job that is edited, paused or given a follower`() async throws {
        try await apply([job("a")], SetAssignment("shop"))
        let operations = fixture.operations
        _ = try await operations.pauses.pause("a", reason: "disk", until: nil, as: .editor)
        try await fixture.makeJob("b", ["shell": "true", "after": "a"])
        _ = try await operations.jobs.replace(
            "a",
            with: ["shell": "false"],
            expecting: .anything,
            as: .editor
        )
        #expect(await set(of: .job, "a") == "shop")
        #expect(await set(of: .job, "b") == "-")
    }

    @Test func `contains a pruned job again after the job is rolled back`() async throws {
        try await apply([job("a"), job("b")], SetAssignment("shop"))
        try await apply([job("b")], SetAssignment("shop"), pruning: [.job])
        _ = try await fixture.operations.jobs.rollBack("a", to: "1", as: .editor)
        #expect(await set(of: .job, "a") == "shop")
    }

    @Test func `does not prune what another set uses`() async throws {
        try await apply([ManifestKind.channel.sample("ops"), job("a")], SetAssignment("shop"))
        try await apply([ManifestKind.policy.sample("ops")], SetAssignment("bank"))
        let problem = await #expect(throws: Problem.self) {
            try await apply([job("a")], SetAssignment("shop"), pruning: Self.kinds)
        }
        #expect(problem?.detail == "The policy ops uses the channel ops. Nothing was deleted.")
    }

    /// Neither an empty list nor a tenant's manifest leaves any object in the set.
    @Test(arguments: [[], [["kind": "tenant", "spec": [:]]]] as [[Value]])
    func `refuses a prune that would empty it`(manifests: [Value]) async throws {
        try await apply([job("a")], SetAssignment("shop"))
        let refusal = Problems.manifests.wouldEmptySet("shop").at(
            "#/items",
            Problems.manifests.noManifest()
        )
        await #expect(throws: refusal) {
            try await apply(manifests, SetAssignment("shop"), pruning: Self.kinds)
        }
    }

    @Test func `waits for members that could not read it, and keeps what it has`() async throws {
        try await apply([job("a")], SetAssignment("shop"))
        fixture.fleet.outdated.withLock { $0 = [NodeName("n2")] }
        let problem = await #expect(throws: Problem.self) {
            try await apply([job("b")], SetAssignment("shop"))
        }
        #expect(problem?.hint == "Update n2 first")
        // A job that is already in the set can still be edited, and removed from the set.
        try await apply([job("a").with(["spec": ["shell": "false"]])], SetAssignment("shop"))
        try await apply([job("a")], SetAssignment(takesOver: true))
        #expect(await set(of: .job, "a") == "-")
    }

    @Test func `is in the audit log`() async throws {
        try await apply([job("a")])
        try await apply([job("a")], SetAssignment("shop"))
        let entries = await fixture.store.ledger(in: LedgerRange(under: "audit/"), limit: 10)
        let texts = entries.map { String(decoding: $0.value, as: UTF8.self) }
        #expect(texts.count { $0.contains(#"set: (default) → "shop""#) } == 1)
    }
}
