// What people can order of one instant, and what comes of it.

package import Vocabulary

/// An order of a person; given twice, it finds nothing left to do.
package enum FlowOrder: Equatable, Sendable {
    /// Runs again what has not gone well of an instant, from `job` on, and what follows that.
    case retry(UID, Instant, by: String)
    /// Ends what runs of an instant, from `job` on, and lets nothing more of it start.
    case kill(UID, Instant, by: String)
    /// Closes an open run of a job without waiting for its node.
    case decide(UID, RunID, RunState, reason: Reason)
    /// Gives an instant of any job its next attempt; the jobs after it wait for that.
    case rerun(Rerun)
    /// Records an attempt that a person has made by other means; the jobs after it go on.
    case mark(Mark)
    /// Takes back those of these starts of one job's backfill that have not begun.
    case takeBack([RunKey])
    /// A node's order: closes a run whose Pod nobody watches, and opens `as` for the same Pod.
    case adopt(UID, RunID, as: RunID, by: NodeName, SessionID)
    /// Closes a run whose Pod nobody has seen end, and leaves that Pod to itself.
    case giveUp(UID, RunID)
    /// Changes nothing; is refused if the chain of this first job is busy.
    case askTurn(UID)
    /// Changes nothing; answers what the order would come to.
    indirect case plan(Self)

    package struct Rerun: Equatable, Sendable {
        /// Which instants that have gone well run once more.
        package enum Scope: Sendable {
            /// None: the person believes that it has failed.
            case failure
            /// Those from which nothing has followed.
            case alone
            /// Any, with all its parts.
            case again
        }

        package let job: UID
        package let instant: Instant
        package let scope: Scope
        package let author: String
        /// The attempt that it is to be, as a plan has said; `nil`: the next.
        package var attempt: Int?

        package init(_ job: UID, _ instant: Instant, _ scope: Scope, by author: String) {
            self.job = job
            self.instant = instant
            self.scope = scope
            self.author = author
        }
    }

    package struct Mark: Equatable, Sendable {
        package let job: UID
        package let instant: Instant
        /// One that has gone well.
        package let state: RunState
        /// The id that its record gets.
        package let run: RunID
        package let author: String
        package var reason = ""
        package var results: [String: String] = [:]
        /// Whether it is taken also after another instant has been in its serial chain.
        package var isForced = false

        package init(_ job: UID, _ instant: Instant, as state: RunState, _ run: RunID, by: String) {
            self.job = job
            self.instant = instant
            self.state = state
            self.run = run
            author = by
        }
    }
}

/// What a ``FlowOrder`` has come to.
package struct FlowOutcome: Equatable, Sendable {
    /// Why nothing was done.
    package enum Obstacle: Equatable, Sendable {
        /// This job runs or waits at the instant.
        case underWay(String)
        case wentWell
        /// The jobs before it have not ended as it wants.
        case notReached
        /// Its chain has one instant at a time, and has this one now.
        case chainBusy(Instant)
        /// Its chain is serial, and this instant has been in it since.
        case overtaken(Instant)
    }

    /// The names of the jobs that it has changed something of.
    package var jobs: [String] = []
    /// Of a rerun or a mark: which attempt that is.
    package var attempt: Int?
    /// Of a rerun: how many parts run, if they are known and not all.
    package var parts: Int?
    /// How many starts were taken back.
    package var takenBack = 0
    package var obstacle: Obstacle?

    package init(jobs: [String] = []) { self.jobs = jobs }

    init(_ obstacle: Obstacle) { self.obstacle = obstacle }
}
