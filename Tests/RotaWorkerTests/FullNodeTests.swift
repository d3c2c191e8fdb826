import HTTPService
import RotaWorker
import Synchronization
import TestSupport
import Testing

/// A node without room for workers, which counts how often it has said so.
private final class FullNode: Sendable {
    let refusals = Mutex(0)

    func answer() -> HTTPResponse {
        refusals.withLock { $0 += 1 }
        let problem = #"{"detail": "The app billing has all of its places.", "hint": "Add a node"}"#
        return HTTPResponse(status: 429, body: .bytes(Array(problem.utf8)))
    }
}

@Suite(.reapsLeftovers) struct `A worker that is rejected` {
    @Test func `says why once, and keeps trying`() async throws {
        let result = await #expect(processExitsWith: .success, observing: [\.standardErrorContent])
        {
            let node = FullNode()
            let server = try HTTPServer(settings: HTTPServerSettings()) { _ in node.answer() }
            let connection = Connection(url: "http://127.0.0.1:\(server.port)", token: "any")
            let worker = Worker("billing") { On("close") { _ in } }
            let working = Task {
                try await worker.run(at: connection, grace: .zero, stoppingOn: [])
            }
            try await requireEventually { node.refusals.withLock { $0 >= 6 } }
            working.cancel()
            server.stop()
        }
        let said = String(decoding: try #require(result).standardErrorContent, as: UTF8.self)
        #expect(said.split(separator: "\n").count { $0.contains("has all of its places") } == 1)
    }
}
