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

    @Test func `that has proved nothing has the store asked ten times a second at most`() throws {
        let desk = try Workshop().operations.timerBatcher
        let admitted = (0..<1_000).filter {
            desk.allowsRefresh(at: MonotonicInstant(sinceBoot: .milliseconds($0)))
        }
        #expect(admitted == Array(stride(from: 0, to: 1_000, by: 100)))
    }

    @Test func `is read with numbers of any size, and with halves of characters`() throws {
        let text = #"{"id":12345678901234567890123,"name":"\ud83d"}"#
        let delivery = HookDelivery(headers: [], body: Array(text.utf8))
        #expect(
            try delivery.change(by: hook(.stripe), of: spec)?.key.text == "12345678901234567890123"
        )
    }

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

    private func refusal(
        _ scheme: HookSpec.Scheme,
        _ headers: [(name: String, value: String)],
        _ body: String,
        secret: String = "key"
    ) -> String? {
        do throws(Problem) {
            try HookDelivery(headers: headers, body: Array(body.utf8)).verify(
                by: hook(scheme),
                secret: secret,
                at: Self.now
            )
            return nil
        } catch { return error.reason.code }
    }

    private func setting(
        _ hook: HookSpec,
        _ spec: JobSpec,
        body: String? = nil,
        headers: [(name: String, value: String)] = []
    ) throws(Problem) -> (key: String, data: TimerData)? {
        let delivery = HookDelivery(headers: headers, body: Array((body ?? self.body).utf8))
        guard let change = try delivery.change(by: hook, of: spec),
            case .set(let setting) = change.request
        else { return nil }
        return (change.key.text, setting.data)
    }

    @Test(arguments: HookSpec.Scheme.allCases)
    func `needs the secret`(_ scheme: HookSpec.Scheme) {
        #expect(refusal(scheme, headers(scheme), body) == nil)
        #expect(refusal(scheme, headers(scheme), body, secret: "other") == "hook-signature-wrong")
        #expect(refusal(scheme, [], body) == "hook-signature-wrong")
        #expect(refusal(scheme, [], body, secret: "") == "hook-signature-wrong")
        #expect((refusal(scheme, headers(scheme), body + " ") == nil) == (scheme == .token))
    }

    @Test(arguments: [HookSpec.Scheme.stripe, .standard])
    func `is refused from five minutes off`(_ scheme: HookSpec.Scheme) {
        let codes = [299, 300, -299, -300].map { refusal(scheme, headers(scheme, age: $0), body) }
        #expect(codes == [nil, "hook-too-old", nil, "hook-too-old"])
    }

    @Test func `is named by what its scheme signs`() throws {
        #expect(try setting(hook(.stripe), spec)?.key == "evt_1")
        #expect(try setting(hook(.standard), spec, headers: headers(.standard))?.key == "m1")
        let first = try setting(hook(.github), spec, headers: [("X-GitHub-Delivery", "1")])
        #expect(
            try first?.key
                == setting(hook(.github), spec, headers: [("X-GitHub-Delivery", "2")])?.key
        )
        #expect(
            try first?.key != setting(hook(.github), spec, body: "{}")?.key
                && first?.data.payload == body
        )
        #expect(throws: Problem.self) { try setting(hook(.stripe), spec, body: "{}") }
    }

    @Test func `gives parameters, and starts nothing unless it is wanted`() throws {
        var hook = hook(.github)
        var spec = spec
        spec.flow.parameters = ["n": JobParameter()]
        hook.parameters = ["n": try #require(HookSelector("/commits/0/a~1b"))]
        hook.only = [try #require(HookSelector("/ref")): "refs/heads/main"]
        #expect(try setting(hook, spec)?.data.parameters == ["n": "7"])
        #expect(try setting(hook, spec, body: #"{"ref":"other"}"#) == nil)
        #expect(try setting(hook, spec, headers: [("X-GitHub-Event", "ping")]) == nil)
        #expect(throws: Problem.self) { try setting(hook, spec, body: "payload=%7B") }
        #expect(throws: Problem.self) {
            try setting(hook, spec, body: #"{"ref":"refs/heads/main"}"#)
        }
    }

    @Test func `keeps the numbers within a parameter that is an object`() throws {
        var hook = hook(.github)
        var spec = spec
        spec.flow.parameters = ["all": JobParameter()]
        hook.parameters = ["all": try #require(HookSelector("/commits/0"))]
        #expect(try setting(hook, spec)?.data.parameters == ["all": #"{"a/b":7}"#])
    }

    @Test func `is refused if its body is too large for a payload, unless it is to be none`() throws
    {
        var hook = hook(.github)
        let large = String(repeating: "x", count: TimerData.byteLimit + 1)
        let problem = #expect(throws: Problem.self) { try setting(hook, spec, body: large) }
        #expect(problem?.kind == .tooLarge)
        hook.passesBody = false
        #expect(try setting(hook, spec, body: large)?.data == TimerData())
    }
}
