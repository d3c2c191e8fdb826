import StoreFixtures
import API
import Fields
import Manifests
import LockLease
import Operations
import Testing
import Vocabulary

/// Each operation checks the role itself, so that a new interface cannot forget the check.
@Suite struct `Operations check access themselves and refuse` {
    private func perform(
        _ permission: Permission,
        _ operations: Operations,
        as caller: Caller
    ) async throws {
        let (options, run) = (BackfillOptions(from: .epoch, to: .epoch), RunID("R"))
        let spec: Value = ["shell": "true"]
        switch permission {
        case .sendMessage:
            _ = try await operations.messages.send(MessageRequest(), key: nil, as: caller)
        case .silenceIncidents: _ = try await operations.messages.endSilence("none", as: caller)
        case .pauseJob: _ = try await operations.pauses.pause("a", as: caller)
        case .resumeJob: _ = try await operations.pauses.resume("a", as: caller)
        case .startJob: _ = try await operations.runs.start("a", as: caller)
        case .approveRun:
            _ = try await operations.runs.decideApproval(
                RunID("r"),
                approving: true,
                reason: "",
                as: caller
            )
        case .backfillJob: _ = try await operations.backfills.backfill("a", options, as: caller)
        case .cancelStarts:
            _ = try await operations.runs.cancelStarts(of: "a", as: caller)
        case .killRun: _ = try await operations.runs.kill(run, as: caller)
        case .retryRun: _ = try await operations.repairs.retry(run, as: caller)
        case .markRun:
            _ = try await operations.repairs.mark(run, MarkOptions(.succeeded), as: caller)
        case .changeTimers:
            _ = try await operations.timers.changeTimers(
                of: "a",
                [TimerItem(.cancel, "k")],
                as: caller
            )
        case .drainNode: _ = try await operations.drains.drain(NodeName("n1"), as: caller)
        case .holdCluster: _ = try await operations.holds.set(reason: "a test", as: caller)
        case .editJob: _ = try await operations.jobs.add("b", spec, as: caller)
        case .editCalendar:
            _ = try await operations.calendars.put("c", [:], expecting: .absent, as: caller)
        case .applyManifests: _ = try await operations.manifests.apply([], as: caller)
        case .editTenant: try await operations.tenants.update([:], as: caller)
        case .governTenants: try await operations.tenants.removeTenant(as: caller)
        case .manageUsers:
            _ = try await operations.users.add(.init(checking: ["name": "ada"]), as: caller)
        case .manageTokens: _ = try await operations.tokens.list(as: caller)
        case .governAccess:
            _ = try await operations.tokens.create(
                TokenScope(name: "x", tenant: "*", role: .reader),
                as: caller
            )
        case .readAudit: _ = try await operations.auditLog.list(AuditFilter(), as: caller)
        case .backUpCluster: _ = try operations.backups.backup(as: caller)
        case .restoreCluster: _ = try operations.backups.restore(as: caller)
        }
    }

    @Test(arguments: Permission.allCases)
    func `a caller whose role is too low`(permission: Permission) async throws {
        let fixture = try ServiceFixture()
        try await fixture.makeJob("a")
        let (head, words) = (await fixture.store.pulse().head, fixture.fleet.notifications)
        func kind(as role: Role) async -> Problem.Kind? {
            let caller = Caller(name: "li", tenant: "acme", role: role, clusterRole: role)
            do {
                try await perform(permission, fixture.operations, as: caller)
                return nil
            } catch {
                return error.problem.kind
            }
        }
        for role in Role.allCases where role < permission.role {
            #expect(await kind(as: role) == .notAllowed)
        }
        // The refused calls have changed nothing and notified no node.
        #expect(await fixture.store.pulse().head == head)
        #expect(await fixture.store.pendingStarts(in: nil, limit: 10).isEmpty)
        #expect(fixture.fleet.notifications == words)
        // With the required role, the call may still fail, but not for lack of permission.
        #expect(await kind(as: permission.role) != .notAllowed)
    }

    @Test func `a tenant's editor who tries to drain a node`() async throws {
        let fixture = try ServiceFixture()
        let problem = await #expect(throws: Problem.self) {
            try await fixture.operations.drains.drain(NodeName("n1"), as: .editor)
        }
        #expect(problem?.kind == .notAllowed)
    }

    @Test func `what belongs to another tenant`() async throws {
        let fixture = try ServiceFixture()
        try await fixture.makeJob("a")
        let start = try await fixture.operations.runs.start("a", as: .editor)
        let run = try await fixture.claim(start).grant.run
        let operations = fixture.operations
        let pause = await #expect(throws: Problem.self) {
            try await operations.pauses.pause("a", as: .stranger)
        }
        let kill = await #expect(throws: Problem.self) {
            try await operations.runs.kill(run, as: .stranger)
        }
        let retry = await #expect(throws: Problem.self) {
            try await operations.repairs.retry(run, as: .stranger)
        }
        #expect([pause, kill, retry].map(\.?.kind) == [.notFound, .notFound, .notFound])
        #expect(try await fixture.pause(of: "a") == nil)
        #expect(await fixture.store.run(run)?.kill == nil)
    }
}
