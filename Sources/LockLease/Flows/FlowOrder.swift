// User commands that act on one scheduled time, and their outcomes.

package import Vocabulary

/// An idempotent command for a job's runs and its chain.
package enum FlowOrder: Equatable, Sendable {
    /// Reruns the unsuccessful work of a scheduled time from the given job on, and what follows it.
    case retry(UID, Instant, by: String)
    /// Kills a scheduled time's runs from the given job on, and prevents any further starts.
    case kill(UID, Instant, by: String)
    /// Closes an open run of a job without waiting for its node.
    case forceClose(UID, RunID, RunState, reason: Reason)
    /// Starts the next attempt for any job's scheduled time; downstream jobs wait for it.
    case rerun(Rerun)
    /// Records an attempt that a user made outside Rota, which lets downstream jobs proceed.
    case mark(Mark)
    /// Cancels these backfill starts of one job, unless they have begun.
    case cancelStarts([RunKey])
    /// Transfers a Kubernetes Pod whose node is gone to the new run `as` on another node.
    case adopt(UID, RunID, as: RunID, by: NodeName, SessionID)
    /// Closes a run whose Pod was never seen to finish, and abandons that Pod on its `machine`.
    case abandon(UID, RunID, machine: String? = nil)
    /// Makes these pending starts of a job due now.
    case makeDue(UID, Set<PendingStartID>)
    /// A dry run, which returns the order's outcome without changing anything.
    indirect case dryRun(Self)

    package struct Rerun: Equatable, Sendable {
        /// Which scheduled times may be rerun even though they succeeded.
        package enum Scope: Sendable {
            /// None, because the user believes that the run failed.
            case failure
            /// Only scheduled times that triggered nothing downstream.
            case withoutDownstream
            /// Any scheduled time, with all of its shards.
            case always
        }

        package let job: UID
        package let scheduledTime: Instant
        package let scope: Scope
        package let author: String
        /// The expected attempt number from a dry run, or `nil` for the next one.
        package var attempt: Int?

        package init(_ job: UID, _ scheduledTime: Instant, _ scope: Scope, by author: String) {
            self.job = job
            self.scheduledTime = scheduledTime
            self.scope = scope
            self.author = author
        }
    }

    /// A request to record a scheduled time as done without running it.
    package struct Mark: Equatable, Sendable {
        package let job: UID
        package let scheduledTime: Instant
        /// The state to record, which must be a successful one.
        package let state: RunState
        package let run: RunID
        package let author: String
        package var reason = ""
        package var results: [String: String] = [:]
        /// Whether to proceed despite ``FlowOutcome/Refusal/overtaken(_:)``.
        package var isForced = false

        package init(
            _ job: UID,
            _ scheduledTime: Instant,
            as state: RunState,
            _ run: RunID,
            by: String
        ) {
            self.job = job
            self.scheduledTime = scheduledTime
            self.state = state
            self.run = run
            author = by
        }
    }
}

package struct FlowOutcome: Equatable, Sendable {
    /// Why nothing was done.
    package enum Refusal: Equatable, Sendable {
        /// The named job is running or waiting for this scheduled time.
        case inProgress(String)
        case alreadySucceeded
        /// The upstream jobs have not finished with the required outcomes.
        case upstreamNotMet
        /// The chain runs one scheduled time at a time, and is currently running this one.
        case chainBusy(Instant)
        /// The chain runs one scheduled time at a time, and has since moved on to this one.
        case overtaken(Instant)
    }

    /// A safeguard that did not apply to an order that was carried out.
    package enum Caveat: Equatable, Sendable {
        /// What the named job's upstream jobs did for this time is no longer known.
        case conditionUnknown(String)
        /// The chain runs one scheduled time at a time, and has since moved on to this one.
        case overtaken(Instant)
    }

    /// The names of the jobs that the order affected.
    package var jobs: [String] = []
    /// The attempt number, for a rerun or a mark.
    package var attempt: Int?
    /// For a rerun of only some shards, their number, if known.
    package var shards: Int?
    package var cancelledCount = 0
    package var refusal: Refusal?
    package var caveats: [Caveat] = []

    package init(jobs: [String] = []) { self.jobs = jobs }

    init(_ refusal: Refusal) { self.refusal = refusal }
}
