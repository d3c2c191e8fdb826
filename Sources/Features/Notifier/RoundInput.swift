// What the notifier asks of the store, and what it is answered.

package import LockLease
package import Messages
package import Operations
package import Vocabulary

/// What a former notifier has left.
package struct RecoveredState: Sendable {
    package var incidents: [Incident] = []
    /// Those that are not sent yet.
    package var messages: [Message] = []
    /// The ids of unsent ones that the log no longer keeps.
    package var forgotten: [String] = []

    package init() {}
}

/// What the notifier wants to know in one round.
package struct RoundRequest: Sendable {
    package let place: NotifierRecord.Place
    /// The jobs that have an incident.
    package let watched: Set<ObjectKey>
    /// In a round with a scan: the incidents whose subjects are looked at.
    package let scanned: [Incident]?
    /// Whether an acknowledgement ends an incident, so that silences matter without any policy.
    var awaitsAcknowledgement = false
}

/// The answer to a ``RoundRequest``.
package struct RoundInput: Sendable {
    /// What one commit has made of runs; or how jobs stand, where events were not read in time.
    package struct Batch: Sendable {
        package let facts: [RunFact]
        /// Behind it.
        package let place: NotifierRecord.Place

        package init(_ facts: [RunFact], position: EventPosition, at time: Instant) {
            self.facts = facts
            place = NotifierRecord.Place(position: position, readUntil: time)
        }
    }

    /// So many batches are read at once.
    package static let batchLimit = 500

    package var rules: MessageRules
    package var silences: [Silence] = []
    package var post = InboxContents()
    package var batches: [Batch] = []
    /// Whether the store has removed events that were not read.
    package var hasLostEvents = false
    /// It is read behind the batches.
    package var snapshot: ScanSnapshot?
    /// Read with each scan but apart from it, since they tell why a scan fails.
    package var failedChecks: [FailedCheck]?
    /// Why there is no sight, although one was asked for.
    package var scanError: String?

    package init(rules: MessageRules) { self.rules = rules }
}

/// An event of the store, with what its meaning depends on.
package enum RunFact: Sendable {
    case started(RunRecord)
    case ended(RunEnd)
    case skipped(SkippedInstants)
}

/// What others have left in the inbox.
package struct InboxContents: Sendable {
    var messages: [Message] = []
    var withdrawn: Set<String> = []
    /// Alerts that were sent, and of which a receipt says that they have reached nobody.
    var unanswered: [Message] = []
    /// The ids of posted ones that the log no longer keeps.
    var forgotten: Set<String> = []

    var isEmpty: Bool { messages.isEmpty && withdrawn.isEmpty && forgotten.isEmpty }
}

/// What a scan has seen: trouble of which no event tells, because nothing happens.
package struct ScanSnapshot: Sendable {
    /// How the subject of an incident stands.
    package enum Subject: Sendable {
        /// Deleted, or removed from the cluster.
        case gone
        /// `ended`: The run that the incident waits for, if that is over.
        case job(UID, isPaused: Bool, ended: RunRecord?)
    }

    /// Some of the open runs, the oldest first.
    package var runs: [(run: RunRecord, job: JobSpec?)] = []
    /// Now and then: the last ends of those jobs, where they are failures that no event has told.
    package var failures: [RunEnd] = []
    /// Some of the jobs.
    package var jobs: [JobSnapshot] = []
    /// Whether all jobs have had their turn with these.
    package var isRoundOver = true
    package var obligations: [Obligation] = []
    package var refusals: [(requests: RefusedRequests, job: JobSpec?)] = []
    /// What restores have dropped, by tenant.
    package var dropped: [String: Reason] = [:]
    /// By the ids of incidents.
    package var subjects: [String: Subject] = [:]

    package init() {}
}

/// What the notifier writes to its node's log.
package enum NotifierLogEvent: Sendable {
    case began
    case handsOver
    case unread(String)
    case notRecorded(StoreError)
    case setAside(tenant: String, why: String)
    case notSent(Message)
}
