import LockLease
import Sealing
import Messages
import Testing
import Vocabulary

@testable import Operations

@Suite struct `A delivery to a webhook` {
    private static let now = Instant(unixSeconds: 1_800_000_000)
    private let body = #"{"id":"evt_1","ref":"refs/heads/main","commits":[{"a/b":7}]}"#
    private let spec = JobSpec(task: .shell(ShellTask(command: "true")))

    private func hook(_ scheme: HookSpec.Scheme) -> HookSpec {
        var hook = HookSpec()
        hook.scheme = scheme
        return hook
    }

    @Test func `that is unauthenticated causes at most ten store reads a second`() throws {
        let batcher = try ServiceFixture().operations.timerBatcher
        let admitted = (0..<1_000).filter {
            batcher.allowsRefresh(at: MonotonicInstant(sinceBoot: .milliseconds($0)))
        }
        #expect(admitted == Array(stride(from: 0, to: 1_000, by: 100)))
    }

    @Test func `is read with numbers of any size, and with halves of characters`() throws {
        // The id exceeds 64 bits, and the name is half of a UTF-16 surrogate pair.
        let text = #"{"id":12345678901234567890123,"name":"\ud83d"}"#
        #expect(
            try timer(hook(.stripe), spec, body: text)?.key == "12345678901234567890123"
        )
    }

    /// Valid headers for `body`, signed `age` seconds ago.
    ///
    /// Where the scheme allows several signatures, a wrong one precedes the right one.
    private func headers(
        _ scheme: HookSpec.Scheme,
        age: Int64 = 0
    ) -> [(name: String, value: String)] {
        func mac(_ text: String) -> [UInt8] {
            Hashing.hmacSHA256(Array(text.utf8), key: Array("key".utf8))
        }
        let time = Self.now.unixSeconds - age
        return switch scheme {
        case .github: [("X-Hub-Signature-256", "sha256=" + mac(body).hexadecimal)]
        case .stripe:
            [("Stripe-Signature", "t=\(time),v1=00,v1=" + mac("\(time).\(body)").hexadecimal)]
        case .standard:
            [
                ("webhook-id", "m1"), ("webhook-timestamp", "\(time)"),
                ("webhook-signature", "v1,AAAA v1," + Base64.text(mac("m1.\(time).\(body)"))),
            ]
        case .token: [("Authorization", "Bearer key")]
        }
    }

    /// The code with which a delivery is refused, or `nil`; the hook has two secrets to try.
    private func refusal(
        _ scheme: HookSpec.Scheme,
        _ headers: [(name: String, value: String)],
        _ body: String,
        secret: String = "key"
    ) -> String? {
        do {
            try HookDelivery(headers: headers, body: Array(body.utf8)).verify(
                by: hook(scheme),
                secrets: ["a new one", secret],
                at: Self.now
            )
            return nil
        } catch { return error.problem.reason.code }
    }

    /// The timer that a delivery would set, or `nil` if it is ignored; a refusal is thrown.
    private func timer(
        _ hook: HookSpec,
        _ spec: JobSpec,
        body: String? = nil,
        headers: [(name: String, value: String)] = [],
        hasOldMembers: Bool = false
    ) throws -> (key: String, data: TimerData)? {
        let delivery = HookDelivery(headers: headers, body: Array((body ?? self.body).utf8))
        switch delivery.evaluate(by: hook, of: spec, hasOldMembers: hasOldMembers) {
        case .accepted(let setting, let key): return (key.text, setting.data)
        case .ignored: return nil
        case .refused(let problem, _): throw problem
        }
    }

    @Test(arguments: HookSpec.Scheme.allCases)
    func `needs the secret`(_ scheme: HookSpec.Scheme) {
        #expect(refusal(scheme, headers(scheme), body) == nil)
        #expect(refusal(scheme, headers(scheme), body, secret: "other") == "hook-signature-wrong")
        #expect(refusal(scheme, [], body) == "hook-signature-wrong")
        #expect(refusal(scheme, [], body, secret: "") == "hook-signature-wrong")
        // Every scheme but the token signs the body.
        #expect((refusal(scheme, headers(scheme), body + " ") == nil) == (scheme == .token))
    }

    @Test(arguments: [HookSpec.Scheme.stripe, .standard])
    func `is refused if its timestamp is off by five minutes or more`(_ scheme: HookSpec.Scheme) {
        let codes = [299, 300, -299, -300].map { refusal(scheme, headers(scheme, age: $0), body) }
        #expect(codes == [nil, "hook-too-old", nil, "hook-too-old"])
    }

    @Test func `is named by what its scheme signs`() throws {
        #expect(try timer(hook(.stripe), spec)?.key == "evt_1")
        #expect(try timer(hook(.standard), spec, headers: headers(.standard))?.key == "m1")
        // GitHub signs only the body, so its delivery header must not affect the key.
        let first = try timer(hook(.github), spec, headers: [("X-GitHub-Delivery", "1")])
        #expect(
            try first?.key
                == timer(hook(.github), spec, headers: [("X-GitHub-Delivery", "2")])?.key
        )
        #expect(
            try first?.key != timer(hook(.github), spec, body: "{}")?.key
                && first?.data.payload == body
        )
        // Stripe's key is the `id` in the body, so a body without one is refused.
        #expect(throws: Problem.self) { try timer(hook(.stripe), spec, body: "{}") }
    }

    @Test func `gives parameters, and starts nothing unless it is wanted`() throws {
        var hook = hook(.github)
        var spec = spec
        spec.flow.parameters = ["n": JobParameter()]
        // Selectors are JSON pointers, in which `~1` stands for a slash.
        hook.parameters = ["n": try #require(HookSelector("/commits/0/a~1b"))]
        hook.only = [try #require(HookSelector("/ref")): ["refs/heads/main"]]
        #expect(try timer(hook, spec)?.data.parameters == ["n": "7"])
        #expect(try timer(hook, spec, body: #"{"ref":"other"}"#) == nil)
        // GitHub sends a ping when the webhook is created, which must not start the job.
        #expect(try timer(hook, spec, headers: [("X-GitHub-Event", "ping")]) == nil)
        // The first body is not valid JSON, and the second lacks the parameter's value.
        #expect(throws: Problem.self) { try timer(hook, spec, body: "payload=%7B") }
        #expect(throws: Problem.self) {
            try timer(hook, spec, body: #"{"ref":"refs/heads/main"}"#)
        }
    }

    @Test func `keeps the numbers within a parameter that is an object`() throws {
        var hook = hook(.github)
        var spec = spec
        spec.flow.parameters = ["all": JobParameter()]
        hook.parameters = ["all": try #require(HookSelector("/commits/0"))]
        #expect(try timer(hook, spec)?.data.parameters == ["all": #"{"a/b":7}"#])
    }

    /// The limit is 1 MiB, or 64 KiB for a body that is passed on while release 0.3.0 has members.
    @Test(arguments: [(true, true, 1 << 16), (true, false, 1 << 20), (false, true, 1 << 20)])
    func `has a limit on its body`(passesBody: Bool, hasOldMembers: Bool, limit: Int) throws {
        let hook = modified(hook(.github)) { $0.passesBody = passesBody }
        let largest = String(repeating: "x", count: limit)
        let data = try timer(hook, spec, body: largest, hasOldMembers: hasOldMembers)?.data
        #expect(data?.byteCount == (passesBody ? limit : 0))
        let problem = #expect(throws: Problem.self) {
            try timer(hook, spec, body: largest + "x", hasOldMembers: hasOldMembers)
        }
        #expect(problem?.kind == .tooLarge && problem?.reason.code == "hook-body-too-large")
    }

    /// Two deliveries have the same `body` and the idempotency keys `ids`, where "" is none.
    ///
    /// Without a key, equal bodies are duplicates unless they are empty or the choice is `.keep`.
    @Test(
        arguments: [
            (nil, "", ["", ""], 2), (nil, "x", ["", ""], 1), (nil, "x", ["a", "b"], 2),
            (nil, "", ["a", "a"], 1),
            (.drop, "x", ["", ""], 1), (.drop, "", ["", ""], 2), (.keep, "x", ["", ""], 2),
            (.keep, "x", ["a", "a"], 1),
        ] as [(HookSpec.Duplicates?, String, [String], Int)]
    )
    func `with a token is deduplicated by its idempotency key, or else by the duplicates setting`(
        choice: HookSpec.Duplicates?,
        body: String,
        ids: [String],
        starts: Int
    ) throws {
        let hook = modified(hook(.token)) { $0.duplicates = choice }
        let keys = try ids.map {
            try timer(hook, spec, body: body, headers: [("Idempotency-Key", $0)])?.key
        }
        #expect(Set(keys).count == starts)
        // Evaluating one delivery twice gives the same key, even without a body or a header.
        let one = HookDelivery(headers: [], body: Array(body.utf8))
        #expect(one.evaluate(by: hook, of: spec) == one.evaluate(by: hook, of: spec))
    }

    @Test func `may have the header names of Svix`() throws {
        let renamed = headers(.standard).map {
            (name: $0.name.replacing("webhook", with: "svix"), value: $0.value)
        }
        // The signature does not fit an empty body, and the refusal names Svix's header.
        #expect(throws: Problems.timers.hookSignatureWrong("svix-signature")) {
            try HookDelivery(headers: renamed, body: []).verify(
                by: hook(.standard),
                secrets: ["key"],
                at: Self.now
            )
        }
        #expect(refusal(.standard, renamed, body) == nil)
        #expect(try timer(hook(.standard), spec, headers: renamed)?.key == "m1")
    }

    @Test(arguments: [
        // Each pattern is matched against all of `refs/heads/main`; `*` stands for any text.
        ("*", true), ("refs/*", true), ("*/main", true), ("r*/h**/*n", true),
        ("refs/heads/main", true),
        ("refs", false), ("refs/tags/*", false), ("*main*main", false),
        ("refs/heads/m*main", false),
    ])
    func `is filtered by a pattern`(pattern: String, isAccepted: Bool) throws {
        var hook = hook(.github)
        hook.onlyMatching = [try #require(HookSelector("/ref")): ["other", pattern]]
        #expect(try (timer(hook, spec) != nil) == isAccepted)
        // Under `only`, the same values are compared literally.
        (hook.only, hook.onlyMatching) = (hook.onlyMatching, [:])
        #expect(try (timer(hook, spec) != nil) == (pattern == "refs/heads/main"))
    }

    @Test(arguments: [
        (JobParameter.Kind.text, "a\nb", false), (.multiline, "a\r\n\tb", true),
        (.multiline, "a\u{1B}[2J", false), (.multiline, "a\0", false),
    ])
    func `gives several lines where they are declared`(
        kind: JobParameter.Kind,
        text: String,
        isValid: Bool
    ) {
        #expect((modified(JobParameter()) { $0.kind = kind }.advice(on: text) == nil) == isValid)
    }
}
