import HTTPClient
import HTTPService
import TestSupport
import Testing

@Suite(.tags(.integration)) struct `A full server` {
    /// Each idle connection has sent nothing, a whole request, or only part of a request's head.
    @Test(arguments: ["", "GET / HTTP/1.1\r\nHost: a\r\n\r\n", "POST / HTTP/1.1\r\nHost: a\r\n"])
    func `closes idle connections for new ones, and no open feed`(said: String) async throws {
        var settings = HTTPServerSettings()
        settings.maximumConnections = 32
        let feed = QuietStream()
        let server = try HTTPServer(settings: settings) { request in
            request.path == "/feed" ? HTTPResponse(status: 200, body: .stream(feed)) : .text("ok")
        }
        let reader = RawConnection(port: server.port)
        await reader.write("GET /feed HTTP/1.1\r\nHost: a\r\n\r\n")
        await feed.asked.opened()
        var idle: [RawConnection] = []
        // These exceed the limit of 32, so the server must close some. The feed is the oldest.
        for _ in 0..<100 {
            let connection = RawConnection(port: server.port)
            idle.append(connection)
            await connection.write(said)
        }
        var call = HTTPCall(url: server.url)
        call.timeout = .seconds(15)
        #expect(try await HTTPClient().send(call).text == "ok")
        #expect(!feed.cancelled.isOpen)
        for connection in idle + [reader] { connection.close() }
        server.stop()
    }

    @Test func `makes room once the requests that have filled it are answered`() async throws {
        var settings = HTTPServerSettings()
        settings.maximumConnections = 32
        let arrived = Counter()
        let mayAnswer = Gate()
        let server = try HTTPServer(settings: settings) { _ in
            arrived.add()
            await mayAnswer.opened()
            return .text("ok")
        }
        var kept: [RawConnection] = []
        for count in 1...32 {
            let connection = RawConnection(port: server.port)
            kept.append(connection)
            await connection.write("GET / HTTP/1.1\r\nHost: a\r\n\r\n")
            try await requireEventually { arrived.value == count }
        }
        mayAnswer.open()
        for connection in kept {
            #expect(await connection.read { $0.hasSuffix("ok") }.hasSuffix("ok"))
        }
        var call = HTTPCall(url: server.url)
        call.timeout = .seconds(15)
        #expect(try await HTTPClient().send(call).text == "ok")
        for connection in kept { connection.close() }
        server.stop()
    }
}
