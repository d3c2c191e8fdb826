import TestSupport
import StoreFixtures
import HTTPService
import LockLease
import Manifests
import Synchronization
import Testing
import Vocabulary

@testable import MemberAPI

/// Has one chunk, and then ends or fails.
private final class ShortStream: HTTPBodyStream {
    private let isGiven = Atomic(false)
    private let fails: Bool

    init(fails: Bool) { self.fails = fails }

    var isEndless: Bool { true }

    func next() async throws -> [UInt8]? {
        let isFirstCall = !isGiven.exchange(true, ordering: .relaxed)
        if isFirstCall { return [1] }
        if fails { throw CancellationError() }
        return nil
    }

    func cancel() {}
}

/// A member with 64 connections, of which 32 may hold responses that stay open.
///
/// A tenant may take half of those (16), and a caller half of its tenant's (8).
private final class Site: Sendable {
    let polls = Atomic(0)
    let waits = Mutex<[HTTPRequest]>([])
    /// What was answered stays open for as long as it is here.
    let answers = Mutex<[HTTPResponse]>([])
    private let shares = ConnectionShares(connections: 64)

    private static func stream(fails: Bool = false) -> HTTPResponse {
        HTTPResponse(status: 200, body: .stream(ShortStream(fails: fails)))
    }

    private var routes: [Route] {
        [
            Route("GET", "/feed", .role(.reader)) { _ in Self.stream() },
            Route("GET", "/broken", .role(.reader)) { _ in Self.stream(fails: true) },
            Route("GET", "/own", .signedIn) { _ in Self.stream() },
            Route("GET", "/poll", .worker) { _ in
                self.polls.add(1, ordering: .relaxed)
                return Self.stream()
            }.counted(as: .stream),
            Route("GET", "/plain", .role(.reader), takes: ["wait"]) { _ in .text("") },
            Route("GET", "/wrong", .role(.reader)) { _ in
                throw Problem(.notFound, .relaying("No."))
            },
            Route("GET", "/log/{id}", .cluster) { _ in Self.stream() },
            Route("GET", "/healthz", .open) { _ in .text("ok") }.counted(as: .none),
        ]
    }

    /// How many of `count` requests are answered with `status`.
    func countResponses(
        _ path: String,
        _ query: [(name: String, value: String)] = [],
        as principal: Principal,
        times count: Int = 1,
        status: Int = 200
    ) async -> Int {
        let router = Router(
            routes: routes,
            identify: { _ in principal },
            shares: shares
        ) { $1 }
        var granted = 0
        for _ in 0..<count {
            let answer = await router.respond(HTTPRequest(method: "GET", path: path, query: query))
            answers.withLock { $0.append(answer) }
            if answer.status == status { granted += 1 }
        }
        return granted
    }

    var streams: [any HTTPBodyStream] {
        answers.withLock { $0 }.compactMap { answer in
            if case .stream(let stream) = answer.body { stream } else { nil }
        }
    }
}

private func reader(_ name: String, of tenant: String = "shop") -> Principal {
    Principal(name: name, tenant: tenant, role: .reader)
}

@Suite struct `Per-caller connection limits` {
    private let site = Site()
    private let member = Principal(name: "member", tenant: "*", role: .admin, isMember: true)

    @Test func `leave room for other callers, other tenants, members and health`() async {
        var granted: [Int] = []
        for name in ["a", "b", "c", "d", "e", "f"] {
            granted.append(await site.countResponses("/feed", as: reader(name), times: 20))
        }
        // Each caller gets half, rounded up, of what is left of the tenant's 16 connections.
        #expect(granted == [8, 4, 2, 1, 1, 0])
        // Another tenant gets half of the 16 that are still free, and its caller half of those.
        #expect(await site.countResponses("/feed", as: reader("li", of: "bank"), times: 20) == 4)
        // A caller with a cluster role has a share apart from the tenants.
        #expect(await site.countResponses("/feed", as: reader("root", of: "*")) == 1)
        #expect(await site.countResponses("/feed", as: member, times: 40) == 40)
        #expect(await site.countResponses("/healthz", as: reader("a")) == 1)
    }

    @Test func `refuse polls and waits before they begin, and no short request`() async {
        // A caller's share is 8, so 2 of the 10 polls are refused and never reach the handler.
        #expect(await site.countResponses("/poll", as: reader("a"), times: 10, status: 429) == 2)
        let polls = site.polls.load(ordering: .relaxed)
        #expect(polls == 8)
        #expect(
            await site.countResponses("/plain", [("wait", "1s")], as: reader("a"), status: 429) == 1
        )
        #expect(await site.countResponses("/wrong", as: reader("a"), times: 20, status: 404) == 20)
        #expect(await site.countResponses("/plain", as: reader("a"), times: 20) == 20)
    }

    /// The caller's share is 8, so winning 8 of 9 again shows that all were released.
    @Test func `come back when an answer ends, fails, is cancelled or is dropped`() async throws {
        for path in ["/feed", "/broken"] {
            #expect(await site.countResponses(path, as: reader("a"), times: 9) == 8)
            for stream in site.streams {
                #expect(stream.isEndless)
                while (try? await stream.next()) != nil {}
            }
        }
        #expect(await site.countResponses("/feed", as: reader("a"), times: 9) == 8)
        for stream in site.streams { stream.cancel() }
        #expect(await site.countResponses("/feed", as: reader("a"), times: 9) == 8)
        // The task that produced a response may hold it for a moment longer.
        try await requireEventually {
            site.answers.withLock { $0 = [] }
            return await site.countResponses("/feed", as: reader("a"), times: 9) == 8
        }
    }

    @Test func `cannot be taken from a tenant by naming it`() async {
        #expect(await site.countResponses("/feed", as: reader("a"), times: 8) == 8)
        // The request counts against the caller's own full share, and not against `bank`.
        #expect(await site.countResponses("/own", [("tenant", "bank")], as: reader("a")) == 0)
    }

    @Test func `count the members that wait for one run's log`() async {
        // Relays get 8 of the 64 connections: up to 4 for a tenant, and 2 for one run.
        #expect(await site.countResponses("/log/A", [("wait", "1")], as: member, times: 9) == 2)
        #expect(await site.countResponses("/log/B", [("wait", "1")], as: member) == 1)
        // A member's read that does not wait is not limited.
        #expect(await site.countResponses("/log/A", as: member, times: 9) == 9)
    }

    @Test func `leave other tenants places for relayed logs`() async {
        func follow(_ run: String, of tenant: String?) async -> Int {
            let named = tenant.map { [(ConnectionShares.relayedTenant, $0)] } ?? []
            return await site.countResponses(
                "/log/\(run)",
                [("wait", "1")] + named,
                as: member,
                times: 9
            )
        }
        var granted = 0
        for run in 0..<12 { granted += await follow("S\(run)", of: "shop") }
        // One tenant gets half of the 8 connections for relays.
        #expect(granted == 4)
        // Members of release 0.2.0 name no tenant; together they get half of the remaining 4.
        for run in 0..<12 { granted += await follow("O\(run)", of: nil) }
        #expect(granted == 6)
        #expect(await follow("B", of: "bank") == 1)
    }

    @Test func `attribute a member's log wait to the tenant that it is for`() async throws {
        let server = try HTTPServer(settings: HTTPServerSettings()) { [site] request in
            if request.parameter("wait") != nil { site.waits.withLock { $0.append(request) } }
            return .text("")
        }
        defer { server.stop() }
        let origin = LogProxy(
            store: InMemoryLeaseStore { .epoch },
            members: { [] },
            client: MemberClient { "token" }
        )
        let address = "127.0.0.1:\(server.port)"
        let log = RemoteLog(
            node: NodeName("n1"),
            address: address,
            client: origin.client,
            tenant: "shop/eu"
        )
        await log.wait(for: RunID("A"), beyond: 0, timeout: .seconds(1))
        let request = try #require(site.waits.withLock { $0.first })
        let call = Call(request: request, principal: member, tenant: "", captures: ["id": "A"])
        let route = Route("GET", "/log/{id}", .cluster) { _ in .text("") }
        #expect(ShareParty(of: call, by: route).holder == .init(tenant: "shop/eu", name: "A"))
    }

    @Test func `never add up to more than there is`() {
        var chance = SeededGenerator(seed: 35)
        var table = ShareTable(slots: 40)
        var held: [Occupancy.Holder] = []
        var most = 0
        for _ in 0..<5_000 {
            let holder = Occupancy.Holder(
                tenant: "t\(Int.random(in: 0..<30, using: &chance))",
                name: "c\(Int.random(in: 0..<3, using: &chance))"
            )
            if table.acquire(for: holder) == nil { held.append(holder) }
            most = max(most, held.count)
            guard Int.random(in: 0..<4, using: &chance) == 0, !held.isEmpty else { continue }
            table.release(for: held.remove(at: Int.random(in: held.indices, using: &chance)))
        }
        // The table never exceeds its 40 slots, and comes close enough for that to mean something.
        #expect((30...40).contains(most))
    }
}
