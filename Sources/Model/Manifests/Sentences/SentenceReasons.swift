// The error messages for schedules in natural language.

package import Vocabulary

extension Reasons {
    package static let sentences = SentenceReasons()
}

/// The errors of a ``ScheduleSentence``, each with what to write instead.
package final class SentenceReasons: Catalogue {
    package let wordsNotUnderstood = Sentence<String>(
        "words-not-understood",
        """
        "{words}" is not understood. Write a cron expression, or a sentence such as "weekdays at \
        9:30", "every 15 minutes from 9am to 5pm" or "last friday of the month at 18:00". Put a \
        time zone in time_zone, and a start date in first_day
        """
    )
    package let clausesUnclear = PlainSentence(
        "clauses-unclear",
        """
        it is not clear which days, months and times belong together. Write each part in full, as \
        in "monday at 9 and friday at 17", or write a list of schedules
        """
    )
    package let timeUnclear = PlainSentence(
        "time-unclear",
        "it is not clear which time of day is meant. Write each as in 5am, 5pm or 17:00"
    )
    package let daysUnclear = PlainSentence(
        "days-unclear",
        """
        it is not clear which days are meant. Write them as in "on the 15th", "third monday of \
        the month" or "every 3 weeks on monday"
        """
    )
    package let intervalUnclear = PlainSentence(
        "interval-unclear",
        """
        it is not clear when this interval begins and ends on each day. Write it as in "every 45 \
        minutes from 9:00 to 17:00" or "every hour at :15"
        """
    )
    package let sentenceTooLong = PlainSentence(
        "sentence-too-long",
        "this schedule is too long for one job. Write fewer different times, or a cron expression"
    )
    package let nightUnclear = PlainSentence(
        "night-unclear",
        """
        a time after midnight may be on the day that is named or on the next. Name the day on \
        which it falls, as in "saturday at 1am"
        """
    )
    package let holidaysNeedCalendar = PlainSentence(
        "holidays-need-calendar",
        """
        holidays need a calendar. Import them with rota calendar import FILE.ics --name holidays, \
        and give the job calendar.except=holidays
        """
    )
}
