// Kills of work on another machine: only that machine's confirmation proves the end.

import HTTPClient
import LockLease
import LogSink
import Platform
import Synchronization
import TestSupport
import Testing
import Vocabulary

@testable import Runner
@testable import RunnerFixtures

@Suite struct `A kill of remote work` {
    /// Agrees to everything: as an executor it is idle, and other requests it takes with a 202.
    private final class Server: HTTPSending {
        let asked = Mutex<[String]>([])
        /// Whether the 202 never comes.
        let isMute: Bool

        init(isMute: Bool = false) { self.isMute = isMute }

        func wasAsked(_ path: String) -> Bool {
            asked.withLock { $0.contains { $0.hasSuffix(path) } }
        }

        func send(_ call: HTTPCall) async throws(HTTPClientError) -> HTTPClientResponse {
            asked.withLock { $0.append(call.url) }
            return HTTPClientResponse(status: 200, headers: [], body: Array(#"{"code":200}"#.utf8))
        }

        func stream(
            _ call: HTTPCall,
            receive: @escaping @Sendable (HTTPStreamEvent) -> Void
        ) async throws(HTTPClientError) {
            asked.withLock { $0.append(call.url) }
            if isMute {
                // Until the request is cancelled.
                let (silence, feed) = AsyncStream.makeStream(of: Int.self)
                for await _ in silence {}
                feed.finish()
            } else {
                receive(.head(status: 202, headers: []))
            }
        }
    }

    /// A client in which the 202 has always just arrived when the request is cancelled.
    private struct LateCancellation: HTTPSending {
        let server = Server()

        func send(_ call: HTTPCall) async throws(HTTPClientError) -> HTTPClientResponse {
            try await server.send(call)
        }

        func stream(_ call: HTTPCall, receive: @escaping Receiver) async throws(HTTPClientError) {
            try await server.stream(call, receive: receive)
        }

        func start(
            _ call: HTTPCall,
            receive: @escaping Receiver,
            completion: @escaping HTTPSending.Completion
        ) -> Cancellation {
            server.asked.withLock { $0.append(call.url) }
            return {
                receive(.head(status: 202, headers: [("location", "/exports/7")]))
                completion(nil)
            }
        }
    }

    private func asynchronousCall(in fixture: RunFixture) async -> RunOrder {
        await fixture.manager.nodeConnected(servingAt: "n1:8471")
        return .http(
            modified(HTTPTask(url: "https://a.example/start")) { $0.isAsynchronous = true }
        )
    }

    @Test func `reaches the server whose 202 arrives together with the kill`() async throws {
        let client = LateCancellation()
        let fixture = try RunFixture(http: client)
        let order = await asynchronousCall(in: fixture)
        await fixture.manager.start(order)
        try await requireEventually { client.server.wasAsked("/start") }
        await fixture.manager.kill(order.kill(grace: .seconds(5)))
        #expect(try await fixture.report(of: order).state == .killed)
        // The cancellation goes to the `location` that the late 202 has named.
        #expect(client.server.wasAsked("/exports/7"))
    }

    @Test func `needs no confirmation if the request was never sent`() async throws {
        let server = Server()
        let fixture = try RunFixture(http: server)
        let order = await asynchronousCall(in: fixture)
        await fixture.manager.schedule { manager in
            manager.start(order)
            // This comes after the run has begun, and before its request is sent.
            manager.schedule { $0.kill(order.kill()) }
        }
        #expect(try await fixture.report(of: order).reason == "killed by ann")
        #expect(!server.wasAsked("/start"))
    }

    @Test(arguments: [false, true])
    func `is confirmed by an executor's callback, not by its being idle`(
        callsBack: Bool
    ) async throws {
        let server = Server()
        let fixture = try RunFixture(http: server)
        let plain = RunOrder.order(.executor(ExecutorTask(app: "billing", handler: "close")))
        var grant = plain.grant
        // The input maps each executor's address to its access token, which is empty here.
        grant.inputs = [ExecutorTask.executorsInput: #"{"http://executor.example":""}"#]
        let order = RunOrder(
            grant: grant,
            name: plain.name,
            spec: plain.spec,
            node: plain.node,
            session: plain.session
        )
        await fixture.manager.start(order)
        try await requireEventually { server.wasAsked("/run") }
        await fixture.manager.kill(order.kill())
        try await requireEventually { server.wasAsked("/kill") }
        if callsBack {
            let outcome = CallbackOutcome(succeeded: false, message: "interrupted")
            _ = await fixture.manager.callback(
                grant.run,
                token: CallbackAddress.preauthenticated,
                outcome: outcome
            )
        }
        let report = try await fixture.report(of: order)
        #expect(report.state == .killed)
        #expect(report.reason.contains(Reasons.endings.handlerUnconfirmed().text) == !callsBack)
        // Without the callback, the log also ends with the note that the end is unconfirmed.
        let last = try await fixture.log(of: order).last
        #expect(last?.hasSuffix(Reasons.endings.handlerUnconfirmed().text) == !callsBack)
    }

    @Test(arguments: [false, true])
    func `is not confirmed for an asynchronous request, answered or not`(isMute: Bool) async throws
    {
        let server = Server(isMute: isMute)
        let fixture = try RunFixture(http: server)
        let order = await asynchronousCall(in: fixture)
        await fixture.manager.start(order)
        try await requireEventually { server.wasAsked("/start") }
        // Wait for the first line of the log, so that the kill comes after the 202.
        if !isMute {
            try await requireEventually {
                let page = try? await fixture.sink.read(order.grant.run, from: 0, limit: 1)
                return page?.lines.isEmpty == false
            }
        }
        await fixture.manager.kill(order.kill(grace: .seconds(30)))
        let report = try await fixture.report(of: order)
        #expect(report.reason == "killed by ann; its server has not confirmed the end")
    }
}
