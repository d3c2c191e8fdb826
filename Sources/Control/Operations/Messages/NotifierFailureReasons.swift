// The messages for failures of the notifier.

package import Vocabulary

extension Reasons {
    package static let notifierFailures = NotifierFailureReasons()
}

/// The notifier's failure messages, which are stored as text and parsed by ``StoredSentences``.
package final class NotifierFailureReasons: Catalogue {
    package let incidentRefused = Sentence<String>(
        "incident-refused",
        "the store rejected an incident of {size}; its alert may be sent twice"
    )
    package let messageRefused = Sentence<String>(
        "message-refused",
        "the store refuses a message of {size}; it is sent, and its log has only a part"
    )
    package let scanFails = Sentence<String>(
        "patrol-fails",
        "the notifier could not check for late starts and dead nodes: {error}"
    )
    package let tooManyRecipients = Sentence<String>(
        "too-many-recipients",
        "policies name too many recipients for {subject}; some are not told of it"
    )
}
