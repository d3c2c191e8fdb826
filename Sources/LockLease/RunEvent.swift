// What became of runs, in the order in which the store committed it.

package import Vocabulary

/// What follows the end of a run, as the commit that ended it has decided.
package enum RunConsequence: Equatable, Sendable {
    /// Members before 0.3.0 do not say, nor does a backup.
    case untold
    /// Another attempt.
    case attempt
    /// No other attempt, but other parts of its instant are still to end.
    case parts
    /// Nothing: its instant is over in this state, which of parts is the worst.
    case over(RunState)
}

/// Something that a commit has made of a run or of instants.
package enum RunEvent: Equatable, Sendable {
    /// A node has won the run, and starts it; the record is open.
    case claimed(RunRecord)
    /// The run is over: it succeeded, failed, took too long, was killed or was lost.
    case ended(RunRecord, RunConsequence = .untold)
    /// Instants of a job that nobody runs.
    case skipped(UID, ObjectKey, SkipRange)

    /// The job that it is about.
    package var job: UID {
        switch self {
        case .claimed(let run), .ended(let run, _): run.key.job
        case .skipped(let job, _, _): job
        }
    }

    /// The job's name at that time.
    package var name: ObjectKey {
        switch self {
        case .claimed(let run), .ended(let run, _): run.name
        case .skipped(_, let name, _): name
        }
    }
}

/// A place in the feed of events: behind some commit of one epoch.
///
/// Numbers of one store grow with its commits and have gaps.
package struct EventPosition: Comparable, Hashable, Sendable {
    package let epoch: UInt32
    package let commit: Int64

    package init(epoch: UInt32, commit: Int64) {
        self.epoch = epoch
        self.commit = commit
    }

    package static func < (lhs: Self, rhs: Self) -> Bool {
        (lhs.epoch, lhs.commit) < (rhs.epoch, rhs.commit)
    }
}

/// What one commit has made of runs.
package struct RunEventBatch: Equatable, Sendable {
    /// The place behind it.
    package let position: EventPosition
    /// When it was made, by the store's clock.
    package let at: Instant
    package var events: [RunEvent]

    package init(position: EventPosition, at: Instant, events: [RunEvent]) {
        self.position = position
        self.at = at
        self.events = events
    }
}
