import StoreFixtures
import API
import Fields
import LockLease
import Manifests
import Messages
import Synchronization
import Testing
import Vocabulary

@testable import Operations

private let admin = Caller(name: "root", tenant: "acme", role: .admin, clusterRole: .admin)
private let channel: Value = ["type": "sendmail", "to": "ada@example.com"]

extension ServiceFixture {
    fileprivate func apply(_ kind: ObjectKind, _ name: String, _ spec: Value) async throws {
        let manifest: Value = ["kind": .string(kind.rawValue), "name": .string(name), "spec": spec]
        _ = try await operations.manifests.apply([manifest], as: admin)
    }

    /// Adds one thing that `quota` counts; returns `false` for the quotas of runs and timers.
    fileprivate func add(_ name: String, under quota: Quota) async throws -> Bool {
        switch quota {
        case .running, .starts, .timers: return false
        case .jobs, .logBytes: try await apply(.job, name, ["shell": "true"])
        case .calendars: try await apply(.calendar, name, ["weekdays": ["mon"]])
        case .channels: try await apply(.channel, name, channel)
        case .templates: try await apply(.template, name, ["text": "hello"])
        case .policies: try await apply(.policy, name, ["when": "failed", "channel": "ops"])
        case .pools: try await apply(.pool, name, ["limit": 1])
        case .secrets: try await apply(.secret, name, ["value": "hunter2"])
        case .users:
            _ = try await operations.users.add(.init(checking: ["name": .string(name)]), as: admin)
        case .messages: try await send(key: name)
        case .tokens:
            let scope = TokenScope(name: name, tenant: "acme", role: .reader)
            _ = try await operations.tokens.create(scope, as: admin)
        }
        return true
    }

    fileprivate func send(key: String, to recipients: [String] = ["ada@example.com"]) async throws {
        let request = MessageRequest(channel: "ops", to: recipients, title: "", text: "hello")
        _ = try await operations.messages.send(request, key: key, as: admin)
    }
}

@Suite struct `The quotas of a tenant` {
    private let fixture: ServiceFixture
    private var operations: Operations { fixture.operations }

    init() async throws {
        fixture = try ServiceFixture()
        try await fixture.apply(.channel, "ops", channel)
    }

    @Test(arguments: Quota.allCases.filter { ![.running, .starts, .timers].contains($0) })
    func `hold for every kind`(quota: Quota) async throws {
        let before = try await operations.editor.use(of: quota, in: "acme")
        // This leaves room for one more; a job reserves 100 MiB for its logs by default.
        let limit = before + (quota == .logBytes ? 100 << 20 : 1)
        try await operations.tenants.update(["quotas": [quota.rawValue: .of(limit)]], as: admin)
        #expect(try await fixture.add("first", under: quota))
        let problem = await #expect(throws: Problem.self) {
            try await fixture.add("second", under: quota)
        }
        #expect(problem?.extra["quota"] == .string(quota.rawValue))
        #expect(try await operations.editor.use(of: quota, in: "acme") == limit)
        try await operations.tenants.update(["quotas": [quota.rawValue: .null]], as: admin)
        #expect(try await fixture.add("second", under: quota))
    }

    @Test func `apply to every kind in one apply, but allow updates over quota`() async throws {
        // So that the tenant is over its quota, and not only at it.
        try await fixture.apply(.channel, "spare", channel)
        try await operations.tenants.update(["quotas": ["channels": 1]], as: admin)
        try await fixture.apply(.channel, "ops", channel.with(["to": "bob@example.com"]))
        let manifests: [Value] = [
            ["kind": "calendar", "name": "days", "spec": ["weekdays": ["mon"]]],
            ["kind": "channel", "name": "more", "spec": channel],
        ]
        let problem = await #expect(throws: Problem.self) {
            try await operations.manifests.apply(manifests, as: admin)
        }
        #expect(problem?.extra["quota"] == "channels")
    }

    @Test func `count messages for an hour, each once, and all of a request or none`() async throws
    {
        try await operations.tenants.update(["quotas": ["messages": 2]], as: admin)
        // Three requests with one key are one message, so two more would exceed the quota.
        for _ in 1...3 { try await fixture.send(key: "same") }
        let two = ["ada@example.com", "bob@example.com"]
        await #expect(throws: Problem.self) { try await fixture.send(key: "two", to: two) }
        #expect(try await fixture.store.ledger(under: MessageKeys.inbox).count == 1)
        fixture.clock.advance(by: .seconds(3_600))
        try await fixture.send(key: "two", to: two)
    }

    @Test(arguments: [0, 10])
    func `count a mailing once that the store has interrupted`(stored: Int) async throws {
        try await operations.tenants.update(["quotas": ["messages": 30]], as: admin)
        let now = fixture.clock.now
        let mailing = (0..<25).map { number in
            Message(
                key: ["\(number)"],
                tenant: "acme",
                to: MessageAddress(channel: "ops", recipient: ""),
                MessageDocument(text: "hello"),
                at: now
            )
        }
        let log = MessageLog(fixture.store)
        // An interrupted first try has counted all 25 messages, but written only `stored` of them.
        try await log.admit(mailing)
        for message in mailing.prefix(stored) {
            try await fixture.store.post(MessageKeys.writes(adding: message, keep: nil))
        }
        try await log.post(mailing, keep: .seconds(60))
        #expect(try await log.messages(mailing.map(\.id)).count == 25)
        #expect(try await log.posted(by: "acme", at: now) == 25)
        #expect(try await fixture.store.ledger(under: MessageKeys.posted).count == 1)
    }

    @Test func `are stored so that release 0.2.0 reads the tenant`() async throws {
        try await operations.tenants.update(["quotas": ["jobs": 3, "pools": 4]], as: admin)
        let stored = try await Ledger(fixture.store).value("tenant/acme")
        // Release 0.2.0 knows the quota of jobs but not that of pools, so `quotas` omits pools.
        #expect(stored?["quotas"] == ["jobs": 3])
        #expect(try await operations.editor.tenant("acme").quotas == [.jobs: 3, .pools: 4])
    }

    @Test func `are refused while a member would not obey them`() async throws {
        try await operations.tenants.update(["quotas": ["pools": 4]], as: admin)
        fixture.fleet.outdated.withLock { $0 = [NodeName("m2")] }
        let problem = await #expect(throws: Problem.self) {
            try await operations.tenants.update(["quotas": ["channels": 1]], as: admin)
        }
        #expect(
            problem?.detail == "The Rota release running on m2 does not support the channels quota."
        )
        // m2 knows the quota of jobs, and the unchanged quota of pools is not checked again.
        try await operations.tenants.update(["quotas": ["jobs": 1]], as: admin)
    }

    @Test(arguments: TenantLimit.allCases)
    func `have fixed limits beside them`(limit: TenantLimit) async throws {
        try await operations.tenants.update(["quotas": ["jobs": 9]], as: admin)
        let now = fixture.clock.now
        // This value is valid for all five kinds. Copies of it leave room for exactly one more.
        let times = #""seen":"\#(now)","heard":"\#(now)""#
        let end = #""until":"2030-01-01T00:00:00Z""#
        let value = #"{"tenant":"acme",\#(times),\#(end),"plan":{"jobs":[],\#(end)}}"#
        let prefix =
            switch limit {
            case .silences: MessageKeys.silences
            case .windows: LedgerKind.window.key("acme ")
            case .drains: LedgerKind.workerDrain.key(in: "acme")
            case .executors: "local/executor/acme other "
            case .apps: LedgerKind.workerSets.key("acme ")
            }
        try await fixture.store.post(
            (1..<limit.count).map { .put(prefix + "\($0)", Array(value.utf8)) }
        )
        func add(_ name: String, as caller: Caller) async throws {
            switch limit {
            case .silences:
                _ = try await operations.messages.silence(
                    name,
                    for: .seconds(60),
                    reason: "",
                    as: caller
                )
            case .windows:
                _ = try await operations.jobs.add(name, ["shell": "true"], as: caller)
                var request = WindowRequest()
                request.jobs = [name]
                request.until = now.advanced(by: .seconds(60))
                _ = try await operations.windows.add(request, as: caller)
            case .drains: try await operations.apps.setDrained(true, host: name, as: caller)
            case .apps:
                _ = try await operations.apps.declare(
                    [],
                    of: name,
                    build: 0,
                    newestLiveBuild: 0,
                    as: caller
                )
            case .executors:
                try await operations.apps.registry.register(
                    "http://\(name)/",
                    token: "t",
                    of: "app",
                    as: caller
                )
            }
        }
        try await add("last", as: admin)
        let problem = await #expect(throws: Problem.self) { try await add("more", as: admin) }
        #expect(problem?.kind == .quota)
        // Another tenant has its own limit.
        try await add("more", as: .stranger)
    }

    @Test func `give a new app the place of one that is silent and has no jobs`() async throws {
        func declare(_ app: String, _ jobs: [Value] = []) async throws {
            _ = try await operations.apps.declare(
                jobs,
                of: app,
                build: 0,
                newestLiveBuild: 0,
                as: admin
            )
        }
        try await declare("busy", [["name": "report", "spec": ["schedule": "@daily"]]])
        try await declare("gone")
        fixture.clock.advance(by: .seconds(86_400))
        // With busy and gone, these apps reach the limit. Only gone can give up its place.
        let heard = Array(#"{"heard":"\#(fixture.clock.now)"}"#.utf8)
        try await fixture.store.post(
            (2..<TenantLimit.apps.count).map {
                .put(LedgerKind.workerSets.key("acme \($0)"), heard)
            }
        )
        try await declare("new")
        await #expect(throws: Problem.self) { try await declare("newer") }
        let kept = try await Ledger(fixture.store).values(
            under: LedgerKind.workerCode.key(in: "acme")
        )
        #expect(kept.map(\.name) == ["busy", "new"])
        try await declare("busy")
    }

    @Test func `forget the numbers of XXL-JOB's apps that are gone, at the limit`() async throws {
        let names = (0..<TenantLimit.apps.count).map { ("app\($0)", Int?.some($0 + 1)) }
        _ = try await operations.apps.registry.numbers(
            of: Dictionary(uniqueKeysWithValues: names),
            in: "acme"
        )
        let numbers = try await operations.apps.registry.numbers(
            of: ["app7": nil, "new": nil],
            in: "acme"
        )
        // A known app keeps its number, and the new one gets the next after the 1,000 used.
        #expect(numbers == ["app7": 8, "new": 1_001])
    }

    @Test func `bound the starts that wait for one job`() async throws {
        let job = try await fixture.makeJob("tick", ["shell": "true", "schedule": "* * * * *"])
        try await fixture.makeJob("other")
        func minutesAgo(_ number: Int) -> Instant {
            ServiceFixture.start.advanced(by: .seconds(-60 * number))
        }
        // This backfill leaves room for exactly one more start.
        let waiting = (2...WaitingStarts.limit).reversed().map(minutesAgo)
        for start in stride(from: 0, to: waiting.count, by: BackfillOrder.limit) {
            let part = Array(waiting.dropFirst(start).prefix(BackfillOrder.limit))
            let order = BackfillOrder(
                job: job.key,
                scheduledTimes: part,
                isRerun: false,
                isDryRun: false
            )
            _ = try await fixture.store.backfill(order, id: .random, author: "li")
        }
        _ = try await operations.runs.start("tick", as: admin)
        let byHand = await #expect(throws: Problem.self) {
            try await operations.runs.start("tick", as: admin)
        }
        #expect(byHand?.kind == .quota)
        let backfill = await #expect(throws: Problem.self) {
            try await operations.backfills.backfill(
                "tick",
                BackfillOptions(from: minutesAgo(2), to: minutesAgo(1)),
                as: admin
            )
        }
        #expect(
            backfill?.detail.hasPrefix(
                "10000 starts of tick are already waiting, and this would add 1;"
            )
                == true
        )
        // A repetition adds nothing, and other jobs have their own room.
        _ = try await operations.backfills.backfill(
            "tick",
            BackfillOptions(from: minutesAgo(3), to: minutesAgo(2)),
            as: admin
        )
        _ = try await operations.runs.start("other", as: admin)
        // Nor does a time that has run. Finishing one start frees a place, which is filled again.
        let first = try #require(await fixture.store.pendingStarts(of: job.uid).first)
        try await fixture.finish(fixture.claim(first), as: .succeeded)
        _ = try await operations.runs.start("tick", as: admin)
        let options = BackfillOptions(from: first.key.scheduledTime, to: first.key.scheduledTime)
        #expect(
            try await operations.backfills.backfill("tick", options, as: admin).items.map(\.verdict)
                == [
                    .hasRun
                ]
        )
    }

    @Test func `bound what is kept of another scheduler's document`() async throws {
        func adopt(bytes: Int) async throws {
            let original: Value = ["notes": .string(String(repeating: "x", count: bytes))]
            _ = try await operations.foreignJobs.putForeignJob(
                "j\(bytes)",
                ["shell": "true"],
                original: original,
                as: admin
            )
        }
        // The original document may be at most 64 KiB larger than the spec.
        try await adopt(bytes: 60_000)
        let problem = await #expect(throws: Problem.self) { try await adopt(bytes: 70_000) }
        #expect(problem?.kind == .tooLarge && problem?.detail.contains("notes") == true)
    }

    @Test func `report a stalled notifier to all, and its failures only per tenant`() async throws {
        /// The tenant of each incident that `tenant` sees; `nil` stands for the whole cluster.
        func concerned(_ tenant: String?) async throws -> [String?] {
            try await operations.messages.notifierIncidents(of: tenant).map(\.tenant)
        }
        #expect(try await concerned("acme") == [])
        fixture.clock.advance(by: .seconds(31))  // The notifier counts as stalled after 30 s.
        #expect(try await concerned("acme") == [nil])
        var record = NotifierRecord(nil)
        record.node = "n1"
        record.lastActive = fixture.clock.now
        record.record(failure: .relaying("something"), in: "other", at: fixture.clock.now)
        try await fixture.store.post([.put(MessageKeys.notifier, record.bytes(nonce: "1"))])
        #expect(try await concerned("acme") == [])
        #expect(try await concerned(nil) == ["other"])
        fixture.clock.advance(by: .seconds(3_600))
        // After an hour the failure is no longer shown, and the notifier is stalled again.
        #expect(try await concerned("other") == [nil])
        // A notifier of release 0.2.0 does not say when it has worked.
        try await fixture.store.post([.put(MessageKeys.notifier, Array(#"{"node":"n1"}"#.utf8))])
        #expect(try await concerned(nil) == [])
    }
}
