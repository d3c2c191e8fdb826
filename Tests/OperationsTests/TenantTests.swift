import API
import LockLease
import Manifests
import Operations
import Testing
import Vocabulary

@Suite struct `A tenant` {
    private let admin = Caller(name: "root", tenant: "acme", role: .admin, clusterRole: .admin)

    @Test func `gets no more jobs than its quota, however many ask at once`() async throws {
        let fixture = try ServiceFixture()
        try await fixture.operations.tenants.update(["quotas": ["jobs": 3]], as: admin)
        await withDiscardingTaskGroup { group in
            for number in 1...12 { group.addTask { _ = try? await fixture.makeJob("j\(number)") } }
        }
        let problem = await #expect(throws: Problem.self) { try await fixture.makeJob("more") }
        #expect(problem?.detail == "Tenant acme has the quota jobs=3 and uses 3; this would add 1.")
        // Even over its quota, a tenant may replace its three jobs by one.
        try await fixture.operations.tenants.update(["quotas": ["jobs": 0]], as: admin)
        _ = try await fixture.operations.manifests.apply(
            [["name": "only", "spec": ["shell": "true"]]],
            pruning: [.job],
            as: admin
        )
    }

    @Test func `gets no more tokens or room for logs`() async throws {
        let fixture = try ServiceFixture()
        let (operations, scope) = (
            fixture.operations, TokenScope(name: "ci", tenant: "acme", role: .reader)
        )
        try await operations.tenants.update(
            ["quotas": ["tokens": 1, "log_bytes": "150MiB"]],
            as: admin
        )
        // This uses up the quota of one token.
        _ = try await (fixture.makeJob("a"), operations.tokens.create(scope, as: admin))
        // Each kept run reserves 1 MiB for its log by default, so 151 runs exceed the quota.
        let logs = await #expect(throws: Problem.self) {
            try await operations.jobs.patchJob(
                "a",
                with: ["keep": ["runs": 151]],
                expecting: .anything,
                as: admin
            )
        }
        let tokens = await #expect(throws: Problem.self) {
            try await operations.tokens.create(scope, as: admin)
        }
        #expect([logs, tokens].map { $0?.extra["quota"] } == ["log_bytes", "tokens"])
    }

    @Test func `gives its defaults to new jobs, and moves no old one`() async throws {
        let fixture = try ServiceFixture()
        // This job is created before the default is set. An unknown zone is refused as a default.
        try await fixture.makeJob("old", ["shell": "true"])
        await #expect(throws: Problem.self) {
            try await fixture.operations.tenants.update(
                ["defaults": ["time_zone": "Mars"]],
                as: admin
            )
        }
        try await fixture.operations.tenants.update(
            ["defaults": ["time_zone": "Asia/Tokyo"]],
            as: admin
        )
        // The first round creates "new", and the second applies both again.
        for _ in 1...2 {
            for (name, zone) in [("old", "UTC"), ("new", "Asia/Tokyo")] {
                _ = try await fixture.operations.manifests.apply(
                    [["name": .string(name), "spec": ["shell": "true"]]],
                    as: admin
                )
                #expect(
                    try await fixture.operations.editor.job(name, tenant: "acme").job.spec.timeZone
                        == zone
                )
            }
        }
    }

    @Test func `has an audit log of who did what, and can roll jobs back`() async throws {
        let fixture = try ServiceFixture()
        let operations = fixture.operations
        try await fixture.makeJob("a", ["shell": "one"])
        _ = try await operations.jobs.patchJob(
            "a",
            with: ["shell": "two"],
            expecting: .anything,
            as: admin
        )
        _ = try await operations.pauses.pause("a", as: .editor)
        _ = try await operations.jobs.rollBack("a", to: "1", as: .editor)
        #expect(
            // Newest first: the rollback, the pause, the patch and the creation.
            try await operations.jobs.versions(of: "a", as: .editor).items.map {
                $0.spec?.value["shell"]
            }
                == [
                    "one", "two", "two", "one",
                ]
        )
        _ = try await operations.runs.kill(
            try await fixture.claim(try await operations.runs.start("a", as: .editor)).grant.run,
            as: .editor
        )
        _ = try await operations.jobs.remove("a", expecting: .anything, as: .editor, .dryRun)
        _ = try await operations.jobs.remove("a", expecting: .anything, as: .editor)
        // Version 4 was paused, so the job is recreated with that pause.
        _ = try await operations.jobs.rollBack("a", to: "4", as: .editor)
        #expect(try await fixture.pause(of: "a") != nil)
        // Read the log backward in pages of 3, and collect the entries oldest first. The dry run
        // has left no entry, and the two rollbacks appear as an update and a creation.
        var (question, entries) = (AuditFilter(), [AuditEntry]())
        question.limit = 3
        while question.before > 0 {
            let page = try await operations.auditLog.list(question, as: admin)
            (entries, question.before) = (
                page.items.reversed().map(\.entry) + entries, page.next ?? 0
            )
        }
        #expect(
            entries.map(\.action) == [
                "job.create", "job.update", "job.pause", "job.update", "job.start", "run.kill",
                "job.delete", "job.create",
            ]
        )
        #expect(entries[1].source.name == "root" && entries[1].diff == [#"shell: "one" → "two""#])
        #expect(try await operations.auditLog.list(AuditFilter(), as: .stranger).items.isEmpty)
    }
}
