// The errors with which a member rejects callers.

package import Vocabulary

extension Problems {
    package static let callers = CallerProblems()
}

/// Authentication and connection limit errors, and the phrases that fill in `quotaExceeded`.
package final class CallerProblems: Catalogue {
    package let membersOnly = ProblemType<String, String>(
        "members-only",
        .notAllowed,
        "{caller} has the role {role}; only nodes and masters may make this request."
    )
    package let tokenMissing = PlainProblemType(
        "token-missing",
        .notSignedIn,
        "Send a token: Authorization: Bearer rota_….",
        hint: "rota context add NAME --url URL --token-file FILE, or as a user: rota login"
    )
    package let notBearer = PlainProblemType(
        "not-bearer",
        .notSignedIn,
        "The Authorization header is not of the form Bearer TOKEN."
    )
    package let tokenMalformed = PlainProblemType(
        "token-malformed",
        .notSignedIn,
        "That is not a valid token: a token begins with rota_ and ends in a checksum.",
        hint: "rota context show"
    )
    package let tokensUnreadable = PlainProblemType(
        "tokens-unreadable",
        .unavailable,
        "This member cannot read its list of tokens just now."
    )
    package let tokenUnknown = PlainProblemType(
        "token-unknown",
        .notSignedIn,
        "The token is not known here; it was revoked, or belongs to another cluster.",
        hint: "rota context show"
    )
    package let personalTokenEnded = PlainProblemType(
        "personal-token-ended",
        .notSignedIn,
        "This personal token has expired or was revoked.",
        hint: "rota login"
    )
    package let tokenExpired = ProblemType<Instant>(
        "token-expired",
        .notSignedIn,
        "The token expired at {end}.",
        hint: "Ask an admin: rota token create"
    )
    package let rightsEnded = PlainProblemType(
        "rights-ended",
        .notSignedIn,
        """
        The token, session or role expired or was revoked during this request. The requested \
        change may have been applied.
        """
    )
    package let tokenForBackups = PlainProblemType(
        "token-for-backups",
        .notAllowed,
        "This token has the role backup: it can only read a backup of the cluster.",
        hint: "rota cluster backup FILE, or use another token"
    )
    package let quotaExceeded = ProblemType<Reason, Int, Reason>(
        "share-used-up",
        .rateLimited,
        "{who} has {count} {use} on this member, which is the limit.",
        hint: "Close some connections, or use another node or master"
    )
    package let streamsOpen = PlainSentence("streams-open", "feeds, logs, polls or waits open")
    package let requestsInProgress = PlainSentence("requests-under-way", "requests in progress")
    package let followers = PlainSentence("followers", "followers")
    package let partyCaller = Sentence<String>("party-caller", "{caller}")
    package let partyTenant = Sentence<String>("party-tenant", "Tenant {tenant}")
    package let partyPings = PlainSentence("party-pings", "This ping URL")
    package let partyAddress = Sentence<String>("party-address", "The address {address}")
    package let partyRun = Sentence<String>("party-run", "Run {id}")
    package let partyAnonymous = PlainSentence(
        "party-anonymous",
        "The group of callers without a token"
    )
}
