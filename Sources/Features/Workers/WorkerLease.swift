package import Vocabulary

/// Lets exactly one worker start a run, and accepts that worker's output and result only once.
package struct WorkerLease: Sendable {
    /// The time without a report after which a run is lost.
    static let reportTimeout = Duration.seconds(30)
    /// The longest lease, which makes a worker give up well before `reportTimeout` elapses.
    package static let maxLength = Duration.seconds(20)
    /// The timeout for giving back an unstarted run, whose node may have forgotten the offer.
    static let startTimeout = Duration.seconds(15)

    /// How long after the end of its lease a worker has to cancel the handler.
    package static let cancelMargin = Duration.milliseconds(500)

    package struct End: Equatable, Sendable {
        package let state: RunState
        package let reason: Reason?
        /// The requested delay before a retry, if any; negative means never retry.
        package var retry: Duration?

        package init(state: RunState, reason: Reason?, retry: Duration? = nil) {
            (self.state, self.reason, self.retry) = (state, reason, retry)
        }
    }

    package struct Outcome: Equatable, Sendable {
        package var response = WorkResponse.refusal
        package var output: [UInt8] = []
        package var end: End?
    }

    private let app: AppName
    private let fence: FencingToken
    /// The offset in bytes up to which output was accepted, so that resent output is skipped.
    private var received = 0
    /// The response that tells the worker to stop; `nil` until the run is cancelled.
    private var cancellation: Value?
    /// The latest expiry of any lease granted for this run.
    private var grantedUntil: MonotonicInstant
    private var isRevoked = false
    private var hasSentCancellation = false
    /// Whether a previous runner may have let a worker start.
    package private(set) var isInherited = false
    package private(set) var owner: WorkerID?
    /// When the run ends with ``expiry``, unless a report arrives first.
    package private(set) var deadline: MonotonicInstant

    package init(app: AppName, fence: FencingToken, at now: MonotonicInstant) {
        self.app = app
        self.fence = fence
        grantedUntil = now
        deadline = now + Self.startTimeout
    }

    /// Creates the lease of a run whose runner had died by `death`, losing track of its owner.
    ///
    /// No worker may start the run. The first worker to report that it has begun becomes the owner.
    package init(app: AppName, fence: FencingToken, inheritedAt death: MonotonicInstant) {
        self.init(app: app, fence: fence, at: death)
        isInherited = true
        grantedUntil = death + Self.maxLength
        deadline = grantedUntil + Self.cancelMargin
    }

    /// Whether it is certain that no handler has begun.
    package var isUnstarted: Bool { owner == nil && !isInherited }

    /// The run's outcome if ``deadline`` passes without a report.
    package var expiry: End {
        guard !isUnstarted else {
            let reason = Reasons.endings.noWorkerTookIt(app.name)
            return End(state: .returned, reason: reason, retry: .zero)
        }
        let reason =
            owner.map { Reasons.endings.workerSilent($0.name) }
            ?? Reasons.endings.unnamedWorkerSilent()
        return End(state: .lost, reason: reason)
    }

    /// Stops renewals, and moves ``deadline`` to when the handler has certainly been cancelled.
    package mutating func revoke() {
        isRevoked = true
        deadline = min(deadline, grantedUntil + Self.cancelMargin)
    }

    /// Makes every later response ask the worker to stop.
    package mutating func cancel(because reason: String, grace: Duration) {
        cancellation = WorkResponse.cancellation(because: reason, grace: grace)
    }

    /// Processes a report from `worker`; once the run ends, the caller must drop the lease.
    ///
    /// `length` is the duration of the lease granted if the response lets the worker continue.
    package mutating func handle(
        _ item: WorkReport.Item,
        from worker: WorkerID,
        granting length: Duration = maxLength,
        at now: MonotonicInstant
    ) -> Outcome {
        guard worker.app == app, item.fence == fence else { return Outcome() }
        // After the deadline only an end is accepted, since its report may have waited unread.
        guard now < deadline || end(of: item, worker) != nil else { return Outcome() }
        // `.started` asks for permission to begin; an inherited run needs a worker that has begun.
        let hasBegun = item.state != .started
        let mayBegin = item.asksToStart && cancellation == nil
        if owner == nil, isInherited ? hasBegun : mayBegin { owner = worker }
        guard owner?.name == worker.name else { return Outcome() }
        var outcome = Outcome(end: end(of: item, worker))
        outcome.output = Array(item.text.utf8.dropFirst(max(0, received - item.offset)))
        if !outcome.output.isEmpty { received = item.offset + item.text.utf8.count }
        hasSentCancellation = cancellation != nil
        if outcome.end != nil {
            outcome.response = ["go": false, "taken": true]
        } else if !isRevoked {
            deadline = now + Self.reportTimeout
            grantedUntil = max(grantedUntil, now + length)
            outcome.response = cancellation ?? ["go": true]
        }
        return outcome
    }

    private func end(of item: WorkReport.Item, _ worker: WorkerID) -> End? {
        // A run is lost if cancelling may have made it fail, or if it is inherited and was stopped.
        let isFailureInDoubt = item.state == .failed && hasSentCancellation && !item.isBeforeCancel
        let isLost = isFailureInDoubt || (item.isCancelledByStop && isInherited)
        guard isLost else { return Self.end(of: item, from: worker) }
        return End(state: .lost, reason: Reasons.endings.workerGaveUp(worker.name))
    }

    /// How the run of `item` has ended, according to its worker; `nil` if it has not.
    package static func end(of item: WorkReport.Item, from worker: WorkerID) -> End? {
        switch item.state {
        case .started, .running: return nil
        case .succeeded:
            let reason = item.isAlreadyDone ? Reasons.endings.committedEarlier() : nil
            return End(state: .succeeded, reason: reason)
        case .skipped: return End(state: .skipped, reason: .relaying(item.why))
        // The handler is known to have stopped, through no fault of the job.
        case .cancelled where item.isCancelledByStop:
            let reason = Reasons.endings.workerStopped(worker.name)
            return End(state: .returned, reason: reason, retry: .zero)
        case .cancelled: return End(state: .lost, reason: Reasons.endings.workerGaveUp(worker.name))
        case .failed where item.isPostponed:
            let reason = Reasons.endings.postponed(item.retry ?? .zero)
            return End(state: .returned, reason: reason, retry: item.retry)
        case .failed:
            let why = item.why.isEmpty ? Reasons.endings.handlerFailed() : .relaying(item.why)
            let isFinal = (item.retry ?? .zero) < .zero
            var reason = isFinal ? .relaying(why.text + RunRecord.noRetrySuffix) : why
            if item.isPayloadUnreadable {
                reason = Reasons.endings.payloadUnreadable().adding(note: reason)
            }
            return End(state: .failed, reason: reason, retry: item.retry)
        }
    }
}
