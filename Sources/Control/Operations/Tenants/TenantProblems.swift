// Error messages for creating, changing and removing tenants.

package import Vocabulary

extension Problems {
    package static let tenants = TenantProblems()
}

/// The errors of requests about tenants and their limits, in the notation of ``Wording``.
package final class TenantProblems: Catalogue {
    package let releaseLacksQuota = ProblemType<[NodeName], String>(
        "release-lacks-quota",
        .conflict,
        "The Rota release running on {members} does not support the {quota} quota.",
        hint: "Update {members} first"
    )
    package let overLimit = ProblemType<String, Int, String, String>(
        "over-limit",
        .quota,
        "Tenant {tenant} already has the maximum of {limit} {what}.",
        hint: "{advice}"
    )
    package let wouldCreateTenant = ProblemType<String>(
        "would-make-tenant",
        .conflict,
        "There is no tenant {tenant}, and this request would create it.",
        hint: "rota tenant list, or rota tenant set {tenant}"
    )
    package let tenantNotEmpty = ProblemType<String, [String], String, [String]>(
        "tenant-not-empty",
        .conflict,
        "Tenant {tenant} still has [[{others} and ]]{last}.",
        hint: "{commands/; }"
    )
    package let releaseShowsRemovedTenant = ProblemType<String, [NodeName]>(
        "release-shows-removed-tenant",
        .conflict,
        """
        An earlier tenant {tenant} was removed, and the Rota release running on {members} would \
        expose that tenant's runs, logs and audit log to a new tenant with that name.
        """,
        hint: "Update {members} first, or choose another name"
    )
    package let noSuchTenant = ProblemType<String, String?>(
        "no-such-tenant",
        .notFound,
        "There is no tenant {tenant} here.",
        hint: "[[Did you mean {near}?||rota tenant list]]"
    )
    package let finishedElsewhere = PlainProblemType(
        "finished-elsewhere",
        .conflict,
        "Another master has already finished removing this tenant."
    )
}
