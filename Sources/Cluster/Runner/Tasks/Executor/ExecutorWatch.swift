internal import Vocabulary

/// Decides when to stop waiting for an XXL-JOB executor to call back with a run's outcome.
///
/// The query `idleBeat` is unreliable, as XXL-JOB's own scheduler (admin) uses it only for routing:
/// some executors lack it or never vary, and Java's reports idle once it has interrupted a handler.
struct ExecutorWatch {
    /// An executor's response to `idleBeat`, which asks whether it is running the job.
    enum Beat { case busy, idle, unsupported }

    /// The silence after which an executor counts as gone; they repeat a callback every 30 s.
    private static let silenceTimeout = Duration.seconds(90)
    /// The idle timeout for an executor that has never reported busy, the same as the admin's.
    private static let neverBusyTimeout = Duration.seconds(600)
    private static let shortestGrace = Duration.seconds(3)

    private var respondedAt: MonotonicInstant
    /// The last time at which the run may have been active.
    private var activeAt: MonotonicInstant
    private var wasBusy = false
    private var killAcceptedAt: MonotonicInstant?
    private var graceEndedAt: MonotonicInstant?
    /// Whether the executor was busy with the job, and its latest response says that it is idle.
    private var hasBecomeIdle = false
    /// Whether a kill was sent while the handler may have run, and so may explain a failure.
    private(set) var mayBeKilled = false

    init(startedAt now: MonotonicInstant) {
        respondedAt = now
        activeAt = now
    }

    var isKillAccepted: Bool { killAcceptedAt != nil }

    mutating func record(_ beat: Beat, at now: MonotonicInstant) {
        // The executor supported `idleBeat` before, so this is something else, such as a proxy.
        guard beat != .unsupported || !wasBusy else { return }
        respondedAt = now
        wasBusy = wasBusy || beat == .busy
        hasBecomeIdle = wasBusy && beat == .idle
        if beat != .idle { activeAt = now }
    }

    mutating func recordOutput(at now: MonotonicInstant) {
        respondedAt = now
        activeAt = now
    }

    /// Records a kill request, which may have had its effect even if it was not accepted.
    mutating func recordKill(isAccepted: Bool, at now: MonotonicInstant) {
        mayBeKilled = mayBeKilled || !hasBecomeIdle
        if isAccepted { killAcceptedAt = killAcceptedAt ?? now }
    }

    /// Records that the grace period of a kill is over.
    mutating func endGrace(at now: MonotonicInstant) { graceEndedAt = graceEndedAt ?? now }

    /// Whether the run ends without its callback, after a long silence or idleness, or a kill.
    ///
    /// A kill waits for its grace and, if it was not accepted, then for `silenceTimeout`.
    func givesUp(at now: MonotonicInstant) -> Bool {
        if respondedAt.duration(to: now) >= Self.silenceTimeout { return true }
        if let killAcceptedAt {
            return graceEndedAt != nil && killAcceptedAt.duration(to: now) >= Self.shortestGrace
        }
        if let graceEndedAt, graceEndedAt.duration(to: now) >= Self.silenceTimeout { return true }
        return activeAt.duration(to: now) >= (wasBusy ? Self.silenceTimeout : Self.neverBusyTimeout)
    }
}
