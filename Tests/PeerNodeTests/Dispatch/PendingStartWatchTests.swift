// What a node learns of its store's pending starts, however many there are.

import Foundation
import JobList
import LockLease
import Platform
import Synchronization
import TestSupport
import Testing
import Vocabulary

@testable import PeerNode

@Suite final class StartWatchTests: Sendable {
    private let folder = NSTemporaryDirectory() + "rota-" + UUID().uuidString

    deinit {
        try? FileManager.default.removeItem(atPath: folder)
    }

    @Test
    func `pending starts beyond one response are reported once the others are handled`()
        async throws
    {
        try FileStore.makeFolder(folder)
        // One more than `PendingStartMachine.limit`, so that two requests are needed.
        let store = ManyStarts(count: 251)
        let replica = try Replica(ReplicaSettings(path: folder + "/list.db"))
        let told = Mutex<[PendingStartID]>([])
        let log = DaemonLog(name: "test", minimumLevel: .error)
        let loop = EventLoop(name: "test")
        defer { loop.stop() }
        let pendingStarts = PendingStartWatch()
        let pulses = StoreWatch(
            store: store,
            tailer: StoreTailer(store: store, list: replica),
            replica: replica,
            isTailer: { false }
        ) { news in
            if case .pendingStarts = news { pendingStarts.refresh() }
        }
        let watching = Task {
            async let pulsing: Void = pulses.run(
                under: ActivityMonitor(threshold: .seconds(20), log: log)
            )
            await pendingStarts.run(polling: store, on: loop, log: log) { due, _ in
                told.withLock { $0 += due.map(\.id) }
                store.finish(due)
            }
            await pulsing
        }
        try await requireEventually { told.withLock { $0.contains(PendingStartID(251)) } }
        watching.cancel()
        await watching.value
        #expect(told.withLock { $0 } == (1...251).map { PendingStartID($0) })
        #expect(store.asked == 2)
        await replica.close()
    }
}

/// Has pending starts, and a pulse that does not change when they are handled.
private final class ManyStarts: PartialStore {
    private let waiting: Mutex<[PendingStart]>
    private let count = Mutex(0)

    init(count: Int64) {
        waiting = Mutex(
            (1...count).map { number in
                PendingStart(
                    id: PendingStartID(number),
                    key: RunKey(job: UID("job-\(number)"), scheduledTime: .epoch),
                    name: ObjectKey(tenant: "t", kind: .job, name: "job-\(number)"),
                    cause: .manual(by: "ann"),
                    notBefore: .epoch
                )
            }
        )
    }

    /// How often it was asked for what is due.
    var asked: Int { count.withLock { $0 } }

    func finish(_ pendingStarts: [PendingStart]) {
        let done = Set(pendingStarts.map(\.id))
        waiting.withLock { $0.removeAll { done.contains($0.id) } }
    }

    func pulse() -> StorePulse { StorePulse(head: .start, pendingStarts: 1, kills: 0) }

    func startOutlook(perJob limit: Int) -> PendingStartOutlook {
        count.withLock { $0 += 1 }
        let due = waiting.withLock { Array($0.prefix(limit)) }
        return PendingStartOutlook(due: due, next: nil, clock: .epoch)
    }
}
