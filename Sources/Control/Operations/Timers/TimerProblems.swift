// Error messages for timers and webhooks.

package import Vocabulary

extension Problems {
    package static let timers = TimerProblems()
}

/// The refusals of timers and webhooks.
package final class TimerProblems: Catalogue {
    package let jobWithoutTimers = ProblemType<String>(
        "job-without-timers",
        .conflict,
        "{job} takes no timers.",
        hint: "rota job set {job} timers.keep=1d"
    )
    package let timersOutsideApp = ProblemType<String, String>(
        "timers-not-of-app",
        .notAllowed,
        "This token is for the app {app}, which has no job {job}.",
        hint: "See the names of the jobs: rota job list"
    )
    package let jobAfterTimers = ProblemType<String, String>(
        "job-after-timers",
        .fieldInvalid,
        "{follower} cannot come after {job}, whose runs are those of timers.",
        hint: "Have the task of {job} start it, or set a timer of it"
    )
    package let timersLeft = ProblemType<String, Int>(
        "timers-left",
        .conflict,
        "{job} has {count} timers that wait, run or have failed, and would start none of them.",
        hint: """
            See them: rota timer list {job}. Or cancel them: rota timer cancel {job} \
            --state waiting
            """
    )
    package let timerWouldFail = ProblemType<String, String, String>(
        "timer-would-fail",
        .conflict,
        "The timer {key} of {job} waits, and would fail after this edit: {why}.",
        hint: """
            Let the job take what its timers have, as with a default for a new parameter. Or \
            cancel them: rota timer cancel {job} --state waiting
            """
    )
    package let noSuchTimer = ProblemType<String, String>(
        "no-such-timer",
        .notFound,
        "{job} has no timer {key}. It was never set, or is over and no longer kept.",
        hint: "rota timer list {job}"
    )
    package let timerStarted = ProblemType<String, RunID>(
        "timer-started",
        .conflict,
        "The timer {key} has started already, as run {run}. No further attempt follows.",
        hint: "rota run show {run}"
    )
    package let timerMayHaveStarted = ProblemType<String>(
        "timer-may-have-started",
        .conflict,
        """
        The timer {key} may have started before the store was restored. No further \
        attempt follows.
        """
    )
    package let timerNotFailed = ProblemType<String, String>(
        "timer-not-failed",
        .conflict,
        "The timer {key} is {state}; only one that has failed or expired is retried.",
        hint: "To have it run once more, set it with if_exists: replace"
    )
    package let runOfTimer = ProblemType<RunID, String, String>(
        "run-of-timer",
        .conflict,
        "Run {run} belongs to a timer of {job}, whose key is {key}. Retry or cancel the timer.",
        hint: "rota timer retry {job} KEY"
    )
    package let timersBeingRestored = PlainProblemType(
        "timers-being-restored",
        .unavailable,
        "A restore is not finished, and may yet bring this timer.",
        hint: "Send the request again when rota cluster restore has ended"
    )
    package let tooManyTimers = ProblemType<String>(
        "too-many-timers",
        .quota,
        """
        Tenant {tenant} keeps as many timers as it may. Those that are over count until \
        their job's timers.keep has passed.
        """,
        hint: "Shorten timers.keep, or: rota tenant set {tenant} timers=NUMBER"
    )
    package let timerJobChanging = ProblemType<String>(
        "timer-job-changing",
        .unavailable,
        "{job} is being edited just now.",
        hint: "Send the request again"
    )
    package let timerKeyInvalid = Sentence<Int>(
        "timer-key-invalid",
        "write 1 to {limit} bytes without control characters, and not only dots"
    )
    package let timerTimeNeeded = PlainSentence(
        "timer-time-needed",
        "write either at, as in 2026-12-01T06:00:00Z, or in, as in 30m"
    )
    package let timerTooFar = PlainSentence(
        "timer-too-far",
        "that is more than 100 years away; write an earlier time"
    )
    package let timerTooLarge = Sentence<Int, Int>(
        "timer-too-large",
        "payload and parameters have {count} bytes; write at most {limit}"
    )
    package let latestNeedsReplace = PlainSentence(
        "latest-needs-replace",
        "this limits replacements; write if_exists: replace, or leave it out"
    )
    package let payloadNotAccepted = Sentence<String>(
        "payload-not-taken",
        """
        the task of {job} would not get it; leave it out, or give the job a task without \
        input or body of its own, by POST if it is HTTP
        """
    )
    package let fieldOnlyForSet = PlainSentence(
        "timer-field-of-set",
        "this is for setting a timer; leave it out"
    )
    package let timerBatchSize = Sentence<Int>("timer-batch-size", "write 1 to {limit} items")

    package let noSuchHook = PlainProblemType(
        "no-such-hook",
        .notFound,
        "There is no webhook at this address.",
        hint:
            "Write /hooks/TENANT/JOB, with %2F for a slash in the job's name; the job needs a hook"
    )
    package let hookSignatureWrong = ProblemType<String>(
        "hook-signature-wrong",
        .notSignedIn,
        "The header {header} is missing, or does not fit the body and the secret."
    )
    package let hookTooOld = ProblemType<Duration>(
        "hook-too-old",
        .notSignedIn,
        "The request was signed {limit} or more before or after this member's time."
    )
    package let hookSecretMissing = PlainProblemType(
        "hook-secret-missing",
        .unavailable,
        "This member cannot read the webhook's secret.",
        hint: "rota secret list"
    )
    package let hookBodyTooLarge = ProblemType<Int, Int>(
        "hook-body-too-large",
        .tooLarge,
        "The body has {count} bytes, and this webhook takes {limit}.",
        hint: "With payload: false in the hook it takes 1 MiB"
    )
    package let hookBodyNotText = PlainProblemType(
        "hook-body-not-text",
        .mediaType,
        "The body is not text in UTF-8.",
        hint: "Send JSON, or write payload: false in the hook"
    )
    package let hookBodyNotJSON = PlainProblemType(
        "hook-body-not-json",
        .mediaType,
        "The body is no JSON, and this webhook reads values from it.",
        hint: "Have the sender use application/json"
    )
    package let hookValueMissing = ProblemType<String>(
        "hook-value-missing",
        .fieldInvalid,
        "The request has no {part}, which this webhook needs."
    )
}
