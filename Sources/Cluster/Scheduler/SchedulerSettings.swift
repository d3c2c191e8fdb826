/// Settings of ``SchedulerMachine``; the defaults suit a cluster on one network.
package struct SchedulerSettings: Equatable, Sendable {
    /// The minimum delay between the attempts of successive nodes in the ranking; 10 ms to 2 s.
    ///
    /// It should exceed the time to claim a run and gossip the result, or the second node reads the
    /// store needlessly. It should also exceed the clock skew. Both are measured, and a stagger
    /// that is too short is raised, up to ``staggerLimit``.
    package var stagger = Duration.milliseconds(250)
    /// The most that measurements may raise the stagger to.
    package let staggerLimit = Duration.seconds(2)
    /// The most catch-up runs that this node starts per second; 1 to 100,000.
    package var catchUpRate = 20
    /// How long other nodes wait for the first to make progress on a job's missed runs.
    ///
    /// Applies under the misfire policy `all(limit)`. At least `staggerLimit`.
    package let catchUpTimeout = Duration.seconds(60)
    /// The age up to which a run is on time even though a newer one is also due; 0 to 60 s.
    ///
    /// Older runs, except the newest, are missed: after a stall, a job that is due every second
    /// runs for the last few seconds, not for all of them at once. Likewise, `store_loss: skip`
    /// applies only to older runs, so a shorter store outage causes no skips.
    package let lateAfter = Duration.seconds(5)
    /// The retry delay after a claim was refused as stale, disabled or gone; at least `stagger`.
    package let holdBack = Duration.seconds(5)
    /// The timeout after which a read of cursors is retried; at least 100 ms.
    package let readTimeout = Duration.seconds(5)
    /// The first bound of the random wait after a failure of the store; at least 1 ms.
    package let backoff = Duration.milliseconds(50)
    /// The limit up to which the backoff doubles; at least `backoff`.
    package var backoffLimit = Duration.seconds(5)
    /// Items in the first claim of a burst, so that the first runs start early; at least 1.
    package var firstBatch = 16
    /// Items in any further claim; at least `firstBatch`.
    package var batchLimit = 250
    /// The most claims in flight at once, excluding those of chains, shards and pools; at least 1.
    package let requestLimit = 2
    /// The most jobs whose cursor is fetched in one store read; at least 1.
    package var readBatch = 500
    /// Jobs being read at the same time; at least `readBatch`.
    package var readLimit = 4_000
    /// The most scheduled times of one job in one claim; the rest follow in the next claim.
    package let timesPerItem = 10_000
    /// The most scheduled times examined in one call; the rest wait for the next call.
    package let timesPerCall = 20_000
    /// Jobs that one call may find due before the rest waits for the next call; at least 1.
    package let jobsPerCall = 10_000
    /// How far ahead of this node's clock a peer may report runs as decided; 0 to 60 s.
    package let noteLead = Duration.seconds(1)

    package init() {}

    /// Returns a message for each violated constraint; empty if the settings are valid.
    package func errors() -> [String] {
        var errors: [String] = []
        if stagger < .milliseconds(10) || stagger > staggerLimit {
            errors.append("stagger \(stagger) is outside 10 ms to 2 s")
        }
        if !(1...100_000).contains(catchUpRate) {
            errors.append("catchUpRate \(catchUpRate) is outside 1 to 100,000 a second")
        }
        if backoffLimit < backoff {
            errors.append("backoffLimit \(backoffLimit) is less than backoff \(backoff)")
        }
        if firstBatch < 1 { errors.append("firstBatch \(firstBatch) is under 1") }
        if batchLimit < firstBatch {
            errors.append("batchLimit \(batchLimit) is less than firstBatch \(firstBatch)")
        }
        if readBatch < 1 { errors.append("readBatch \(readBatch) is under 1") }
        if readLimit < readBatch {
            errors.append("readLimit \(readLimit) is less than readBatch \(readBatch)")
        }
        return errors
    }
}
