/// The time for which a worker may keep running one run.
///
/// The worker reports on each run periodically, and a node's reply renews the lease.
struct Lease {
    /// How long a report may take.
    static let reportTimeout = Duration.seconds(3)
    /// How long a node keeps a run without a report.
    private static let keptByNode = Duration.seconds(30)

    /// When the report that renewed the lease was sent.
    let start: ContinuousClock.Instant
    let length: Duration
    /// Whether a later report has failed to renew it, although the process was not stalled.
    var isUnanswered = false

    var end: ContinuousClock.Instant { start + length }

    /// Whether the run must be cancelled because its lease has expired.
    ///
    /// `resumedAt` is when the process last continued after a stall, such as SIGSTOP. It then gets
    /// time for one more report, as long as a node may still be keeping the run.
    func isLost(at now: ContinuousClock.Instant, resumedAt: ContinuousClock.Instant?) -> Bool {
        guard end < now else { return false }
        guard let resumedAt, !isUnanswered else { return true }
        return min(resumedAt + Self.reportTimeout, start + Self.keptByNode) < now
    }
}
