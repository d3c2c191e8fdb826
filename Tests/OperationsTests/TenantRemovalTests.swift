import StoreFixtures
import API
import Fields
import LockLease
import Manifests
import Testing
import Vocabulary

@testable import Operations

/// Gives one tenant things of every kind, by the operations that people use.
///
/// Its switches have no default: whoever adds a kind has to say here how a tenant gets one.
private struct TenantPopulator {
    let shop: ServiceFixture
    let tenant: String
    /// The UUID of the tenant's ping job, which must differ between tenants.
    var uuid = "5bf66975-d4c7-4bf5-bcc8-b8d8a82ea278"

    var admin: Caller { Caller(name: "root", tenant: tenant, role: .admin, clusterRole: .admin) }
    private var operations: Operations { shop.operations }

    func add(_ kind: ObjectKind) async throws {
        switch kind {
        case .job: try await apply(kind, "plain", ["shell": "true"])
        case .calendar:
            _ = try await operations.calendars.put("days", [:], expecting: .absent, as: admin)
        case .channel: try await apply(kind, "ops", ["type": "sendmail", "to": "ada"])
        case .template: try await apply(kind, "short", ["text": "x"])
        case .pool: try await apply(kind, "db", ["limit": 2, "rate": "100/s"])
        case .secret: try await apply(kind, "db", ["value": "hunter2"])
        case .policy:
            try await add(ObjectKind.channel)
            try await apply(kind, "all", ["when": "lost", "channel": "ops"])
        case .token:
            let scope = TokenScope(name: "ci", tenant: tenant, role: .reader)
            _ = try await operations.tokens.create(scope, as: admin)
        case .node, .member, .keyring: #expect(kind.owner == .cluster)
        }
    }

    func add(entry kind: LedgerKind) async throws {
        switch kind {
        case .silence:
            _ = try await operations.messages.silence("*", for: .seconds(60), reason: "", as: admin)
        case .inbox, .postedMessages:
            _ = try await operations.messages.send(Self.message, key: nil, as: admin)
        case .quotaReceipt: try await post(kind.key("\(tenant) 0123"), #"{"count":1}"#)
        case .incident: try await post(kind.key("of-\(tenant)"), #"{"tenant":"\#(tenant)"}"#)
        case .outbox:
            for id in try await operations.messages.send(Self.message, key: nil, as: admin) {
                try await post(kind.key(id), "1")
                try await operations.messageLog.withdraw([id], of: tenant)
            }
        case .ping: try await addPing()
        case .origin:
            let jobs = operations.foreignJobs
            _ = try await jobs.putForeignJob("taken", ["shell": "true"], original: [:], as: admin)
        case .totals: try await addTotals()
        case .workerCode: try await declareJob()
        case .timerRetry, .deliveries, .deliveryCounts:
            let job = try await operations.editor.job("plain", tenant: tenant).record
            try await post(kind.key("\(job.uid)/1/1"), "1")
        case .payloadForm:
            let job = try await operations.editor.job("plain", tenant: tenant).record
            try await post(kind.key(job.uid.text), #""exact""#)
        case .window, .refusedRequests, .droppedWork:
            try await post(kind.key("\(tenant) 0123"), "{}")
        // The same backfill writes both.
        case .backfilled: break
        case .backfill:
            try await apply(.job, "daily", ["shell": "true", "schedule": "@daily"])
            let options = BackfillOptions(from: .epoch, to: .epoch, isAgain: true)
            _ = try await operations.backfills.backfill("daily", options, as: admin)
        case .poolTimers, .poolEdit: try await post(kind.key("\(tenant):db"), "1")
        case .runningTimers: try await post(kind.key(tenant), "1")
        case .workerDrain: try await operations.apps.setDrained(true, host: "web1", as: admin)
        case .executor:
            try await operations.apps.registry.register("http://a", token: "t", of: "x", as: admin)
        case .savedGroup:
            let editor = Caller(name: "li", tenant: tenant, role: .editor)
            try await operations.apps.registry.save(ExecutorGroup(), of: "x", as: editor)
        case .executorGroups:
            _ = try await operations.apps.registry.numbers(of: ["x": 1], in: tenant)
        case .version: try await apply(.job, "plain", ["shell": "false"])
        case .laterQuotas:
            try await operations.tenants.update(["quotas": ["messages": 99]], as: admin)
        // These come with the others.
        case .message, .messageLog, .flowStep, .pingUUID, .poolLimit, .poolRate, .poolPace,
            .poolUse, .workerSets, .workerLog, .workerRenames,
            .settings, .addition, .runQuota, .starts, .editTurn, .graphTurn:
            break
        case .sizeProbe, .removal, .removalTurn, .user, .login, .tokenUse, .welcome, .audit,
            .auditCounter,
            .totalsMark, .peerList, .notifier, .request, .expiry, .userTurn, .acceptance,
            .failedChecks,
            .nodeProfile, .joinToken, .payloadDefault, .tenantIsolation, .pendingLogin:
            #expect(kind.owner == .cluster)
        }
    }

    private func addPing() async throws {
        try await apply(.job, "beat", ["ping": ["period": "1d", "uuid": .string(uuid)]])
        let job = try await operations.editor.job("beat", tenant: tenant).record
        try await operations.pings.ping(job, .start, id: "", body: "", as: admin)
    }

    /// Adds up a run for the totals; its quota, pool and follower leave entries of other kinds too.
    private func addTotals() async throws {
        try await operations.tenants.update(["quotas": ["starts": 9, "jobs": 99]], as: admin)
        try await apply(.job, "pooled", ["shell": "true", "pool": "db"])
        try await apply(.job, "next", ["shell": "true", "after": "pooled"])
        _ = try await run("pooled")
        try await shop.store.addUpRuns()
    }

    /// Declares a job from an app's code and then renames it, which also records the rename.
    private func declareJob() async throws {
        for job: Value in [["name": "shut"], ["name": "close", "formerly": ["shut"]]] {
            _ = try await operations.apps.declare(
                [job.with(["spec": ["schedule": "@daily"]])],
                of: "billing",
                build: 1,
                newestLiveBuild: 1,
                as: admin
            )
        }
    }

    func addEverything() async throws {
        for kind in ObjectKind.allCases { try await add(kind) }
        for kind in LedgerKind.allCases { try await add(entry: kind) }
    }

    /// Deletes what keeps a tenant from being removed.
    func deleteWork() async throws {
        for (job, _) in try await operations.apps.jobs(in: tenant, where: { _ in true }) {
            _ = try await operations.jobs.remove(job.key.name, expecting: .anything, as: admin)
        }
        for calendar in try await operations.editor.tenancy.objects(of: .calendar, ownedBy: tenant)
        {
            _ = try await operations.editor.change(
                Editor.delete(calendar, expecting: .any),
                as: admin,
                .once
            )
        }
        for token in try await operations.editor.tenancy.objects(of: .token, ownedBy: tenant) {
            _ = try await operations.tokens.remove(TokenScope.id(of: token.key.name), as: admin)
        }
    }

    /// Has `job` run once.
    func run(_ job: String) async throws -> RunID {
        let run = try await shop.claim(try await operations.runs.start(job, as: admin))
        try await shop.finish(run, as: .succeeded)
        try await shop.store.closeSession(run.session)
        return run.grant.run
    }

    private static let message = MessageRequest(channel: "ops", to: [], title: "", text: "secret")

    private func apply(_ kind: ObjectKind, _ name: String, _ spec: Value) async throws {
        let manifest: Value = ["kind": .string(kind.rawValue), "name": .string(name), "spec": spec]
        _ = try await operations.manifests.apply([manifest], as: admin)
    }

    private func post(_ key: String, _ text: String) async throws {
        try await shop.store.post([.put(key, Array(text.utf8))])
    }
}

extension ServiceFixture {
    /// The ledger without the cluster's own records, which go on whatever tenants do.
    fileprivate func entries() async throws -> [String: [UInt8]] {
        let records: [LedgerKind] = [
            .audit, .auditCounter, .expiry, .totalsMark, .removal, .removalTurn,
        ]
        let entries = try await store.ledger(under: "").filter { entry in
            !records.contains { entry.key.hasPrefix($0.prefix) }
        }
        return Dictionary(uniqueKeysWithValues: entries.map { ($0.key, $0.value) })
    }

    fileprivate func objects() async throws -> [ObjectRecord] {
        try await (store as any LeaseStore).snapshot(after: nil, limit: 1_000).records.filter {
            !$0.isDeleted
        }
    }
}

@Suite struct `The removal of a tenant` {
    private let shop: ServiceFixture
    private let acme: TenantPopulator
    private var operations: Operations { shop.operations }

    init() throws {
        shop = try ServiceFixture()
        acme = TenantPopulator(shop: shop, tenant: "acme")
    }

    @Test func `removes all its objects and ledger entries, and none of similarly named tenants`()
        async throws
    {
        for (digit, name) in ["acm", "acme/eu", "acme2"].enumerated() {
            let uuid = "\(digit)" + acme.uuid.dropFirst()
            try await TenantPopulator(shop: shop, tenant: name, uuid: uuid).addEverything()
        }
        let entries = try await shop.entries()
        let objects = try await shop.objects()
        try await acme.addEverything()
        // First make sure that `acme` has something of every kind that a tenant can own.
        let ownKeys = Set(try await shop.entries().keys).subtracting(entries.keys)
        let ownKinds = try await shop.objects().filter { !objects.contains($0) }.map(\.key.kind)
        for kind in LedgerKind.allCases where kind.owner != .cluster {
            #expect(ownKeys.contains { $0.hasPrefix(kind.prefix) }, "nothing tries \(kind)")
        }
        #expect(Set(ownKinds) == Set(ObjectKind.allCases.filter { $0.owner != .cluster }))

        try await acme.deleteWork()
        try await operations.tenants.removeTenant(as: acme.admin)
        let left = try await shop.entries()
        #expect(Set(left.keys).symmetricDifference(entries.keys) == [])
        #expect(left == entries)
        #expect(try await shop.objects() == objects)
        #expect(try await operations.tenants.list() == ["acm", "acme/eu", "acme2", "default"])
    }

    @Test(
        arguments: ObjectKind.allCases.filter { [.tenantPrimary, .namedInBody].contains($0.owner) }
    )
    func `changes nothing while it has`(kind: ObjectKind) async throws {
        try await acme.add(ObjectKind.policy)
        try await acme.add(kind)
        let entries = try await shop.entries()
        let objects = try await shop.objects()
        #expect(await refusal()?.detail == "Tenant acme still has \(kind.rawValue)s.")
        #expect(try await shop.entries() == entries)
        #expect(try await shop.objects() == objects)
    }

    @Test func `names all that is in its way at once`() async throws {
        for kind in [ObjectKind.job, .calendar, .token] { try await acme.add(kind) }
        _ = try await operations.users.add(.init(checking: ["name": "ada"]), as: acme.admin)
        _ = try await shop.claim(try await operations.runs.start("plain", as: acme.admin))
        let problem = try #require(await refusal())
        #expect(
            problem.detail
                == "Tenant acme still has jobs, calendars, tokens, users and runs in progress."
        )
        // The hint has one piece of advice for each of the five.
        #expect(problem.hint.split(separator: "; ").count == 5)
    }

    @Test func `leaves the standard tenant its channels, since that one stays`() async throws {
        let standard = TenantPopulator(shop: shop, tenant: "default")
        try await standard.add(ObjectKind.policy)
        try await operations.tenants.update(["quotas": ["jobs": 9]], as: standard.admin)
        let objects = try await shop.objects()
        try await operations.tenants.removeTenant(as: standard.admin)
        // The two objects are the policy and its channel. Only the quota is reset.
        #expect(try await shop.objects() == objects && objects.count == 2)
        #expect(try await operations.editor.tenant("default").quotas[.jobs] == nil)
    }

    @Test func `removes the notifier's records of that tenant only`() async throws {
        try await operations.tenants.update([:], as: acme.admin)
        var record = NotifierRecord(nil)
        for tenant in ["acme", "bank"] {
            record.record(failure: .relaying("a job"), in: tenant, at: .epoch)
        }
        try await shop.store.post([.put(MessageKeys.notifier, record.bytes(nonce: "1"))])
        try await operations.tenants.removeTenant(as: acme.admin)
        let left = NotifierRecord(try await shop.store.ledger(MessageKeys.notifier))
        #expect(left.incidents(since: .epoch, at: .epoch).map(\.tenant) == ["bank"])
    }

    @Test func `waits for the last run of a deleted job`() async throws {
        try await shop.makeJob("a")
        let run = try await shop.claim(try await operations.runs.start("a", as: .editor))
        try await acme.deleteWork()
        #expect(await refusal()?.detail == "Tenant acme still has runs in progress.")
        try await shop.finish(run, as: .succeeded)
        try await operations.tenants.removeTenant(as: acme.admin)
        #expect(await refusal()?.kind == .notFound)
    }

    @Test(arguments: ObjectKind.allCases.filter { $0.owner != .cluster })
    func `notices what somebody adds meanwhile`(kind: ObjectKind) async throws {
        try await operations.tenants.update([:], as: acme.admin)
        // The addition happens after the removal has read what the tenant has. A supporting object
        // is removed with the tenant, and any other kind blocks the removal.
        shop.clock.interrupt { [acme] in try? await acme.add(kind) }
        let isRemoved = (try? await operations.tenants.removeTenant(as: acme.admin)) != nil
        #expect(isRemoved == (kind.owner == .tenantSupporting))
        #expect(try await shop.objects().map(\.key.kind) == (isRemoved ? [] : [kind]))
        #expect(try await operations.tenants.list().contains("acme") == !isRemoved)
    }

    @Test func `notices a user who is added meanwhile`() async throws {
        try await operations.tenants.update([:], as: acme.admin)
        shop.clock.interrupt { [operations, acme] in
            _ = try? await operations.users.add(.init(checking: ["name": "ada"]), as: acme.admin)
        }
        #expect(await refusal()?.detail == "Tenant acme still has users.")
    }

    @Test func `makes an addition that was checked before it fail with a conflict`() async throws {
        try await acme.add(ObjectKind.channel)
        let writes = try await operations.editor.tenancy.admit(to: ["acme"])
        try await operations.tenants.removeTenant(as: acme.admin)
        await #expect(throws: Problem.concurrentChange) {
            try await asReported { try await Ledger(shop.store).post(writes) }
        }
    }

    @Test(arguments: ["upkeep", "the same request", "the next tenant"])
    func `that a master has left half done is finished by`(finisher: String) async throws {
        try await acme.addEverything()
        try await acme.deleteWork()
        try await operations.tenants.beginRemovingTenant(as: acme.admin)
        #expect(try await shop.objects() == [])
        #expect(try await operations.tenants.list() == ["default"])
        #expect(try await !shop.entries().isEmpty)
        var expected: [String] = []
        switch finisher {
        case "upkeep": try await operations.editor.tenancy.finishRemovals()
        case "the same request": try await operations.tenants.removeTenant(as: acme.admin)
        default:
            try await acme.add(ObjectKind.template)
            // Only the entry that marks the new tenant's addition is left.
            expected = [LedgerKind.addition.key("acme")]
        }
        #expect(try await shop.entries().keys.sorted() == expected)
    }

    @Test func `by a master that is slow takes nothing from the next tenant`() async throws {
        try await acme.add(ObjectKind.pool)
        try await operations.tenants.beginRemovingTenant(as: acme.admin)
        let begun = try #require(await Ledger(shop.store).value(LedgerKind.removal.key("acme")))
        try await acme.addEverything()
        let entries = try await shop.entries()
        // The slow master resumes the old removal after a new tenant has taken the name.
        try await TenantSweep(tenancy: operations.editor.tenancy, tenant: "acme", begun: begun)
            .run()
        #expect(try await shop.entries() == entries)
    }

    /// The notifier caches incidents and would write them back, so a new `turn` in its record makes
    /// it read the store afresh.
    @Test(arguments: [false, true])
    func `restarts the notifier's turn only if it had an incident`(hasIncident: Bool) async throws {
        try await Ledger(shop.store).post(
            LedgerWrite.replace(
                MessageKeys.notifier,
                nil,
                by: ["commit": 7, "node": "n1", "turn": "a"]
            )
        )
        try await acme.add(ObjectKind.channel)
        if hasIncident { try await acme.add(entry: .incident) }
        try await operations.tenants.removeTenant(as: acme.admin)
        let present = try #require(await Ledger(shop.store).value(MessageKeys.notifier))
        #expect((present["turn"] != "a") == hasIncident)
        #expect(present["commit"] == 7 && present["node"] == "n1")
    }

    @Test func `hides its runs, deleted jobs and audit log from the next of its name`() async throws
    {
        let newcomer = Caller(name: "new", tenant: "acme", role: .admin)
        var filter = RunFilter()
        filter.tenant = "acme"
        try await shop.makeJob("old")
        let old = try await acme.run("old")
        try await acme.deleteWork()
        #expect(try await operations.editor.tenancy.runs(filter).map(\.id) == [old])
        try await operations.tenants.removeTenant(as: acme.admin)

        try await shop.makeJob("new")
        let new = try await acme.run("new")
        try await acme.deleteWork()
        #expect(try await operations.editor.tenancy.runs(filter).map(\.id) == [new])
        await #expect(throws: Problem.noSuchRun(old)) {
            try await operations.runs.run(old, of: newcomer)
        }
        await #expect(throws: Problem.self) {
            try await operations.jobs.versions(of: "old", as: newcomer)
        }
        // The two versions are the job's creation and its deletion.
        #expect(try await operations.jobs.versions(of: "new", as: newcomer).items.count == 2)
        // Only an admin of the cluster still sees the entries of the former tenant.
        for (caller, subjects) in [(newcomer, ["new"]), (acme.admin, ["acme", "new", "old"])] {
            let page = try await operations.auditLog.list(AuditFilter(), as: caller)
            #expect(Set(page.items.map(\.entry.subject)).sorted() == subjects)
        }
    }

    @Test func `reaches what an older release has left of it`() async throws {
        try await acme.add(ObjectKind.channel)
        // Releases up to 0.2.0 did not record additions, so only the channel shows the tenant.
        try await shop.store.post([.remove(LedgerKind.addition.key("acme"))])
        #expect(try await operations.tenants.list() == ["acme", "default"])
        _ = try await operations.manifests.remove(
            .channel,
            "ops",
            expecting: .anything,
            as: acme.admin,
            .once
        )
        // Now a ledger entry is all that is left of the tenant.
        try await acme.add(entry: .workerDrain)
        try await operations.tenants.removeTenant(as: acme.admin)
        #expect(try await shop.entries() == [:])
    }

    @Test func `takes a ping's state that has outlived its job`() async throws {
        let job = try await shop.makeJob("beat", ["ping": [:]])
        try await acme.deleteWork()
        try await shop.store.post([.put(LedgerKind.ping.key(job.uid.text), Array("{}".utf8))])
        try await operations.tenants.removeTenant(as: acme.admin)
        #expect(try await shop.entries() == [:])
    }

    private func refusal() async -> Problem? {
        await #expect(throws: Problem.self) {
            try await operations.tenants.removeTenant(as: acme.admin)
        }
    }
}
