import LockLease
import Manifests
import Synchronization
import Testing
import Vocabulary

/// A fixture with one job, whose timers are called by their keys.
struct TimerFixture {
    private(set) var flow: FlowFixture
    var fixture: StoreFixture { flow.fixture }
    /// The job is called `a`.
    let uid = UID("uid-a")
    private let tokens = Counter()

    init(
        _ backEnd: BackEnd,
        _ spec: Value = [:],
        besides others: [String: Value] = [:]
    ) async throws {
        flow = try await FlowFixture(backEnd, others.merging(["a": spec]) { $1 })
    }

    init(_ flow: FlowFixture) { self.flow = flow }

    var revision: Revision { flow.jobs["a"]?.revision ?? .zero }

    mutating func edit(_ spec: Value = [:], isPaused: Bool = false) async throws {
        try await flow.put(["a": spec], paused: isPaused ? "a" : nil)
    }

    func id(_ key: String) -> TimerID { TimerID(TimerKey(key), of: uid) }

    /// The setting of a timer that is due `seconds` after the start; each is a new request.
    func setting(_ seconds: Int64, _ payload: String = "", replacing: Bool = false) -> TimerSetting
    {
        var setting = TimerSetting(.at(StoreFixture.at(seconds)), requestToken: tokens.next())
        setting.data.payload = payload
        setting.replaces = replacing
        return setting
    }

    func order(
        _ action: TimerOrder.Action,
        by store: (any LeaseStore)? = nil
    ) async throws -> TimerOutcome {
        try await (store ?? fixture.store).timers(TimerOrder(action, of: uid), posting: [])
    }

    @discardableResult
    func change(
        _ request: TimerChange.Request,
        _ keys: [String],
        room: Int = .max
    ) async throws -> [TimerResponse.Result] {
        let changes = keys.map { TimerChange(request, TimerKey($0)) }
        return try await order(
            .change(changes, revision: revision, capacity: room),
            by: fixture.other
        )
        .responses.map(\.result)
    }

    @discardableResult
    func change(
        _ request: TimerChange.Request,
        _ key: String = "k"
    ) async throws -> TimerResponse.Result? {
        try await change(request, [key]).first
    }

    @discardableResult
    func set(_ key: String = "k", at seconds: Int64 = 0) async throws -> TimerResponse.Result? {
        try await change(.set(setting(seconds)), key)
    }

    func claim(
        limit: Int = 40,
        by store: (any LeaseStore)? = nil,
        _ adjust: (inout TimerClaim) -> Void = { _ in }
    ) async throws -> TimerOutcome {
        var claim = TimerClaim(
            by: flow.session,
            revision: revision,
            nonce: ClaimNonce(tokens.next()),
            limit: limit
        )
        adjust(&claim)
        return try await order(.claim(claim), by: store)
    }

    @discardableResult
    func claimDue() async throws -> [Grant] { try await claim().grants }

    @discardableResult
    func end(
        _ grants: [Grant],
        as state: RunState = .succeeded,
        delay: Duration = .zero
    ) async throws -> [FinishOutcome] {
        #expect(!grants.isEmpty)
        let ends = try grants.map { grant in
            let completion = Completion(
                run: grant.run,
                fence: grant.fence,
                state: state,
                // The exit code and the reason are the same for every `state`.
                exit: .code(3),
                ending: RunEnding(.relaying("why")),
                retryDelay: delay
            )
            return TimerEnd(completion, of: try #require(grant.cause.timer))
        }
        let first = try await order(.finish(ends)).ends
        // Once more, as after an answer that was lost.
        #expect(try await order(.finish(ends), by: fixture.other).ends == first)
        return first
    }

    func timer(_ key: String = "k") async throws -> TimerRecord {
        try #require(try await fixture.other.timer(id(key)))
    }

    func counts() async throws -> [TimerState: Int] {
        try await fixture.other.timerSummary().jobs[uid]?.counts ?? [:]
    }
}

extension [Grant] {
    /// The keys of their timers, in order.
    var keys: [String] { compactMap(\.cause.timer?.text).sorted() }
}

private final class Counter: Sendable {
    private let count = Atomic<UInt64>(0)

    func next() -> UInt64 { count.wrappingAdd(1, ordering: .relaxed).newValue }
}
