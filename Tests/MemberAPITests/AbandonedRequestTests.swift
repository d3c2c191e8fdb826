import StoreFixtures
import HTTPService
import LockLease
import MemberAPI
import TestSupport
import Testing
import Vocabulary

@Suite struct `A request whose caller has gone` {
    /// What the route does; a shared read runs in a task of its own, as if others awaited it.
    enum Work { case read, readAfterWrite, sharedRead }

    @Test(arguments: [
        ("GET", Work.read, false), ("POST", .read, true), ("GET", .readAfterWrite, true),
        ("GET", .sharedRead, true),
    ])
    func `stops if it only reads for itself`(
        _ method: String,
        _ work: Work,
        _ goesOn: Bool
    ) async throws {
        let witness = HistoryWitness()
        let store = WitnessedStore(InMemoryLeaseStore(clock: { .epoch }), witness: witness)
        _ = try await store.identify()
        let route = Route(method, "/v1/x", .role(.reader)) { _ in
            if work == .readAfterWrite { await bestEffort { try await store.post([]) } }
            let read = { @Sendable in await ifSuccessful { try await store.sessions() } != nil }
            let hasRead = work == .sharedRead ? await Task { await read() }.value : await read()
            return HTTPResponse(status: hasRead ? 200 : 503, body: .bytes([]))
        }
        let reader = Principal(name: "li", tenant: "acme", role: .reader)
        let router = Router(routes: [route], identify: { _ in reader }) { $1 }
        var request = HTTPRequest(method: method, path: "/v1/x")
        request.isAbandoned = { true }
        #expect(await router.respond(request).status == (goesOn ? 200 : 503))
        // No store call was interrupted, which would force a check of the store's history.
        #expect(!witness.needsCheck)
    }
}
