// The error responses that are specific to nodes.

package import Vocabulary

extension Problems {
    package static let nodes = NodeProblems()
}

/// The refusals of a node's own routes.
package final class NodeProblems: Catalogue {
    package let deliveryInvalid = PlainProblemType(
        "delivery-invalid",
        .badRequest,
        "That is no delivery, or sealed by another key."
    )
    package let notReady = ProblemType<[String]>("not-ready", .unavailable, "Not ready: {checks}.")
    package let callbackMalformed = ProblemType<Reason>(
        "callback-malformed",
        .badRequest,
        "The body does not say how it ended: {fault}"
    )
    package let noSuchCallback = PlainProblemType(
        "no-such-callback",
        .notFound,
        "No run waits for this callback."
    )
    package let callbackRunnerSilent = PlainProblemType(
        "callback-runner-silent",
        .unavailable,
        "What runs tasks here does not answer; call again."
    )
    package let runnerSilent = PlainProblemType(
        "runner-silent",
        .unavailable,
        "The runner does not answer."
    )
    package let noCopiesHere = PlainProblemType(
        "no-copies-here",
        .notFound,
        "No copies are kept here."
    )
    package let logPageMalformed = PlainProblemType(
        "log-page-malformed",
        .badRequest,
        "That is no page of a log, or it has no job=."
    )
    package let logPageImpossible = PlainProblemType(
        "log-page-impossible",
        .badRequest,
        "No log has such a page."
    )
    package let noSuchLog = ProblemType<String>("no-such-log", .notFound, "{why}")
    package let logsUnavailable = ProblemType<String>("logs-unavailable", .unavailable, "{why}")
    package let restoredLogsMalformed = PlainProblemType(
        "restored-logs-malformed",
        .badRequest,
        "These are no logs of a backup."
    )
    package let reportTooLarge = ProblemType<Int>(
        "report-too-large",
        .tooLarge,
        "The report has {bytes} bytes; at most 1 MiB is taken.",
        hint: "Send less text at a time"
    )
    package let declaredJobsOnly = PlainProblemType(
        "node-takes-only-code",
        .badRequest,
        "A node takes only the jobs of an app's code: write ?from=APP.",
        hint: "rota apply asks a master"
    )
}
