// The errors of job searches.

package import Vocabulary

extension Problems {
    package static let search = SearchProblems()
}

/// The refusals of filters and orders.
package final class SearchProblems: Catalogue {
    package let searchTooLong = ProblemType<Int, Int>(
        "search-too-long",
        .badRequest,
        "q has {bytes} bytes; at most {limit} are looked for."
    )
    package let filterTooLong = ProblemType<Int>(
        "filter-too-long",
        .badRequest,
        "filter has {bytes} bytes; write 500 at most."
    )
    package let filterInvalid = ProblemType<String, [String], String>(
        "filter-invalid",
        .badRequest,
        #"The filter has "{term}"; write {forms} or {last}."#
    )
    package let sortInvalid = ProblemType<String>(
        "sort-invalid",
        .badRequest,
        #"sort is "{sort}"; write name, next, last or updated, or as in -next."#
    )
    package let cursorOfOtherOrder = PlainProblemType(
        "cursor-of-other-order",
        .badRequest,
        "That is no cursor of this order; take next of the last page."
    )
    package let stillReadingList = PlainProblemType(
        "still-reading-list",
        .unavailable,
        "This master is still reading the list.",
        hint: "the same again"
    )
}
