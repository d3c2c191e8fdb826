// What the notifier has left out.

package import Vocabulary

extension Reasons {
    package static let notifierFailures = NotifierFailureReasons()
}

/// The store keeps these as sentences, so their wording stays; see ``StoredSentences``.
package final class NotifierFailureReasons: Catalogue {
    package let incidentRefused = Sentence<String>(
        "incident-refused",
        "the store refuses an incident of {size}; another courier may tell it again"
    )
    package let messageRefused = Sentence<String>(
        "message-refused",
        "the store refuses a message of {size}; it is sent, and its log has only a part"
    )
    package let scanFails = Sentence<String>(
        "patrol-fails",
        "the courier could not look for late starts and dead nodes: {error}"
    )
    package let tooManyRecipients = Sentence<String>(
        "too-many-recipients",
        "policies name too many recipients for {subject}; some are not told of it"
    )
}
