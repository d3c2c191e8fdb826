/// The round-trip times of recent claims, which determine how long the next ranked node waits.
struct ClaimLatency: Sendable {
    private static let limit = 200
    /// The fewest samples from which a 99th percentile is computed.
    private static let minSamples = 20

    private var times: [Duration] = []

    mutating func add(_ time: Duration) {
        if times.count == Self.limit { times.removeFirst() }
        times.append(time)
    }

    /// The 99th percentile of claim latency; `nil` until there are enough samples.
    ///
    /// - Complexity: O(n log n), where n is at most 200.
    var p99: Duration? {
        guard times.count >= Self.minSamples else { return nil }
        let rank = (times.count * 99 + 99) / 100  // 99% of the count, rounded up.
        return times.sorted()[min(rank, times.count) - 1]
    }
}
