import API
import Fields
import LockLease
import Manifests
import StoreFixtures
import Synchronization
import Testing
import Vocabulary

@testable import Operations

@Suite struct `A job's webhook` {
    private let shop: Workshop
    private let job: ObjectRecord
    private var operations: Operations { shop.operations }

    init() async throws {
        shop = try Workshop()
        let secret: Value = ["kind": "secret", "name": "word", "spec": ["value": "the right one"]]
        let admin = Caller(name: "li", tenant: "acme", role: .admin)
        _ = try await shop.operations.manifests.apply([secret], as: admin)
        try await Self.apply(["key": "/wrong"], in: shop)
        job = try await shop.operations.editor.job("a", tenant: "acme").record
    }

    private static func spec(_ fields: [String: Value]) -> Value {
        ["shell": "true", "hook": (["verify": "token", "secret": "word"] as Value).with(fields)]
    }

    private static func apply(_ fields: [String: Value], in shop: Workshop) async throws {
        let manifest: Value = ["name": "a", "spec": spec(fields)]
        _ = try await shop.operations.manifests.apply([manifest], as: .editor)
    }

    /// Returns the result or the code of the refusal, and the timer's key.
    private func send(
        _ body: some Sequence<UInt8>,
        token: String = "the right one"
    ) async -> (result: String, key: String) {
        let headers = [
            ("Authorization", "Bearer \(token)"), ("X-AuthToken", "k"), ("X-Event", "e"),
        ]
        do throws(Problem) {
            let view = try await operations.timers.deliver(
                HookDelivery(headers: headers, body: Array(body)),
                to: job.key
            )
            return (view.result.text, view.key ?? "")
        } catch { return (error.reason.code, error.extra["timer"]?.string ?? "") }
    }

    private func change(
        _ operation: TimerItem.Operation,
        _ key: String,
        stamp: UInt64? = nil
    ) async throws -> TimerResponse.Result {
        try await operations.timers.changeTimers(
            of: "a",
            [TimerItem(operation, key)],
            as: .editor,
            stamp: stamp
        )[0].result
    }

    private func states() async throws -> [TimerState: Int] {
        try await operations.editor.timerSummary().jobs[job.uid]?.counts ?? [:]
    }

    @Test(arguments: [false, true])
    func `starts a refused delivery once after a correction`(isResentFirst: Bool) async throws {
        let body = #"{"id":"e1"}"#.utf8
        let (code, key) = await send(body)
        #expect(code == "hook-value-missing")
        #expect(try await change(.retry, key) == .refused)
        #expect(try await states() == [.failed: 1])
        try await Self.apply(["key": "/id"], in: shop)
        if isResentFirst { #expect(await send(body) == ("accepted", "e1")) }
        #expect(try await change(.retry, key, stamp: 7) == (isResentFirst ? .kept : .retried))
        #expect(try await change(.retry, key, stamp: 7) == .retried)
        #expect(try await change(.rerun, key) == .refused)
        #expect(await send(body) == ("repeated", "e1"))
        #expect(try await states() == [.waiting: 1, .cancelled: 1])
        let started = try await operations.timers.timer("e1", of: "a", as: .editor)
        #expect(started.plan.data.payload == String(body))
        try await operations.rejections.saveRefusals()
        #expect(try await operations.rejections.listedRefusals().isEmpty)
    }

    @Test(arguments: [false, true])
    func `keeps a binary body without credentials, also when cancelled`(isResent: Bool) async throws
    {
        try await Self.apply([:], in: shop)
        let key = await send([0xFF, 0]).key
        let timer = try await operations.timers.timer(key, of: "a", as: .editor)
        #expect(
            timer.refusal?.headers == ["x-event": "e"] && timer.refusal?.binaryBody == [0xFF, 0]
        )
        #expect(timer.failure?.label == "refused: The body is not valid UTF-8 text.")
        #expect(try TimerRecord(timer.id, timer.bytes) == timer)
        #expect(try await change(.cancel, key) == .cancelled)
        #expect(try await change(.rerun, key) == .refused)
        try await Self.apply(["payload": false], in: shop)
        if isResent { #expect(await send([0xFF, 0]) == ("repeated", key)) }
        let repeated = try await operations.deliveries.log(of: job.uid).entries[.repeated]
        #expect(repeated?.first?.reason?.code == (isResent ? "delivery-cancelled" : nil))
        #expect(try await change(.rerun, key) == .retried)
        #expect(try await states() == [.waiting: 1])
    }

    @Test func `only reports a refusal, and takes no new field, beside an old member`() async throws
    {
        shop.fleet.outdated.withLock { $0 = [NodeName("n2")] }
        #expect(await send("{}".utf8) == ("hook-value-missing", ""))
        #expect(try await states().isEmpty)
        try await operations.rejections.saveRefusals()
        #expect(try await operations.rejections.listedRefusals().count == 1)
        await #expect(throws: Problem.self) {
            try await Self.apply(["duplicates": "keep"], in: shop)
        }
    }

    @Test func `has a bounded log, which is removed with the job`() async throws {
        for number in 0..<60 { _ = await send(#"{"wrong":\#(number)}"#.utf8) }
        for _ in 0..<60 { _ = await send([], token: "a guess") }
        #expect(try await operations.deliveries.log(of: job.uid).counts == [.accepted: 60])
        try await operations.deliveries.flushAll()
        try await operations.deliveries.prune()
        let log = try await operations.deliveries.log(of: job.uid)
        #expect(log.counts == [.accepted: 60, .unverified: 60])
        #expect(log.entries.mapValues(\.count) == [.accepted: 50, .unverified: 1])
        _ = try await operations.jobs.remove("a", expecting: .anything, as: .editor)
        try await operations.deliveries.prune()
        #expect(try await shop.store.ledger(under: "local/deliver").isEmpty)
    }

    @Test func `counts once although the store's answer was lost`() async throws {
        let log = modified(DeliveryLog()) { $0.add(DeliveryLog.Entry(at: .epoch), as: .ignored) }
        let batch = DeliveryRecorder.Batch(log: log, part: 0)
        let other = DeliveryRecorder(operations.editor)
        for _ in 0..<40 {
            _ = try await operations.deliveries.save(batch, of: job.uid)
            _ = try await other.save(DeliveryRecorder.Batch(log: log, part: 0), of: job.uid)
        }
        #expect(try await other.log(of: job.uid).counts == [.ignored: 41])
    }

    @Test(
        arguments: [
            ([:], "hook-drops-equal-bodies"), (["duplicates": "drop"], nil),
            (["verify": "github", "only": ["X-GitHub-Event": "Push"]], "hook-event-impossible"),
            (["key": "X-Gitlab-Event-UUID"], "hook-key-not-unique"),
            (["verify": "github", "only": ["/ref": "refs/tags/*"]], "hook-value-not-pattern"),
            (["verify": "github", "only": ["ref": "refs/heads/main"]], "hook-part-not-pointer"),
            (["verify": "github", "only": ["/ref": "main"]], "hook-ref-incomplete"),
            (["verify": "github", "only": ["/ref": "main", "X-GitHub-Event": "create"]], nil),
            (
                ["verify": "github", "only_matching": ["/ref": "refs/tags/.*"]],
                "hook-pattern-not-regex"
            ),
            (["verify": "stripe", "only_matching": ["/type": ["invoice.*", "a"]]], nil),
            (["verify": "stripe", "only": ["/data.id": 1]], "hook-part-not-pointer"),
            (
                ["verify": "stripe", "only": ["/a": "x"], "only_matching": ["/a": "y*"]],
                "hook-conditions-conflict"
            ),
        ] as [([String: Value], String?)]
    )
    func `is warned of`(fields: [String: Value], code: String?) throws {
        #expect(
            try JobSpec(checking: Self.spec(fields)).warnings.map(\.code)
                == [code].compactMap(\.self)
        )
    }
}
