// Messages that say when a job is due if no schedule does.

package import Vocabulary

extension Reasons {
    package static let due = DueReasons()
}

/// The messages that replace a schedule's description in a job's status.
package final class DueReasons: Catalogue {
    package let dueAfter = Sentence<[Reason]>("due-after", "after {after}")
    package let expectsPings = Sentence<String?, Duration?>(
        "expects-pings",
        "expects pings: [[{schedule}||every {period}]]"
    )
    package let byTimers = PlainSentence("by-timers", "by timers")
    package let byWebhook = PlainSentence("by-webhook", "by its webhook")
    package let manualOnly = PlainSentence("only-by-hand", "manual only")
    package let dueUnknown = Sentence<Reason>("due-unknown", "unknown: this master {lack}")
    package let notDueWithoutCalendar = Sentence<[String]>(
        "not-due-without-calendar",
        "not due: the calendar {calendars/ or } is missing"
    )
    package let specUnreadable = Sentence<Reason?>("spec-unreadable", "cannot be read: {fault}")
}
