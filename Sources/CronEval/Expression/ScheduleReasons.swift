// Warning messages for schedules that are valid but probably unintended.

package import Vocabulary

extension Reasons {
    package static let schedules = ScheduleReasons()
}

/// The sentences of ``ScheduleWarning``.
package final class ScheduleReasons: Catalogue {
    package let stepExceedsField = Sentence<String>(
        "step-exceeds-field",
        """
        the step in the {field} field is larger than the field, so only its first value is \
        selected. Write that value alone, or @every for longer intervals
        """
    )
    package let starStepDay = PlainSentence(
        "star-step-day",
        """
        both day fields are set and one begins with "*", so a day must satisfy both. Write 1-31/2 \
        instead of */2 to match either field
        """
    )
    package let neverFires = PlainSentence(
        "never-fires",
        "no date satisfies this schedule, so it never fires. Check the day against the month"
    )
    package let skipsMonths = PlainSentence(
        "skips-months",
        """
        months that do not have the selected days are skipped. Write L in the day of month field \
        for the last day of every month
        """
    )
    package let everyMinute = Sentence<Int>(
        "every-minute",
        """
        the minute field is "*", so it runs every minute: {count} times on each matching day. \
        Write 0 there to run only on the hour
        """
    )
    package let everySecond = PlainSentence(
        "every-second",
        """
        the first field is seconds here, so it runs 60 times in each matching minute. Write 0 \
        there to run once in each such minute
        """
    )
    package let eitherDay = PlainSentence(
        "either-day",
        """
        both day fields are set, so it runs on days that match either. Write + before the day of \
        week if both must match, or MON#1 for the first Monday
        """
    )
    package let unevenStep = Sentence<Int, String>(
        "uneven-step",
        """
        the step of {step} restarts at the beginning of the {field} field, so the runs are not \
        evenly spaced. For even spacing, write a sentence such as "every 45 minutes" or "every 3 \
        days at 9"
        """
    )
    package let ignoresWallClock = PlainSentence(
        "ignores-wall-clock",
        """
        @every counts elapsed time and follows no time zone. For a fixed time of day, write a \
        sentence such as "every 14 days at 9"
        """
    )
    package let countsFromEpoch = PlainSentence(
        "counts-from-epoch",
        "the interval is counted from 1970. Set first_day to choose when it begins"
    )
    package let notAnchored = PlainSentence(
        "not-anchored",
        """
        the interval is counted from 1970, not from first_day. Set anchor to first-day to change \
        that
        """
    )
}
