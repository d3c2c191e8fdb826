// The reasons why no message is delivered.

package import Vocabulary

extension Reasons {
    package static let notifier = NotifierReasons()
}

/// The messages for when the notifier has stalled or missed events.
package final class NotifierReasons: Catalogue {
    package let eventsLost = Sentence<Instant>(
        "events-lost",
        """
        the store removed events before the notifier read them, so runs before {at} may have \
        failed without an alert: review those runs, and check the store's free space
        """
    )
    package let notifierStalled = Sentence<Instant>(
        "courier-stalled",
        "no alerts or messages are being sent: the notifier has recorded nothing since {since}"
    )
}
