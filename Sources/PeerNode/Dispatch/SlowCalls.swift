// Which HTTP calls of timers (one-off runs) have waited long enough to give their slots back.

internal import Vocabulary

/// Tracks the calls of timers from their start until they need no more accounting.
///
/// Quick calls keep their slots, which limit how many results a dying host loses in a burst.
struct SlowCalls: Sendable {
    /// How long a call keeps its slot; well above what a quick call takes on a busy node.
    static let threshold = Duration.milliseconds(250)

    private let limit: Int
    /// When each call that still has a slot may give it back.
    private var deadlines: [RunID: MonotonicInstant] = [:]
    /// The open calls without a slot.
    private(set) var open: Set<RunID> = []
    /// The calls that ended without a slot, which count against the timers' share until recorded.
    private(set) var unrecorded: Set<RunID> = []

    init(limit: Int) { self.limit = limit }

    /// When ``releaseSlots(at:)`` will next have an effect.
    var nextRelease: MonotonicInstant? { open.count < limit ? deadlines.values.min() : nil }

    mutating func add(_ run: RunID, ifItIs task: TaskSpec, at now: MonotonicInstant) {
        guard limit > 0, case .http = task, !open.contains(run) else { return }
        deadlines[run] = now + Self.threshold
    }

    /// Frees the slots of the calls that have become slow, and returns whether there were any.
    mutating func releaseSlots(at now: MonotonicInstant) -> Bool {
        guard let nextRelease, nextRelease <= now else { return false }
        for run in deadlines.filter({ $1 <= now }).keys.sorted().prefix(limit - open.count) {
            deadlines[run] = nil
            open.insert(run)
        }
        return true
    }

    mutating func end(_ run: RunID) {
        deadlines[run] = nil
        if open.remove(run) != nil { unrecorded.insert(run) }
    }

    mutating func markRecorded(_ runs: [RunID]) { unrecorded.subtract(runs) }
}
