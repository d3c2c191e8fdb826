// The errors of job searches.

package import Vocabulary

extension Refusals {
    package static let search = SearchProblems()
}

/// The refusals of filters and orders.
package final class SearchProblems: Catalogue {
    package let searchTooLong = Refusal<Int, Int>(
        "search-too-long",
        .badRequest,
        "q has {bytes} bytes; at most {limit} are looked for."
    )
    package let filterTooLong = Refusal<Int>(
        "filter-too-long",
        .badRequest,
        "filter has {bytes} bytes; write 500 at most."
    )
    package let filterInvalid = Refusal<String, [String], String>(
        "filter-invalid",
        .badRequest,
        #"The filter has "{term}"; write {forms} or {last}."#
    )
    package let sortInvalid = Refusal<String>(
        "sort-invalid",
        .badRequest,
        #"sort is "{sort}"; write name, next, last or updated, or as in -next."#
    )
    package let cursorOfOtherOrder = PlainRefusal(
        "cursor-of-other-order",
        .badRequest,
        "That is no cursor of this order; take next of the last page."
    )
    package let stillReadingList = PlainRefusal(
        "still-reading-list",
        .unavailable,
        "This master is still reading the list.",
        hint: "the same again"
    )
}
