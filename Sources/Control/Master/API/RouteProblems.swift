// The errors with which a master's routes refuse a request before any operation runs.

package import Vocabulary

extension Problems {
    package static let routes = RouteProblems()
}

/// The refusals of requests that only masters take.
package final class RouteProblems: Catalogue {
    package let rateExceeded = Sentence<Reason, Int>(
        "rate-exceeded",
        "{who} may send {rate} requests a second."
    )
    package let wouldPruneAllJobs = ProblemType<String>(
        "would-prune-all-jobs",
        .fieldInvalid,
        "items names no job, so that prune=1 would delete every job of {tenant}.",
        hint: "Name the jobs that stay; to delete all the same: rota job rm"
    )
    package let tenantDiffers = ProblemType<String, String>(
        "tenant-differs",
        .fieldInvalid,
        "tenant is {named}, and the request is about {tenant}.",
        hint: "Leave tenant out, or ask with --tenant {named}"
    )
    package let requestTenant = Sentence<String>(
        "request-says-tenant",
        "the request says {tenant}"
    )
    package let idempotencyKeyInvalid = ProblemType<Int, Int>(
        "idempotency-key-invalid",
        .badRequest,
        "Idempotency-Key has {bytes} bytes; it takes 1 to {limit}.",
        hint: "Another one for every request, such as a UUID"
    )
    package let idempotencyKeyReused = PlainProblemType(
        "idempotency-key-reused",
        .fieldInvalid,
        "This Idempotency-Key was sent before with another body.",
        hint: "Another key for every request, such as a UUID"
    )
    package let responseNotSaved = PlainProblemType(
        "answer-not-kept",
        .conflict,
        "The request with this Idempotency-Key has succeeded before, but its answer was not kept.",
        hint: "Read the object to see its state. To send the request anew, use another key"
    )
    package let minRevisionInvalid = ProblemType<String>(
        "min-revision-invalid",
        .badRequest,
        "Rota-Min-Revision is {value}; write it as in 1.4172."
    )
    package let revisionNotSeen = ProblemType<String>(
        "revision-not-seen",
        .unavailable,
        "This master has not seen revision {revision} yet."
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
        "There is no {kind} {name}, and If-Match: * asks for one.",
        hint: "If-None-Match: * makes it"
    )
    package let timeOrRange = PlainProblemType(
        "instant-or-stretch",
        .badRequest,
        "instant is one, from and to are a stretch; say either."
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
    package let notRfc3339 = PlainSentence("not-rfc3339", "no RFC 3339 instant")
    package let noSuchCalendar = Sentence<String>(
        "no-such-calendar",
        "there is no calendar {calendar}"
    )
    package let statsQueryInvalid = PlainProblemType(
        "stats-query-invalid",
        .badRequest,
        "Ask for days and job, or for one day with limit and cursor."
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
        "That is no cursor of a backup.",
        hint: "Leave it out to begin"
    )
    package let tooLargeToRestore = ProblemType<String, Int>(
        "too-large-to-restore",
        .tooLarge,
        "{object} has {bytes} bytes, and could not be restored.",
        hint: "make it smaller than 2.9 MB"
    )
    package let backupPageUnreadable = ProblemType<String>(
        "backup-page-unreadable",
        .badRequest,
        "That is no page of a backup which release {release} can read.",
        hint: "restore into the release that made the backup, or a newer one"
    )
    package let noSuchConsoleFile = PlainProblemType(
        "no-such-console-file",
        .notFound,
        "The console has no such file.",
        hint: "Load the page again"
    )
    package let nameMissing = PlainProblemType(
        "name-missing",
        .fieldInvalid,
        "The body has no name."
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
        "A watch takes no {parameter}; leave one of the two out."
    )
    package let noSuchReceipt = PlainProblemType(
        "no-such-receipt",
        .notFound,
        "No message has this address for its receipt."
    )
    package let diffOfMark = ProblemType<RunID, String>(
        "diff-of-mark",
        .conflict,
        "{run} is a mark by hand, and nothing has run for it.",
        hint: "Name a run of {job}: rota run list --job {job}"
    )
    package let runsOfTwoJobs = ProblemType<String, String>(
        "runs-of-two-jobs",
        .badRequest,
        "One run is of {job} and one of {other}; compare two runs of the same job.",
        hint: "rota run list --job {job}"
    )
    package let agendaTooLong = ProblemType<Int>(
        "agenda-too-long",
        .badRequest,
        "from and to are more than {days} days apart; ask for a shorter time."
    )
    package let fromNeedsPlanned = PlainSentence(
        "from-needs-planned",
        "it names a planned pause; send planned: true with it"
    )
    package let textOrURL = PlainSentence("text-or-url", "send either text or url")
    package let noWholeDayEvent = PlainSentence("no-whole-day-event", "no event lasts a whole day")
    package let downloadFailed = Sentence<String>(
        "download-failed",
        "{why}. Download the file, and send that"
    )
    package let urlReturnedStatus = Sentence<Int>("url-answers", "it answers HTTP {status}")
    package let crontabMissing = PlainSentence(
        "crontab-missing",
        "send the crontab, as crontab -l prints it"
    )
    package let userInEachLine = PlainSentence(
        "user-in-each-line",
        "each line names its own; leave this out"
    )
}
