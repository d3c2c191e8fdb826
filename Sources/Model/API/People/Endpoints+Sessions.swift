// The endpoints for browser sessions and the caller's own account.

package import Fields
package import Vocabulary

extension Endpoints {
    package static let signIn = Endpoint<Nothing, Nothing, SignInRequest, CallerView>(
        method: .post,
        "/v1/sessions",
        "Signs in, and sets a cookie",
        statuses: [201]
    )
    package static let sessions = GetEndpoint<Nothing, Nothing, SessionListing>(
        "/v1/sessions",
        "Lists the caller's sessions and personal tokens"
    )
    package static let signOut = Endpoint<Nothing, SignOutQuery, Nothing, Nothing>(
        method: .delete,
        "/v1/sessions",
        "Signs out of this session, or of all sessions",
        statuses: [204]
    )
    package static let endSession = Endpoint<String, Nothing, Nothing, Nothing>(
        method: .delete,
        "/v1/sessions/{id}",
        "Ends one of the caller's sessions or personal tokens",
        statuses: [204]
    )
    package static let linkSession = Endpoint<Nothing, Nothing, Nothing, LinkView>(
        method: .post,
        "/v1/sessions:link",
        "Creates a single-use sign-in link with this token's permissions",
        statuses: [201]
    )
    package static let ownSession = GetEndpoint<Nothing, Nothing, CallerView>(
        "/v1/sessions/me",
        "The same as /v1/whoami"
    )
    package static let whoami = GetEndpoint<Nothing, Nothing, CallerView>(
        "/v1/whoami",
        "Shows the caller's identity and roles"
    )
    package static let changeProfile = Endpoint<Nothing, Nothing, ProfileRequest, CallerView>(
        method: .patch,
        "/v1/whoami",
        "Changes the caller's email address, language or time zone"
    )
    package static let changePassword = Endpoint<Nothing, Nothing, PasswordRequest, Nothing>(
        method: .put,
        "/v1/whoami/password",
        "Changes the caller's password, and ends their other sessions",
        statuses: [204]
    )
}

/// All sessions of one account.
package typealias SessionListing = Listing<SessionView, Nothing>

/// A browser's session, or a personal token.
package struct SessionView: PayloadStruct {
    static let exampleID: Value = "c07b5e91d3a24f68b1e9047a5d2c83f6"

    package var id = ""
    package var created = Instant.epoch
    package var expires = Instant.epoch
    package var address = ""
    package var browser = ""
    package var isToken = false
    package var role: OpenEnum<Role>?
    package var parent: String?
    package var text: String?

    package static let table = FieldTable<Self>([
        .always(
            "id",
            \.id,
            "The session's id, used to end it; it cannot be used to sign in.",
            as: exampleID
        ),
        .always("created", \.created, "When it began."),
        .always("expires", \.expires, "When the session expires."),
        .always(
            "address",
            \.address,
            "The address from which the user signed in.",
            as: "192.0.2.7"
        ),
        .always(
            "browser",
            \.browser,
            "The browser's self-reported name, or the token's name.",
            as: "Firefox"
        ),
        .defaulted("personal_token", \.isToken, "True for a personal token."),
        .optional("role", \.role, "The highest role that a personal token has."),
        .optional(
            "parent",
            \.parent,
            "The id of the token that created it, and with which it ends.",
            as: "5fbb7392"
        ),
        .optional(
            "token",
            \.text,
            "A personal token, only when it is created.",
            as: "rota_TOKEN~ada"
        ),
    ])
}

/// The identity and rights of the caller.
package struct CallerView: PayloadStruct {
    package enum Kind: String, WireEnum { case user, token, member }

    package var name = ""
    package var kind = OpenEnum(Kind.user)
    package var tenant = ""
    package var role: OpenEnum<Role>?
    package var rights = RightsView()
    package var app: String?
    package var expires: Instant?
    package var session: String?
    /// These four fields are present only for a user, and `null` if unset.
    package var mail: String??
    package var language: String??
    package var zone: String??
    package var subject: String??

    package static let table = FieldTable<Self>(
        [
            .always(
                "name",
                \.name,
                "The caller's name, as it appears in the audit log.",
                as: "ada"
            ),
            .always("kind", \.kind, "The kind of caller."),
            .always("tenant", \.tenant, "The tenant that the request applies to.", as: "shop"),
            .always("role", \.role, "The caller's role in the request's tenant."),
        ],
        .fields(of: \.rights),
        [
            .always(
                "app",
                \.app,
                "The app that the caller is limited to in that tenant.",
                as: .null
            ),
            .always("expires", \.expires, "For a token: when it expires."),
            .always(
                "session",
                \.session,
                "The id of the current session.",
                as: SessionView.exampleID
            ),
            .optional("mail", \.mail, "For a user: their email address.", as: "ada@example.org"),
            .optional("language", \.language, "For a user: their console language.", as: "en"),
            .optional(
                "zone",
                \.zone,
                "For a user: the time zone in which times are shown.",
                as: "Europe/Berlin"
            ),
            .optional(
                "subject",
                \.subject,
                "For a user: their identity at the single sign-on provider.",
                as: .null
            ),
        ]
    )
}

/// A name with its password, a token, or the code of a link.
package struct SignInRequest: PayloadStruct {
    package var name: String?
    package var password: String?
    package var token: String?
    package var code: String?

    package static let wireExample: Value? = ["name": "ada", "password": "PASSWORD"]

    package static let table = FieldTable<Self>([
        .optional("name", \.name, "A user's name.", as: "ada"),
        .optional(
            "password",
            \.password,
            "The user's password; with `code`, the new password to set.",
            as: "PASSWORD"
        ),
        .optional(
            "token",
            \.token,
            "A token to use instead of name and password.",
            as: "rota_TOKEN"
        ),
        .optional("code", \.code, "The code from a sign-in link.", as: "CODE"),
    ])
}

package struct SignOutQuery: PayloadStruct {
    package var isEverywhere = false

    package static let table = FieldTable<Self>([
        .defaulted("all", \.isEverywhere, "End all sessions, not only the current one.")
    ])
}

package struct PasswordRequest: PayloadStruct {
    package var old = ""
    package var new = ""

    package static let table = FieldTable<Self>([
        .defaulted("old_password", \.old, "The current password.", as: "OLD PASSWORD"),
        .defaulted("password", \.new, "The new password.", as: "NEW PASSWORD"),
    ])
}
