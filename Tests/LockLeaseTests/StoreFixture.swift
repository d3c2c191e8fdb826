import StoreFixtures
import LockLease
import SQLiteStore
import Synchronization
import Testing
import Vocabulary

/// One store as two processes see it, with helpers for the tests.
final class StoreFixture: Sendable {
    static let start = Instant(unixSeconds: 1_800_000_000)

    let clock = ManualClock(at: start)
    let store: any LeaseStore
    /// The same store as another process sees it.
    let other: any LeaseStore
    private let pair: StorePair
    private let count = Atomic(0)

    convenience init(_ backEnd: BackEnd) throws {
        try self.init { try backEnd.open($0) }
    }

    init(opening open: (ManualClock) throws -> StorePair) throws {
        pair = try open(clock)
        store = pair.store
        other = pair.other
    }

    /// Ends the process behind ``other``, whose session is `session`.
    func killOtherProcess(_ session: SessionID) async {
        if let model = store as? InMemoryLeaseStore {
            await model.loseProcess(of: session)
        } else if let sqlite = other as? SQLiteLeaseStore {
            await sqlite.shutDown()
        }
    }

    /// `prefix` with a rising number, padded so that the names sort in the order of their creation.
    func uniqueName(_ prefix: String) -> String {
        let number = count.wrappingAdd(1, ordering: .relaxed).newValue
        return prefix + String(repeating: "0", count: 6 - "\(number)".count) + "\(number)"
    }

    func request() -> RequestID { RequestID(uniqueName("request-")) }

    static func node(_ name: String) -> NodeIdentity {
        NodeIdentity(
            name: NodeName(name),
            bootID: "boot-1",
            processID: 4711,
            address: "127.0.0.1:7000"
        )
    }

    /// Opens a session for the node `name`.
    func session(_ name: String = "a") async throws -> SessionID {
        try await store.openSession(Self.node(name), term: .seconds(10))
    }

    static func key(_ name: String) -> ObjectKey {
        ObjectKey(tenant: "default", kind: .job, name: name)
    }

    static func policy(
        _ overlap: OverlapPolicy = .forbid,
        retries: Int = 0,
        nodeLoss: NodeLossPolicy = .lost,
        isEnabled: Bool = true,
        keep: Int = 100
    ) -> ClaimPolicy {
        var policy = RetryPolicy()
        policy.limit = retries
        var retention = Retention()
        retention.runs = keep
        return ClaimPolicy(
            isEnabled: isEnabled,
            overlap: overlap,
            retries: policy,
            nodeLoss: nodeLoss,
            keep: retention
        )
    }

    /// Creates or replaces a job.
    func put(
        _ name: String = "job",
        body: String = "{}",
        expecting: EditExpectation = .any,
        policy: ClaimPolicy = StoreFixture.policy()
    ) async throws -> ObjectRecord {
        let edit = ObjectEdit(
            key: Self.key(name),
            expecting: expecting,
            uid: UID(uniqueName("uid-")),
            change: .put(body: Array(body.utf8), policy: policy)
        )
        let batch = try await store.commit([edit], id: request(), author: "ann")
        return batch.records[0]
    }

    /// Puts, or with `nil` deletes, the calendar called `name`.
    @discardableResult
    func calendar(
        _ name: String = "workdays",
        body: String?,
        tenant: String = "default"
    ) async throws -> ObjectRecord {
        let edit = ObjectEdit(
            key: ObjectKey(tenant: tenant, kind: .calendar, name: name),
            expecting: .any,
            uid: UID(uniqueName("uid-")),
            change: body.map { .put(body: Array($0.utf8), policy: nil) } ?? .delete
        )
        return try await store.commit([edit], id: request(), author: "ann").records[0]
    }

    @discardableResult
    func delete(_ name: String = "job") async throws -> ObjectRecord {
        let edit = ObjectEdit(
            key: Self.key(name),
            expecting: .any,
            uid: UID("unused"),
            change: .delete
        )
        return try await store.commit([edit], id: request(), author: "ann").records[0]
    }

    /// A claim item that moves the cursor of `job` from `from` to `end`, or to its last run.
    func item(
        _ job: ObjectRecord,
        from: Int64 = 0,
        runs seconds: [Int64],
        to end: Int64? = nil,
        cause: Cause = .schedule,
        skips: [SkipRange] = [],
        by calendars: [ObjectRecord] = []
    ) -> ClaimItem {
        ClaimItem(
            job: job.uid,
            revision: job.revision,
            subject: .scheduledTimes(
                from: Self.at(from),
                to: Self.at(end ?? seconds.last ?? from),
                runs: seconds.map {
                    PlannedRun(
                        scheduledTime: Self.at($0),
                        run: RunID(uniqueName("run-")),
                        cause: cause
                    )
                },
                skips: skips
            ),
            calendars: calendars.map { CalendarVersion(name: $0.key.name, digest: $0.digest) }
        )
    }

    func item(_ job: ObjectRecord, _ pendingStart: PendingStart) -> ClaimItem {
        ClaimItem(
            job: job.uid,
            revision: job.revision,
            subject: .pendingStart(pendingStart.id, run: RunID(uniqueName("run-")))
        )
    }

    /// The instant `seconds` after the start; the times in tests are such seconds.
    static func at(_ seconds: Int64) -> Instant { start.advanced(by: .seconds(seconds)) }

    func claim(_ session: SessionID, _ item: ClaimItem) async throws -> ClaimOutcome {
        try await store.claim(session, id: request(), items: [item])[0]
    }

    /// Moves the clock to `seconds` after the start and claims the run that is due then.
    func claimRun(
        _ session: SessionID,
        _ job: ObjectRecord,
        from: Int64 = 0,
        at seconds: Int64 = 60
    ) async throws -> Grant {
        advance(to: seconds)
        return try await claim(session, item(job, from: from, runs: [seconds])).grant()
    }

    func advance(to seconds: Int64) {
        clock.advance(by: clock.now.duration(to: Self.at(seconds)))
    }

    @discardableResult
    func finish(
        _ session: SessionID,
        _ grant: Grant,
        as state: RunState = .succeeded,
        fence: FencingToken? = nil,
        retryDelay: Duration = .zero
    ) async throws -> FinishOutcome {
        let completion = Completion(
            run: grant.run,
            fence: fence ?? grant.fence,
            state: state,
            exit: .code(state == .succeeded ? 0 : 1),
            ending: .unexplained,
            retryDelay: retryDelay
        )
        return try await store.finish(session, completions: [completion])[0]
    }

    /// Expires `session` as a node that has watched its heartbeat would.
    func expire(_ session: SessionID) async throws {
        for view in try await store.sessions() where view.id == session {
            _ = try await store.expire(session, observed: view.beat)
        }
    }

    func skips(_ job: ObjectRecord) async throws -> [SkipRange] {
        try await store.skips(
            of: job.uid,
            from: .epoch,
            through: Self.at(1_000_000),
            limit: 100
        )
    }

    func dueStarts() async throws -> [PendingStart] { try await store.dueStarts(perJob: 100) }

    func killOrder(_ run: RunID) -> KillOrder {
        KillOrder(run: run, author: "ann", grace: .seconds(3), requestedAt: clock.now)
    }
}

/// What a test expected to be there and was not.
struct Missing: Error {
    let what: String
}

extension ClaimOutcome {
    var grants: [Grant] {
        guard case .won(let grants) = self else { return [] }
        return grants
    }

    /// The only grant.
    func grant() throws -> Grant {
        guard case .won(let grants) = self, grants.count == 1 else {
            throw Missing(what: "one grant in \(self)")
        }
        return grants[0]
    }
}
