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
        "The forwarded message is invalid, or encrypted with a cluster key that this node lacks."
    )
    package let notReady = ProblemType<[String]>(
        "not-ready",
        .unavailable,
        "This node is not ready; these checks fail: {checks}."
    )
    package let callbackMalformed = ProblemType<Reason>(
        "callback-malformed",
        .badRequest,
        "The body is not a valid run result: {fault}"
    )
    package let noSuchCallback = PlainProblemType(
        "no-such-callback",
        .notFound,
        "No run is waiting for this callback."
    )
    package let callbackRunnerSilent = PlainProblemType(
        "callback-runner-silent",
        .unavailable,
        "This node's runner is not responding; retry the request."
    )
    package let runnerSilent = PlainProblemType(
        "runner-silent",
        .unavailable,
        "This node's runner, the process that executes its tasks, is not responding."
    )
    package let noCopiesHere = PlainProblemType(
        "no-copies-here",
        .notFound,
        "This node does not keep copies of other nodes' logs."
    )
    package let logPageMalformed = PlainProblemType(
        "log-page-malformed",
        .badRequest,
        "The body is not a valid log page, or the query parameter job is missing."
    )
    package let logPageImpossible = PlainProblemType(
        "log-page-impossible",
        .badRequest,
        "The log page was not copied, because its offsets do not match its content."
    )
    package let noSuchLog = ProblemType<String>("no-such-log", .notFound, "{why}")
    package let logsUnavailable = ProblemType<String>("logs-unavailable", .unavailable, "{why}")
    package let restoredLogsMalformed = PlainProblemType(
        "restored-logs-malformed",
        .badRequest,
        "The body does not contain valid logs from a backup."
    )
    package let reportTooLarge = ProblemType<Int>(
        "report-too-large",
        .tooLarge,
        "The worker's report has {bytes} bytes; the limit is 1 MiB.",
        hint: "Send less log output in each report"
    )
    package let declaredJobsOnly = PlainProblemType(
        "node-takes-only-code",
        .badRequest,
        "A node accepts only jobs declared by an app's code: write ?from=APP.",
        hint: "rota apply for all other jobs, which sends manifests to a master"
    )
}
