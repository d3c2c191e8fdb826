// How many runs a node has at once, also while one that it won is not started.

import CronEval
import LockLease
import Platform
import Scheduler
import Synchronization
import TestSupport
import Testing
import Vocabulary

@Suite struct SlotTests {
    @Test func `a run that is not started gives back its own slot and no other`() async throws {
        let store = WrongDigestStore()
        let started = Mutex(0)
        let dispatcherFixture = DispatcherFixture(
            jobs: 4,
            slots: 2,
            store: store,
            session: SessionID(7),
            start: { _ in started.withLock { $0 += 1 } }
        )
        try await dispatcherFixture.race { _ in
            // The first claim asks for both slots. One of its runs has a wrong digest and is not
            // started, so the second claim asks for exactly one run.
            try await requireEventually { started.withLock { $0 } >= 2 }
            #expect(store.claims.prefix(2) == [2, 1])
        }
    }
}

/// Grants every claim, but gives the very first run a digest other than its job's, which is zero.
private final class WrongDigestStore: PartialStore {
    private let sizes = Mutex<[Int]>([])

    /// How many runs each claim asked for.
    var claims: [Int] { sizes.withLock { $0 } }

    func claim(_: SessionID, id: RequestID, items: [ClaimItem]) -> [ClaimOutcome] {
        let isFirst = sizes.withLock { sizes in
            sizes.append(items.count)
            return sizes.count == 1
        }
        return items.enumerated().map { place, item in
            guard case .scheduledTimes(_, _, let runs, _) = item.subject else { return .gone }
            let digest = isFirst && place == 0 ? Digest(high: 9, low: 9) : .zero
            return .won(
                runs.map { run in
                    Grant(
                        run: run.run,
                        key: RunKey(job: item.job, scheduledTime: run.scheduledTime),
                        cause: run.cause,
                        fence: FencingToken(1),
                        digest: digest
                    )
                }
            )
        }
    }

    func cursors(of jobs: [UID]) -> [UID: Instant] {
        Dictionary(uniqueKeysWithValues: jobs.map { ($0, SystemClock.wall) })
    }
}
