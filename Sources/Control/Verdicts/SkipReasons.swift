// Messages that explain why a scheduled time was not run.

package import Vocabulary

extension Reasons {
    package static let skips = SkipReasons()
}

/// A sentence for each ``SkipReason``, and the fragments that they are built from.
package final class SkipReasons: Catalogue {
    package let skippedOne = Sentence<Reason, Instant>("skipped-one", "{why} (1 at {at})")
    package let skippedMany = Sentence<Reason, Int?, Instant, Instant>(
        "skipped-many",
        "{why} ([[{count}||all]] in {from} … {through})"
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
        "when a node got to it, it was older than catch_up_window ({window})"
    )
    package let misfireLimit = Sentence<String>(
        "misfire-limit",
        "misfire: {misfire} had made up for as many as it may"
    )
    package let storeUnavailable = PlainSentence(
        "store-away",
        "the store was away, and store_loss: skip runs nothing afterwards"
    )
    package let superseded = PlainSentence(
        "superseded",
        "it waited for the run before it, and overlap: replace gave its place to a newer one"
    )
    package let quotaWaitOver = Sentence<Duration>(
        "quota-wait-over",
        "it waited for its tenant's quota until start_deadline ({deadline}) or its next instant"
    )
    package let storeRestored = PlainSentence(
        "store-restored",
        "the store was restored, so nobody knows whether it had run already"
    )
    package let afterNotMet = PlainSentence(
        "after-not-met",
        "the jobs before it did not end as after wants"
    )
    package let notStartedInTime = Sentence<Duration, Reason>(
        "not-started-in-time",
        "nobody started it within start_deadline ({deadline}), and {rule}"
    )
    package let notStartedBeforeNext = Sentence<Instant, Reason>(
        "not-started-before-next",
        "nobody started it before the job was due again at {next}, and {rule}"
    )
    package let misfireLatest = PlainSentence(
        "misfire-latest",
        "misfire: latest makes up for the newest only"
    )
    package let misfireSkip = PlainSentence("misfire-skip", "misfire: skip makes up for none")
    package let misfireEdited = PlainSentence(
        "misfire-edited",
        "misfire made up for the newest at most"
    )
    package let overlapOne = Sentence<Reason, String>(
        "overlap-one",
        "{rival}, and overlap: {overlap} allows one at a time"
    )
    package let overlapQueueFull = Sentence<Reason>(
        "overlap-queue-full",
        "{rival} and another waited: overlap: queue lets one wait"
    )
    package let overlapLimit = Sentence<Int?, String>(
        "overlap-limit",
        "[[{limit}||some]] were under way, as many as overlap: {overlap} allows"
    )
    package let earlierRunActive = Sentence<RunID, Instant, NodeName>(
        "rival-under-way",
        "run {run} (due {due}, on {node}) was under way"
    )
    package let earlierRunAwaitedPool = Sentence<Instant, String>(
        "rival-awaited-pool",
        "the start that was due {due} still waited for the pool {pool}"
    )
    package let coolingDown = Sentence<Duration>(
        "cooling-down",
        "an earlier start still waited; the job has a cooldown of {cooldown}"
    )
    package let chainBusy = PlainSentence(
        "chain-under-way",
        "its serial chain was busy with another instant"
    )
    package let otherRunActive = PlainSentence("other-under-way", "another run was under way")
}
