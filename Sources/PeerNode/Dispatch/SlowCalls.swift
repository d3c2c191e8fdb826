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
    /// Each job's calls of timers that ended without a slot, until the store has recorded them.
    private var unrecorded: [UID: Set<RunID>] = [:]

    init(limit: Int) { self.limit = limit }

    mutating func add(_ run: RunID) {
        guard limit > 0, !open.contains(run), !overLimit.contains(run) else { return }
        if open.count < limit { open.insert(run) } else { overLimit.append(run) }
    }

    /// Forgets a run that has ended; `job` is its job if a timer started it.
    mutating func end(_ run: RunID, ofTimersOf job: UID?) {
        guard open.remove(run) != nil else { return overLimit.removeAll { $0 == run } }
        if let job { unrecorded[job, default: []].insert(run) }
        if !overLimit.isEmpty { open.insert(overLimit.removeFirst()) }
    }

    mutating func markRecorded(_ runs: [RunID], of job: UID) {
        unrecorded[job]?.subtract(runs)
        if unrecorded[job]?.isEmpty == true { unrecorded[job] = nil }
    }

    /// How many fewer timers `job` may claim, because the store has yet to record that many ends.
    ///
    /// Each job answers only for its own, so one whose ends the store refuses stops no other.
    func unrecordedCount(of job: UID) -> Int { unrecorded[job]?.count ?? 0 }
}
