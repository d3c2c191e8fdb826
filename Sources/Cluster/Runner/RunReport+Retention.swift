// Which runs' logs retention counts among those of failures.

internal import LockLease
internal import Vocabulary

extension RunReport {
    /// Whether the run's log is kept apart from those of successful runs.
    ///
    /// A timer's attempt does not count if a retry is left. Otherwise the
    /// timers that succeed on a retry would displace the logs of those that failed for good.
    func keepsLogAsFailure(of order: RunOrder) -> Bool {
        guard order.grant.cause.timer != nil else { return !state.isSuccessful }
        return switch state {
        case .failed, .timedOut: retry == .never || order.retriesLeft == 0
        case .killed, .lost: true
        case .open, .succeeded, .skipped, .returned: false
        }
    }
}
