// Descriptions of the commands that a verdict suggests.

package import Vocabulary

extension Reasons {
    package static let remedies = RemedyReasons()
}

/// The effects of the commands under `fix`.
package final class RemedyReasons: Catalogue {
    package let runAfterAll = PlainSentence("run-after-all", "run it after all")
    package let runOnceMore = PlainSentence("run-once-more", "run it, perhaps once more")
    package let letOneWait = PlainSentence("let-one-wait", "let one wait")
    package let letItWait = PlainSentence("let-it-wait", "let it wait its turn")
    package let runConcurrently = PlainSentence("run-side-by-side", "run them side by side")
    package let allowAnyNumber = PlainSentence("allow-any-number", "allow any number")
    package let continueHeldSteps = PlainSentence(
        "go-on-with-cut",
        "go on with what the pause has cut"
    )
    package let removeUndeclared = PlainSentence(
        "remove-undeclared",
        "remove it, or declare it in the code again"
    )
    package let endPause = PlainSentence("end-pause", "end it")
    package let catchUpWeek = PlainSentence("make-up-for-week", "make up for a week")
    package let catchUpMore = PlainSentence("make-up-for-more", "make up for more")
    package let startLate = PlainSentence("start-late", "start late instead, under misfire")
    package let seeQuotas = PlainSentence("see-quotas", "see the quotas and their use")
    package let seePools = PlainSentence("see-pools", "see the pools and their use")
    package let acceptLateSuccess = PlainSentence(
        "accept-late-success",
        "count it as a success, and let later jobs go on"
    )
    package let seeTimers = PlainSentence("see-timers", "see its timers")
    package let seeChain = PlainSentence("see-chain", "see its chain")
    package let seeWhy = PlainSentence("see-why", "see why")
    package let continueAsEdited = PlainSentence(
        "go-on-as-edited",
        "go on by the job as it was edited since"
    )
    package let keepMore = PlainSentence("keep-more", "keep more")
    package let keepForYear = PlainSentence("keep-for-year", "keep records for a year")
    package let catchUpSome = Sentence<Int>("make-up-for-some", "make up for up to {limit}")
}
