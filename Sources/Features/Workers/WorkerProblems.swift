// The errors that a node returns to workers.

package import Vocabulary

extension Problems {
    package static let workers = WorkerProblems()
}

/// The refusals of the worker protocol.
package final class WorkerProblems: Catalogue {
    /// It names no node, so that a worker that keeps moving logs it only once.
    package let jobsExcludeNode = PlainProblemType(
        "jobs-exclude-node",
        .unavailable,
        "This worker has jobs that exclude this node by their where or route.",
        hint: "List a node that all of its jobs allow in ROTA_URL"
    )
    package let nodeTakesNoRuns = ProblemType<NodeName>(
        "node-takes-no-runs",
        .unavailable,
        """
        Node {node} is not accepting runs: it is drained, overloaded or unhealthy; rota status \
        has the details.
        """,
        hint: "List several nodes in ROTA_URL"
    )
    package let tenantNotServed = ProblemType<NodeName, String>(
        "tenant-not-served",
        .unavailable,
        """
        Node {node} does not serve tenant {tenant}: its host is configured to serve only other \
        tenants.
        """,
        hint: "Set ROTA_URL to a node that serves {tenant}"
    )
    package let workerFieldInvalid = ProblemType<String, String?, String>(
        "worker-field-wrong",
        .fieldInvalid,
        "{field} is [[{value}||missing]]; write {form}."
    )
    package let writeForm = Sentence<String>("write-form", "write {form}")
    package let workerLimitReached = ProblemType<String?, String?, Int>(
        "worker-places-full",
        .rateLimited,
        """
        [[The app {app}||Tenant {tenant}]] has reached its limit of {limit} worker entries on this \
        node. Each connected worker takes one entry, or more if it has very many handlers.
        """,
        hint: "See rota worker list, or add a node to ROTA_URL"
    )
}
