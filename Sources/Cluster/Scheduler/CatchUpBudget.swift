internal import Vocabulary

/// A token bucket for late starts of missed runs, so that on-time work comes first.
///
/// It holds one second's worth of permits, so that a few missed runs start at once.
struct CatchUpBudget: Sendable {
    private let rate: Int
    private var permits: Double
    private var countedAt: MonotonicInstant?

    init(rate: Int) {
        self.rate = rate
        permits = Double(rate)
    }

    /// Refills the bucket, and returns the number of whole permits available at `now`.
    mutating func available(at now: MonotonicInstant) -> Int {
        if let last = countedAt, last < now {
            permits = min(Double(rate), permits + last.duration(to: now).inSeconds * Double(rate))
        }
        countedAt = max(countedAt ?? now, now)
        return Int(permits)
    }

    mutating func spend(_ count: Int) {
        permits -= Double(count)
    }

    /// The batch size in which permits are released, so that runs are claimed together.
    var batchSize: Int { max(1, rate / 4) }

    /// When the next batch of permits is available, counted from the last refill.
    var nextBatchAt: MonotonicInstant? {
        let missing = max(0, Double(batchSize) - permits)
        let wait = Duration.milliseconds(Int64((missing / Double(rate) * 1_000).rounded(.up)) + 1)
        return countedAt.map { $0 + wait }
    }
}
