// The validation errors that are common to all documents.

package import Vocabulary

extension Reasons {
    package static let fields = FieldReasons()
}

/// The catalogue of errors that formats and field tables detect on their own.
package final class FieldReasons: Catalogue {
    package let twoChoices = Sentence<String, String>(
        "two-choices",
        """
        the {noun} has {other} as well, which cannot be combined with this field; write one of the \
        two
        """
    )
    package let entryEmpty = PlainSentence("entry-empty", "this is empty; remove it")
    package let entryRepeated = PlainSentence(
        "entry-repeated",
        "this is a duplicate of an earlier entry in the list"
    )
    package let tooManyEntries = Sentence<Int, Int>(
        "too-many-entries",
        "this has {count} entries; at most {limit} are allowed"
    )
    package let tooManyBytes = Sentence<Int, Int>(
        "too-many-bytes",
        "this has {bytes} bytes; at most {limit} are allowed"
    )
    package let textHasNUL = PlainSentence(
        "text-has-nul",
        "this contains a NUL character; remove it"
    )
    package let textNeeded = PlainSentence(
        "text-needed",
        "this is not a string; write it in quotes"
    )
    package let textBlank = Sentence<String>("text-blank", "this is empty; write {advice}")
}
