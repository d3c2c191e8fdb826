// The API errors (refusals) that are shared by all parts of Rota.

extension Problems {
    package static let general = GeneralProblems()
}

/// The refusals for missing objects, rate limits and insufficient roles.
package final class GeneralProblems: Catalogue {
    package let noSuchObject = ProblemType<String, String, String?, String?>(
        "no-such-object",
        .notFound,
        "There is no {kind} {name}[[ in tenant {tenant}]].",
        hint: "[[Did you mean {near}?  rota {kind} show {near}||rota {kind} list]]"
    )
    package let rateLimited = ProblemType<Reason, Int>(
        "too-often",
        .rateLimited,
        "{why}",
        hint: "Try again in {seconds} s"
    )
    package let roleTooLow = ProblemType<String, String, String>(
        "role-too-low",
        .notAllowed,
        "{caller} has the role {role}; this requires {needed}."
    )
    package let clusterRoleNeeded = ProblemType<String, String, String, String>(
        "cluster-role-needed",
        .notAllowed,
        """
        {caller} has the role {role} in tenant {tenant}; this concerns all tenants and requires \
        the cluster role {needed}.
        """,
        hint: "Ask an admin of the cluster to do it, or to give you that role"
    )
}
