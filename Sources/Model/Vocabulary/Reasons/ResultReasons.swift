// The messages that explain why a result did not reach a downstream job.

extension Reasons {
    package static let results = ResultReasons()
}

/// The reasons why a result was lost, most of them worded to follow the result's name.
package final class ResultReasons: Catalogue {
    package let resultNameWrong = Sentence<Int>(
        "result-name-wrong",
        """
        is dropped, since a result's name must be at most {limit} lowercase letters, digits, dots, \
        dashes and underscores
        """
    )
    package let resultTooLong = PlainSentence(
        "result-too-long",
        "is dropped, since its value has more than 1 KiB"
    )
    package let resultNotUTF8 = PlainSentence(
        "result-no-text",
        "is dropped, since its value is not UTF-8"
    )
    package let resultsTooMany = PlainSentence(
        "results-too-many",
        "is dropped, since the run has set 64 other results"
    )
    package let resultsTooLarge = PlainSentence(
        "results-too-large",
        "is not passed on, since the results have more than 4 KiB together"
    )
    package let resultsTooLargeForStore = PlainSentence(
        "results-too-large-for-store",
        """
        is not passed on, since each downstream job gets a copy of the results, and together these \
        are too large for the store
        """
    )
    package let shardResultsTooLarge = PlainSentence(
        "part-results-too-large",
        """
        is not passed on, since the results of all shards exceed 16 KiB together, or 256 KiB \
        across all downstream jobs
        """
    )
    package let resultExpired = PlainSentence(
        "result-forgotten",
        "is not available, since the results of the upstream run are no longer kept"
    )
}
