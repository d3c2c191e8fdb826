// The notifier's read requests to the store, and their results.

package import LockLease
package import Messages
package import Operations
package import Vocabulary

/// The state left in the store by the previous notifier.
package struct RecoveredState: Sendable {
    package var incidents: [Incident] = []
    /// The messages that have not been sent yet.
    package var messages: [Message] = []
    /// The ids of unsent messages that the log no longer retains.
    package var prunedIDs: [String] = []

    package init() {}
}

/// What the notifier needs for one read-decide-commit round.
package struct RoundRequest: Sendable {
    package let checkpoint: NotifierRecord.Checkpoint
    /// The jobs that have an incident.
    package let watched: Set<ObjectKey>
    /// The incidents whose subjects to check, or `nil` if the round has no scan.
    package let scanned: [Incident]?
    /// Whether to read silences even without policies, to see if lost events were acknowledged.
    var awaitsAcknowledgement = false
}

/// The response to a ``RoundRequest``.
package struct RoundInput: Sendable {
    /// The run events of one commit, or the jobs' current state if events were not read in time.
    package struct Batch: Sendable {
        package let facts: [RunFact]
        /// The event position after this batch.
        package let checkpoint: NotifierRecord.Checkpoint

        package init(_ facts: [RunFact], position: EventPosition, at time: Instant) {
            self.facts = facts
            checkpoint = NotifierRecord.Checkpoint(position: position, readUntil: time)
        }
    }

    /// The maximum number of batches per read.
    package static let batchLimit = 500

    package var rules: MessageRules
    package var silences: [Silence] = []
    package var inbox = InboxContents()
    package var batches: [Batch] = []
    /// Whether the store has removed events that were not read.
    package var hasLostEvents = false
    /// The result of the scan, which is read after the batches.
    package var snapshot: ScanSnapshot?
    /// The failing checks, read separately from each scan because they explain why it fails.
    package var failedChecks: [FailedCheck]?
    /// The problems that the masters list, read together with `failedChecks`.
    package var listedProblems: [ListedProblem]?
    /// The reason `snapshot` is missing although a scan was requested.
    package var scanError: String?

    package init(rules: MessageRules) { self.rules = rules }
}

/// A run event from the store, with the context needed to interpret it.
package enum RunFact: Sendable {
    case started(RunRecord)
    case ended(RunEnd)
    case skipped(SkippedTimes)
}

/// The requests to send or cancel messages that members have left in the store for the notifier.
package struct InboxContents: Sendable {
    var messages: [Message] = []
    var withdrawn: Set<String> = []
    /// Sent alerts whose receipt reports that they reached no one.
    var unanswered: [Message] = []
    /// The ids of posted messages that the log no longer retains.
    var prunedIDs: Set<String> = []

    var isEmpty: Bool { messages.isEmpty && withdrawn.isEmpty && prunedIDs.isEmpty }
}

/// The observations of a scan, which finds the problems that produce no event.
package struct ScanSnapshot: Sendable {
    /// The current state of an incident's subject.
    package enum Subject: Sendable {
        /// Deleted, or removed from the cluster.
        case gone
        /// An existing job; `ended` is the run that the incident waits for, if it has finished.
        case job(UID, isPaused: Bool, ended: RunRecord?)
    }

    /// Some of the open runs, the oldest first.
    package var runs: [(run: RunRecord, job: JobSpec?)] = []
    /// Failed latest runs of the scanned jobs, read occasionally in case no event reported them.
    package var failures: [RunEnd] = []
    /// Recent successful runs of timers, which have no events, for the processes that they left.
    package var timerEnds: [RunEnd] = []
    package var jobs: [JobSnapshot] = []
    /// Whether this scan completes a round over all jobs.
    package var isRoundOver = true
    /// The starts, kills and other actions that are overdue.
    package var obligations: [Obligation] = []
    package var refusals: [(requests: RefusedRequests, job: JobSpec?)] = []
    /// The work dropped by restores, by tenant.
    package var dropped: [String: Reason] = [:]
    /// The state of each checked subject, by incident id.
    package var subjects: [String: Subject] = [:]

    package init() {}
}

/// An event that the notifier writes to its node's log.
package enum NotifierLogEvent: Sendable {
    case began
    case handsOver
    case readFailed(String)
    case notRecorded(StoreError)
    /// A change was dropped or shortened, because it was too large to store.
    case setAside(tenant: String, why: String)
    case notSent(Message)
}
