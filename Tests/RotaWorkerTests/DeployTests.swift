import HTTPService
import Synchronization
import Testing

@testable import RotaWorker

@Suite struct `A worker in a deploy` {
    /// `now` and `resumed`, the end of the stall, are seconds since a lease of 5 s began.
    ///
    /// After a stall, an expired lease gets 3 s for one more report, but not beyond second 30,
    /// when the node drops the run. It gets none if a report has already gone unanswered.
    @Test(
        arguments: [
            (4, nil, true, false), (6, nil, false, true), (11, 10, false, false),
            (11, 10, true, true), (14, 10, false, true), (31, 31, false, true),
        ] as [(Int, Int?, Bool, Bool)]
    )
    func `defers expiry after a stall`(now: Int, resumed: Int?, isUnanswered: Bool, isLost: Bool) {
        let lease = Lease(start: .now, length: .seconds(5), isUnanswered: isUnanswered)
        let resumedAt = resumed.map { lease.start + .seconds($0) }
        #expect(lease.isLost(at: lease.start + .seconds(now), resumedAt: resumedAt) == isLost)
    }

    @Test func `declares a former name, and takes its runs`() async throws {
        let handler = On("new") { run in run.set("by", "new") }
            .formerly("old").due("@daily").due("@hourly", as: "other")
        // Only the job that has the handler's name gets `formerly`; the job "other" does not.
        #expect(try handler.declarations().map { $0["formerly"] } == [.array([.text("old")]), nil])
        let worker = Worker("billing") { handler }
        #expect(worker.handlerNames == ["new", "old"])
        #expect(try await worker.test("old").results == ["by": "new"])
    }

    @Test func `begins at any address`() {
        // Each connection rotates the list to a random first address, so 200 tries give both.
        #expect(
            Set((0..<200).map { _ in Connection(url: "a,b").urls }) == [["a", "b"], ["b", "a"]]
        )
    }

    @Test func `repeats a timer at one address, with its key and build`() async throws {
        let seen = Mutex<[[String]]>([])
        let server = try HTTPServer(settings: HTTPServerSettings()) { request in
            let headers = ["idempotency-key", "rota-build"].compactMap { request.header($0) }
            let count = seen.withLock {
                $0.append(headers)
                return $0.count
            }
            let text = count < 3 ? #"{"detail": "No."}"# : #"{"items": [{"result": "created"}]}"#
            return HTTPResponse(status: count < 3 ? 503 : 200, body: .bytes(Array(text.utf8)))
        }
        defer { server.stop() }
        let connection = Connection(url: "http://127.0.0.1:\(server.port)", token: "any")
        let timers = Timers(of: "later", connection: connection).from(app: "shop", build: 7)
        #expect(try await timers.set("a", in: .zero))
        // After two responses of 503 the third try succeeded, and all three had the same headers.
        let sent = seen.withLock { $0 }
        #expect(sent.count == 3 && Set(sent).count == 1)
        #expect(sent.first?.last?.contains("shop=7") == true)
    }

    @Test(arguments: [nil, true])
    func `learns that results may be missing`(flag: Bool?) throws {
        var fields: [String: JSON] = ["state": .text("succeeded"), "results": .object([:])]
        fields["results_incomplete"] = flag.map(JSON.bool)
        let outcome: StartedJob.Outcome = try JSON.object(fields).decoded()
        #expect(outcome.resultsIncomplete == (flag == true))
    }

    @Test func `polls again at one address after an unanswered report`() async throws {
        let (paths, received) = AsyncStream.makeStream(of: String.self)
        let (gate, end) = AsyncStream.makeStream(of: Void.self)
        let silence = Task { for await _ in gate {} }
        let server = try HTTPServer(settings: HTTPServerSettings()) { request in
            received.yield(request.path)
            // The node stays silent until the test ends.
            await silence.value
            return HTTPResponse(status: 503, body: .bytes([]))
        }
        defer { server.stop() }
        let connection = Connection(url: "http://127.0.0.1:\(server.port)", token: "any")
        let worker = Worker("billing") { On("a") { run in run.set("by", "a") } }
        let loop = try WorkLoop(worker, connection, grace: .zero, signals: [])
        let running = Task { try await loop.run() }
        var polls = 0
        for await path in paths.prefix(6) where path.hasSuffix("poll") {
            polls += 1
            if polls == 2 { break }
        }
        loop.leave()
        try await running.value
        end.finish()
        #expect(polls == 2)
    }
}
