// The errors with which a member rejects callers.

package import Vocabulary

extension Problems {
    package static let callers = CallerProblems()
}

/// The refusals of tokens, and of callers who have used up their share.
package final class CallerProblems: Catalogue {
    package let membersOnly = ProblemType<String, String>(
        "members-only",
        .notAllowed,
        "{caller} is {role}; this needs a member of the cluster."
    )
    package let tokenMissing = PlainProblemType(
        "token-missing",
        .notSignedIn,
        "Send a token: Authorization: Bearer rota_….",
        hint: "rota context add NAME --url URL --token-file FILE"
    )
    package let notBearer = PlainProblemType(
        "not-bearer",
        .notSignedIn,
        "The Authorization header is not of the form Bearer TOKEN."
    )
    package let tokenMalformed = PlainProblemType(
        "token-malformed",
        .notSignedIn,
        "That is no token: one begins with rota_ and ends in a checksum.",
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
    package let tokenExpired = ProblemType<Instant>(
        "token-expired",
        .notSignedIn,
        "The token ran out at {end}.",
        hint: "Ask an admin: rota token create"
    )
    package let rightsEnded = PlainProblemType(
        "rights-ended",
        .notSignedIn,
        """
        The token, session or role of this request has ended while it waited. A change that it \
        asked for may have been made.
        """
    )
    package let tokenForApp = ProblemType<String>(
        "token-for-app",
        .notAllowed,
        "This token is for the app {app}: it reaches the jobs {app}/… and their runs.",
        hint: "Name one of them; such a token cannot list, apply, or plan windows"
    )
    package let quotaExceeded = ProblemType<Reason, Int, Reason>(
        "share-used-up",
        .rateLimited,
        "{who} has {count} {use} at this member, which is its share.",
        hint: "Close some, or ask another member"
    )
    package let streamsOpen = PlainSentence("streams-open", "feeds, logs, polls or waits open")
    package let requestsInProgress = PlainSentence("requests-under-way", "requests under way")
    package let followers = PlainSentence("followers", "followers")
    package let partyCaller = Sentence<String>("party-caller", "{caller}")
    package let partyTenant = Sentence<String>("party-tenant", "Tenant {tenant}")
    package let partyPings = PlainSentence("party-pings", "The address of these pings")
    package let partyAddress = Sentence<String>("party-address", "The address {address}")
    package let partyRun = Sentence<String>("party-run", "Run {id}")
    package let partyAnonymous = PlainSentence(
        "party-anonymous",
        "The group of callers without a token"
    )
}
