// Counts a job's timers by the reason why they have not succeeded.

package import Vocabulary

/// How many of a job's timers have failed, and how many are being retried, for each reason.
package struct TimerFailureCounts: Equatable, Sendable {
    /// The most timers of each of the two kinds that are counted.
    fileprivate static let timerLimit = 25_000
    /// The most payload bytes that are read for counting.
    fileprivate static let byteLimit = 64 << 20

    /// The numbers of failed timers, by ``TimerFailure/label``.
    package var failed: [String: Int] = [:]
    package var retrying: [String: Int] = [:]
    /// Whether there were too many timers, so that only the oldest ones were counted.
    package var isPartial = false

    package init() {}
}

extension LeaseStore {
    /// Counts the failed and the retrying timers of `job`, reading a bounded amount.
    package func timerFailures(of job: UID) async throws(StoreError) -> TimerFailureCounts {
        var counts = TimerFailureCounts()
        var (read, bytes) = (0, 0)
        try await scanTimers(of: job, .failed) { timer in
            counts.isPartial =
                read >= TimerFailureCounts.timerLimit || bytes >= TimerFailureCounts.byteLimit
            if counts.isPartial { return false }
            if let label = timer.failure?.label { counts.failed[label, default: 0] += 1 }
            bytes += timer.plan.data.byteCount
            read += 1
            return true
        }
        var range = LedgerRange(under: "\(TimerRecord.retryPrefix)\(job)/")
        read = 0
        while case let page = try await ledger(in: range, limit: 1_000), let last = page.last {
            guard read < TimerFailureCounts.timerLimit else {
                return modified(counts) { $0.isPartial = true }
            }
            for label in page.compactMap({ RetryEntry($0.value).label }) {
                counts.retrying[label, default: 0] += 1
            }
            read += page.count
            range.after = last.key
        }
        return counts
    }
}
