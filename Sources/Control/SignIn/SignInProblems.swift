// Error messages for failed sign-ins.

package import Vocabulary

extension Problems {
    package static let signIn = SignInProblems()
}

/// The errors of sessions and of single sign-on.
package final class SignInProblems: Catalogue {
    package let tooManyGroups = ProblemType<String>(
        "too-many-groups",
        .notAllowed,
        "{user} is in too many groups, so the single sign-on provider did not send any of them.",
        hint: """
            Ask an admin to have the provider send only the groups assigned to the application, or \
            to use its app roles with oidc-groups-claim = roles
            """
    )
    package let noGroupHasRole = ProblemType<String, Reason>(
        "no-group-has-role",
        .notAllowed,
        "None of the groups of {user} has a role here. The provider sent {sent}.",
        hint: "Ask an admin to check the masters' oidc-role and oidc-groups-claim settings"
    )
    package let sentNoAddress = PlainSentence("sent-no-address", "no verified email address")
    package let sentGroups = Sentence<[String]>("sent-groups", "{groups}")
    package let sentNoGroups = Sentence<String>("sent-no-groups", "no groups in the claim {claim}")
    package let foreignOrigin = PlainProblemType(
        "foreign-origin",
        .notAllowed,
        """
        This request was refused because it does not come from Rota's own pages, and another site \
        may have forged it.
        """,
        hint: "Programs must send a token: Authorization: Bearer rota_…"
    )
    package let idTokenWrong = ProblemType<String>(
        "id-token-wrong",
        .notAllowed,
        "The single sign-on provider's ID token has an invalid {claim} claim."
    )
    package let issuerDiffers = ProblemType<String>(
        "issuer-differs",
        .unavailable,
        #"The oidc-issuer setting differs from the issuer that the provider reports: "{issuer}"."#,
        hint: "Set oidc-issuer to exactly that value"
    )
    package let providerNotHTTPS = ProblemType<String>(
        "provider-not-https",
        .unavailable,
        #"The single sign-on provider's URL "{url}" does not use HTTPS."#
    )
    package let providerUnreachable = ProblemType<String>(
        "provider-silent",
        .unavailable,
        "The single sign-on provider is not responding: {why}"
    )
    package let providerFailed = ProblemType<String, Int, String>(
        "provider-failed",
        .notAllowed,
        "The single sign-on provider at {url} returned {status} {error}.",
        hint: "Try again; if it keeps failing, check the oidc-… settings"
    )
    package let providerRefused = ProblemType<String>(
        "provider-refused",
        .notAllowed,
        "The single sign-on provider refused the sign-in: {error}."
    )
    package let signInNotBegun = PlainProblemType(
        "sign-in-not-begun",
        .notAllowed,
        "This sign-in was not started in this browser, or took too long."
    )
    package let noSingleSignOn = PlainProblemType(
        "no-single-sign-on",
        .notFound,
        "Single sign-on is not configured on this master.",
        hint: "Set oidc-issuer to enable it"
    )
    package let signInTooLarge = ProblemType<Int>(
        "sign-in-too-large",
        .tooLarge,
        "A sign-in request must not exceed {limit} bytes."
    )
    package let linkNeedsToken = PlainProblemType(
        "link-needs-token",
        .conflict,
        "This sign-in link can be requested only with an API token, not with a browser session.",
        hint: "rota user link NAME"
    )
    package let personalTokenLimited = ProblemType<String>(
        "personal-token-limited",
        .notAllowed,
        "This token is limited to the role {role}, so it cannot change your account.",
        hint: "rota login"
    )
    package let personalTokenInBrowser = PlainProblemType(
        "personal-token-in-browser",
        .notSignedIn,
        "A personal token cannot sign in a browser.",
        hint: "Sign in with your password, or with single sign-on"
    )
    package let tokenIsNotUser = ProblemType<String>(
        "token-is-no-user",
        .conflict,
        "{caller} is a token, not a user, so it has no profile or password.",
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
        """
        You cannot sign in over plain HTTP: browsers keep the session cookie only over HTTPS, or \
        on 127.0.0.1.
        """,
        hint: "Use HTTPS. To set it up, see: rota-master authority generate --help"
    )
    package let credentialsMissing = PlainProblemType(
        "credentials-missing",
        .fieldInvalid,
        "Send a name and password, a token, or the code from a sign-in link."
    )
    package let notYourPassword = PlainSentence(
        "not-your-password",
        "this is not your current password"
    )
    package let tooManyLogins = PlainSentence(
        "too-many-logins",
        "Too many logins from this address."
    )
    package let tooManyWrongPasswords = PlainSentence(
        "too-many-wrong-passwords",
        "Too many failed attempts."
    )
}
