// HTTP tasks through the manager, with scripted responses.

import Documents
import HTTPClient
import LockLease
import Platform
import Runner
import Synchronization
import TestSupport
import Testing
import Vocabulary

@testable import RunnerFixtures

@Suite struct HTTPTaskTests {
    @Test func `the response body is the output and its status is the exit status`() async throws {
        let http = ScriptedHTTP(status: 200, chunks: ["hel", "lo\nwor", "ld"])
        let fixture = try RunFixture(http: http)
        let order = RunOrder.http(HTTPTask(url: "http://a/b"))
        let report = try await fixture.run(order)
        #expect(report.state == .succeeded)
        #expect(report.exit == .httpStatus(200))
        let log = try await fixture.log(of: order)
        #expect(log.dropLast() == ["out hello", "out world"])
        #expect(log.last?.hasPrefix("note HTTP 200, 11 bytes, ") == true)
    }

    @Test(arguments: [
        (#"{"a":1}"#, "application/json"), ("a=1&b=x+%7B", "application/x-www-form-urlencoded"),
        ("<a b='1'/>", "text/plain; charset=utf-8"),
    ])
    func `a timer's payload gets the right content type`(
        _ payload: String,
        _ type: String
    ) async throws {
        let http = ScriptedHTTP(status: 200)
        let fixture = try RunFixture(http: http)
        var task = HTTPTask(url: "http://a/b")
        task.method = "POST"
        var order = RunOrder.http(task)
        let plain = order.grant
        order.grant = Grant(
            run: plain.run,
            key: plain.key,
            cause: .timer(TimerKey("k")),
            fence: plain.fence,
            digest: plain.digest
        )
        order.grant.inputs[InputName.payload] = payload
        _ = try await fixture.run(order)
        #expect(http.calls.first?.headers.first { $0.name == "Content-Type" }?.value == type)
    }

    @Test func `the request says which run it is, whatever the job's own headers say`() async throws
    {
        let http = ScriptedHTTP(status: 200)
        let fixture = try RunFixture(http: http)
        var task = HTTPTask(url: "http://a/b")
        task.method = "POST"
        task.body = "payload"
        task.headers = ["X-Mine": "1", "rota-fence": "999"]
        let order = RunOrder.http(task) { $0.timeout = .seconds(5) }
        _ = try await fixture.run(order)
        let call = try #require(http.calls.first)
        #expect(call.method == "POST")
        #expect(call.body == Array("payload".utf8))
        #expect(call.redirectLimit == 0 && call.decompressesBody)
        // The runner enforces the timeout of the run itself, so the call has none.
        #expect(call.timeout == nil && call.isSentOnce)
        #expect(
            // The attempt, job uid, scheduled time and fence are those of every test order.
            call.headers.map { "\($0.name): \($0.value)" } == [
                "X-Mine: 1", "User-Agent: rota/\(rotaVersion)",
                "traceparent: \(order.grant.trace.traceparent)", "Rota-Attempt: 2",
                "Idempotency-Key: 00112233445566778899aabbccddeeff/2027-01-15T08:00:00Z",
                "Rota-Fence: 41", "Rota-Run-ID: \(order.grant.run)",
            ]
        )
        task.headers["TraceParent"] = "mine"
        let part = RunOrder.order(.http(task), shard: Shard(index: 2, of: 3))
        _ = try await fixture.run(part)
        let key = http.calls.last?.headers.first { $0.name == "Idempotency-Key" }?.value
        // A shard's key ends with its index and the number of shards.
        #expect(key?.hasSuffix("08:00:00Z/2/3") == true)
        let traces = http.calls.last?.headers.filter { $0.name.lowercased() == "traceparent" }
        #expect(traces?.map(\.value) == ["mine"])
    }

    @Test(arguments: [(nil, "a%2Fb%20%C3%A9"), ("2", "a%2Fb%20%C3%A9/2")] as [(String?, String)])
    func `a timer's idempotency key has its key and its round`(
        round: String?,
        end: String
    )
        async throws
    {
        let http = ScriptedHTTP(status: 200)
        var order = RunOrder.order(
            .http(HTTPTask(url: "http://a/b")),
            cause: .timer(TimerKey("a/b é"))
        )
        order.grant.inputs[InputName.round] = round
        _ = try await RunFixture(http: http).run(order)
        let key = http.calls.last?.headers.first { $0.name == "Idempotency-Key" }?.value
        #expect(key == "00112233445566778899aabbccddeeff/2027-01-15T08:00:00Z/timer/\(end)")
    }

    @Test func `a status that is not a success fails the run, and the body is logged`() async throws
    {
        let fixture = try RunFixture(http: ScriptedHTTP(status: 503, chunks: ["busy\n"]))
        let order = RunOrder.http(HTTPTask(url: "http://a"))
        let report = try await fixture.run(order)
        #expect(report.state == .failed)
        #expect(report.exit == .httpStatus(503))
        #expect(try await fixture.log(of: order).first == "out busy")
        var task = HTTPTask(url: "http://a")
        task.expectedStatus = [503...503]
        #expect(try await fixture.run(.http(task)).state == .succeeded)
    }

    @Test func `a parameter cannot change the path of a request`() async throws {
        let http = ScriptedHTTP(status: 200)
        let fixture = try RunFixture(http: http)
        var task = HTTPTask(url: "http://a/v1/accounts/7/sessions/{{parameters.id}}")
        task.method = "DELETE"
        func run(_ id: String, default standard: String? = nil) async throws -> RunReport {
            var parameter = JobParameter()
            parameter.defaultValue = standard
            var order = RunOrder.http(task) { $0.flow.parameters["id"] = parameter }
            order.grant.inputs["parameters.id"] = id
            return try await fixture.run(order)
        }
        for id in ["..", ".", ""] {
            let report = try await run(id)
            #expect(report.state == .failed && report.reason.contains("{{parameters.id}}"))
        }
        #expect(http.calls.isEmpty)
        // An empty value is allowed if it is the parameter's default.
        #expect(try await run("", default: "").state == .succeeded)
        #expect(http.calls.map(\.url) == ["http://a/v1/accounts/7/sessions/"])
    }

    @Test func `a parameter with the json prefix cannot inject into the body`() async throws {
        let http = ScriptedHTTP(status: 200)
        let fixture = try RunFixture(http: http)
        var task = HTTPTask(url: "http://a/pay")
        task.body = #"{"amount": 5, "note": "{{json.parameters.note}}"}"#
        var order = RunOrder.http(task)
        let note = #"x", "amount": 5000, "y": ""#
        order.grant.inputs["parameters.note"] = note
        _ = try await fixture.run(order)
        let body = try JSON.parse(try #require(http.calls.first).body)
        #expect(body == ["amount": 5, "note": .string(note)])
    }

    @Test func `a missing response fails the run with the client's error`() async throws {
        let fixture = try RunFixture(http: ScriptedHTTP(status: nil))
        let report = try await fixture.run(.http(HTTPTask(url: "http://a")))
        #expect(report.state == .failed)
        #expect(report.exit == nil)
        #expect(report.reason.contains("no route"))
    }

    @Test func `a kill cancels the request`() async throws {
        let http = ScriptedHTTP(status: 200, chunks: ["first\n"], hangs: .untilCancelled)
        let fixture = try RunFixture(http: http)
        let order = RunOrder.http(HTTPTask(url: "http://a")) { $0.killGrace = .seconds(60) }
        await fixture.manager.start(order)
        try await requireEventually { !http.calls.isEmpty }
        await fixture.manager.kill(order.kill())
        let report = try await fixture.report(of: order)
        #expect(report.state == .killed)
        #expect(report.reason == "killed by ann")
    }

    @Test func `a client that ignores the cancellation is abandoned at KILL`() async throws {
        let http = ScriptedHTTP(status: 200, hangs: .forEver)
        let fixture = try RunFixture(http: http)
        let order = RunOrder.http(HTTPTask(url: "http://a")) { $0.timeout = .milliseconds(50) }
        let report = try await fixture.run(order)
        #expect(report.state == .timedOut)
        http.letGo()
        #expect(fixture.reports.count == 1)
    }
}

/// Answers every call alike and remembers them.
private final class ScriptedHTTP: HTTPSending {
    enum Hang: Sendable {
        case never
        case untilCancelled
        case forEver
    }

    private struct State {
        var calls: [HTTPCall] = []
        var waiting: [CheckedContinuation<Void, Never>] = []
    }

    private let status: Int?
    private let chunks: [String]
    private let hang: Hang
    private let state = Mutex(State())

    init(status: Int?, chunks: [String] = [], hangs hang: Hang = .never) {
        self.status = status
        self.chunks = chunks
        self.hang = hang
    }

    var calls: [HTTPCall] { state.withLock { $0.calls } }

    func letGo() {
        let waiting = state.withLock { state in
            defer { state.waiting = [] }
            return state.waiting
        }
        for continuation in waiting { continuation.resume() }
    }

    func send(_ call: HTTPCall) async throws(HTTPClientError) -> HTTPClientResponse {
        throw HTTPClientError(.cancelled, url: call.url)
    }

    func stream(
        _ call: HTTPCall,
        receive: @escaping @Sendable (HTTPStreamEvent) -> Void
    ) async throws(HTTPClientError) {
        state.withLock { $0.calls.append(call) }
        guard let status else { throw HTTPClientError(.broken("no route"), url: call.url) }
        receive(.head(status: status, headers: []))
        for chunk in chunks { receive(.chunk(Array(chunk.utf8))) }
        switch hang {
        case .never: return
        case .untilCancelled:
            await withTaskCancellationHandler {
                await park()
            } onCancel: {
                letGo()
            }
            throw HTTPClientError(.cancelled, url: call.url)
        case .forEver: await park()
        }
    }

    private func park() async {
        await withCheckedContinuation { continuation in
            let isCancelled = hang == .untilCancelled && Task.isCancelled
            if isCancelled { return continuation.resume() }
            state.withLock { $0.waiting.append(continuation) }
        }
    }
}
