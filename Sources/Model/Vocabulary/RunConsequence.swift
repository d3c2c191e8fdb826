// What the store has decided when a run or a scheduled time ended.

/// What follows the end of a run, as decided by the commit that ended it.
package enum RunConsequence: Equatable, Sendable {
    /// Not recorded: the event comes from a backup or from a member older than 0.3.0.
    case unrecorded
    /// Another attempt follows.
    case attempt
    /// No attempt follows, but other shards of the scheduled time have not ended.
    case shardsPending
    /// The scheduled time is finished in this state, which is the worst state of any shard.
    case finished(RunState)
}

/// How a scheduled time of a job in a chain has ended.
package struct StepEnd: Equatable, Sendable {
    package var state = RunState.skipped
    /// Whether it had a pending start or a run.
    package var hasBegun = false
    /// Why it ended, if no run records the reason.
    package var reason = ""
    /// The names of the upstream jobs that had ended by then.
    package var endedUpstream: Set<String> = []

    package init() {}
}
