internal import LockLease
internal import Platform
internal import Vocabulary

/// Fetches pending starts for the scheduler, whenever ``PendingStartMachine`` asks for that.
struct PendingStartWatch: Sendable {
    private let events = Mailbox<PendingStartMachine.Event>()

    /// Requests a query of the store; repeated calls are coalesced.
    func refresh() { events.post(.changed) }

    /// Makes ``run(polling:on:log:publish:)`` return once the current query has completed.
    func end() { events.close() }

    /// Watches until ``end()``, or until the surrounding task is cancelled.
    func run(
        polling store: any LeaseStore,
        on loop: EventLoop,
        log: DaemonLog,
        publish: ([PendingStart], [UID: Int]) async -> Void
    ) async {
        @Sendable func fetch() async {
            do throws(StoreError) {
                let outlook = try await store.startOutlook(perJob: PendingStartMachine.limit)
                events.post(.fetched(outlook))
            } catch {
                log.debug("triggers.unavailable", ["error": "\(error)"])
                events.post(.failed)
            }
        }
        var machine = PendingStartMachine()
        await withDiscardingTaskGroup { group in
            for await event in events {
                for action in machine.handle(event, at: SystemClock.monotonic) {
                    switch action {
                    case .fetch: group.addImmediateTask { await fetch() }
                    case .publish(let pendingStarts, let waiting):
                        await publish(pendingStarts, waiting)
                    case .wake(let alarm): loop.call(at: alarm) { events.post(.deadlineReached) }
                    }
                }
            }
        }
    }
}
