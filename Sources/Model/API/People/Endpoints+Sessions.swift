// The endpoints for browser sessions and the caller's own account.

package import Fields
package import Vocabulary

extension Endpoints {
    package static let signIn = Endpoint<Nothing, Nothing, SignInRequest, CallerView>(
        .post,
        "/v1/sessions",
        "Signs in, and sets a cookie",
        statuses: [201]
    )
    package static let sessions = Endpoint<Nothing, Nothing, Nothing, SessionListing>(
        .get,
        "/v1/sessions",
        "Lists one's sessions"
    )
    package static let signOut = Endpoint<Nothing, SignOutQuery, Nothing, Nothing>(
        .delete,
        "/v1/sessions",
        "Signs out here, or everywhere",
        statuses: [204]
    )
    package static let endSession = Endpoint<String, Nothing, Nothing, Nothing>(
        .delete,
        "/v1/sessions/{id}",
        "Ends one of one's sessions",
        statuses: [204]
    )
    package static let linkSession = Endpoint<Nothing, Nothing, Nothing, LinkView>(
        .post,
        "/v1/sessions:link",
        "Makes a link that signs in once with this token's rights",
        statuses: [201]
    )
    package static let ownSession = Endpoint<Nothing, Nothing, Nothing, CallerView>(
        .get,
        "/v1/sessions/me",
        "The same as /v1/whoami"
    )
    package static let whoami = Endpoint<Nothing, Nothing, Nothing, CallerView>(
        .get,
        "/v1/whoami",
        "Tells who the caller is, and their roles"
    )
    package static let changeProfile = Endpoint<Nothing, Nothing, ProfileRequest, CallerView>(
        .patch,
        "/v1/whoami",
        "Changes one's mail, language or zone"
    )
    package static let changePassword = Endpoint<Nothing, Nothing, PasswordRequest, Nothing>(
        .put,
        "/v1/whoami/password",
        "Changes one's password, and ends one's other sessions",
        statuses: [204]
    )
}

/// All sessions of one account.
package typealias SessionListing = Listing<SessionView, Nothing>

/// A browser's session.
package struct SessionView: Payload {
    static let exampleID: Value = "c07b5e91d3a24f68b1e9047a5d2c83f6"

    package var id = ""
    package var created = Instant.epoch
    package var expires = Instant.epoch
    package var address = ""
    package var browser = ""

    package init() {}

    package static let table = FieldTable<Self>([
        .always("id", \.id, "By which it is ended; it signs nobody in.", as: exampleID),
        .always("created", \.created, "When it began."),
        .always("expires", \.expires, "When it ends by itself."),
        .always("address", \.address, "From where it was begun.", as: "192.0.2.7"),
        .always("browser", \.browser, "As that names itself.", as: "Firefox"),
    ])
}

/// The identity and rights of the caller.
package struct CallerView: Payload {
    /// The kind of principal that has authenticated.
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

    package init() {}

    package static let table = FieldTable<Self>(
        [
            .always("name", \.name, "As the audit log has it.", as: "ada"),
            .always("kind", \.kind, "What has signed in."),
            .always("tenant", \.tenant, "The tenant that the request is about.", as: "shop"),
            .always("role", \.role, "In that tenant."),
        ],
        .fields(of: \.rights),
        [
            .always("app", \.app, "The one application that a token reaches.", as: .null),
            .always("expires", \.expires, "When a token runs out."),
            .always("session", \.session, "That of this request.", as: SessionView.exampleID),
            .optional("mail", \.mail, "Of a user: their address.", as: "ada@example.org"),
            .optional("language", \.language, "Of a user: that of their console.", as: "en"),
            .optional("zone", \.zone, "Of a user: where they see times.", as: "Europe/Berlin"),
            .optional("subject", \.subject, "Of a user: who they are to the provider.", as: .null),
        ]
    )
}

/// A name with its password, a token, or the code of a link.
package struct SignInRequest: Payload {
    package var name: String?
    package var password: String?
    package var token: String?
    package var code: String?

    package init() {}

    package static let wireExample: Value? = ["name": "ada", "password": "PASSWORD"]

    package static let table = FieldTable<Self>([
        .optional("name", \.name, "A user's name.", as: "ada"),
        .optional("password", \.password, "Theirs; with a `code`, the new one.", as: "PASSWORD"),
        .optional("token", \.token, "In place of name and password.", as: "rota_TOKEN"),
        .optional("code", \.code, "From a link.", as: "CODE"),
    ])
}

/// Which sessions end.
package struct SignOutQuery: Payload {
    package var isEverywhere = false

    package init() {}

    package static let table = FieldTable<Self>([
        .defaulted("all", \.isEverywhere, "End all sessions, and not only that of this request.")
    ])
}

/// A change of one's password.
package struct PasswordRequest: Payload {
    package var old = ""
    package var new = ""

    package init() {}

    package static let table = FieldTable<Self>([
        .defaulted("old_password", \.old, "The present one.", as: "OLD PASSWORD"),
        .defaulted("password", \.new, "The new one.", as: "NEW PASSWORD"),
    ])
}
