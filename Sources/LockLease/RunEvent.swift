// Run events, in the order in which the store committed them.

package import Vocabulary

/// A committed claim of a run, end of a run, or skip of scheduled times.
package enum RunEvent: Equatable, Sendable {
    /// A node has won the run, and starts it; the record is open.
    case claimed(RunRecord)
    /// The run is over: it succeeded, failed, took too long, was killed or was lost.
    case ended(RunRecord, RunConsequence = .unrecorded)
    /// Scheduled times of a job were skipped.
    case skipped(UID, ObjectKey, SkipRange)

    package var job: UID {
        switch self {
        case .claimed(let run), .ended(let run, _): run.key.job
        case .skipped(let job, _, _): job
        }
    }

    /// The job's name at the time of the event.
    package var name: ObjectKey {
        switch self {
        case .claimed(let run), .ended(let run, _): run.name
        case .skipped(_, let name, _): name
        }
    }
}

/// A position in the event feed, just after one commit of one epoch.
///
/// Commit numbers increase but have gaps.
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

/// The run events of one commit.
package struct RunEventBatch: Equatable, Sendable {
    /// The feed position after this batch.
    package let position: EventPosition
    /// The commit time, by the store's clock.
    package let at: Instant
    package var events: [RunEvent]

    package init(position: EventPosition, at: Instant, events: [RunEvent]) {
        self.position = position
        self.at = at
        self.events = events
    }
}
