// Performs the store queries that `TriggerMachine` asks for.

internal import LockLease
internal import Platform
internal import Vocabulary

/// Fetches triggers, which are pending runs such as retries and manual starts, for the scheduler.
struct TriggerWatch: Sendable {
    private let events = Mailbox<TriggerMachine.Event>()

    /// Requests a query of the store; repeated calls are coalesced.
    func refresh() { events.post(.changed) }

    /// Makes ``run(polling:on:log:publish:)`` return once the current query has completed.
    func end() { events.close() }

    /// Watches until ``end()``, or until the surrounding task is cancelled.
    func run(
        polling store: any LeaseStore,
        on loop: EventLoop,
        log: DaemonLog,
        publish: ([Trigger], [UID: Int]) async -> Void
    ) async {
        @Sendable func fetch() async {
            do throws(StoreError) {
                events.post(.fetched(try await store.triggerOutlook(perJob: TriggerMachine.limit)))
            } catch {
                log.debug("triggers.unavailable", ["error": "\(error)"])
                events.post(.failed)
            }
        }
        var machine = TriggerMachine()
        await withDiscardingTaskGroup { group in
            for await event in events {
                for action in machine.handle(event, at: SystemClock.monotonic) {
                    switch action {
                    case .fetch: group.addImmediateTask { await fetch() }
                    case .publish(let triggers, let waiting): await publish(triggers, waiting)
                    case .wake(let alarm): loop.call(at: alarm) { events.post(.deadlineReached) }
                    }
                }
            }
        }
    }
}
