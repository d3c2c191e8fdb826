// The errors of job searches.

package import Vocabulary

extension Problems {
    package static let search = SearchProblems()
}

package final class SearchProblems: Catalogue {
    package let searchTooLong = ProblemType<Int, Int>(
        "search-too-long",
        .badRequest,
        "The search text q is {bytes} bytes long; the limit is {limit}."
    )
    package let filterTooLong = ProblemType<Int>(
        "filter-too-long",
        .badRequest,
        "The job filter is {bytes} bytes long; the limit is 500."
    )
    package let filterInvalid = ProblemType<String, [String], String>(
        "filter-invalid",
        .badRequest,
        #""{term}" is not a valid filter term; use {forms} or {last}."#
    )
    package let sortInvalid = ProblemType<String>(
        "sort-invalid",
        .badRequest,
        """
        Cannot sort by "{sort}"; use name, next, last or updated, with - to reverse, as in -next.
        """
    )
    package let cursorOfOtherOrder = PlainProblemType(
        "cursor-of-other-order",
        .badRequest,
        """
        The cursor does not match this sort order; keep the same sort, and pass the previous \
        page's "next" value as the cursor.
        """
    )
    package let stillReadingList = PlainProblemType(
        "still-reading-list",
        .unavailable,
        "This master is still loading the job list.",
        hint: "Try again in a moment"
    )
}
