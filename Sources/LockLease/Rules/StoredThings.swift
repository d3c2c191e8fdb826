// Runs, triggers and skips with what only the store needs to know of them.

package import Vocabulary

/// A run record with what only the store needs of it.
package struct StoredRun: Equatable, Sendable {
    package var record: RunRecord
    package var lineage: Lineage
    /// The trigger its end caused.
    package var retry: TriggerID?

    package init(record: RunRecord, lineage: Lineage, retry: TriggerID? = nil) {
        self.record = record
        self.lineage = lineage
        self.retry = retry
    }
}

/// A trigger with what its run will need.
package struct PendingTrigger: Equatable, Sendable {
    package var trigger: Trigger
    package var lineage: Lineage

    package init(trigger: Trigger, lineage: Lineage) {
        self.trigger = trigger
        self.lineage = lineage
    }
}

/// A skip with when it was written, for its retention.
package struct StoredSkip: Equatable, Sendable {
    package var range: SkipRange
    package var at: Instant

    package init(range: SkipRange, at: Instant) {
        self.range = range
        self.at = at
    }
}
