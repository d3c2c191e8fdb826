// The errors with which a master's routes refuse a request before any operation runs.

package import Vocabulary

extension Problems {
    package static let routes = RouteProblems()
}

/// The errors of the API routes that only masters serve.
package final class RouteProblems: Catalogue {
    package let rateExceeded = Sentence<Reason, Int>(
        "rate-exceeded",
        "{who} is limited to {rate} requests per second."
    )
    package let wouldPruneAllJobs = ProblemType<String>(
        "would-prune-all-jobs",
        .fieldInvalid,
        """
        The request's list of items contains no jobs, so prune=1 would delete every job in \
        {tenant}.
        """,
        hint: "List the jobs to keep. To delete jobs anyway: rota job rm"
    )
    package let tenantDiffers = ProblemType<String, String>(
        "tenant-differs",
        .fieldInvalid,
        "The tenant field in the request body is {named}, but the request is for tenant {tenant}.",
        hint: "Remove the tenant field, or use --tenant {named}"
    )
    package let requestTenant = Sentence<String>(
        "request-says-tenant",
        "the request is for tenant {tenant}"
    )
    package let idempotencyKeyReused = PlainProblemType(
        "idempotency-key-reused",
        .fieldInvalid,
        "This Idempotency-Key was already used with a different request body.",
        hint: "Use a unique key for each request, such as a UUID"
    )
    package let responseNotSaved = PlainProblemType(
        "answer-not-kept",
        .conflict,
        "The request with this Idempotency-Key already succeeded, but its response was not saved.",
        hint: "Read the object to see its state. To repeat the request, use a new key"
    )
    package let minRevisionInvalid = ProblemType<String>(
        "min-revision-invalid",
        .badRequest,
        "Rota-Min-Revision is {value}; expected a revision such as 1.4172."
    )
    package let revisionNotSeen = ProblemType<String>(
        "revision-not-seen",
        .unavailable,
        """
        This master has not yet received revision {revision} of the job list, which the \
        Rota-Min-Revision header requires.
        """
    )
    package let versionNeeded = PlainProblemType(
        "version-needed",
        .preconditionNeeded,
        #"A change must name the version it is based on: If-Match: "3"."#,
        hint: "GET the object first; its ETag is the version"
    )
    package let nothingToMatch = ProblemType<String, String>(
        "nothing-to-match",
        .changed,
        "There is no {kind} {name}, but If-Match: * requires it to exist.",
        hint: "Use If-None-Match: * to create it"
    )
    package let timeOrRange = PlainProblemType(
        "instant-or-stretch",
        .badRequest,
        "Specify either a single time (instant) or a range (from and to), not both."
    )
    package let scheduleMissing = PlainProblemType(
        "schedule-missing",
        .fieldInvalid,
        #"Send a schedule, as in {"schedule": "*/5 * * * *"}."#
    )
    package let scheduleInvalid = ProblemType<Reason>(
        "schedule-invalid",
        .scheduleInvalid,
        "{why}",
        hint: "rota help schedules"
    )
    package let notRfc3339 = PlainSentence("not-rfc3339", "this is not an RFC 3339 timestamp")
    package let noSuchCalendar = Sentence<String>(
        "no-such-calendar",
        "there is no calendar {calendar}"
    )
    package let statsQueryInvalid = PlainProblemType(
        "stats-query-invalid",
        .badRequest,
        """
        These query parameters cannot be combined. Use days and job for daily totals, or day, \
        limit and cursor for each job's totals on one day.
        """
    )
    package let noWorkerOnHost = ProblemType<String>(
        "no-worker-on-host",
        .notFound,
        "There is no worker on {host}.",
        hint: "rota worker list"
    )
    package let backupCursorInvalid = PlainProblemType(
        "backup-cursor-invalid",
        .badRequest,
        "The cursor is not a valid backup cursor.",
        hint: "Omit the cursor to start from the beginning"
    )
    package let tooLargeToRestore = ProblemType<String, Int>(
        "too-large-to-restore",
        .tooLarge,
        "{object} is {bytes} bytes, which is too large to restore.",
        hint: "make it smaller than 2.9 MB"
    )
    package let backupPageUnreadable = ProblemType<String>(
        "backup-page-unreadable",
        .badRequest,
        "This part of the backup is damaged, or in a format that Rota {release} cannot read.",
        hint: "restore into the release that created the backup, or a newer one"
    )
    package let noSuchConsoleFile = PlainProblemType(
        "no-such-console-file",
        .notFound,
        "The web console has no file at this URL.",
        hint: "Load the page again"
    )
    package let nameMissing = PlainProblemType(
        "name-missing",
        .fieldInvalid,
        "The request body has no name field."
    )
    package let writeNameAndSpec = PlainSentence(
        "write-name-and-spec",
        #"write {"name": …, "spec": {…}}"#
    )
    package let noSuchJobField = ProblemType<String>(
        "no-such-job-field",
        .badRequest,
        #"A job has no field "{field}"."#,
        hint: "fields=name,spec.schedule,status.next"
    )
    package let invalidWithWatch = ProblemType<String>(
        "watch-takes-no",
        .badRequest,
        "The query parameter watch cannot be combined with {parameter}; remove one of them."
    )
    package let noSuchReceipt = PlainProblemType(
        "no-such-receipt",
        .notFound,
        "This delivery receipt URL is not valid for any message."
    )
    package let diffOfMark = ProblemType<RunID, String>(
        "diff-of-mark",
        .conflict,
        """
        Run {run} executed no task: it only records a result that was set manually, so there is \
        nothing to compare.
        """,
        hint: "Choose another run of {job}: rota run list --job {job}"
    )
    package let runsOfTwoJobs = ProblemType<String, String>(
        "runs-of-two-jobs",
        .badRequest,
        "One run belongs to {job} and the other to {other}; compare two runs of the same job.",
        hint: "rota run list --job {job}"
    )
    package let agendaTooLong = ProblemType<Int>(
        "agenda-too-long",
        .badRequest,
        "from and to are more than {days} days apart; use a shorter range."
    )
    package let fromNeedsPlanned = PlainSentence(
        "from-needs-planned",
        "from selects a planned pause to cancel, so it requires planned: true"
    )
    package let textOrURL = PlainSentence(
        "text-or-url",
        "send either text (the contents of an iCalendar file) or url (its address)"
    )
    package let noWholeDayEvent = PlainSentence(
        "no-whole-day-event",
        "the calendar has no all-day events"
    )
    package let downloadFailed = Sentence<String>(
        "download-failed",
        "{why}. Download the iCalendar file yourself, and send its contents in the text field"
    )
    package let urlReturnedStatus = Sentence<Int>(
        "url-answers",
        "the server returned HTTP {status}"
    )
    package let crontabMissing = PlainSentence(
        "crontab-missing",
        "send the crontab, as crontab -l prints it"
    )
    package let userInEachLine = PlainSentence(
        "user-in-each-line",
        "with user_field, each crontab line names its own user; omit user"
    )
}
