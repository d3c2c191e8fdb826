// The errors for invalid query parameters.

package import Vocabulary

extension Problems {
    package static let queries = QueryProblems()
}

/// The catalogue of errors in a request's query string.
package final class QueryProblems: Catalogue {
    package let cursorInvalid = ProblemType<String>(
        "cursor-invalid",
        .badRequest,
        "cursor={cursor} is not a valid cursor; use the previous page's next value."
    )
    package let unknownValue = ProblemType<String, String, [String]>(
        "no-such-word",
        .badRequest,
        "The query parameter {parameter} does not accept the value {word}.",
        hint: "One of {words}"
    )
    package let notABoolean = ProblemType<String, String>(
        "not-a-flag",
        .badRequest,
        "{parameter}={value} is not a Boolean; write {parameter}=1, or leave it out."
    )
    package let notANumber = ProblemType<String, String, Int?, Int?>(
        "not-a-number",
        .badRequest,
        "{parameter}={value} is not a whole number[[ from {min} to {max}]]."
    )
    package let notATimestamp = ProblemType<String?, String>(
        "not-an-instant",
        .badRequest,
        "[[{parameter}=]]{value} is not a timestamp; write RFC 3339, as in 2026-12-01T06:00:00Z."
    )
}
