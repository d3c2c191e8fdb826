// The validation errors for a job's fields and the objects it names, other than its task.

package import Vocabulary

extension Reasons {
    package static let jobs = JobReasons()
}

/// The faults of schedules, chains, parameters and secrets.
package final class JobReasons: Catalogue {
    package let parameterNeeded = Sentence<String>(
        "parameter-needed",
        "{name} has no default; give it, as in -p {name}=VALUE"
    )
    package let tooManyParameters = Sentence<Int>("too-many-parameters", "write at most {limit}")
    package let backoffLimitTooLow = Sentence<String>(
        "backoff-limit-too-low",
        "this is less than backoff; write {least} or more"
    )
    package let routeNotSelected = Sentence<String>(
        "route-not-selected",
        "where.nodes leaves {member} out, so nobody could run this; write one of the two"
    )
    package let shardsNeedExecutor = PlainSentence(
        "shards-need-executor",
        "only an executor task has executors; write nodes or a number"
    )
    package let withinNotApplicable = PlainSentence(
        "within-not-here",
        "only a job with both schedule and after waits so; remove this"
    )
    package let calendarOfFollower = PlainSentence(
        "calendar-of-follower",
        "this job has the instants of its first job; write it there"
    )
    package let needsSchedule = PlainSentence(
        "needs-schedule",
        "this is for a job with a schedule; give it one, or remove this"
    )
    package let boundsEmpty = PlainSentence(
        "bounds-empty",
        "the schedule is never due from first_day to last_day; write other days"
    )
    package let cooldownNotApplicable = PlainSentence(
        "cooldown-not-here",
        "a cooldown needs overlap forbid or queue, and goes with neither after nor timers"
    )
    package let serialOfFollower = PlainSentence(
        "serial-of-follower",
        "serial is for the first job of a chain; write it there"
    )
    package let serialNeedsOverlap = PlainSentence(
        "serial-needs-overlap",
        "serial goes with the overlap forbid or queue; write one of them"
    )
    package let resultNeverSet = Sentence<String>(
        "result-never-set",
        """
        {name} can never have a value; write a result's name in small letters, digits, dots, \
        dashes and underscores
        """
    )
    package let priorityNeedsPool = PlainSentence(
        "priority-needs-pool",
        "this counts inside a pool; write pool as well"
    )
    package let parameterNeedsDefault = Sentence<String>(
        "parameter-needs-default",
        "{name} would have no value when the job is due; write a default"
    )
    package let inputUndeclared = Sentence<String, String>(
        "input-undeclared",
        "{{{name}}} is asked for and not here; add it to {field}"
    )
    package let inputInScript = PlainSentence(
        "input-in-script",
        "a result or parameter never becomes part of a script; hand it over in environment"
    )
    package let inputInCommand = PlainSentence(
        "input-in-command",
        "a result or parameter never becomes part of a command; hand it over in environment"
    )
    package let inputInStatement = PlainSentence(
        "input-in-statement",
        "a result or parameter is only ever bound; write ? and put it into parameters"
    )
    package let secretsOfApp = PlainSentence(
        "secrets-of-app",
        "an application has secrets of its own; remove these"
    )
    package let secretUndeclared = Sentence<String, String>(
        "secret-undeclared",
        "{{secret.{name}}} is asked for and not here; write {name}: secret:{secret}"
    )
    package let twoTimeZones = Sentence<String, String>(
        "two-time-zones",
        """
        the schedule's prefix says {prefix}, time_zone says {zone}. Remove the prefix, or \
        time_zone
        """
    )
    package let shiftWithoutDays = PlainSentence(
        "shift-without-days",
        "@every has no day to shift from; remove shift, or write the fields of a cron expression"
    )
    package let dstWithoutClock = Sentence<String>(
        "dst-without-clock",
        """
        {word} does not go by a wall clock that skips and repeats; remove dst, or write the \
        fields of a cron expression
        """
    )
    package let neverDue = Sentence<String>(
        "never-due",
        """
        {schedule} is never due; write dates that exist, or leave the schedule out to start the \
        job by hand
        """
    )
    package let scheduleListInvalid = PlainSentence(
        "schedule-list-invalid",
        #"write a text, or 1 to 16 entries such as {cron: "0 9 * * *"}"#
    )
    package let secretValueEmpty = PlainSentence(
        "secret-value-empty",
        "this is empty; leave it out to keep the value"
    )
    package let notAMapping = PlainSentence("not-a-mapping", "this is no mapping")
    package let storedTokenNameInvalid = Sentence<Int>(
        "stored-token-name-invalid",
        "a token's name has 1 to {limit} bytes, and no line breaks or other control characters"
    )
    package let zoneInEntry = PlainSentence(
        "zone-in-entry",
        "an entry is one schedule; write the zone of all as time_zone"
    )
    package let calendarUseEmpty = PlainSentence(
        "calendar-use-empty",
        "this names no calendar; write only with one, or except with a list of some"
    )
    package let calendarTooLarge = Sentence<Int>(
        "calendar-too-large",
        """
        with this the calendar has more than {limit} entries; write ranges such as \
        2026-02-15..2026-02-23, or drop years that are over
        """
    )
    package let nameNeedsTimers = Sentence<String>(
        "name-needs-timers",
        "only a job with timers has a {name}; add timers to it"
    )
    package let timersOfOtherTask = Sentence<String>(
        "timers-of-other-task",
        "timers start shell, http, sql and worker tasks, and this is {kind}"
    )
    package let timersInChain = PlainSentence(
        "timers-in-chain",
        "a job with timers has no after, serial or shards; leave those out"
    )
    package let routeOfTimers = PlainSentence(
        "route-of-timers",
        "timers are spread over the nodes; write spread, or name a node"
    )
    package let overlapOfTimers = PlainSentence(
        "overlap-of-timers",
        "timers run side by side; to limit them, give the job a pool"
    )
    package let deadlineOfTimers = PlainSentence(
        "deadline-of-timers",
        "this is for a schedule; for timers, write timers.deadline"
    )
    package let hookFieldNeedsToken = PlainSentence(
        "hook-field-needs-token",
        "header and key are for verify: token; leave them out"
    )
    package let daysNeedCalendar = Sentence<String>(
        "days-need-calendar",
        """
        a job has no field "{name}". To leave out days, write calendar.except (see rota calendar \
        import); for exit codes, shell.skip
        """
    )
}
