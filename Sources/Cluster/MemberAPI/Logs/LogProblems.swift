// Why a log cannot be shown or restored.

package import Vocabulary

extension Problems {
    package static let logs = LogProblems()
}

/// The errors returned when a run's log cannot be read, searched or restored.
package final class LogProblems: Catalogue {
    package let logNodeDown = ProblemType<RunID, NodeName>(
        "log-node-down",
        .nodeDown,
        "The log of run {run} is on {node}, which is down."
    )
    package let logNodeGone = ProblemType<RunID, NodeName>(
        "log-node-gone",
        .nodeDown,
        "The log of run {run} is on {node}, which is not in the cluster.",
        hint: "rota node list"
    )
    package let logOfMark = ProblemType<RunID, String>(
        "log-of-mark",
        .notFound,
        "Run {run} has no log: nothing ran, and {author} set its result manually.",
        hint: "rota run show {run}"
    )
    package let logOfLateSuccess = ProblemType<RunID, RunID>(
        "log-of-late-success",
        .notFound,
        """
        Run {run} has no log: it ran nothing, and only records that run {lost} succeeded after \
        being declared lost.
        """,
        hint: "rota run logs {lost}"
    )
    package let logRemoved = ProblemType<RunID, NodeName>(
        "log-removed",
        .notFound,
        """
        The log of run {run} is not on {node}; retention may have removed it, or it is in a log \
        store that the node used earlier.
        """,
        hint: "rota run show {run}"
    )
    package let logNodeSilent = ProblemType<RunID, NodeName, String>(
        "log-node-silent",
        .nodeDown,
        "The log of run {run} is on {node}, which does not respond: {why}",
        hint: "rota node list"
    )
    package let logStoreUnreadable = ProblemType<RunID, String>(
        "log-store-unreadable",
        .unavailable,
        "The log of run {run} cannot be read from the log store: {why}",
        hint: "rota doctor"
    )
    package let noNodeForLogs = PlainProblemType(
        "no-node-for-logs",
        .nodeDown,
        "No node is alive to store the logs from the backup.",
        hint: "start a rota-node, and check that it appears in rota node list"
    )
    package let logsNotTaken = ProblemType<NodeName, String>(
        "logs-not-taken",
        .nodeDown,
        "{node} did not accept the logs from the backup: {why}",
        hint: "rota cluster status"
    )
    package let rangeBeyondLog = ProblemType<Int>(
        "range-beyond-log",
        .range,
        "The log has {bytes} bytes; the requested Range is outside it.",
        hint: "Range: bytes=-4096 requests the last 4096 bytes"
    )
    package let logSearchInvalid = ProblemType<Int>(
        "log-search-invalid",
        .badRequest,
        "The parameter q must be the text to search for, 1 to {limit} bytes long."
    )
    package let logOfUnfinishedTimer = ProblemType<RunID, NodeName>(
        "log-of-unfinished-timer",
        .notFound,
        """
        Run {run} has no log on {node}: its task never began or printed nothing, or the log is \
        no longer kept.
        """,
        hint: "rota run show {run}"
    )
    package let logOfSilentTimer = ProblemType<RunID>(
        "log-of-silent-timer",
        .notFound,
        """
        Run {run} has no log. A timer's run has one only if it printed something or failed, and \
        retention may have deleted it since.
        """,
        hint: "rota run show {run}"
    )
}
