// The shell around `TriggerMachine`: asks the store, and hands the scheduler what it says.

internal import LockLease
internal import Platform
internal import Vocabulary

/// A node's one way of hearing of triggers.
struct TriggerWatch: Sendable {
    private let events = Mailbox<TriggerMachine.Event>()

    /// Has the store asked soon, however often this is called meanwhile.
    func refresh() { events.post(.changed) }

    /// Lets ``run(asking:on:log:list:)`` return once the question under way is answered.
    func end() { events.close() }

    /// Watches until ``end()``, or until the surrounding task is cancelled.
    func run(
        asking store: any LeaseStore,
        on loop: EventLoop,
        log: DaemonLog,
        list: ([Trigger], [UID: Int]) async -> Void
    ) async {
        var machine = TriggerMachine()
        await withDiscardingTaskGroup { group in
            for await event in events {
                for action in machine.handle(event, at: SystemClock.monotonic) {
                    switch action {
                    case .ask:
                        group.addImmediateTask { events.post(await ask(store, log)) }
                    case .list(let triggers, let waiting): await list(triggers, waiting)
                    case .wake(let alarm): loop.call(at: alarm) { events.post(.deadlineReached) }
                    }
                }
            }
        }
    }

    private func ask(
        _ store: any LeaseStore,
        _ log: DaemonLog
    ) async -> TriggerMachine.Event {
        do throws(StoreError) {
            return .answered(try await store.triggerOutlook(perJob: TriggerMachine.limit))
        } catch {
            log.debug("triggers.unavailable", ["error": "\(error)"])
            return .failed
        }
    }
}
