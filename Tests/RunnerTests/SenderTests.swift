// One attempt at a provider on loopback: its requests, its deadline, and the cause of a failure.

import Documents
import HTTPClient
import HTTPService
import Messages
import Platform
import Synchronization
import TestSupport
import Testing
import Vocabulary

@testable import Runner

extension MessageDelivery {
    init(to recipient: String = "", by spec: Value) throws {
        let address = MessageAddress(channel: "ops", recipient: recipient)
        let message = Message(key: [], tenant: "acme", to: address, .init(text: "hi"), at: .epoch)
        self.init(message, by: try #require(Channel(spec)))
    }

    /// Makes one attempt on a host without sendmail, after encoding and decoding the delivery.
    func sendOnce(addresses: String = "") async throws -> Attempt {
        let loop = EventLoop(name: "sender")
        defer { loop.stop() }
        let host = TaskHost(secrets: .init(folders: []), addresses: try AddressRule(addresses))
        var mailer = Mailer(host: host, loop: loop) { _, _ in }
        mailer.folders = []
        let sender = Sender(host: host, mailer: mailer, hostName: "web2.x.example")
        return await sender.send(try #require(MessageDelivery(value)))
    }
}

/// Notes the requests that it gets, and answers each as it is told.
private final class Provider: Sendable {
    private final class Log: Sendable {
        let requests = Mutex<[(path: String, body: Value)]>([])
    }

    private let log = Log()
    private let server: HTTPServer

    var url: Value { .string("http://127.0.0.1:\(server.port)") }
    var paths: [String] { log.requests.withLock { $0.map(\.path) } }
    var bodies: [Value] { log.requests.withLock { $0.map(\.body) } }

    init(
        answer: @escaping @Sendable (Value) -> (status: Int, body: Value) = { _ in (200, [:]) }
    ) throws {
        server = try HTTPServer(settings: HTTPServerSettings()) { [log] request in
            let body = (try? JSON.parse(request.body)) ?? .null
            log.requests.withLock { $0.append((request.path, body)) }
            let (status, words) = answer(body)
            return HTTPResponse(status: status, body: .bytes(JSON.bytes(words)))
        }
    }

    deinit { server.stop() }
}

@Suite(.tags(.integration)) struct `One attempt of a sender` {
    private static let moved: Value = ["ok": false, "parameters": ["migrate_to_chat_id": -1_007]]

    @Test func `follows a Telegram group to its new id, and reports that`() async throws {
        let bot = try Provider { $0["chat_id"] == "-7" ? (400, Self.moved) : (200, ["ok": true]) }
        let spec: Value = ["type": "telegram", "url": bot.url, "secret": "token"]
        let attempt = try await MessageDelivery(to: "-7", by: spec).sendOnce()
        #expect(attempt.outcome == .sent && attempt.response.contains("change its id to -1007"))
        #expect(bot.bodies.map { $0.text("chat_id") } == ["-7", "-1007"])
    }

    @Test func `follows a Telegram group's change of id only once`() async throws {
        let bot = try Provider { _ in (400, Self.moved) }
        let spec: Value = ["type": "telegram", "url": bot.url, "secret": "token"]
        #expect(try await MessageDelivery(to: "-7", by: spec).sendOnce().outcome == .refused)
        #expect(bot.bodies.count == 2)
    }

    @Test(arguments: [
        (202, "triggered and resolved"), (500, "the test alert could not be resolved"),
    ])
    func `resolves what a test has triggered at PagerDuty`(status: Int, words: String) async throws
    {
        let pager = try Provider { ($0["event_action"] == "resolve" ? status : 202, [:]) }
        var delivery = try MessageDelivery(by: [
            "type": "pagerduty", "url": pager.url, "secret": "key",
        ])
        #expect(try await delivery.sendOnce().outcome == .sent)
        delivery.message.isTest = true
        let attempt = try await delivery.sendOnce()
        #expect(attempt.outcome == .sent && attempt.response.hasPrefix(words))
        // The ordinary message only triggers; the test message triggers and resolves.
        #expect(pager.bodies.map { $0.text("event_action") } == ["trigger", "trigger", "resolve"])
        #expect(Set(pager.bodies.map { $0.text("dedup_key") }) == [delivery.message.id])
    }

    @Test func `sends to every replica, and does not wait for one that hangs`() async throws {
        let failing = try Provider { _ in (503, [:]) }
        let taking = try Provider()
        let hanging = try SilentServer()
        defer { hanging.stop() }
        let replicas: Value = [.string("http://127.0.0.1:\(hanging.port)"), taking.url]
        let spec: Value = ["type": "alertmanager", "url": failing.url, "replicas": replicas]
        let start = SystemClock.monotonic
        let attempt = try await MessageDelivery(by: spec).sendOnce()
        #expect(start.duration(to: SystemClock.monotonic) < Sender.timeout)
        #expect(attempt == Attempt(.sent, "1 of 3 replicas accepted it: 200 {}"))
        #expect(taking.paths == ["/api/v2/alerts"] && failing.bodies == taking.bodies)
    }

    @Test func `does not begin after its deadline`() async throws {
        let hook = try Provider()
        var delivery = try MessageDelivery(by: ["type": "webhook", "url": hook.url])
        delivery.deadline = SystemClock.monotonic
        let late = try await delivery.sendOnce()
        #expect(late.outcome == .later && !late.isHostFailure && hook.bodies.isEmpty)
        delivery.deadline = SystemClock.monotonic.advanced(by: .seconds(3_600))
        #expect(try await delivery.sendOnce().outcome == .sent)
    }

    @Test func `blames the host for its address rule, and for what it lacks`() async throws {
        let hook = try Provider()
        let spec: Value = ["type": "webhook", "url": hook.url]
        let folder = try TestFolder()
        let missing = folder.path("missing")
        // The address is denied, the secret is missing, the CA file is missing, and so is sendmail.
        let attempts = [
            try await MessageDelivery(by: spec).sendOnce(addresses: "deny 127.0.0.1"),
            try await MessageDelivery(by: spec.with(["secret": .string("file:" + missing)]))
                .sendOnce(),
            try await MessageDelivery(by: spec.with(["authorities": .string(missing)])).sendOnce(),
            try await MessageDelivery(to: "root", by: ["type": "sendmail"]).sendOnce(),
        ]
        #expect(attempts.map(\.isHostFailure) == [true, true, true, true] && hook.bodies.isEmpty)
        // A missing file is tried again later, whereas the other two are refusals.
        #expect(attempts.map(\.outcome) == [.refused, .later, .later, .refused])
    }

    @Test func `blames the host for a missing route`() {
        let problems: [HTTPClientError.Kind] = [
            .cannotResolve(host: "a"), .noRoute(""), .connectTimedOut(after: .seconds(10)),
        ]
        #expect(problems.allSatisfy { Attempt($0, "") == .hostFailure(.later, "") })
        // A response that times out, unlike a connection that does, is not the host's fault.
        #expect(!Attempt(.timedOut(after: .seconds(20)), "").isHostFailure)
    }

    @Test func `does not blame the host for a response or a refused connection`() async throws {
        let hook = try Provider { _ in (503, [:]) }
        let answered = try await MessageDelivery(by: ["type": "webhook", "url": hook.url])
            .sendOnce()
        #expect(answered == Attempt(.later, "503 {}"))
        let closed = try SilentServer()
        closed.stop()
        let url = Value.string("http://127.0.0.1:\(closed.port)")
        let shut = try await MessageDelivery(by: ["type": "webhook", "url": url]).sendOnce()
        #expect(shut.response.contains("Connection refused") && !shut.isHostFailure)
    }
}
