import API
import LockLease
import Manifests
import Testing
import Vocabulary

@testable import Operations

/// Each letter is a job, so `("ab", 1)` is a process of build 1 that declares `a` and `b`.
///
/// Build 0 means that the app has no build numbers. The set of jobs of another build, or of build
/// 0, expires when no process has declared it for three minutes.
@Suite struct `The processes of one app` {
    /// The jobs that a process declares, by their letters, and its build.
    private typealias Process = (jobs: String, build: Int)

    private let shop: ServiceFixture
    private var worker = Caller(name: "billing", tenant: "acme", role: .worker)

    init() throws {
        shop = try ServiceFixture()
        worker.app = "billing"
    }

    /// Has each of `living` declare its jobs once a minute.
    ///
    /// Returns the letters of the jobs that were paused at any time meanwhile.
    @discardableResult
    private func declareInTurn(_ living: Process..., minutes: Int = 1) async throws -> String {
        var seen: Set<Character> = []
        for _ in 0..<minutes {
            for (jobs, build) in living {
                _ = try await shop.operations.apps.declare(
                    jobs.map { ["name": .string(String($0)), "spec": ["schedule": "@daily"]] },
                    of: "billing",
                    build: build,
                    newestLiveBuild: living.map(\.build).max() ?? 0,
                    as: worker
                )
                seen.formUnion(try await paused())
            }
            shop.clock.advance(by: .seconds(60))
        }
        return String(seen.sorted())
    }

    private func paused() async throws -> String {
        let later = shop.clock.now.advanced(by: .seconds(1))
        return try await shop.operations.apps.jobs(in: "acme") { _ in true }
            .filter { $0.job.pause(at: later) != nil }.map(\.record.key.name).joined()
    }

    @Test(arguments: ["b", "", "as", "s"], [0, 7])
    func `leave each other's jobs alone`(other: String, build: Int) async throws {
        #expect(try await declareInTurn(("acs", build), (other, build), minutes: 6) == "")
    }

    @Test(arguments: [("b", 7), ("", 7), ("s", 7)])
    func `keep the jobs of a stopped peer of their build`(other: String, build: Int) async throws {
        try await declareInTurn(("as", build), (other, build))
        #expect(try await declareInTurn((other, build), minutes: 10) == "")
    }

    @Test func `declare their jobs although a timer that waits will fail by it`() async throws {
        func declare(_ spec: Value, build: Int) async throws {
            _ = try await shop.operations.apps.declare(
                [["name": "a", "spec": spec]],
                of: "billing",
                build: build,
                newestLiveBuild: build,
                as: worker
            )
        }
        try await declare(["timers": [:]], build: 1)
        var request = TimerRequest()
        request.delay = .seconds(3_600)
        _ = try await shop.operations.timers.changeTimers(
            of: "a",
            [TimerItem(.set, "k", request)],
            as: worker
        )
        try await declare(["timers": [:], "parameters": ["day": [:]]], build: 2)
        let jobs = try await shop.operations.apps.jobs(in: "acme") { _ in true }
        #expect(jobs.flatMap(\.job.spec.flow.parameters.keys) == ["day"])
    }

    @Test func `keep each other's jobs while a new build starts them one by one`() async throws {
        // Three processes, of which two share `s` and one declares nothing. The set "as" survives
        // the two minutes until its process of build 2 starts.
        try await declareInTurn(("as", 1), ("bs", 1), ("", 1))
        #expect(try await declareInTurn(("", 2), ("bs", 2), minutes: 2) == "")
        #expect(try await declareInTurn(("", 2), ("bs", 2), ("as", 2), minutes: 5) == "")
    }

    @Test func `keep the jobs of an older build for as long as it declares them`() async throws {
        try await declareInTurn(("a", 1), ("b", 1))
        #expect(try await declareInTurn(("b", 2), ("a", 1), minutes: 6) == "")
        // All nodes are down for an hour.
        shop.clock.advance(by: .seconds(3_600))
        #expect(try await declareInTurn(("b", 2), ("a", 1), minutes: 2) == "")
        // The old process is gone, so its set expires after three minutes.
        #expect(try await declareInTurn(("b", 2), minutes: 4) == "a")
    }

    @Test func `pause at once what the next build of the same process drops`() async throws {
        try await declareInTurn(("ab", 1), ("c", 1))
        // "ad" shares a job with "ab", so it counts as the next build of the same process.
        #expect(try await declareInTurn(("ad", 2), ("ab", 1)) == "b")
        #expect(try await declareInTurn(("ad", 2), ("c", 2), minutes: 5) == "b")
        // A rollback.
        try await declareInTurn(("ab", 1), ("c", 1))
        #expect(try await paused() == "d")
    }

    @Test(arguments: ["", "b"])
    func `pause after three minutes what no process of a new build names`(next: String) async throws
    {
        try await declareInTurn(("a", 1))
        // These declarations come after 0, 1 and 2 minutes, and the next one after 3.
        #expect(try await declareInTurn((next, 2), minutes: 3) == "")
        #expect(try await declareInTurn((next, 2)) == "a")
        try await declareInTurn(("a", 2))
        #expect(try await paused() == "")
    }

    @Test func `pause what an app without build numbers has dropped`() async throws {
        try await declareInTurn(("ab", 0), ("c", 0))
        #expect(try await declareInTurn(("a", 0), ("c", 0), minutes: 4) == "b")
    }

    @Test(arguments: ["b", ""])
    func `pause the only job of such an app once it is renamed or gone`(next: String) async throws {
        try await declareInTurn(("a", 0))
        #expect(try await declareInTurn((next, 0), minutes: 2) == "")
        #expect(try await declareInTurn((next, 0), minutes: 2) == "a")
        try await declareInTurn(("a", 0))
        #expect(try await paused() == "")
    }

    @Test func `do not bring back a job of the other that somebody has deleted`() async throws {
        try await declareInTurn(("a", 1), ("b", 1))
        _ = try await shop.operations.jobs.remove("a", expecting: .anything, as: .editor)
        try await declareInTurn(("b", 1), ("a", 1))
        #expect(try await shop.operations.apps.jobs(in: "acme") { _ in true }.count == 1)
    }

    @Test func `continue from the records of a node that did not track sets`() async throws {
        try await declareInTurn(("ab", 1))
        try await Ledger(shop.store).post([.remove("worker-sets/acme billing")])
        // The jobs that are in no set are adopted as one set of build 1.
        #expect(try await declareInTurn(("c", 1), minutes: 5) == "")
        #expect(try await declareInTurn(("a", 2), ("c", 2)) == "b")
    }

    @Test func `write nothing when they repeat within half a minute what they have said`() {
        var sets = DeclaredSets(nil)
        sets.declare(["a"], of: 1, at: ServiceFixture.start)
        let stored = sets.value
        sets.declare(["a"], of: 1, at: ServiceFixture.start.advanced(by: .seconds(29)))
        #expect(sets == DeclaredSets(stored))
    }

    @Test func `lose no job when they declare more sets than are tracked separately`() {
        var sets = DeclaredSets(nil)
        for number in 0..<50 { sets.declare(["job-\(number)"], of: 1, at: ServiceFixture.start) }
        #expect(sets.names.count == 50)
        // At most 32 sets are tracked separately.
        #expect(sets.value.items("sets").count == 32)
    }
}
