// Error messages for failed sign-ins.

package import Vocabulary

extension Problems {
    package static let signIn = SignInProblems()
}

/// The refusals of sessions and of single sign-on.
package final class SignInProblems: Catalogue {
    package let tooManyGroups = ProblemType<String>(
        "too-many-groups",
        .notAllowed,
        "{user} is in too many groups: the provider has sent none of them.",
        hint: """
            Ask an admin to have it send only the groups that are assigned to the application, or \
            to use its app roles with oidc-groups-claim = roles
            """
    )
    package let noGroupHasRole = ProblemType<String, Reason>(
        "no-group-has-role",
        .notAllowed,
        "No group of {user} has a role here. The provider has sent {sent}.",
        hint: "Ask an admin; the masters' settings are oidc-role and oidc-groups-claim"
    )
    package let sentNoAddress = PlainSentence("sent-no-address", "no verified address")
    package let sentGroups = Sentence<[String]>("sent-groups", "{groups}")
    package let sentNoGroups = Sentence<String>("sent-no-groups", "no groups in the claim {claim}")
    package let foreignOrigin = PlainProblemType(
        "foreign-origin",
        .notAllowed,
        "This request does not come from Rota's own pages.",
        hint: "Programs send a token: Authorization: Bearer rota_…"
    )
    package let idTokenWrong = ProblemType<String>(
        "id-token-wrong",
        .notAllowed,
        "The provider's ID token has a wrong {claim}."
    )
    package let issuerDiffers = ProblemType<String>(
        "issuer-differs",
        .unavailable,
        #"The provider calls itself "{issuer}"."#,
        hint: "Write exactly that as oidc-issuer"
    )
    package let providerNotHTTPS = ProblemType<String>(
        "provider-not-https",
        .unavailable,
        #"The provider's "{url}" is not HTTPS."#
    )
    package let providerUnreachable = ProblemType<String>(
        "provider-silent",
        .unavailable,
        "The provider does not answer: {why}"
    )
    package let providerFailed = ProblemType<String, Int, String>(
        "provider-failed",
        .notAllowed,
        "{url} answers {status} {error}.",
        hint: "Try again; if it stays, check the settings oidc-…"
    )
    package let providerRefused = ProblemType<String>(
        "provider-refused",
        .notAllowed,
        "The provider has refused: {error}."
    )
    package let signInNotBegun = PlainProblemType(
        "sign-in-not-begun",
        .notAllowed,
        "This sign-in was not begun in this browser, or took too long."
    )
    package let noSingleSignOn = PlainProblemType(
        "no-single-sign-on",
        .notFound,
        "This master has no single sign-on.",
        hint: "Its setting is oidc-issuer"
    )
    package let signInTooLarge = ProblemType<Int>(
        "sign-in-too-large",
        .tooLarge,
        "Send {limit} bytes at most."
    )
    package let linkNeedsToken = PlainProblemType(
        "link-needs-token",
        .conflict,
        "Only a token is made into a link.",
        hint: "rota user link NAME"
    )
    package let tokenIsNotUser = ProblemType<String>(
        "token-is-no-user",
        .conflict,
        "{caller} is a token, and no user.",
        hint: "rota user set NAME"
    )
    package let sessionEnded = PlainProblemType(
        "session-ended",
        .notSignedIn,
        "This session has ended.",
        hint: "Sign in again"
    )
    package let sessionNeedsHTTPS = PlainProblemType(
        "session-needs-https",
        .notAllowed,
        "Browsers keep a session only over HTTPS, or on 127.0.0.1.",
        hint: "rota-master authority generate --help"
    )
    package let credentialsMissing = PlainProblemType(
        "credentials-missing",
        .fieldInvalid,
        "Send name and password, or a token, or the code of a link."
    )
    package let notYourPassword = PlainSentence("not-your-password", "this is not your password")
    package let tooManyWrongPasswords = PlainSentence(
        "too-many-wrong-passwords",
        "There were too many wrong passwords."
    )
}
