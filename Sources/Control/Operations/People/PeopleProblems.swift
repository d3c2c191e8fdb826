// Error messages for users, tokens and sessions.

package import Vocabulary

extension Problems {
    package static let people = PeopleProblems()
}

/// The refusals of accounts and tokens.
package final class PeopleProblems: Catalogue {
    package let tokenOutlastsYours = ProblemType<Instant>(
        "token-outlasts-yours",
        .notAllowed,
        "Your token runs out at {end}, and makes none that lasts longer.",
        hint: "a shorter --ttl, or none; or ask as a user, or by a token without an end"
    )
    package let tokenNamedByName = ProblemType<String, String>(
        "token-named-by-name",
        .notFound,
        "{name} is a token's name; use its id, since names may repeat.",
        hint: "rota token list, then rota token rm {id}"
    )
    package let userExists = ProblemType<String>(
        "user-exists",
        .nameTaken,
        "There is a user {user} already.",
        hint: "as an admin of the cluster: rota user set {user} --role ROLE"
    )
    package let userBeyondTenant = ProblemType<String, String>(
        "user-beyond-tenant",
        .notAllowed,
        "{user} has rights beyond tenant {tenant}, so this needs admin of the whole cluster.",
        hint: "Ask an admin of the cluster to do it"
    )
    package let userNameTaken = ProblemType<String>(
        "user-name-taken",
        .nameTaken,
        "Somebody else is called {user} here.",
        hint: "Try again"
    )
    package let passwordWrong = PlainProblemType(
        "password-wrong",
        .notSignedIn,
        "The name or the password is wrong.",
        hint: "Ask an admin for a link: rota user link NAME"
    )
    package let linkSpent = PlainProblemType(
        "link-spent",
        .notSignedIn,
        "This link has been used, replaced, or has run out.",
        hint: "Ask an admin for a new one: rota user link NAME"
    )
    package let noSuchSession = ProblemType<String>(
        "no-such-session",
        .notFound,
        "There is no session {id}.",
        hint: "GET /v1/sessions"
    )
    package let firstUserMade = PlainProblemType(
        "first-user-made",
        .nameTaken,
        "Another master has made the first user."
    )
    package let userOfProvider = ProblemType<String>(
        "user-of-provider",
        .conflict,
        "{user} uses single sign-on, whose provider has the password and the groups."
    )
    package let outOfMemory = PlainProblemType(
        "out-of-memory",
        .unavailable,
        "This master has no memory to spare."
    )
    package let passwordLengthWrong = PlainSentence(
        "password-length-wrong",
        "write 10 to 256 characters; a few words are best"
    )
}
