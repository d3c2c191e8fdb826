// How long a run at an executor waits for its callback; pure.

internal import Vocabulary

/// Decides when a run is given up.
///
/// XXL-JOB's admin asks `idleBeat` only to choose an executor. So some lack it, some always say
/// busy or idle, and Java's says idle as soon as it has interrupted a handler.
struct ExecutorWatch {
    /// What an executor has said to `idleBeat`.
    enum Beat { case busy, idle, unsupported }

    /// Executors repeat a callback every 30 s, and count as gone after 90.
    private static let silence = Duration.seconds(90)
    /// For one that has never said busy; so long the admin waits too.
    private static let doubtfulIdleness = Duration.seconds(600)
    private static let shortestGrace = Duration.seconds(3)

    private var answeredAt: MonotonicInstant
    /// When the run may last have been at work.
    private var activeAt: MonotonicInstant
    private var wasBusy = false
    private var killTakenAt: MonotonicInstant?
    private var graceEndedAt: MonotonicInstant?

    init(startedAt now: MonotonicInstant) {
        answeredAt = now
        activeAt = now
    }

    var isKillTaken: Bool { killTakenAt != nil }

    mutating func hear(_ beat: Beat, at now: MonotonicInstant) {
        // One that has known the question has been replaced, as by a proxy's page.
        guard beat != .unsupported || !wasBusy else { return }
        answeredAt = now
        wasBusy = wasBusy || beat == .busy
        if beat != .idle { activeAt = now }
    }

    mutating func hearOutput(at now: MonotonicInstant) {
        answeredAt = now
        activeAt = now
    }

    mutating func hearKillTaken(at now: MonotonicInstant) { killTakenAt = killTakenAt ?? now }
    mutating func endGrace(at now: MonotonicInstant) { graceEndedAt = graceEndedAt ?? now }

    /// Whether the run ends without its callback.
    func givesUp(at now: MonotonicInstant) -> Bool {
        if answeredAt.duration(to: now) >= Self.silence { return true }
        if let killTakenAt {
            return graceEndedAt != nil && killTakenAt.duration(to: now) >= Self.shortestGrace
        }
        if let graceEndedAt, graceEndedAt.duration(to: now) >= Self.silence { return true }
        return activeAt.duration(to: now) >= (wasBusy ? Self.silence : Self.doubtfulIdleness)
    }
}
