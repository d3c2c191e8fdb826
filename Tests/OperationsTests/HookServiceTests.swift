import API
import Fields
import LockLease
import Manifests
import Messages
import Sealing
import StoreFixtures
import Synchronization
import Testing
import Vocabulary

@testable import Operations

@Suite struct `A job's webhook` {
    private let shop: ServiceFixture
    private let job: ObjectRecord
    private var operations: Operations { shop.operations }

    init() async throws {
        shop = try ServiceFixture()
        let secret: Value = ["kind": "secret", "name": "word", "spec": ["value": "the right one"]]
        let admin = Caller(name: "li", tenant: "acme", role: .admin)
        _ = try await shop.operations.manifests.apply([secret], as: admin)
        // Until a test applies other fields, a body without the member `wrong` is refused.
        try await Self.apply(["key": "/wrong"], in: shop)
        job = try await shop.operations.editor.job("a", tenant: "acme").record
    }

    private static func spec(_ fields: [String: Value]) -> Value {
        ["shell": "true", "hook": (["verify": "token", "secret": "word"] as Value).with(fields)]
    }

    private static func apply(
        _ fields: [String: Value],
        with others: [String: Value] = [:],
        in shop: ServiceFixture
    ) async throws {
        let manifest: Value = ["name": "a", "spec": spec(fields).with(others)]
        _ = try await shop.operations.manifests.apply([manifest], as: .editor)
    }

    /// Returns the result or the code of the refusal, and the timer's key.
    private func send(
        _ body: some Sequence<UInt8>,
        token: String = "the right one",
        id: String? = nil
    ) async -> (result: String, key: String) {
        var headers = [
            ("Authorization", "Bearer \(token)"), ("X-AuthToken", "k"), ("X-Event", "e"),
        ]
        if let id { headers.append(("Idempotency-Key", id)) }
        do {
            let view = try await operations.timers.deliver(
                HookDelivery(headers: headers, body: Array(body)),
                to: job.key
            )
            return (view.result.text, view.key ?? "")
        } catch { return (error.problem.reason.code, error.problem.extra["timer"]?.string ?? "") }
    }

    private func change(
        _ operation: TimerItem.Operation,
        _ key: String,
        requestToken: UInt64? = nil
    ) async throws -> TimerResponse.Result {
        try await operations.timers.changeTimers(
            of: "a",
            [TimerItem(operation, key)],
            as: .editor,
            requestToken: requestToken
        )[0].result
    }

    /// The number of the job's timers in each state.
    private func states() async throws -> [TimerState: Int] {
        try await operations.editor.timerSummary().jobs[job.uid]?.counts ?? [:]
    }

    @Test(arguments: [false, true])
    func `starts a refused delivery once after a correction`(isResentFirst: Bool) async throws {
        let body = #"{"id":"e1"}"#.utf8
        let (code, key) = await send(body)
        #expect(code == "hook-value-missing")
        #expect(try await change(.retry, key) == .refused)
        // An authentic request that is refused is kept as a failed timer.
        #expect(try await states() == [.failed: 1])
        try await Self.apply(["key": "/id"], in: shop)
        if isResentFirst { #expect(await send(body) == ("accepted", "e1")) }
        #expect(
            try await change(.retry, key, requestToken: 7) == (isResentFirst ? .kept : .retried)
        )
        // The same token marks this as a repetition of the retry above.
        #expect(try await change(.retry, key, requestToken: 7) == .retried)
        #expect(try await change(.rerun, key) == .refused)
        #expect(await send(body) == ("repeated", "e1"))
        // The timer `e1` waits, and the one that kept the refused request is cancelled.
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

    @Test(arguments: [false, true], ["", "body"])
    func `recognizes a call after an old member has left or joined`(
        leaves: Bool,
        body: String
    ) async throws {
        try await Self.apply([:], in: shop)
        // With an old member, the key is the body's hash; without one, it is the `Idempotency-Key`.
        // The old member `n2` is either present and then removed, or joins after the first call.
        shop.fleet.outdated.withLock { $0 = leaves ? [NodeName("n2")] : [] }
        let first = await send(body.utf8, id: "one")
        shop.fleet.outdated.withLock { $0 = [NodeName("n2")] }
        shop.fleet.removed.withLock { $0 = leaves ? [NodeName("n2")] : [] }
        #expect(await send(body.utf8, id: "one") == ("repeated", first.key))
        #expect(await send(body.utf8, id: "two").result == "accepted")
        #expect(try await states() == [.waiting: 2])
    }

    @Test(arguments: ["keep", "drop"])
    func `recognizes a call from before duplicates was set`(choice: String) async throws {
        try await Self.apply([:], in: shop)
        shop.fleet.outdated.withLock { $0 = [NodeName("n2")] }
        let first = await send("body".utf8, id: "one")
        shop.fleet.outdated.withLock { $0 = [] }
        try await Self.apply(["duplicates": .string(choice)], in: shop)
        #expect(await send("body".utf8, id: "one") == ("repeated", first.key))
        #expect(await send("body".utf8, id: "two").result == "accepted")
    }

    @Test(arguments: ["", "body"])
    func `keeps calls that may repeat one of an old release`(body: String) async throws {
        try await Self.apply([:], in: shop)
        // Release 0.3.0 keyed a delivery by its body's hash, and stored no `Idempotency-Key`.
        let old = TimerChange(
            .set(TimerSetting(.after(.zero), requestToken: 0)),
            TimerKey(Hashing.sha256(Array(body.utf8)).hexadecimal)
        )
        let record = try await operations.editor.job("a", tenant: "acme").record
        _ = try await operations.timerBatcher.send([old], of: record, posting: [])
        for result in ["accepted", "repeated"] {
            for id in ["new", "old"] { #expect(await send(body.utf8, id: id) == (result, id)) }
        }
        // Either call may repeat that delivery, so both are kept as failed timers.
        #expect(try await states() == [.waiting: 1, .failed: 2])
        let kept = try await operations.timers.timer("new", of: "a", as: .editor)
        #expect(kept.mayHaveCompleted && kept.failure?.matches("before the upgrade") == true)
        let entries = try await operations.deliveries.log(of: job.uid).entries[.accepted]
        #expect(entries?.first?.reason?.code == "delivery-may-repeat")
        #expect(try await change(.retry, "new") == .retried)
        #expect(try await change(.cancel, "old") == .cancelled)
        for id in ["new", "old"] { #expect(await send(body.utf8, id: id) == ("repeated", id)) }
        #expect(await send("another".utf8, id: "third").result == "accepted")
        // The old release's timer, `new` and `third` are waiting.
        #expect(try await states() == [.waiting: 3, .cancelled: 1])
    }

    @Test(arguments: [1, 4, 5])
    func `repeats a commit whose response was lost`(losses: Int) async throws {
        try await Self.apply(["duplicates": "keep"], in: shop)
        await shop.store.loseTimerResponses(losses)
        // The commit is repeated after up to four lost responses.
        let isConfirmed = losses < 5
        #expect(await (send([]).result == "accepted") == isConfirmed)
        #expect(try await states() == [.waiting: 1])
        try await operations.rejections.saveRefusals()
        let codes = try await operations.rejections.listedRefusals().map(\.reason.code)
        #expect(codes == (isConfirmed ? [] : ["delivery-unconfirmed"]))
    }

    @Test(arguments: [[], [NodeName("n2")]])
    func `quotes a wrong parameter only to the sender`(outdated: [NodeName]) async throws {
        try await Self.apply(
            ["parameters": ["n": "/n"]],
            with: ["parameters": ["n": ["type": "integer"]]],
            in: shop
        )
        shop.fleet.outdated.withLock { $0 = outdated }
        #expect(await send(#"{"n":"private"}"#.utf8).result == "wrong-value")
        let entries = try await operations.deliveries.log(of: job.uid).entries[.refused]
        #expect(entries?.first?.reason?.code == "hook-parameter-invalid")
    }

    @Test func `has an edit checked against the timers behind large ones`() async throws {
        try await Self.apply([:], with: ["parameters": ["n": ["default": "1"]]], in: shop)
        let body = [UInt8](repeating: UInt8(ascii: "x"), count: 1 << 20)
        // These bodies fill more than one page of timers, so `last` is on a later page.
        for number in 0..<14 { #expect(await send(body, id: "\(number)").result == "accepted") }
        var item = TimerItem(.set, "last")
        item.request.delay = .seconds(60)
        item.request.parameters = ["n": "text"]
        _ = try await operations.timers.changeTimers(of: "a", [item], as: .editor)
        let parameters: Value = ["n": ["type": "integer", "default": "1"]]
        let problem = await #expect(throws: Problem.self) {
            try await Self.apply([:], with: ["parameters": parameters], in: shop)
        }
        #expect(problem?.reason.code == "timer-would-fail")
    }

    /// `pieces` is the body's size in MiB; the limit is 1 MiB, so one piece is not oversized.
    @Test(arguments: [("the right one", 2, 1), ("a guess", 2, 0), ("the right one", 1, 0)])
    func `reports an oversized body only if it is authentic, while others are arriving`(
        secret: String,
        pieces: Int,
        reports: Int
    ) async throws {
        try await Self.apply(["verify": "github"], in: shop)
        let body = [UInt8](repeating: UInt8(ascii: "x"), count: pieces << 20)
        let signature = "sha256=" + Hashing.hmacSHA256(body, key: Array(secret.utf8)).hexadecimal
        let head = HookDelivery(headers: [("X-Hub-Signature-256", signature)], body: [])
        // These 20 requests begin and never end; they must not keep the next from being verified.
        var slow: [TimerService.OversizedDelivery?] = []
        for _ in 0..<20 {
            slow.append(try await operations.timers.beginOversized(head, to: job.key))
        }
        defer { withExtendedLifetime(slow) {} }
        var delivery = try #require(try await operations.timers.beginOversized(head, to: job.key))
        for piece in body.slices(ofAtMost: 1 << 20) { delivery.read(Array(piece)) }
        await operations.timers.record(delivery)
        try await operations.rejections.saveRefusals()
        #expect(try await operations.rejections.listedRefusals().count == reports)
    }

    @Test func `hashes an oversized body only if its headers are valid`() async throws {
        try await Self.apply(["verify": "stripe"], in: shop)
        let code = String(repeating: "a", count: 64)
        let now = operations.editor.clock.now.unixSeconds
        let valid = "t=\(now),v1=\(code)"
        // The invalid ones are missing, too short, and 15 minutes old.
        let signatures = ["", "t=\(now),v1=a", "t=\(now - 900),v1=\(code)", valid]
        for signature in signatures {
            let head = HookDelivery(headers: [("Stripe-Signature", signature)], body: [])
            let begun = try #require(try await operations.timers.beginOversized(head, to: job.key))
            let isHashed = begun.verifier != nil
            #expect(isHashed == (signature == valid))
            await operations.timers.record(begun)
        }
        try await operations.deliveries.flushAll()
        // The last header is only well formed: its code is no real signature.
        #expect(try await operations.deliveries.log(of: job.uid).counts == [.unverified: 4])
    }

    @Test func `logs an oversized request although its secret cannot be read`() async throws {
        let problem = Problems.timers.hookSecretMissing()
        let head = HookDelivery(headers: [], body: [])
        let begun = try await operations.timers.beginOversized(head, to: job.key) {
            _ in throw problem
        }
        await operations.timers.record(try #require(begun))
        try await operations.deliveries.flushAll()
        let entries = try await operations.deliveries.log(of: job.uid).entries[.unverified]
        #expect(entries?.first?.reason?.code == problem.reason.code)
    }

    @Test func `has a bounded log, which is removed with the job`() async throws {
        for number in 0..<60 { _ = await send(#"{"wrong":\#(number)}"#.utf8) }
        for _ in 0..<60 { _ = await send([], token: "a guess") }
        // Unverified requests are not saved until the next flush.
        #expect(try await operations.deliveries.log(of: job.uid).counts == [.accepted: 60])
        try await operations.deliveries.flushAll()
        try await operations.deliveries.prune()
        let log = try await operations.deliveries.log(of: job.uid)
        #expect(log.counts == [.accepted: 60, .unverified: 60])
        // The log keeps 50 entries of each result, and equal requests in a row share one.
        #expect(log.entries.mapValues(\.count) == [.accepted: 50, .unverified: 1])
        _ = try await operations.jobs.remove("a", expecting: .anything, as: .editor)
        try await operations.deliveries.prune()
        #expect(try await shop.store.ledger(under: "local/deliver").isEmpty)
    }

    @Test func `counts once although the store's answer was lost`() async throws {
        let log = modified(HookLog()) { $0.add(HookLog.Entry(at: .epoch), as: .ignored) }
        // One writer sends this same batch 40 times, while another sends 40 new batches.
        let batch = HookRecorder.Batch(counts: log, writer: CountWriter())
        let writer = CountWriter()
        let other = HookRecorder(operations.editor)
        for _ in 0..<40 {
            _ = try await operations.deliveries.save(batch, of: job.uid, in: 0)
            _ = try await other.save(
                HookRecorder.Batch(counts: log, writer: writer),
                of: job.uid,
                in: 0
            )
        }
        // The repeated batch counts once, and each of the 40 new batches counts once.
        #expect(try await other.log(of: job.uid).counts == [.ignored: 41])
    }

    @Test(
        arguments: [
            ([:], "hook-drops-equal-bodies"), (["duplicates": "drop"], nil),
            (["verify": "github", "only": ["X-GitHub-Event": "Push"]], "hook-event-impossible"),
            (["key": "X-Gitlab-Event-UUID"], "hook-key-not-unique"),
            (["verify": "github", "only": ["/ref": "refs/tags/*"]], "hook-value-not-pattern"),
            (["verify": "github", "only": ["ref": "refs/heads/main"]], "hook-part-not-pointer"),
            // A push always has a full ref, such as `refs/heads/main`; other events need not.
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
    func `gets warnings for likely mistakes`(fields: [String: Value], code: String?) throws {
        #expect(
            try JobSpec(checking: Self.spec(fields)).warnings.map(\.code)
                == [code].compactMap(\.self)
        )
    }
}
