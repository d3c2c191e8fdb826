// A timer, as the store keeps it.

package enum TimerState: String, CaseIterable, Hashable, Sendable {
    /// Waiting for its due time or its next attempt.
    case waiting
    case running
    case done
    case cancelled
    /// Not started within its job's deadline.
    case expired
    /// Failed, and kept in this state until it is retried or cancelled.
    case failed

    /// Whether a timer in this state may be removed after its job's `keep` period.
    package var isSettled: Bool {
        switch self {
        case .done, .cancelled, .expired: true
        case .waiting, .running, .failed: false
        }
    }
}

/// The payload and parameters that a timer passes to its task.
package struct TimerData: Equatable, Sendable {
    /// The size limit in bytes for payload and parameters together.
    package static let byteLimit = 65_536
    /// The size limit in bytes for a webhook's body; its parameters may add ``byteLimit``.
    package static let hookByteLimit = 1 << 20

    /// JSON, or the body of a webhook; empty: none.
    package var payload: String
    package var parameters: [String: String]
    /// The name of the group in which the timer waits for its turn, if any.
    package var group: TimerKey?
    /// Present if this is a webhook request that the job could not use; such a timer never starts.
    package var refusal: RefusedHookDelivery?

    package init(payload: String = "", parameters: [String: String] = [:]) {
        self.payload = payload
        self.parameters = parameters
    }

    package var byteCount: Int {
        payload.utf8.count + parameters.byteCount + (refusal?.byteCount ?? 0)
    }

    /// The payload and parameters as run inputs, keyed by ``InputName``.
    package var inputs: [String: String] {
        var inputs = payload.isEmpty ? [:] : [InputName.payload: payload]
        for (name, value) in parameters { inputs[InputName.parameter(name)] = value }
        return inputs
    }
}

/// The due time and data from one request to set a timer.
package struct TimerPlan: Equatable, Sendable {
    package var due: Instant
    /// The latest time to which a replacement may postpone the timer.
    package var latest: Instant?
    @Indirect package var data: TimerData
    /// The trace context of the request that set the timer, if it was traced.
    package var traceContext: TraceContext?
    /// The build of the job's app that set the timer; 0 if it is not known.
    package var build = 0
    /// Grows with each setting; it orders the timers of a group that are due at the same time.
    package var sequence: Int64 = 0

    package init(due: Instant, latest: Instant? = nil, data: TimerData = TimerData()) {
        self.due = due
        self.latest = latest
        self.data = data
    }
}

/// One run of a timer.
package struct TimerAttempt: Equatable, Sendable {
    package var run: RunID
    package var job: ObjectKey
    /// The attempt's number within its round, from 1.
    package var number = 1
    package var due = Instant.epoch
    package var fence = FencingToken(0)
    package var revision = Revision.zero
    package var node = NodeName("")
    package var session = SessionID(0)
    package var state = RunState.open
    package var claimedAt = Instant.epoch
    package var finishedAt: Instant?
    package var exit: ExitStatus?
    package var ending = RunEnding.unexplained
    package var kill: KillOrder?
    /// The keys of the store's pool and quota counters that include the attempt while it is open.
    package var ledgerKeys: [String] = []
    /// The extra time that the attempt may continue without the store, fixed when it was claimed.
    package var outageGrace = Duration.zero
    /// What the task has set with `::set`; kept only until the next attempt begins.
    package var results: [String: String] = [:]
    /// Whether results were too large to keep, or an earlier attempt has done the work.
    package var hasIncompleteResults = false

    package init(run: RunID, of job: ObjectKey) {
        self.run = run
        self.job = job
    }
}

/// A timer's sort position among the timers with the same job and state.
package struct TimerPosition: Hashable, Comparable, Sendable {
    package let at: Instant
    package let keyHash: TimerHash

    package init(at: Instant, keyHash: TimerHash) {
        self.at = at
        self.keyHash = keyHash
    }

    package static func < (lhs: Self, rhs: Self) -> Bool {
        lhs.at == rhs.at ? lhs.keyHash < rhs.keyHash : lhs.at < rhs.at
    }
}

/// A timer, which is a one-off delayed start of a job, with its newest runs.
///
/// A *round* is one ``TimerPlan`` with all its attempts; replacing the timer begins another.
package struct TimerRecord: Equatable, Sendable {
    /// The maximum number of runs kept in a timer's record.
    package static let attemptLimit = 5

    package let id: TimerID
    package var plan: TimerPlan
    package var state = TimerState.waiting
    /// The earliest start time if the timer is waiting; otherwise the time it entered its state.
    package var at: Instant
    /// Differs between the rounds of a key, and is 0 for a placeholder; it is not a count.
    package var round = 1
    /// How many attempts this round has begun.
    package var started = 0
    /// The number of this round's attempts that a node claimed but released before the task began.
    package var returned = 0
    /// The number of attempts that were retries after a failure.
    package var retries = 0
    /// The number of attempts that were retries after the loss of a node.
    package var losses = 0
    /// The due time at the first claim; the start deadline counts from it even after a release.
    package var firstDueTime: Instant?
    /// The retained attempts of all rounds, oldest first.
    package var attempts: [TimerAttempt] = []
    /// A replacement that arrived during the current run, and begins the next round after it.
    package var next: TimerPlan?
    /// Whether a cancel arrived too late to prevent the start, and now prevents further attempts.
    package var isStopped = false
    /// Whether an outbox row has cancelled it last, so that a later row may set it again.
    ///
    /// Any other cancellation holds, since it may have arrived before the row that sets the timer.
    package var isCancelledByOutbox = false
    /// Whether the timer came due in a period whose records the store lost, as by a restore.
    package var mayHaveRun = false
    /// Whether the rest of its group waits while the timer waits for its next attempt.
    package var keepsTurn = false
    /// The scheduled time of the chain that the timer has started, instead of running itself.
    package var chainTime: Instant?
    package var buildFallback = BuildFallback.allowed
    /// Identifies the request that set the timer, so that repeating it changes nothing.
    package var requestToken: UInt64 = 0
    /// The request tokens of earlier requests, oldest first.
    package var earlierRequestTokens: [UInt64] = []
    /// The store's epoch, which grows with each restore, when the record was last written.
    package var epoch: UInt32 = 0

    /// Creates a waiting timer; if its due time has passed, it is due `now`.
    package init(_ id: TimerID, _ plan: TimerPlan, at now: Instant) {
        self.id = id
        self.plan = plan
        at = max(plan.due, now)
    }

    package var position: TimerPosition { TimerPosition(at: at, keyHash: id.keyHash) }

    package var group: TimerKey? { plan.data.group }

    /// Whether the record only remembers the cancellation of a key that was never set.
    package var isPlaceholder: Bool { round == 0 }

    /// The newest run of this round.
    package var run: TimerAttempt? { started > 0 ? attempts.last : nil }

    /// Whether the task has started in this round, or may have.
    package var hasStarted: Bool { started > returned || mayHaveRun || chainTime != nil }

    /// Converts `attempt` to the record type used for scheduled runs.
    package func record(of attempt: TimerAttempt) -> RunRecord {
        var record = RunRecord(
            id: attempt.run,
            key: RunKey(job: id.job, scheduledTime: attempt.due, attempt: attempt.number),
            name: attempt.job,
            cause: .timer(id.key),
            fence: attempt.fence,
            revision: attempt.revision,
            node: attempt.node,
            session: attempt.session,
            state: attempt.state,
            claimedAt: attempt.claimedAt,
            finishedAt: attempt.finishedAt,
            exit: attempt.exit,
            ending: attempt.ending,
            kill: attempt.kill
        )
        record.values.results = attempt.results
        // The parameters are those of this round, whose attempts are the last `started` ones.
        if !plan.data.parameters.isEmpty, attempts.suffix(started).contains(attempt) {
            record.values.inputs = InputName.inputs(ofParameters: plan.data.parameters)
        }
        return record
    }
}
