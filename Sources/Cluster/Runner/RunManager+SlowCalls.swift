// Tells the node which HTTP calls are waiting for slow servers, so that it can reuse their slots.
//
// The node cannot measure this itself, because a stalled runner would look like a slow server.

internal import Platform
internal import Vocabulary

extension RunManager {
    /// How long a call keeps its slot; well above what a quick call takes on a busy node.
    private static let slowCallThreshold = Duration.milliseconds(250)
    private static let slowCallInterval = Duration.milliseconds(50)

    /// The open calls that have been reported as slow.
    var slowCalls: [RunID] { runs.filter { $1.isSlowCall }.map(\.key) }

    func scheduleSlowCallCheck() {
        guard !exchange(&isSlowCallCheckArmed, with: true) else { return }
        schedule(after: Self.slowCallInterval) { $0.checkSlowCalls() }
    }

    private func checkSlowCalls() {
        isSlowCallCheckArmed = false
        let now = SystemClock.monotonic
        var found: [RunID] = []
        for (run, entry) in runs where !entry.isSlowCall {
            guard case .http = entry.order.spec.task else { continue }
            entry.isSlowCall = entry.beganAt + Self.slowCallThreshold <= now
            if entry.isSlowCall { found.append(run) } else { scheduleSlowCallCheck() }
        }
        if !found.isEmpty { reportSlowCalls(found) }
    }
}
