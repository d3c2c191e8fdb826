// Error messages for invalid schedules.

package import Vocabulary

extension Reasons {
    package static let scheduleErrors = ScheduleErrorReasons()
}

/// The sentences of ``ScheduleError``.
package final class ScheduleErrorReasons: Catalogue {
    package let inSchedule = Sentence<String?, Int, Reason>(
        "in-schedule",
        "[[{field} field, ]]column {column}: {fault}"
    )
    package let scheduleTooLong = Sentence<Int, Int>(
        "schedule-too-long",
        """
        the schedule is {bytes} bytes, over the limit of {limit}. Use ranges and steps, or split \
        it over several jobs
        """
    )
    package let scheduleEmpty = PlainSentence(
        "schedule-empty",
        """
        the schedule is empty. Write five fields, as in "0 3 * * *" for 03:00 every day, or a \
        macro such as @daily
        """
    )
    package let scheduleNotAscii = Sentence<String>(
        "schedule-not-ascii",
        """
        {character} is not allowed in a schedule. Use ASCII only, and separate fields with spaces \
        or tabs
        """
    )
    package let cronFieldCount = Sentence<Int>(
        "cron-field-count",
        """
        found {count} {count/field/fields}, but expected 5, 6 or 7. Write minute, hour, day of \
        month, month and day of week, as in "0 3 * * *"; six fields start with seconds, and seven \
        also end with a year
        """
    )
    package let noSuchZone = Sentence<String>(
        "no-such-zone",
        """
        [[unknown time zone "{zone}"||the time zone is missing]]. Use a name from the tz database, \
        such as Europe/Berlin or UTC
        """
    )
    package let noSuchMacro = Sentence<String, String?>(
        "no-such-macro",
        """
        "{macro}" is not a macro. [[Macros are lower case: write {near}||Write @hourly, @daily, \
        @weekly, @monthly, @yearly, @every 5m or @at with a time]]
        """
    )
    package let noReboot = PlainSentence(
        "no-reboot",
        """
        @reboot has no meaning in a cluster, which never boots as a whole. Run the task from each \
        host's own init, or write an interval such as @every 5m
        """
    )
    package let macroNotAlone = Sentence<String>(
        "macro-not-alone",
        "{macro} takes no arguments. Remove what follows it, or write five fields instead"
    )
    package let cycleInvalid = PlainSentence(
        "cycle-invalid",
        """
        the interval after the cron fields must be 2 to 366 days, weeks or months, as in every 2 \
        weeks
        """
    )
    package let intervalMissing = PlainSentence(
        "interval-missing",
        "@every needs a duration, as in @every 90s"
    )
    package let intervalInvalid = Sentence<String>(
        "interval-invalid",
        """
        "{text}" is not a duration. Write whole numbers with d, h, m, s or ms, in this order, as \
        in @every 1h30m
        """
    )
    package let intervalOutOfBounds = Sentence<String>(
        "interval-out-of-bounds",
        #""{text}" is out of range. Write a duration from 100ms to 366d"#
    )
    package let intervalNotLast = PlainSentence(
        "interval-not-last",
        "unexpected text after the duration. Write it without spaces, as in @every 1h30m"
    )
    package let momentForms = PlainSentence(
        "moment-forms",
        """
        @at 2030-01-31T09:00:00Z, the same without Z for the schedule's zone, or @at 1893456000
        """
    )
    package let momentMissing = Sentence<Reason>(
        "moment-missing",
        "@at needs a time. Write {forms}"
    )
    package let momentInvalid = Sentence<String, Reason>(
        "moment-invalid",
        #""{text}" is not a date and time. Write {forms}"#
    )
    package let momentOutOfBounds = Sentence<String>(
        "moment-out-of-bounds",
        """
        "{text}" is not in the years 1970 to 2199. Write seconds, not milliseconds, or a date in \
        these years
        """
    )
    package let momentNotLast = Sentence<Reason>(
        "moment-not-last",
        "unexpected text after the time. Write {forms}"
    )
    package let jitterWithoutJob = PlainSentence(
        "jitter-without-job",
        """
        the jitter delay is computed from a job's uid, but this schedule does not belong to a job. \
        Give a seed, or remove the jitter
        """
    )
    package let intervalShifted = PlainSentence(
        "interval-shifted",
        """
        a calendar cannot shift an @every schedule to another day. Use a cron expression, or \
        exclude the days instead of shifting
        """
    )
    package let cronValueMissing = Sentence<String>(
        "cron-value-missing",
        "a value is missing. Write a number from {bounds}, or * for all"
    )
    package let cronNumberMissing = Sentence<String>(
        "cron-number-missing",
        "a number is missing. Write one from {bounds}"
    )
    package let cronQuestionMarkMisplaced = Sentence<String?>(
        "cron-mark-misplaced",
        """
        "?" is not allowed here. [[Write * for every {field}||It must be the whole day field: \
        write only ? or *]]
        """
    )
    package let cronHashInYear = Sentence<String>(
        "cron-hash-in-year",
        #""H" is not allowed here. Write a year from {bounds}, or *"#
    )
    package let cronUnexpectedCharacter = Sentence<String, String, Reason>(
        "cron-strange-sign",
        #"unexpected "{character}" in "{item}". {advice}"#
    )
    package let writeCapitalHash = PlainSentence(
        "write-capital-hash",
        "Write an upper-case H for a value that differs from job to job"
    )
    package let writeHash = Sentence<String>(
        "write-hash",
        "Write {hash} for a value that differs from job to job"
    )
    package let writeNoQuotes = PlainSentence("write-no-quotes", "Remove the quotes")
    package let writeLastDay = PlainSentence(
        "write-last-day",
        "Write L, L-3, LW, L-3W or 15W, each as a separate list item"
    )
    package let writeNoLastDay = Sentence<String>(
        "write-no-last-day",
        "L and W belong in the day fields; write a number from {bounds}"
    )
    package let writeNoNames = Sentence<String>(
        "write-no-names",
        "Names belong in month and day of week only; write a number from {bounds}"
    )
    package let writeCronValues = Sentence<String>(
        "write-cron-values",
        """
        Write values from {bounds}, with "," between them, "-" for a range and "/" for a step
        """
    )
    package let cronInvalidMonth = Sentence<String, String>(
        "cron-no-month",
        #""{text}" is not a month. Write three letters, JAN to DEC, or a number from {bounds}"#
    )
    package let cronInvalidWeekday = Sentence<String, String?>(
        "cron-no-weekday",
        """
        "{text}" is not a day of the week. [[Write three letters, SUN to SAT, or a number from \
        {bounds}||Write 5L or FRIL for the last Friday; L alone belongs in day of month]]
        """
    )
    package let cronOutOfRange = Sentence<String, String, Bool>(
        "cron-out-of-range",
        """
        "{text}" is outside {bounds}. Write a number in that range[[{is_midnight}; midnight is \
        0]]
        """
    )
    package let cronTwoHyphens = PlainSentence(
        "cron-two-hyphens",
        """
        a range can have only one hyphen. Write two values with a hyphen between them, and \
        separate ranges with commas
        """
    )
    package let cronYearsBackward = Sentence<Int, Int>(
        "cron-years-backward",
        "{first}-{last} runs backward, and years do not wrap around. Write {last}-{first}"
    )
    package let cronHashBackward = Sentence<Int, Int>(
        "cron-hash-backward",
        "H({first}-{last}) runs backward. Write H({last}-{first})"
    )
    package let cronStepWrong = Sentence<Reason>(
        "cron-step-wrong",
        "{fault}. Write a whole number of at least 1, as in */5"
    )
    package let cronStepMissing = PlainSentence("cron-step-missing", "no step follows the /")
    package let cronTwoSteps = PlainSentence("cron-two-steps", "an item can have only one step")
    package let cronStepZero = PlainSentence("cron-step-zero", "a step of 0 never advances")
    package let cronInvalidStep = Sentence<String>("cron-no-step", #""{text}" is not a valid step"#)
    package let cronHashStepWide = Sentence<Int>(
        "cron-hash-step-wide",
        """
        the step after H is larger than the range that H chooses from, which has {count} values. \
        Write a step up to {count}, or H without a step for one value
        """
    )
    package let cronSpecialNotAlone = Sentence<String, Bool, String>(
        "cron-special-not-alone",
        """
        "{text}": [[{has_step}L, W and # cannot have a step||L, W, # and H cannot begin or end a \
        range; H takes its range as in H(1-5)]]. For several days, write a list, as in {example}
        """
    )
    package let cronHashWithoutJob = PlainSentence(
        "cron-hash-without-job",
        """
        "H" picks a value from a hash of the job's uid, but this schedule does not belong to a \
        job. Write a number, or use the schedule in a job
        """
    )
}
