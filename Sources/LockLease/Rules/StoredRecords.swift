// Runs, triggers and skips, with the fields that are internal to the store.

package import Vocabulary

/// A run record with the fields that are internal to the store.
package struct StoredRun: Equatable, Sendable {
    package var record: RunRecord
    package var lineage: Lineage
    /// The trigger that the run's end created.
    package var retry: TriggerID?

    package init(record: RunRecord, lineage: Lineage, retry: TriggerID? = nil) {
        self.record = record
        self.lineage = lineage
        self.retry = retry
    }
}

/// A trigger with the lineage that its run will need.
package struct PendingTrigger: Equatable, Sendable {
    package var trigger: Trigger
    package var lineage: Lineage

    package init(trigger: Trigger, lineage: Lineage) {
        self.trigger = trigger
        self.lineage = lineage
    }
}

/// A skip with the time it was written, which determines when it is pruned.
package struct StoredSkip: Equatable, Sendable {
    package var range: SkipRange
    package var at: Instant

    package init(range: SkipRange, at: Instant) {
        self.range = range
        self.at = at
    }
}
