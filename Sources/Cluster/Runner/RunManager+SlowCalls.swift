// Tells the node which HTTP calls are waiting for slow servers, so that it can reuse their slots.
//
// The node cannot measure this itself, because a stalled runner would look like a slow server.

internal import Vocabulary

extension RunManager {
    private static let slowCallInterval = Duration.milliseconds(50)
    /// How many intervals a call keeps its slot; well above what a quick call takes on a busy node.
    ///
    /// Checks are counted instead of time, so that a stall of this runner counts only once.
    private static let intervalsWithSlot = 5

    /// The open calls that have been reported as slow.
    var slowCalls: [RunID] { runs.filter { $1.isSlowCall }.map(\.key) }

    func scheduleSlowCallCheck() {
        guard !isSlowCallCheckArmed else { return }
        isSlowCallCheckArmed = true
        schedule(after: Self.slowCallInterval) { $0.checkSlowCalls() }
    }

    func checkSlowCalls() {
        isSlowCallCheckArmed = false
        var found: [RunID] = []
        for (run, entry) in runs where !entry.isSlowCall && entry.order.isHTTPCall {
            // A paused call waits for the log store, not for its server.
            if !entry.isPaused { entry.slowCallChecks += 1 }
            entry.isSlowCall = entry.slowCallChecks > Self.intervalsWithSlot
            if entry.isSlowCall { found.append(run) } else { scheduleSlowCallCheck() }
        }
        if !found.isEmpty { reportSlowCalls(found) }
    }
}
