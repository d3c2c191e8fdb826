/// Tells other nodes that some of a job's timers are due before polling would find them.
package struct TimerHint: Equatable, Sendable {
    package let job: UID
    /// The earliest due time, on the store's clock.
    package let at: Instant
    /// The hash buckets of those timers, which decide which node claims first.
    package let buckets: TimerBuckets

    package init(job: UID, at: Instant, buckets: TimerBuckets) {
        self.job = job
        self.at = at
        self.buckets = buckets
    }

    /// Summarizes timers, given their due times and key hashes; returns `nil` if there are none.
    package init?(_ positions: [TimerPosition], of job: UID) {
        guard let first = positions.min() else { return nil }
        self.init(
            job: job,
            at: first.at,
            buckets: TimerBuckets(positions.map { TimerBuckets(bucket: $0.keyHash.bucket) })
        )
    }
}
