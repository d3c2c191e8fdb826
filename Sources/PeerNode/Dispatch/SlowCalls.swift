// Which HTTP calls have waited long enough to give their slots back.

internal import Vocabulary

/// Tracks HTTP calls from their start until they need no more accounting.
///
/// Quick calls keep their slots, which limit how many results a dying host loses in a burst.
struct SlowCalls: Sendable {
    /// How long a call keeps its slot; well above what a quick call takes on a busy node.
    static let threshold = Duration.milliseconds(250)

    private let limit: Int
    /// When each call that still has a slot may give it back.
    private var deadlines: [RunID: MonotonicInstant] = [:]
    private var wakeUp: MonotonicInstant?
    /// The open calls without a slot.
    private(set) var open: Set<RunID> = []
    /// Timers' calls that ended without a slot; they count against their share until recorded.
    private(set) var unrecorded: Set<RunID> = []

    init(limit: Int) { self.limit = limit }

    /// Returns when to call ``releaseSlots(at:)``, unless such a wake-up is pending or needless.
    mutating func requestWakeUp() -> MonotonicInstant? {
        guard wakeUp == nil, open.count < limit else { return nil }
        wakeUp = deadlines.values.min()
        return wakeUp
    }

    mutating func add(_ run: RunID, ifItIs task: TaskSpec, at now: MonotonicInstant) {
        guard limit > 0, case .http = task, !open.contains(run) else { return }
        deadlines[run] = now + Self.threshold
    }

    /// Frees the slots of the calls that have become slow, and returns whether there were any.
    mutating func releaseSlots(at now: MonotonicInstant) -> Bool {
        guard let due = wakeUp, due <= now else { return false }
        wakeUp = nil
        let slow = deadlines.filter { $1 <= now }.keys.sorted().prefix(limit - open.count)
        for run in slow {
            deadlines[run] = nil
            open.insert(run)
        }
        return !slow.isEmpty
    }

    mutating func end(_ run: RunID, isTimer: Bool) {
        deadlines[run] = nil
        if open.remove(run) != nil, isTimer { unrecorded.insert(run) }
    }

    mutating func markRecorded(_ runs: [RunID]) { unrecorded.subtract(runs) }
}
