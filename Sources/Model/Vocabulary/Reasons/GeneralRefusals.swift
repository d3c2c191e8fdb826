// Refusals that any subject may need.

extension Refusals {
    package static let general = GeneralRefusals()
}

/// The refusals for missing objects, rate limits and insufficient roles.
package final class GeneralRefusals: Catalogue {
    package let noSuchObject = Refusal<String, String, String?, String?>(
        "no-such-object",
        .notFound,
        "There is no {kind} {name}[[ in tenant {tenant}]].",
        hint: "[[Did you mean {near}?  rota {kind} show {near}||rota {kind} list]]"
    )
    package let tooOften = Refusal<Reason, Int>(
        "too-often",
        .rateLimited,
        "{why}",
        hint: "again in {seconds} s"
    )
    package let roleTooLow = Refusal<String, String, String>(
        "role-too-low",
        .notAllowed,
        "{caller} is {role}; this needs {needed}."
    )
    package let clusterRoleNeeded = Refusal<String, String, String, String>(
        "cluster-role-needed",
        .notAllowed,
        """
        {caller} is {role} in tenant {tenant}; this is everybody's, and needs {needed} of the \
        whole cluster.
        """,
        hint: "Ask an admin of the cluster to do it, or to give you that role"
    )
}
