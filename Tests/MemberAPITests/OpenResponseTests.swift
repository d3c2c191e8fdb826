import HTTPService
import Platform
import Synchronization
import TestSupport
import Testing
import Vocabulary

@testable import MemberAPI

/// Gives one chunk when it is told to, and does not wake when it is cancelled, like a quiet log.
private final class HeldStream: HTTPBodyStream {
    let isEndless: Bool
    let release = Gate()
    let cancelled = Gate()

    init(isEndless: Bool = false) { self.isEndless = isEndless }

    func next() async -> [UInt8]? {
        await release.opened()
        return [1]
    }

    func cancel() { cancelled.open() }
}

/// Who the caller is at the moment, and how often that was asked.
private final class Registry: Sendable {
    static let editor = Principal(name: "li", tenant: "acme", role: .editor)

    private let present = Mutex<Result<Principal, Problem>>(.success(Registry.editor))
    private let count = Mutex(0)

    var questions: Int { count.withLock { $0 } }

    func set(_ caller: Result<Principal, Problem>) { present.withLock { $0 = caller } }
    func revoke() { set(.failure(Problem(.notSignedIn, .relaying("Revoked.")))) }

    func identify() throws -> Principal {
        count.withLock { $0 += 1 }
        return try present.withLock { $0 }.get()
    }
}

@Suite struct `A response in progress` {
    private let registry = Registry()
    private let request = HTTPRequest(method: "GET", path: "/v1/thing")

    private func router(_ answer: @escaping @Sendable () async -> HTTPResponse) -> Router {
        Router(
            routes: [Route("GET", "/v1/thing", .role(.reader)) { _ in await answer() }],
            identify: { [registry] _ in try registry.identify() }
        ) { $1 }
    }

    private func body(from router: Router) async throws -> any HTTPBodyStream {
        var body: (any HTTPBodyStream)?
        if case .stream(let stream) = await router.respond(request).body { body = stream }
        return try #require(body)
    }

    private func body(of stream: HeldStream) async throws -> any HTTPBodyStream {
        try await body(from: router { HTTPResponse(status: 200, body: .stream(stream)) })
    }

    @Test func `ends on revocation while idle: a feed cleanly, a log with an error`() async throws {
        // A feed has no end, so it can simply stop; a log that stopped would look complete.
        let feed = HeldStream(isEndless: true)
        let log = HeldStream()
        let feedBody = try await body(of: feed)
        let logBody = try await body(of: log)
        registry.revoke()
        #expect(try await feedBody.next() == nil)
        await #expect(throws: (any Error).self) { try await logBody.next() }
        try await requireEventually { feed.cancelled.isOpen && log.cancelled.isOpen }
    }

    @Test func `gives no first chunk to a token that was revoked a moment ago`() async throws {
        let poll = HeldStream()
        let body = try await body(of: poll)
        registry.revoke()
        poll.release.open()
        await #expect(throws: (any Error).self) { try await body.next() }
        #expect(poll.cancelled.isOpen)
    }

    @Test func `ends if the caller's role is reduced, but not if it grows or the store is down`()
        async throws
    {
        // The caller begins as an editor of acme. Each row has what a later check finds.
        let cases: [(Result<Principal, Problem>, goesOn: Bool)] = [
            (.success(Principal(name: "li", tenant: "acme", role: .reader)), false),
            (.success(Principal(name: "li", tenant: "other", role: .admin)), false),
            (.success(Principal(name: "li", tenant: "*", role: .admin)), true),
            (.failure(Problem(.unavailable, .relaying("The store is away."))), true),
        ]
        for (later, goesOn) in cases {
            registry.set(.success(Registry.editor))
            let stream = HeldStream(isEndless: true)
            let body = try await body(of: stream)
            registry.set(later)
            stream.release.open()
            #expect(try await body.next() == (goesOn ? [1] : nil), "\(later)")
        }
    }

    @Test(arguments: [false, true])
    func `gets 401 if its token is revoked while it waits, and its late stream is cancelled`(
        isForeign: Bool
    ) async throws {
        let late = HeldStream()
        let done = Gate()
        let wait: @Sendable () async -> HTTPResponse = { [registry] in
            registry.revoke()
            await done.opened()
            return HTTPResponse(status: 200, body: .stream(late))
        }
        var router = router(wait)
        // A foreign request is one in another scheduler's protocol, which bypasses the routes.
        if isForeign {
            router.compatHandler = { [registry] _, open in
                open.bind(to: Registry.editor, credential: "key") {
                    try registry.identify()
                }
                return await wait()
            }
        }
        let answered = Gate()
        let asking = Task { [router] in
            defer { answered.open() }
            return await router.respond(request).status
        }
        // The 401 is sent while the handler still waits; only then does it return its stream.
        await eventually("it is answered") { answered.isOpen }
        done.open()
        #expect(await asking.value == 401)
        try await requireEventually { late.cancelled.isOpen }
    }

    @Test func `that finishes quickly succeeds even if it revokes its own token`() async {
        let router = router { [registry] in
            registry.revoke()
            return .text("revoked")
        }
        #expect(await router.respond(request).status == 200)
    }

    @Test func `that finishes quickly is not monitored for revoked access`() async {
        let began = SystemClock.monotonic
        var router = router { .text("done") }
        router.compatHandler = { _, open in
            open.bind(to: Registry.editor, credential: "key") { Registry.editor }
            let isLasting = open.isLongLived
            // On a machine that has stalled meanwhile it is not quick, and may be watched.
            #expect(!isLasting || began.duration(to: SystemClock.monotonic) >= AccessWatch.interval)
            return .text("done")
        }
        #expect(await router.respond(request).status == 200)
    }

    @Test func `shares one token check with other responses for the same token`() async throws {
        let stream = HeldStream(isEndless: true)
        let router = router { HTTPResponse(status: 200, body: .stream(stream)) }
        var bodies: [any HTTPBodyStream] = []
        for _ in 0..<10 { bodies.append(try await body(from: router)) }
        let before = registry.questions
        registry.revoke()
        for body in bodies { #expect(try await body.next() == nil) }
        // The token is checked once a second for all ten responses, not once for each.
        #expect((1...2).contains(registry.questions - before))
    }
}
