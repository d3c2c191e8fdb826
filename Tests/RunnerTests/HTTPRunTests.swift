// HTTP tasks by themselves: where redirects lead, what credentials become, work that goes on.

import RunnerFixtures
import Foundation
import HTTPClient
import HTTPService
import LockLease
import LogSink
import Platform
import Synchronization
import TestSupport
import Testing
import Vocabulary

@testable import Runner

@Suite struct HTTPRunnerTests {
    private func task(_ url: String, _ change: (inout HTTPTask) -> Void = { _ in }) -> HTTPTask {
        var task = HTTPTask(url: url)
        change(&task)
        return task
    }

    @Test func `templates are filled in, and escaped where they are part of a URL`() async throws {
        let url = "https://a.example/x/nightly?at=2027-01-15T08%3A00%3A00Z"
        let http = RoutedHTTP([url: (200, "")])
        let post = task("https://a.example/x/{{job}}?at={{instant}}") {
            $0.method = "POST"
            $0.headers = ["X-Key": "k {{secret.KEY}}"]
            $0.body = #"{"run": "{{run}}", "n": {{attempt}}, "f": {{fence}}, "s": "{{shard}}"}"#
            $0.credentials = .basic(user: "me", password: "{{secret.KEY}}")
        }
        let httpRun = HTTPRunFixture(post, http, secrets: ["KEY": "open{{job}}"])
        #expect(try await httpRun.ending() == .exit(.httpStatus(200)))
        // The fixture's order is attempt 2, with the fencing token 41.
        let call = try #require(http.calls.first)
        #expect(
            String(decoding: call.body, as: UTF8.self)
                == #"{"run": "\#(httpRun.order.grant.run)", "n": 2, "f": 41, "s": "1/1"}"#
        )
        // What a secret holds is no template.
        #expect(call.header("X-Key") == "k open{{job}}")
        // This is "me:open{{job}}" in Base64.
        #expect(call.header("Authorization") == "Basic bWU6b3Blbnt7am9ifX0=")
        let missing = HTTPRunFixture(post, http)
        #expect(
            try await missing.ending() == .failed("{{secret.KEY}} has no value on this node")
        )
    }

    @Test func `the same request goes to the first address that can be reached`() async throws {
        // Hosts a and b cannot be reached. Host c responds with an error, so d is not tried.
        let reached = "https://c.example:8443/x/nightly?a"
        let http = RoutedHTTP([reached: (503, ""), "https://d.example/x/nightly?a": (200, "")])
        let post = task("https://a.example/x/{{job}}?a") {
            $0.method = "POST"
            $0.credentials = .bearer(token: "t")
            $0.fallbacks = ["https://b.example/", "https://c.example:8443", "https://d.example"]
        }
        #expect(try await HTTPRunFixture(post, http).ending() == .exit(.httpStatus(503)))
        #expect(http.calls.dropFirst().map(\.url) == ["https://b.example/x/nightly?a", reached])
        #expect(http.calls.allSatisfy { $0.header("Authorization") == "Bearer t" })
        // Only a new connection proves that an unreachable host has not received the request.
        #expect(http.calls.allSatisfy { $0.needsNewConnection })
    }

    @Test func `a request that a dying server has read does not count as unsent`() async throws {
        let server = try SilentServer()
        server.answerOnceAndDie()
        let client = HTTPClient()
        let call = HTTPCall(method: "DELETE", url: "http://127.0.0.1:\(server.port)/")
        #expect(try await client.send(call).status == 204)
        // The server reads the first of these requests and dies, so the second cannot connect.
        for isUnsent in [false, true] {
            let error = await #expect(throws: HTTPClientError.self) { try await client.send(call) }
            #expect(error?.kind.isBeforeSending == isUnsent)
        }
    }

    @Test func `a dropped request without an address rule is sent only once more`() async throws {
        let server = try SilentServer()
        let dropped = Mutex(0)
        Thread.detachNewThread {
            server.answerTogetherThenHangUp(4) { dropped.withLock { $0 += 1 } }
        }
        let client = HTTPClient()
        let call = HTTPCall(method: "DELETE", url: "http://127.0.0.1:\(server.port)/")
        try await withThrowingDiscardingTaskGroup { group in
            // This leaves four idle connections, on each of which the request could be tried again.
            for _ in 0..<4 { group.addTask { _ = try await client.send(call) } }
        }
        await #expect(throws: HTTPClientError.self) { try await client.send(call) }
        #expect(dropped.withLock(\.self) == 2)
        server.stop()
    }

    @Test func `a redirected request is not sent to another address`() async throws {
        let http = RoutedHTTP(["https://a.example/1": (302, "/gone")])
        let get = task("https://a.example/1") { $0.fallbacks = ["https://b.example"] }
        _ = try await HTTPRunFixture(get, http).ending()
        #expect(http.calls.map(\.url) == ["https://a.example/1", "https://a.example/gone"])
    }

    @Test func `a redirect on the same server keeps everything`() async throws {
        let http = RoutedHTTP([
            "https://a.example/1": (302, "/2?x"), "https://a.example/2?x": (200, ""),
        ])
        let get = task("https://a.example/1") {
            $0.headers = ["X-Key": "s"]
            $0.credentials = .bearer(token: "t")
            $0.files.certificate = "/c.pem"
        }
        #expect(try await HTTPRunFixture(get, http).ending() == .exit(.httpStatus(200)))
        let call = try #require(http.calls.last)
        #expect(http.calls.count == 2)
        #expect(call.header("X-Key") == "s" && call.header("Authorization") == "Bearer t")
        #expect(call.identity.certificateText == "in /c.pem")
    }

    @Test(arguments: [
        "https://b.example/", "https://a.example:444/", "//b.example/", "https://sub.a.example/",
    ])
    func `a redirect to another server forwards no secret`(location: String) async throws {
        let target = location.hasPrefix("//") ? "https:" + location : location
        let http = RoutedHTTP(["https://a.example/1": (301, location), target: (200, "")])
        let get = task("https://a.example/1") {
            $0.headers = ["X-Key": "s", "Cookie": "c"]
            $0.credentials = .bearer(token: "t")
            $0.files.certificate = "/c.pem"
            $0.files.key = "/k.pem"
        }
        #expect(try await HTTPRunFixture(get, http).ending() == .exit(.httpStatus(200)))
        let call = try #require(http.calls.last)
        #expect(call.header("X-Key") == nil && call.header("Cookie") == nil)
        #expect(call.header("Authorization") == nil && call.header("Rota-Fence") == "41")
        #expect(call.identity == HTTPIdentity())
        // The rule on allowed addresses also applies to the redirected request.
        #expect(call.addresses != nil)
    }

    @Test func `an unsafe redirect is not followed, and the reason is given`() async throws {
        let http = RoutedHTTP([
            "https://a.example/down": (302, "http://a.example/"),
            "https://a.example/away": (307, "https://b.example/"),
            "https://a.example/round": (302, "/round"),
            "https://a.example/file": (302, "file:///etc/passwd"),
            "https://a.example/see": (303, "/seen"), "https://a.example/seen": (200, ""),
        ])
        for (path, words) in [
            ("down", "redirects from https to unencrypted http"),
            ("away", "redirects POST to another server"),
            ("round", "more than 3 redirects"), ("file", "HTTP 302 redirects to an invalid"),
        ] {
            let post = task("https://a.example/\(path)") {
                $0.method = "POST"
                $0.body = "b"
                $0.redirectLimit = 3
            }
            guard case .judged(_, let why?) = try await HTTPRunFixture(post, http).ending() else {
                Issue.record("\(path) was followed")
                continue
            }
            #expect(why.contains(words), "\(why)")
        }
        #expect(http.calls.allSatisfy { $0.url.hasPrefix("https://a.example/") })
        // A 303 on the same server is safe to follow, with a GET that has no body.
        let see = task("https://a.example/see") {
            $0.method = "POST"
            $0.body = "b"
            $0.redirectLimit = 3
        }
        #expect(try await HTTPRunFixture(see, http).ending() == .exit(.httpStatus(200)))
        #expect(http.calls.last?.method == "GET" && http.calls.last?.body.isEmpty == true)
        // Without a redirect setting, a request with side effects follows none.
        let plain = task("https://a.example/see") { $0.method = "POST" }
        #expect(try await HTTPRunFixture(plain, http).ending() == .exit(.httpStatus(303)))
    }

    @Test func `success can depend on the status and on what the body says`() async throws {
        let http = RoutedHTTP(["http://a/": (200, "")], body: #"{"status": "degraded"}"#)
        let ready = task("http://a/") { $0.expectedBody = #""status": "(ready|up)""# }
        guard
            case .judged(.httpStatus(200), let why?) = try await HTTPRunFixture(ready, http)
                .ending()
        else {
            Issue.record("a degraded service was taken for a ready one")
            return
        }
        #expect(why.contains("expect_body"))
        let either = task("http://a/") { $0.expectedBody = "ready|degraded" }
        let httpRun = HTTPRunFixture(either, http)
        #expect(try await httpRun.ending() == .exit(.httpStatus(200)))
        #expect(httpRun.notes.first?.hasPrefix("HTTP 200, 22 bytes, ") == true)
    }

    @Test func `only the variables that a task names are computed`() throws {
        // `{{json.instant}}` needs the variable `instant`.
        let post = task("https://a.example/{{job}}") {
            $0.headers = ["X-Fence": "{{fence}}"]
            $0.body = "{{json.instant}}"
            $0.credentials = .basic(user: "{{node}}", password: "{{secret.KEY}}")
            $0.signingSecret = "{{tenant}}"
        }
        let values = try TaskVariables.neededValues(for: .http(post), secrets: ["KEY": "k"])
        #expect(
            values.keys.sorted() == ["fence", "instant", "job", "node", "secret.KEY", "tenant"]
        )
    }
}

// MARK: Work that goes on

extension HTTPRunnerTests {
    private static let callbackAddress = CallbackAddress(
        url: "http://n1/callback/abc",
        token: "abc"
    )

    private func asynchronous() -> HTTPTask {
        task("https://a.example/start") {
            $0.method = "POST"
            $0.isAsynchronous = true
            $0.credentials = .bearer(token: "t")
        }
    }

    @Test func `after a 202 the run continues until its callback`() async throws {
        let http = RoutedHTTP(["https://a.example/start": (202, "/jobs/7")])
        for (outcome, why) in [
            (CallbackOutcome(succeeded: true), nil),
            (CallbackOutcome(succeeded: false, message: "no\nspace"), "failure: no space"),
        ] as [(CallbackOutcome, String?)] {
            let httpRun = HTTPRunFixture(asynchronous(), http, callback: Self.callbackAddress)
            try await requireEventually { !httpRun.notes.isEmpty }
            #expect(http.calls.last?.header("Rota-Callback") == Self.callbackAddress.url)
            #expect(!httpRun.runner.callback(token: "abd", outcome: outcome))
            #expect(!httpRun.runner.callback(token: "", outcome: outcome))
            #expect(httpRun.isUnderWay)
            #expect(httpRun.runner.callback(token: "abc", outcome: outcome))
            guard case .judged(.httpStatus(202), let failure) = try await httpRun.ending() else {
                Issue.record("the callback did not end it")
                return
            }
            if let why {
                #expect(failure?.contains(why) == true)
            } else {
                #expect(failure == nil)
            }
            // A second callback is accepted and changes nothing.
            #expect(httpRun.runner.callback(token: "abc", outcome: .init(succeeded: true)))
        }
    }

    @Test func `a callback that arrives before the response counts`() async throws {
        let http = RoutedHTTP(["https://a.example/start": (202, "")], isHeld: true)
        let httpRun = HTTPRunFixture(asynchronous(), http, callback: Self.callbackAddress)
        #expect(httpRun.runner.callback(token: "abc", outcome: .init(succeeded: true)))
        http.releaseResponses()
        #expect(try await httpRun.ending() == .judged(.httpStatus(202), failure: nil))
    }

    @Test func `a kill is sent to the server that does the work, if it gave an address`()
        async throws
    {
        let http = RoutedHTTP(["https://a.example/start": (202, "/jobs/7")])
        let httpRun = HTTPRunFixture(asynchronous(), http, callback: Self.callbackAddress)
        try await requireEventually { !httpRun.notes.isEmpty }
        httpRun.loop.call { httpRun.runner.end(.terminate, in: ProcessSnapshot()) }
        #expect(
            try await httpRun.ending() == .abandoned("its server was asked to cancel it: HTTP 204")
        )
        let call = try #require(http.calls.last)
        #expect(call.method == "DELETE" && call.url == "https://a.example/jobs/7")
        #expect(call.header("Authorization") == "Bearer t")
        #expect(call.header("Rota-Callback") == nil)
        // An address on another server gets no request to cancel.
        let away = RoutedHTTP(["https://a.example/start": (202, "https://b.example/jobs/7")])
        let other = HTTPRunFixture(asynchronous(), away, callback: Self.callbackAddress)
        try await requireEventually { !other.notes.isEmpty }
        other.loop.call { other.runner.end(.terminate, in: ProcessSnapshot()) }
        _ = try await other.ending()
        #expect(away.calls.count == 1)
    }

    @Test func `a callback from outside is validated`() throws {
        let sound = try CallbackOutcome(body: Array(#"{"state":"failed","message":"x"}"#.utf8))
        #expect(sound == CallbackOutcome(succeeded: false, message: "x"))
        for text in ["", "[]", "{}", #"{"state":"done"}"#, #"{"state":1}"#, "{\"state\":\"fail"] {
            #expect(throws: ValidationError.self, "\(text)") {
                try CallbackOutcome(body: Array(text.utf8))
            }
        }
        // A message is cut to 1,024 characters, and a body over 64 KiB is refused.
        let long = #"{"state":"failed","message":"\#(String(repeating: "x", count: 60_000))"}"#
        #expect(try CallbackOutcome(body: Array(long.utf8)).message.count == 1_024)
        #expect(throws: ValidationError.self) {
            try CallbackOutcome(body: Array((long + long).utf8))
        }
    }
}

/// One HTTP run with its output and reports.
private final class HTTPRunFixture: Sendable {
    let loop = EventLoop(name: "trial")
    let order: RunOrder
    let runner: HTTPRun
    private let log: EventLog

    init(
        _ task: HTTPTask,
        _ http: any HTTPSending,
        secrets: [String: String] = [:],
        callback: CallbackAddress? = nil
    ) {
        let order = RunOrder.http(task)
        self.order = order
        let log = EventLog()
        self.log = log
        var identity = HTTPIdentity()
        identity.certificateText = task.files.certificate.map { "in \($0)" }
        identity.keyText = task.files.key.map { "in \($0)" }
        let host = TenantHost(
            tenant: order.name.tenant,
            rule: HostRule(),
            taskUser: nil,
            secrets: SecretResolver(),
            cgroups: nil
        )
        let context = TaskContext(
            order: order,
            host: host,
            values: TaskVariables.values(for: order, secrets: secrets),
            loop: loop,
            http: http,
            addresses: AddressRule()
        ) { log.add($0) }
        runner = HTTPRun(task, in: context, identity: identity, callback: callback)
    }

    deinit { loop.stop() }

    var isUnderWay: Bool { log.ending == nil }
    var notes: [String] { log.notes }

    func ending() async throws -> RunMachine.Ending {
        try await requireEventually { log.ending != nil }
        return try #require(log.ending)
    }
}

private final class EventLog: Sendable {
    private let events = Mutex<[TaskEvent]>([])

    func add(_ event: TaskEvent) { events.withLock { $0.append(event) } }

    var ending: RunMachine.Ending? {
        events.withLock { events in
            for case .ended(let ending) in events { return ending }
            return nil
        }
    }

    var notes: [String] {
        events.withLock { events in
            events.compactMap { event in
                guard case .output(.note, let bytes) = event else { return nil }
                return String(decoding: bytes.dropLast(), as: UTF8.self)
            }
        }
    }
}

extension HTTPCall {
    fileprivate func header(_ name: String) -> String? {
        headers.first { $0.name == name }?.value
    }
}

/// Answers by URL, with a status and a `Location` if that is not empty; remembers every call.
///
/// A URL without a route cannot be reached. `send` ignores the routes, and always returns 204.
private final class RoutedHTTP: HTTPSending {
    private struct State {
        var calls: [HTTPCall] = []
        var isHeld: Bool
        var waiting: [CheckedContinuation<Void, Never>] = []
    }

    private let routes: [String: (Int, String)]
    private let body: String
    private let state: Mutex<State>

    init(_ routes: [String: (Int, String)], body: String = "", isHeld: Bool = false) {
        self.routes = routes
        self.body = body
        state = Mutex(State(isHeld: isHeld))
    }

    var calls: [HTTPCall] { state.withLock { $0.calls } }

    func releaseResponses() {
        let waiting = state.withLock { state in
            state.isHeld = false
            defer { state.waiting = [] }
            return state.waiting
        }
        for continuation in waiting { continuation.resume() }
    }

    func send(_ call: HTTPCall) async throws(HTTPClientError) -> HTTPClientResponse {
        state.withLock { $0.calls.append(call) }
        return HTTPClientResponse(status: 204, headers: [], body: [])
    }

    func stream(
        _ call: HTTPCall,
        receive: @escaping @Sendable (HTTPStreamEvent) -> Void
    ) async throws(HTTPClientError) {
        state.withLock { $0.calls.append(call) }
        await withCheckedContinuation { continuation in
            let isHeld = state.withLock { state in
                if state.isHeld { state.waiting.append(continuation) }
                return state.isHeld
            }
            if !isHeld { continuation.resume() }
        }
        guard let (status, location) = routes[call.url] else {
            throw HTTPClientError(.cannotConnect("no such route"), url: call.url)
        }
        let headers = location.isEmpty ? [] : [(name: "location", value: location)]
        receive(.head(status: status, headers: headers))
        if !body.isEmpty { receive(.chunk(Array(body.utf8))) }
    }
}
