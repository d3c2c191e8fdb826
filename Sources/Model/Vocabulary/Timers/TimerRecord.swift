// A timer, as the store keeps it.

/// Where a timer stands.
package enum TimerState: String, CaseIterable, Hashable, Sendable {
    /// For its time, or for its next attempt.
    case waiting
    case running
    case done
    case cancelled
    /// Nothing started it within its job's deadline.
    case expired
    /// It stays so until somebody retries or cancels it.
    case failed

    /// Whether it may be removed once its job's `keep` is over.
    package var isSettled: Bool {
        switch self {
        case .done, .cancelled, .expired: true
        case .waiting, .running, .failed: false
        }
    }
}

/// What a timer gives its task.
package struct TimerData: Equatable, Sendable {
    /// The most bytes of payload and parameters together.
    package static let byteLimit = 65_536

    /// JSON, or the body of a webhook; empty: none.
    package var payload: String
    package var parameters: [String: String]

    package init(payload: String = "", parameters: [String: String] = [:]) {
        self.payload = payload
        self.parameters = parameters
    }

    package var byteCount: Int { payload.utf8.count + parameters.byteCount }

    /// As its run gets them, by ``InputName``.
    package var inputs: [String: String] {
        var inputs = payload.isEmpty ? [:] : [InputName.payload: payload]
        for (name, value) in parameters { inputs[InputName.parameter(name)] = value }
        return inputs
    }
}

/// What one setting of a timer asks for.
package struct TimerPlan: Equatable, Sendable {
    package var due: Instant
    /// The time beyond which no replacement moves it.
    package var latest: Instant?
    package var data: TimerData
    /// The request that has set it, if that was traced.
    package var link: TraceContext?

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
    /// From 1, within its round.
    package var number = 1
    package var due = Instant.epoch
    package var fence = Fence(0)
    package var revision = Revision.zero
    package var node = NodeName("")
    package var session = SessionID(0)
    package var state = RunState.open
    package var claimedAt = Instant.epoch
    package var finishedAt: Instant?
    package var exit: ExitStatus?
    package var ending = RunEnding.unexplained
    package var kill: KillOrder?
    /// While it is open: the keys of the ledger under which it is counted.
    package var places: [String] = []
    /// The job's `outage_grace` when the attempt was claimed.
    package var outageGrace = Duration.zero

    package init(run: RunID, of job: ObjectKey) {
        self.run = run
        self.job = job
    }
}

/// Where a timer stands among those of its job and state.
package struct TimerPlace: Hashable, Comparable, Sendable {
    package let at: Instant
    package let mark: TimerHash

    package init(at: Instant, mark: TimerHash) {
        self.at = at
        self.mark = mark
    }

    package static func < (lhs: Self, rhs: Self) -> Bool {
        lhs.at == rhs.at ? lhs.mark < rhs.mark : lhs.at < rhs.at
    }
}

/// One timer with its newest runs.
///
/// A *round* is one setting with all its attempts; only `if_exists: replace` begins another.
package struct TimerRecord: Equatable, Sendable {
    /// So many runs are kept with it.
    package static let attemptLimit = 5

    package let id: TimerID
    package var plan: TimerPlan
    package var state = TimerState.waiting
    /// While it waits: when it may start.
    ///
    /// Otherwise: since when it is in its state.
    package var at: Instant
    package var round = 1
    /// How many attempts this round has begun.
    package var started = 0
    /// How many of them were given back before their task began.
    package var returned = 0
    /// How many of them followed a failure, and the loss of a node.
    package var retries = 0
    package var losses = 0
    /// Since when it was due at its first claim; attempts that come back move no deadline.
    package var firstTurn: Instant?
    /// Oldest first, of any round.
    package var attempts: [TimerAttempt] = []
    /// The round that follows the run under way.
    package var next: TimerPlan?
    /// Whether a cancel has come too late for the start, and keeps further attempts away.
    package var isStopped = false
    /// Whether it came due in a part of the store's history that is lost.
    package var isInDoubt = false
    /// Names the request that has set it, so that a repetition changes nothing.
    package var stamp: UInt64 = 0
    /// Those of the requests before that one, oldest first.
    package var formerStamps: [UInt64] = []
    /// Of the store's history, when it was last written.
    package var epoch: UInt32 = 0

    /// One that waits; a time that is past is due `now`.
    package init(_ id: TimerID, _ plan: TimerPlan, at now: Instant) {
        self.id = id
        self.plan = plan
        at = max(plan.due, now)
    }

    package var place: TimerPlace { TimerPlace(at: at, mark: id.mark) }

    /// The newest run of this round.
    package var run: TimerAttempt? { started > 0 ? attempts.last : nil }

    /// Whether its task has had this round, or may have.
    package var hasStarted: Bool { started > returned || isInDoubt }

    /// One of its runs, as those of schedules are recorded.
    package func record(of attempt: TimerAttempt) -> RunRecord {
        var record = RunRecord(
            id: attempt.run,
            key: RunKey(job: id.job, instant: attempt.due, attempt: attempt.number),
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
        if attempts.suffix(started).contains(attempt) {
            for (name, value) in plan.data.parameters {
                record.values.inputs[InputName.parameter(name)] = value
            }
        }
        return record
    }
}
