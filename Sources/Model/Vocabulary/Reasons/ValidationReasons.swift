// The generic error messages for invalid fields.

extension Reasons {
    package static let validation = ValidationReasons()
}

/// The errors that any document can have, and the wrappers that present an error in a refusal.
package final class ValidationReasons: Catalogue {
    package let documentInvalid = PlainSentence("document-wrong", "The document is invalid.")
    package let moreErrors = Sentence<Int>(
        "more-faults",
        "there are more than {limit} errors; fix these first"
    )
    package let singleError = Sentence<Reason>("one-fault", "{fault}.")
    package let atField = Sentence<String, Reason>("at-field", "{field}: {fault}")
    package let wrongValue = Sentence<String, String>(
        "wrong-value",
        "this is {value}; write {advice}"
    )
    package let fieldMissing = Sentence<String?>(
        "field-missing",
        "this is missing[[; write {advice}]]"
    )
    package let unknownField = Sentence<String, String?, [String], String?>(
        "unknown-field",
        """
        there is no field "{field}": [[did you mean {near}?||the common fields are {known}. The \
        others are for {others}||valid fields are {known}||remove it]]
        """
    )
}
