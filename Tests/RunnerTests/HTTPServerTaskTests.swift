// HTTP tasks against real servers: slow, silent, huge, encrypted.

import Foundation
import HTTPClient
import HTTPService
import LockLease
import LogSink
import Platform
import Runner
import Synchronization
import TestSupport
import Testing
import Vocabulary

@testable import RunnerFixtures

@Suite(.tags(.integration)) struct HTTPServerTaskTests {
    private func serve(
        _ handler: @escaping @Sendable (HTTPRequest) async -> HTTPResponse
    ) throws -> HTTPServer {
        try HTTPServer(settings: HTTPServerSettings(), handler: handler)
    }

    private func text(_ text: String) -> HTTPBody { .bytes(Array(text.utf8)) }

    @Test func `a server that never responds is abandoned at the timeout, connected or not`()
        async throws
    {
        let silent = try SilentServer()
        let fixture = try RunFixture()
        // Nothing comes: neither an answer, nor the server's part of the encryption.
        for scheme in ["http", "https"] {
            let url = "\(scheme)://127.0.0.1:\(silent.port)/"
            let report = try await fixture.run(
                .http(HTTPTask(url: url)) {
                    $0.timeout = .milliseconds(200)
                    $0.killGrace = .seconds(30)
                }
            )
            // A call ends at once, without using the grace period that precedes a KILL.
            #expect(report.state == .timedOut && !report.reason.contains("KILL"))
        }
        var hasty = HTTPTask(url: "https://127.0.0.1:\(silent.port)/")
        hasty.connectTimeout = .milliseconds(100)
        let report = try await fixture.run(.http(hasty))
        #expect(report.state == .failed && report.reason.contains("no connection within 100 ms"))
        silent.stop()
    }

    @Test func `a kill ends a body that would never end`() async throws {
        let server = try serve { _ in
            HTTPResponse(status: 200, body: .stream(SlowBody()))
        }
        let fixture = try RunFixture()
        let order = RunOrder.http(HTTPTask(url: "http://127.0.0.1:\(server.port)/")) {
            $0.killGrace = .seconds(30)
        }
        await fixture.manager.start(order)
        try await requireEventually {
            let page = try? await fixture.sink.read(order.grant.run, from: 0, limit: 1_024)
            return page?.lines.isEmpty == false
        }
        await fixture.manager.kill(order.kill())
        let report = try await fixture.report(of: order)
        #expect(report.state == .killed && !report.reason.contains("KILL"))
        server.stop()
    }

    @Test func `a call that is killed before it is sent reaches no server, unlike the others`()
        async throws
    {
        let paths = Mutex<[String]>([])
        let server = try serve { request in
            paths.withLock { $0.append(request.path) }
            return HTTPResponse(status: 200, body: text("ok"))
        }
        let fixture = try RunFixture()
        let orders = (0..<3).map {
            RunOrder.http(HTTPTask(url: "http://127.0.0.1:\(server.port)/\($0)"))
        }
        await fixture.manager.schedule { manager in
            for order in orders { manager.start(order) }
            // This comes after the runs have begun, and before their requests are sent.
            manager.schedule { $0.kill(orders[1].kill()) }
        }
        for (order, state) in zip(orders, [RunState.succeeded, .killed, .succeeded]) {
            #expect(try await fixture.report(of: order).state == state)
        }
        #expect(paths.withLock { $0.sorted() } == ["/0", "/2"])
        server.stop()
    }

    @Test func `a quick call's log is stored while another call is still waiting`() async throws {
        let silent = try SilentServer()
        let server = try serve { _ in HTTPResponse(status: 200, body: text("ok")) }
        let fixture = try RunFixture()
        let orders = ["\(silent.port)", "\(server.port)"].map {
            RunOrder.http(HTTPTask(url: "http://127.0.0.1:\($0)/"))
        }
        await fixture.manager.schedule { for order in orders { $0.start(order) } }
        #expect(try await fixture.log(of: orders[1]).first == "out ok")
        await fixture.manager.kill(orders[0].kill())
        #expect(try await fixture.report(of: orders[0]).state == .killed)
        server.stop()
        silent.stop()
    }

    @Test func `a huge body is read whole, and the log keeps its limit`() async throws {
        let server = try serve { _ in
            HTTPResponse(status: 200, body: .stream(HugeBody(chunks: 200)))
        }
        let fixture = try RunFixture()
        let order = RunOrder.http(HTTPTask(url: "http://127.0.0.1:\(server.port)/")) {
            $0.keep.logBytes = 100_000
        }
        #expect(try await fixture.run(order).state == .succeeded)
        let log = try await fixture.log(of: order)
        #expect(log.reduce(0) { $0 + $1.utf8.count } < 400_000)
        // That is 200 chunks of 64 KiB.
        #expect(log.contains { $0.hasPrefix("note HTTP 200, 13107200 bytes, ") })
        server.stop()
    }

    @Test func `a compressed response is accepted without a setting, and decompressed`()
        async throws
    {
        // `{"state": "done"}`, as gzip(1) packs it.
        let packed: [UInt8] = [
            31, 139, 8, 0, 0, 0, 0, 0, 2, 3, 171, 86, 42, 46, 73, 44, 73, 85, 178, 82, 80, 74, 201,
            207, 75, 85, 170, 5, 0, 163, 198, 1, 124, 17, 0, 0, 0,
        ]
        let server = try serve { request in
            let isAsked = request.header("accept-encoding")?.contains("gzip") == true
            return HTTPResponse(
                status: isAsked ? 200 : 400,
                headers: [("Content-Encoding", "gzip")],
                body: .bytes(packed)
            )
        }
        let fixture = try RunFixture()
        var task = HTTPTask(url: "http://127.0.0.1:\(server.port)/")
        task.expectedBody = #""state": "done""#
        let order = RunOrder.http(task)
        #expect(try await fixture.run(order).state == .succeeded)
        #expect(try await fixture.log(of: order).contains(#"out {"state": "done"}"#))
        server.stop()
    }

    @Test func `an address that the rule forbids is not reached`() async throws {
        let asked = Mutex(0)
        let server = try serve { _ in
            asked.withLock { $0 += 1 }
            return HTTPResponse(
                status: 302,
                headers: [("Location", "http://127.0.0.2:1/")]
            )
        }
        // The default rule is only queried. Requests go to a denied loopback address, so that a
        // broken rule sends nothing to another host.
        #expect(!TaskHost().addresses.allows([169, 254, 169, 254]))
        let host = TaskHost(addresses: try AddressRule("deny 127.0.0.2"))
        let fixture = try RunFixture(host: host)
        let direct = try await fixture.run(.http(HTTPTask(url: "http://127.0.0.2:1/")))
        #expect(direct.state == .failed)
        #expect(direct.reason.contains("this node may not reach 127.0.0.2"))
        let url = "http://127.0.0.1:\(server.port)/"
        let redirected = try await fixture.run(.http(HTTPTask(url: url)))
        #expect(redirected.reason.contains("this node may not reach 127.0.0.2"))
        // The server got one request, whose redirect was not followed.
        #expect(asked.withLock { $0 } == 1)
        server.stop()
    }

    @Test func `a private authority and a client certificate are files on the node`()
        async throws
    {
        let authority = try await PrivateAuthority()
        let server = try await SecureServer(authority)
        let secrets = SecretResolver(folders: [authority.folder])
        let fixture = try RunFixture(host: TaskHost(secrets: secrets))
        var task = HTTPTask(url: server.url)
        task.files.authorities = authority.file("ca.pem")
        task.files.certificate = authority.file("client.pem")
        task.files.key = authority.file("client.key")
        let report = try await fixture.run(.http(task))
        #expect(report.state == .succeeded, "\(report.reason)")
        var withoutAuthority = task
        withoutAuthority.files.authorities = nil
        let refused = try await fixture.run(.http(withoutAuthority))
        #expect(refused.state == .failed && refused.reason.contains("not trusted"))
        var withoutCertificate = task
        (withoutCertificate.files.certificate, withoutCertificate.files.key) = (nil, nil)
        #expect(try await fixture.run(.http(withoutCertificate)).state == .failed)
    }

    @Test func `an unusual status counts as expected only if it is listed`() async throws {
        let server = try serve { request in
            request.path == "/teapot"
                ? HTTPResponse(status: 418, body: text("short\nand stout"))
                : HTTPResponse(status: 204)
        }
        let fixture = try RunFixture()
        var task = HTTPTask(url: "http://127.0.0.1:\(server.port)/teapot")
        task.expectedStatus = [200...204, 418...418]
        let order = RunOrder.http(task)
        #expect(try await fixture.run(order).state == .succeeded)
        // The last line is Rota's note about the response.
        #expect(try await fixture.log(of: order).dropLast() == ["out short", "out and stout"])
        task.expectedStatus = [200...204]
        let report = try await fixture.run(.http(task))
        #expect(report.reason == "HTTP 418; expected 200 to 204")
        server.stop()
    }
}

/// A line, and then nothing.
private final class SlowBody: HTTPBodyStream {
    private let count = Atomic(0)
    private let stream: AsyncStream<Void>
    private let continuation: AsyncStream<Void>.Continuation

    init() {
        (stream, continuation) = AsyncStream.makeStream()
    }

    func next() async -> [UInt8]? {
        if count.add(1, ordering: .relaxed).oldValue == 0 { return Array("first\n".utf8) }
        for await _ in stream {}
        return nil
    }

    func cancel() { continuation.finish() }
}

/// Lines of 64 bytes, 64 KiB at a time.
private final class HugeBody: HTTPBodyStream {
    private static let chunk = Array(
        String(repeating: String(repeating: "x", count: 63) + "\n", count: 1_024).utf8
    )

    private let left: Atomic<Int>

    init(chunks: Int) {
        left = Atomic(chunks)
    }

    func next() async -> [UInt8]? {
        guard left.subtract(1, ordering: .relaxed).newValue >= 0 else { return nil }
        return Self.chunk
    }

    func cancel() {}
}
