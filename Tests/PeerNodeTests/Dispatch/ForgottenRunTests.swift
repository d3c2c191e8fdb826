// Which open runs of a session its node has forgotten, also while a claim's answer is on its way.

import RunnerFixtures
import CronEval
import LockLease
import Platform
import Runner
import Scheduler
import Synchronization
import TestSupport
import Testing
import Vocabulary

@testable import PeerNode

@Suite final class ForgottenRunTests: Sendable {
    private let store = HeldStore()
    private let started = Mutex<[RunID]>([])

    /// A node with one job that is due every second, and races for it while `work` is done.
    private func racing(_ work: (Dispatcher) async throws -> Void) async throws {
        let dispatcherFixture = DispatcherFixture(
            jobs: 1,
            slots: 8,
            store: store,
            session: HeldStore.session,
            start: { [self] order in started.withLock { $0.append(order.grant.run) } }
        )
        try await dispatcherFixture.race(work)
    }

    @Test func `a run whose claim is still being answered is not forgotten`() async throws {
        try await racing { dispatcher in
            try await requireEventually { !store.won.isEmpty }
            let (ours, stranger) = (try #require(store.won.first), RunID("01FORGOTTEN"))
            let open = [ours, stranger].map(HeldStore.record)
            // The claim is in the store, and nobody here knows yet that it was won.
            let tooEarly = await dispatcher.unknownRuns(among: open, within: .milliseconds(100))
            #expect(tooEarly == nil, "a guess")
            async let unknown = dispatcher.unknownRuns(among: open, within: .seconds(60))
            store.gate.open()
            #expect(await unknown?.map(\.id) == [stranger])
            #expect(started.withLock { $0.first } == ours)
        }
    }

    @Test func `a run that is adopted from the runner is not forgotten`() async throws {
        try await racing { dispatcher in
            store.gate.open()
            let order = RunOrder.shell("true")
            await dispatcher.handle(.adopted([order]))
            let open = [order.grant.run, RunID("01FORGOTTEN")].map(HeldStore.record)
            let unknown = await dispatcher.unknownRuns(among: open, within: .seconds(60))
            #expect(unknown?.map(\.id) == [RunID("01FORGOTTEN")])
        }
    }

    @Test func `a forgotten run is reported once, however late the check`() async {
        let told = Mutex<[Completion]>([])
        // The check is held up by a missing session twice, a failed read three times, and an
        // undecided dispatcher once.
        let currentSessions = Mutex<[SessionID?]>([nil, nil])
        let undecidedChecks = Mutex(1)
        var runs = ForgottenRuns(
            store: LateStore(failures: 3),
            current: {
                currentSessions.withLock { $0.popLast() ?? HeldStore.session }
            },
            unknown: { open in
                let isUndecided = undecidedChecks.withLock { undecidedChecks in
                    defer { undecidedChecks = max(0, undecidedChecks - 1) }
                    return undecidedChecks > 0
                }
                return isUndecided ? nil : open
            },
            finish: { item in told.withLock { $0.append(item.completion) } },
            log: DaemonLog(name: "test", minimumLevel: .error)
        )
        // There is one check after each pause, and both find the run.
        runs.pauses = [.zero, .zero]
        runs.interval = .milliseconds(1)
        await runs.close(of: HeldStore.session)
        #expect(told.withLock { $0.map(\.run) } == [RunID("01FORGOTTEN")])
        // A run that its node never began is given back, to be claimed again.
        #expect(told.withLock { $0.map(\.state) } == [.returned])
    }

    @Test func `a run that ends during the check is not forgotten`() async {
        let store = LateStore(failures: 0)
        var runs = ForgottenRuns(
            store: store,
            current: { HeldStore.session },
            unknown: { open in
                // The run ends after the store has listed it as open.
                store.isOpen.withLock { $0 = false }
                return open
            },
            finish: { Issue.record("\($0.completion.run) was reported") },
            log: DaemonLog(name: "test", minimumLevel: .error)
        )
        runs.pauses = [.zero]
        await runs.close(of: HeldStore.session)
        // This shows that the check took place; `finish` records an issue if it is called.
        #expect(store.isOpen.withLock { !$0 })
    }

    @Test func `a run of another session is not reported`() async {
        var runs = ForgottenRuns(
            store: LateStore(failures: 0),
            // The session to check is number 7.
            current: { SessionID(8) },
            unknown: { $0 },
            finish: { Issue.record("\($0.completion.run) was reported") },
            log: DaemonLog(name: "test", minimumLevel: .error)
        )
        runs.pauses = [.zero]
        await runs.close(of: HeldStore.session)
    }
}

/// Fails its first `failures` reads, and then reports one run for as long as that is open.
private final class LateStore: PartialStore {
    let isOpen = Mutex(true)
    private let failures: Mutex<Int>

    init(failures: Int) {
        self.failures = Mutex(failures)
    }

    func runs(_ filter: RunFilter) throws(StoreError) -> [RunRecord] {
        let fails = failures.withLock { failures in
            defer { failures = max(0, failures - 1) }
            return failures > 0
        }
        guard !fails else { throw .unavailable("not yet") }
        return isOpen.withLock { $0 } ? [HeldStore.record(RunID("01FORGOTTEN"))] : []
    }
}

/// Grants every claim, and holds the responses until its gate is open.
private final class HeldStore: PartialStore {
    static let session = SessionID(7)
    static let revision = Revision.zero
    let gate = Gate()
    private let grants = Mutex<[RunID]>([])

    /// The runs that claims have won.
    var won: [RunID] { grants.withLock { $0 } }

    static func record(_ run: RunID) -> RunRecord {
        let order = RunOrder.shell("true")
        return RunRecord(
            id: run,
            key: order.grant.key,
            name: order.name,
            cause: .schedule,
            fence: FencingToken(1),
            revision: revision,
            node: order.node,
            session: session,
            state: .open,
            claimedAt: .epoch
        )
    }

    func claim(
        _ session: SessionID,
        id: RequestID,
        items: [ClaimItem]
    ) async throws(StoreError) -> [ClaimOutcome] {
        let outcomes = items.map { item in
            guard case .scheduledTimes(_, _, let runs, _) = item.subject else {
                return ClaimOutcome.gone
            }
            return .won(
                runs.map { run in
                    let key = RunKey(
                        job: item.job,
                        scheduledTime: run.scheduledTime,
                        shard: .whole,
                        attempt: 1
                    )
                    return Grant(
                        run: run.run,
                        key: key,
                        cause: run.cause,
                        fence: FencingToken(1),
                        digest: .zero
                    )
                }
            )
        }
        grants.withLock { won in
            for case .won(let grants) in outcomes { won += grants.map(\.run) }
        }
        await gate.opened()
        return outcomes
    }

    func cursors(of jobs: [UID]) -> [UID: Instant] {
        Dictionary(uniqueKeysWithValues: jobs.map { ($0, SystemClock.wall) })
    }
}
