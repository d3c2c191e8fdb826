// Messages that explain why a scheduled time was not run.

package import Vocabulary

extension Reasons {
    package static let skips = SkipReasons()
}

/// A sentence for each ``SkipReason``, and their fragments; ``Wording`` explains `[[a||b]]`.
package final class SkipReasons: Catalogue {
    package let skippedOne = Sentence<Reason, Instant>("skipped-one", "{why} (1 run, due {at})")
    package let skippedMany = Sentence<Reason, Int?, Instant, Instant>(
        "skipped-many",
        "{why} ([[{count}||all]] runs due after {from}, up to {through})"
    )
    package let skippedInPause = Sentence<Instant?, Instant?, String>(
        "skipped-in-pause",
        """
        the job was paused then[[, since {since} until {until}||, since {since}||, until \
        {until}]][[ ({note})]]
        """
    )
    package let beyondWindow = Sentence<Duration>(
        "beyond-window",
        "it was already older than catch_up_window ({window}) when a node got to it"
    )
    package let misfireLimit = Sentence<String>(
        "misfire-limit",
        "the catch-up limit of misfire={misfire} had been reached"
    )
    package let storeUnavailable = PlainSentence(
        "store-away",
        "the store was unavailable, and store_loss=skip does not catch up afterwards"
    )
    package let cancelledBy = Sentence<String>(
        "cancelled-by",
        "it was waiting to start when {author} cancelled it"
    )
    package let superseded = PlainSentence(
        "superseded",
        """
        it was waiting for the previous run when a newer one replaced it, because of overlap=replace
        """
    )
    package let quotaWaitOver = Sentence<Duration>(
        "quota-wait-over",
        """
        its tenant's quota stayed full until start_deadline ({deadline}) passed or the job was due \
        again
        """
    )
    package let storeRestored = PlainSentence(
        "store-restored",
        "the store was restored, so it is unknown whether it had already run"
    )
    package let afterNotMet = PlainSentence(
        "after-not-met",
        "its upstream jobs did not have the outcome that it needs"
    )
    package let notStartedInTime = Sentence<Duration, Reason>(
        "not-started-in-time",
        "no node started it within start_deadline ({deadline}), and {rule}"
    )
    package let notStartedBeforeNext = Sentence<Instant, Reason>(
        "not-started-before-next",
        "no node started it before the job was due again at {next}, and {rule}"
    )
    package let misfireLatest = PlainSentence(
        "misfire-latest",
        "misfire=latest catches up only the latest missed run"
    )
    package let misfireSkip = PlainSentence(
        "misfire-skip",
        "misfire=skip does not catch up missed runs"
    )
    package let misfireEdited = PlainSentence(
        "misfire-edited",
        "the job's misfire policy, which was edited later, caught up at most the latest missed run"
    )
    package let overlapOne = Sentence<Reason, String>(
        "overlap-one",
        "{rival}, and overlap={overlap} allows only one run at a time"
    )
    package let overlapQueueFull = Sentence<Reason>(
        "overlap-queue-full",
        "{rival} and another was waiting; overlap=queue lets only one run wait"
    )
    package let overlapQueueAtLimit = Sentence<Reason, Int>(
        "overlap-queue-at-limit",
        "{rival} and the queue was full; misfire lets only {limit} runs wait"
    )
    package let overlapLimit = Sentence<Int?, String>(
        "overlap-limit",
        "[[{limit}||other]] runs were in progress, the most that overlap={overlap} allows"
    )
    package let earlierRunActive = Sentence<RunID, Instant, NodeName>(
        "rival-under-way",
        "run {run} (due {due}, on {node}) was still running"
    )
    package let earlierRunAwaitedPool = Sentence<Instant, String>(
        "rival-awaited-pool",
        "the run due at {due} was still waiting for the pool {pool}"
    )
    package let coolingDown = Sentence<Duration>(
        "cooling-down",
        "an earlier run was still waiting to start; the job has a cooldown of {cooldown}"
    )
    package let chainBusy = PlainSentence(
        "chain-under-way",
        "its serial chain was busy with another scheduled time"
    )
    package let otherRunActive = PlainSentence(
        "other-under-way",
        "another run was still in progress"
    )
}
