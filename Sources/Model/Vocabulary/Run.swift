// The records of runs: their keys, causes, states and outcomes.

/// Identifies a run by what was scheduled, never by the time at which a node noticed it.
package struct RunKey: Hashable, Sendable, CustomStringConvertible {
    package let job: UID
    /// The scheduled time, or the time of the request for a manual run.
    package let scheduledTime: Instant
    package let shard: Shard
    /// The attempt number, from 1; a retry is the same run's next attempt.
    package let attempt: Int

    package init(job: UID, scheduledTime: Instant, shard: Shard = .whole, attempt: Int = 1) {
        self.job = job
        self.scheduledTime = scheduledTime
        self.shard = shard
        self.attempt = attempt
    }

    package var description: String { "\(job) \(scheduledTime) \(shard) #\(attempt)" }
}

/// Why a run exists.
package enum Cause: Hashable, Sendable {
    case schedule
    /// A missed scheduled time that the misfire policy runs late.
    case catchUp
    case manual(by: String)
    case retry(of: RunID)
    case nodeLoss(of: RunID)
    /// Due while another run was running, under overlap `queue`.
    case queued
    /// Due while another run was running, under overlap `replace`.
    case replacement
    /// A past scheduled time that a user requested.
    case backfill(by: String)
    /// The jobs in its `after` have ended.
    case after
    /// Any attempt at one shard of a scheduled time; a broadcast shard names its node.
    case shard(on: NodeName?)
    /// Any attempt at a timer.
    case timer(TimerKey)
    /// The first attempt in a chain that the webhook delivery with this key has started.
    case webhook(TimerKey)
}

extension Cause {
    /// The cause's name in the API and the store.
    package var word: String {
        switch self {
        case .schedule: "schedule"
        case .catchUp: "catch-up"
        case .manual: "manual"
        case .retry: "retry"
        case .nodeLoss: "node-loss"
        case .queued: "queued"
        case .replacement: "replacement"
        case .backfill: "backfill"
        case .after: "after"
        case .shard: "part"
        case .timer: "timer"
        case .webhook: "webhook"
        }
    }

    /// The attempt that this one repeats, if any.
    package var previousRun: RunID? {
        switch self {
        case .retry(let run), .nodeLoss(let run): run
        case .schedule, .catchUp, .queued, .replacement, .after, .manual, .backfill, .shard, .timer,
            .webhook:
            nil
        }
    }

    /// The author, run, node or timer that the cause refers to; empty if there is none.
    package var detail: String {
        switch self {
        case .manual(let author), .backfill(let author): author
        case .retry(let run), .nodeLoss(let run): run.text
        case .shard(let node): node?.text ?? ""
        case .timer(let key), .webhook(let key): key.text
        case .schedule, .catchUp, .queued, .replacement, .after: ""
        }
    }

    /// Whether this is an additional attempt under the job's retry or node loss policy.
    package var isFurtherAttempt: Bool { previousRun != nil }

    package var isBackfill: Bool { if case .backfill = self { true } else { false } }
    package var timer: TimerKey? { if case .timer(let key) = self { key } else { nil } }
    /// Whether a request has made this start, at a time that is none of the schedule's.
    package var hasOwnTime: Bool {
        switch self {
        case .manual, .webhook: true
        default: false
        }
    }
    package var isShard: Bool { if case .shard = self { true } else { false } }

    package init?(word: String, detail: String) {
        switch word {
        case "schedule": self = .schedule
        case "catch-up": self = .catchUp
        case "manual": self = .manual(by: detail)
        case "retry": self = .retry(of: RunID(detail))
        case "node-loss": self = .nodeLoss(of: RunID(detail))
        case "after": self = .after
        case "part": self = .shard(on: detail.isEmpty ? nil : NodeName(detail))
        case "timer": self = .timer(TimerKey(detail))
        case "webhook": self = .webhook(TimerKey(detail))
        case "queued": self = .queued
        case "replacement": self = .replacement
        case "backfill": self = .backfill(by: detail)
        default: return nil
        }
    }
}

/// The state of a run.
///
/// "Running" is never stored: it means that the run is `open` and its session is alive.
package enum RunState: String, CaseIterable, Hashable, Sendable {
    /// Claimed and not finished.
    case open
    case succeeded
    case failed
    case timedOut = "timed-out"
    case killed
    /// How the task ended is unknown, or Rota stopped it because the store was out of reach.
    case lost
    /// The task reported that there was nothing to do.
    case skipped
    /// The node released the run before its task began, or its worker was told to stop; it is
    /// attempted again without using up a retry.
    case returned

    package var isOpen: Bool { self == .open }
    package var isSuccessful: Bool { self == .succeeded || self == .skipped }

    /// The end states that need attention.
    package static let failures: Set<Self> = [.failed, .timedOut, .lost]

    /// The display name for an open run whose session is alive.
    package static let runningName = "running"
}

package enum ExitStatus: Hashable, Sendable {
    case code(Int32)
    case signal(Int32)
    case httpStatus(Int)

    package var description: String {
        switch self {
        case .code(let code): "exit \(code)"
        case .signal(let number): "signal \(number)"
        case .httpStatus(let status): "HTTP \(status)"
        }
    }
}

/// One attempt at one run, as the store records it.
package struct RunRecord: Equatable, Sendable {
    /// The suffix of a failure's reason when the handler has asked for no retry.
    package static let noRetrySuffix = " (no retry)"

    package var id: RunID
    package var key: RunKey
    /// The tenant and name of the run's job.
    package var name: ObjectKey
    package var cause: Cause
    package var fence: FencingToken
    /// The job revision under which the run was claimed.
    package var revision: Revision
    package var node: NodeName
    package var session: SessionID
    package var state: RunState
    package var claimedAt: Instant
    package var finishedAt: Instant?
    package var exit: ExitStatus?
    package var ending: RunEnding
    package var kill: KillOrder?
    /// The run's inputs and results, which events omit.
    package var values = RunValues()

    package init(
        id: RunID,
        key: RunKey,
        name: ObjectKey,
        cause: Cause,
        fence: FencingToken,
        revision: Revision,
        node: NodeName,
        session: SessionID,
        state: RunState,
        claimedAt: Instant,
        finishedAt: Instant? = nil,
        exit: ExitStatus? = nil,
        ending: RunEnding = .unexplained,
        kill: KillOrder? = nil
    ) {
        self.id = id
        self.key = key
        self.name = name
        self.cause = cause
        self.fence = fence
        self.revision = revision
        self.node = node
        self.session = session
        self.state = state
        self.claimedAt = claimedAt
        self.finishedAt = finishedAt
        self.exit = exit
        self.ending = ending
        self.kill = kill
    }

    /// The message that explains the run's end; empty if the state needs no explanation.
    package var reason: String { ending.text }

    /// Whether the task may have begun; a `returned` one has only if interrupted or postponed.
    package var hasBegun: Bool {
        state != .returned || ending.isInterruption || ending.isPostponement
    }
}

/// A durable order to end one run.
package struct KillOrder: Equatable, Sendable {
    /// The author recorded on kill orders issued by the overlap policy `replace`.
    package static let replaceAuthor = "overlap: replace"

    package var run: RunID
    package var author: String
    /// The time between TERM and KILL; `nil` to use the job's setting.
    package var grace: Duration?
    package var requestedAt: Instant

    package init(run: RunID, author: String, grace: Duration?, requestedAt: Instant) {
        self.run = run
        self.author = author
        self.grace = grace
        self.requestedAt = requestedAt
    }
}

/// Why scheduled times were not run.
package enum SkipReason: String, CaseIterable, Hashable, Sendable {
    case overlap
    case paused
    /// Missed, and the job's misfire policy does not run it.
    case misfire
    /// Missed by more than the catch-up window.
    case window
    /// Missed, and beyond the limit of `all(limit)`.
    case limit
    /// Due while the store was unavailable, under `store_loss: skip`.
    case store
    /// Waiting in the queue when a newer run took its place.
    case superseded
    /// Due in the period that a restore of the store lost, so it may or may not have run.
    case history
    /// It waited for its tenant's quota until it was too late.
    case quota
    /// The jobs in `after` did not end in the required state, or not in time.
    case after
    /// A person cancelled the start while it was waiting.
    case cancelled
}

/// A job's skipped scheduled times in `(from, through]`, stored as one row.
package struct SkipRange: Hashable, Sendable {
    package var from: Instant
    package var through: Instant
    /// The number of scheduled times in the range; 0 if not counted, as after a store restore.
    package var count: Int
    package var reason: SkipReason
    /// Who cancelled the start, if that is the reason.
    package var author: String?

    package init(from: Instant, through: Instant, count: Int, reason: SkipReason) {
        self.from = from
        self.through = through
        self.count = count
        self.reason = reason
    }
}

/// A run that waits for a node to claim it, such as a retry or a manual start.
package struct PendingStart: Equatable, Sendable {
    package var id: PendingStartID
    package var key: RunKey
    /// The tenant and name of the job to run.
    package var name: ObjectKey
    package var cause: Cause
    /// Not to be claimed before this instant of the store's clock.
    package var notBefore: Instant

    package init(
        id: PendingStartID,
        key: RunKey,
        name: ObjectKey,
        cause: Cause,
        notBefore: Instant
    ) {
        self.id = id
        self.key = key
        self.name = name
        self.cause = cause
        self.notBefore = notBefore
    }
}
