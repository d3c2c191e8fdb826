// Descriptions of the commands that `rota why` suggests.

package import Vocabulary

extension Reasons {
    package static let remedies = RemedyReasons()
}

/// What each command on a `fix` line of `rota why` does.
package final class RemedyReasons: Catalogue {
    package let runAfterAll = PlainSentence("run-after-all", "run it now")
    package let runOnceMore = PlainSentence("run-once-more", "run it now, even if it already ran")
    package let letOneWait = PlainSentence("let-one-wait", "queue one run instead of skipping it")
    package let letItWait = PlainSentence("let-it-wait", "queue the new run instead")
    package let runConcurrently = PlainSentence("run-side-by-side", "let runs overlap")
    package let endRun = PlainSentence("end-run", "end the run, so that the next one can start")
    package let reopen = PlainSentence(
        "reopen-times",
        "if the clock is right now, let the times that have not run start after all"
    )
    package let letMoreWait = PlainSentence("let-more-wait", "let more runs wait")
    package let allowAnyNumber = PlainSentence(
        "allow-any-number",
        "allow any number of concurrent runs"
    )
    package let continueHeldSteps = PlainSentence(
        "go-on-with-cut",
        "continue the chains that the pause interrupted"
    )
    package let removeUndeclared = PlainSentence(
        "remove-undeclared",
        "remove the job, or declare it in the app's code again"
    )
    package let endPause = PlainSentence("end-pause", "end the pause")
    package let catchUpWeek = PlainSentence(
        "make-up-for-week",
        "catch up runs that are up to a week old"
    )
    package let catchUpMore = PlainSentence("make-up-for-more", "catch up more missed runs")
    package let startLate = PlainSentence(
        "start-late",
        "start late instead, as the misfire policy allows"
    )
    package let seeQuotas = PlainSentence("see-quotas", "see the quotas and their usage")
    package let seePools = PlainSentence("see-pools", "see the pools and their usage")
    package let acceptLateSuccess = PlainSentence(
        "accept-late-success",
        "count it as a success, and let downstream jobs continue"
    )
    package let retryTimersFor = PlainSentence("retry-timers-for", "once the cause is fixed")
    package let seeTimers = PlainSentence("see-timers", "see the job's timers")
    package let seeChain = PlainSentence("see-chain", "see the job's chain")
    package let seeWhy = PlainSentence("see-why", "see why")
    package let seeObstacle = PlainSentence(
        "see-obstacle",
        "look at the work that the chain is waiting for"
    )
    package let continueAsEdited = PlainSentence(
        "go-on-as-edited",
        "continue with the job's current definition"
    )
    package let keepMore = PlainSentence("keep-more", "keep more run records")
    package let keepForYear = PlainSentence("keep-for-year", "keep records for a year")
    package let catchUpSome = Sentence<Int>(
        "make-up-for-some",
        "catch up as many as {limit} missed runs"
    )
}
