// Why a step ended without a run.

package import Vocabulary

extension Reasons {
    package static let steps = StepReasons()
}

/// Step reasons, stored as text and read back by ``StoredSentences``.
package final class StepReasons: Catalogue {
    package let startCancelled = PlainSentence("start-taken-back", "its start was cancelled")
    package let stepPaused = PlainSentence("step-paused", "it was paused")
    package let stepBacklogged = PlainSentence(
        "step-backlogged",
        "the job already had too many runs waiting to start"
    )
    package let stepWithoutShards = PlainSentence("step-without-parts", "it has no shards")
    package let outcomeUnknown = Sentence<String>(
        "precondition-unknown",
        "no end of {job} is known for that time: it has not run, or its record is no longer kept"
    )
    package let chainKilled = Sentence<String>("chain-killed", "{author} has killed its chain")
}

extension FlowStep {
    private static let storedReasons = StoredSentences(
        of: Reasons.steps,
        formerly: [
            "start-taken-back": "its start was taken back",
            "step-backlogged": "too many of its instants were waiting",
            "step-without-parts": "it has no parts",
        ]
    )

    /// The step's ``reason`` as a coded reason, or `nil` if it is empty.
    package var stopReason: Reason? {
        reason.isEmpty ? nil : Self.storedReasons.reason(parsing: reason)
    }
}
