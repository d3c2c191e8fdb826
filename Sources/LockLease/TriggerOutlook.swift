// What may be claimed now, and when there is more.

package import Vocabulary

/// The waiting triggers, divided by one reading of the store's clock: each is due or still to come.
package struct TriggerOutlook: Equatable, Sendable {
    /// Those that may be claimed, oldest first: due, and not waiting for another run of their job.
    package var due: [Trigger]
    /// When the first of those that are not due yet will be; `nil`: there is none.
    package var next: Instant?
    /// The reading of the store's clock.
    package var clock: Instant

    package init(due: [Trigger], next: Instant?, clock: Instant) {
        self.due = due
        self.next = next
        self.clock = clock
    }
}

extension StoreModel {
    func triggerOutlook(limit: Int, at now: Instant) -> TriggerOutlook {
        TriggerOutlook(
            due: dueTriggers(limit: limit, at: now),
            next: pending.values.map(\.trigger.notBefore).filter { $0 > now }.min(),
            clock: now
        )
    }
}

extension LeaseStore {
    /// The triggers that may be claimed now, for a caller that does not wait for the next.
    package func dueTriggers(limit: Int) async throws(StoreError) -> [Trigger] {
        try await triggerOutlook(limit: limit).due
    }
}
