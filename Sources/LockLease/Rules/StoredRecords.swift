// Runs, pending starts and skips, with the fields that are internal to the store.

package import Vocabulary

package struct StoredRun: Equatable, Sendable {
    package var record: RunRecord
    package var lineage: Lineage
    /// The pending start of the next attempt, if the run is retried.
    package var retry: PendingStartID?
}

/// A pending start, with the counts of earlier retries (lineage) that its run inherits.
package struct StoredStart: Equatable, Sendable {
    package var pendingStart: PendingStart
    package var lineage: Lineage
}

/// A range of skipped times with the time it was written, which determines when it is pruned.
package struct StoredSkip: Equatable, Sendable {
    package var range: SkipRange
    package var at: Instant

    package init(range: SkipRange, at: Instant) {
        self.range = range
        self.at = at
    }
}
