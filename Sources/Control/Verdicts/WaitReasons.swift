// Messages that explain why a start, a chain or an approval is waiting.

package import Vocabulary

extension Reasons {
    package static let waits = WaitReasons()
}

/// Reasons for waiting, and for a chain that has stopped.
package final class WaitReasons: Catalogue {
    package let awaitsRun = Sentence<String?>(
        "awaits-run",
        "for the run under way to end[[ ({cause})]]"
    )
    package let awaitsRetry = Sentence<Instant, Int>(
        "awaits-retry",
        "until {until} for attempt {attempt}"
    )
    package let awaitsRetryTurn = Sentence<Int>(
        "awaits-retry-turn",
        "for its turn as attempt {attempt}"
    )
    package let awaitsBackfillTurn = Sentence<String>(
        "awaits-backfill-turn",
        "for its turn in the backfill of {author}"
    )
    package let awaitsPrecondition = Sentence<Instant>(
        "awaits-precondition",
        "for the jobs before it, until {until}"
    )
    package let awaitsResume = PlainSentence("awaits-resume", "for its job's pause to end")
    package let awaitsShard = Sentence<NodeName?, String>(
        "awaits-part",
        "for [[{node}||a node]] to take part {part}"
    )
    package let awaitsNode = PlainSentence("awaits-node", "for a node to take it")
    package let awaitsEligibleNode = Sentence<Reason?>(
        "awaits-able-node",
        "for a node that may run it[[: {nodes}]]"
    )
    package let awaitsWorker = Sentence<String>(
        "awaits-worker",
        "for a worker of {app}; none is there, or all are drained"
    )
    package let awaitsKubernetes = Sentence<String>("awaits-kubernetes", "for Kubernetes: {why}")
    package let awaitsCooldown = Sentence<Instant>(
        "awaits-cooldown",
        "for its cooldown to end, at {end}"
    )
    package let awaitsChain = Sentence<Instant>(
        "awaits-chain",
        "for its chain to be done with {instant}"
    )
    package let ranBeforeRetry = Sentence<RunID>(
        "ran-before-retry",
        "it ran before the retry, as {run}"
    )
    package let awaitsPool = Sentence<String, Int>(
        "awaits-pool",
        "for a place in the pool {pool}, which has {limit}"
    )
    package let awaitsRate = Sentence<String, String>(
        "awaits-rate",
        "for its turn in the pool {pool}, which starts {rate}"
    )
    package let awaitsQuota = Sentence<String, Int>(
        "awaits-quota",
        "for room in the tenant's quota {quota}={limit}"
    )
    package let awaitsTimerShare = Sentence<Int, Int>(
        "awaits-timer-share",
        "for another run to end: timers may use {share} of the tenant's quota running={limit}"
    )
    package let awaitsJobs = Sentence<[Reason], Instant?>(
        "awaits-jobs",
        "for {after}[[ until {until}||, however long that takes]]"
    )
    package let upstreamJob = Sentence<String, String?>("job-before", "{job}[[ ({condition})]]")
    package let awaitsApproval = Sentence<[String], Instant, RunID>(
        "awaits-approval",
        "waits for [[{approvers/ or }||a person]] until {until}: rota run approve {run}"
    )
    package let shardsEnded = Sentence<Int, Int, Int?>(
        "parts-ended",
        "{ended} of {count} parts have ended[[, {failed} of them badly]]"
    )
    package let awaitsJob = Sentence<String, Instant?>("awaits-job", "waits for {job}[[ of {at}]]")
    package let upstreamLate = Sentence<String, Instant?>(
        "job-before-late",
        "{job}[[ of {at}]] did not end in time"
    )
    package let upstreamOutcomeMismatch = Sentence<String, Instant?, String, String>(
        "job-before-ended-otherwise",
        "{job}[[ of {at}]] ended as {state}, and this wants {wanted}"
    )
}
