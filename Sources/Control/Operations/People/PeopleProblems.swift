// Error messages for users, tokens and sessions.

package import Vocabulary

extension Problems {
    package static let people = PeopleProblems()
}

/// The errors of requests about accounts and tokens.
package final class PeopleProblems: Catalogue {
    package let tokenOutlastsYours = ProblemType<Instant>(
        "token-outlasts-yours",
        .notAllowed,
        "Your token expires at {end}, and cannot create a token that expires later.",
        hint: """
            use a shorter --ttl, or omit it; or sign in as a user, or with a token that does not \
            expire
            """
    )
    package let personalTokenTooLong = ProblemType<Instant>(
        "personal-token-too-long",
        .notAllowed,
        "Your sign-in expires at {end}, and a personal token cannot last longer than that.",
        hint: "use a shorter --ttl, or ask an admin for the token of a service"
    )
    package let tooManyPersonalTokens = ProblemType<Int>(
        "too-many-personal-tokens",
        .quota,
        "You have {limit} personal tokens, which is the limit.",
        hint: "End one on your account's page in the console, or with rota token rm --personal ID"
    )
    package let loginEnded = PlainProblemType(
        "login-ended",
        .notSignedIn,
        "This code is wrong, has expired, or was already used.",
        hint: "Get a new one: rota login"
    )
    package let tokenNamedByName = ProblemType<String, String>(
        "token-named-by-name",
        .notFound,
        "{name} is a token's name; use its id, because names are not unique.",
        hint: "rota token list, then rota token rm {id}"
    )
    package let userExists = ProblemType<String>(
        "user-exists",
        .nameTaken,
        "User {user} already exists.",
        hint: "as an admin of the cluster: rota user set {user} --role ROLE"
    )
    package let userBeyondTenant = ProblemType<String, String>(
        "user-beyond-tenant",
        .notAllowed,
        "{user} has roles outside tenant {tenant}, so this requires a cluster admin.",
        hint: "Ask an admin of the cluster to do it"
    )
    package let userNameTaken = ProblemType<String>(
        "user-name-taken",
        .nameTaken,
        "The user name {user} is already taken.",
        hint: "Try again"
    )
    package let passwordWrong = PlainProblemType(
        "password-wrong",
        .notSignedIn,
        "The name or the password is wrong.",
        hint: "Ask an admin for a link to set a new password: rota user link NAME"
    )
    package let linkSpent = PlainProblemType(
        "link-spent",
        .notSignedIn,
        "This link has expired, or was already used or replaced.",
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
        "Another master has already created the first user."
    )
    package let userOfProvider = ProblemType<String>(
        "user-of-provider",
        .conflict,
        "{user} uses single sign-on; the identity provider manages their password and groups."
    )
    package let outOfMemory = PlainProblemType(
        "out-of-memory",
        .unavailable,
        "This master does not have enough memory to hash the password."
    )
    package let passwordLengthWrong = PlainSentence(
        "password-length-wrong",
        "use 10 to 256 characters; a passphrase of a few words is best"
    )
}
