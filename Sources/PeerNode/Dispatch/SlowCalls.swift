// Which HTTP calls have waited long enough for their servers to give their slots back.

internal import Vocabulary

/// Tracks the calls that the runner has reported as slow, until they need no more accounting.
///
/// Quick calls keep their slots, which limit how many results a dying host loses in a burst.
struct SlowCalls: Sendable {
    private let limit: Int
    /// The slow calls that keep their slots because of the limit, oldest first.
    private var overLimit: [RunID] = []
    /// The open calls without a slot.
    private(set) var open: Set<RunID> = []
    /// Timers' calls that ended without a slot; they count against their share until recorded.
    private(set) var unrecorded: Set<RunID> = []

    init(limit: Int) { self.limit = limit }

    mutating func add(_ run: RunID) {
        guard limit > 0, !open.contains(run), !overLimit.contains(run) else { return }
        if open.count < limit { open.insert(run) } else { overLimit.append(run) }
    }

    mutating func end(_ run: RunID, isTimer: Bool) {
        guard open.remove(run) != nil else { return overLimit.removeAll { $0 == run } }
        if isTimer { unrecorded.insert(run) }
        if !overLimit.isEmpty { open.insert(overLimit.removeFirst()) }
    }

    mutating func markRecorded(_ runs: [RunID]) { unrecorded.subtract(runs) }
}
