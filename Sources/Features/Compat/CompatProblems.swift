// Error messages of the compatibility endpoints.

package import Vocabulary

extension Problems {
    package static let compat = CompatProblems()
}

/// Compatibility errors, mostly returned in the other protocol's format and without their code.
package final class CompatProblems: Catalogue {
    package let noSuchEndpoint = ProblemType<String>(
        "no-such-endpoint",
        .notFound,
        "The path names none of the other schedulers' APIs that Rota serves.",
        hint: "Write one of {endpoints}"
    )
    package let endpointOff = ProblemType<NodeName, String>(
        "endpoint-off",
        .notFound,
        "This compatibility endpoint is disabled on this member.",
        hint: "Start {member} with --compat {endpoint}"
    )
    package let noSuchCall = ProblemType<String, String>(
        "no-such-call",
        .notFound,
        "There is no {method} /{path} here."
    )
    package let addressWithoutKey = PlainProblemType(
        "address-without-key",
        .notSignedIn,
        "The URL has no key (an API token).",
        hint: "Write /compat/NAME/KEY/…, with the key from: rota token create"
    )
    package let callBeyondApp = PlainProblemType(
        "call-beyond-app",
        .notAllowed,
        "This token is limited to one app, but the call needs access to the whole tenant.",
        hint: "rota token create NAME --role editor"
    )
    package let notShellOrHTTP = ProblemType<String>(
        "not-shell-or-http",
        .notFound,
        "{job} is not a shell or HTTP job that the Dkron API can represent."
    )
    package let noSuchExecution = PlainProblemType(
        "no-such-execution",
        .notFound,
        "The job has no execution (run) with that id."
    )
    package let dkronNameInvalid = ProblemType<String>(
        "dkron-name-invalid",
        .badRequest,
        #"The name "{name}" is invalid; use only a-z, 0-9, _ and -."#
    )
    package let dkronBackupMalformed = PlainProblemType(
        "dkron-backup-malformed",
        .badRequest,
        "The form field file must hold a JSON list of at most 1000 jobs.",
        hint: "curl --form file=@backup.json …/v1/restore"
    )
    package let dkronPauseUnsupported = PlainProblemType(
        "dkron-pause-unsupported",
        .badRequest,
        """
        Rota cannot pause job submissions as Dkron does. To keep a client from creating or editing \
        jobs, give it a token with the operator role.
        """
    )
    package let groupHasJobs = ProblemType<String>(
        "group-has-jobs",
        .conflict,
        "The executor group {app} cannot be removed while it has jobs; remove them first."
    )
    package let pingNotFound = PlainProblemType("ping-not-found", .notFound, "not found")
    package let pingURLInvalid = PlainProblemType(
        "ping-url-invalid",
        .badRequest,
        "invalid url format"
    )
    package let pingMethodWrong = PlainProblemType(
        "ping-method-wrong",
        .method,
        "method not allowed"
    )
    package let pingUUIDInvalid = PlainProblemType(
        "ping-uuid-invalid",
        .badRequest,
        "invalid uuid format"
    )
    package let pingKeyTooWeak = PlainProblemType(
        "ping-key-too-weak",
        .notAllowed,
        "the key needs the role operator or higher to send pings"
    )
    package let callbacksMalformed = PlainProblemType(
        "callbacks-malformed",
        .badRequest,
        "The request body is not a list of XXL-JOB callbacks (run results)."
    )
    package let callbackNodeUnreachable = ProblemType<String>(
        "callback-node-silent",
        .nodeDown,
        """
        The run's result could not be delivered, because its node {node} is not responding; try \
        again.
        """
    )
    package let pausedByOthers = ProblemType<String, String>(
        "paused-by-others",
        .conflict,
        "{job} is enabled, but somebody else has paused it[[: {reason}]].",
        hint: "to end every pause: rota job resume {job}"
    )
    package let executorFieldsTooLarge = PlainProblemType(
        "executor-fields-too-large",
        .tooLarge,
        "executorParam and addressList must not exceed 64 KiB each."
    )
    package let noJobWithID = ProblemType<String>(
        "no-job-with-id",
        .notFound,
        #"There is no job with the id "{id}"."#
    )
    package let appNameInvalid = Sentence<String>("app-name-invalid", "write {form}")
    package let appNameNeeded = Sentence<String>("app-name-needed", "write {form}")
    package let executorAddressInvalid = PlainSentence(
        "executor-address-invalid",
        "write an address such as http://10.0.0.5:9999/"
    )
    package let accessTokenTooLong = PlainSentence(
        "access-token-too-long",
        "must not exceed 255 bytes"
    )
    package let groupRenamed = PlainSentence(
        "group-renamed",
        "a group cannot be renamed; create a new one"
    )
    package let filterTimeInvalid = PlainSentence(
        "filter-time-invalid",
        "write two times, as in 2027-01-01 00:00:00 - 2027-01-01 23:59:59"
    )
    package let noSuchGroup = PlainSentence(
        "no-such-group",
        "there is no such group; list them with /jobgroup/pageList"
    )
    package let childJobsUnsupported = PlainSentence(
        "child-jobs-unsupported",
        "child jobs are not supported through this API; use rota job set CHILD after=PARENT"
    )
    package let xcronBodyMalformed = PlainSentence(
        "xcron-body-malformed",
        "The body is not a JSON object."
    )
    package let xcronTypeInvalid = PlainSentence(
        "xcron-type-invalid",
        "The task's type field must be 1 or 2."
    )
    package let xcronTimePast = Sentence<String>(
        "xcron-time-past",
        "The task's format field holds the Unix time {format}, which is in the past."
    )
    package let xcronFormatInvalid = PlainSentence(
        "xcron-format-invalid",
        "format must be a ten-digit Unix time or a five-field cron expression."
    )
    package let xcronURLMissing = PlainSentence("xcron-url-missing", "callback.url is missing.")
    package let noSuchTaskID = PlainProblemType(
        "no-such-task-id",
        .notFound,
        "No task has this task_id."
    )
}
