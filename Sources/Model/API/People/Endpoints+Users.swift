// The endpoints with which admins manage users.

package import Fields
package import Manifests
package import Vocabulary

extension Role: WireEnum {
    /// The roles in the API, including the worker role that only tokens have.
    package static var exposedCases: [Self] { tokenRoles }
}

extension Endpoints {
    /// The header that makes the `tenant` parameter a filter for cluster admins too.
    package static let onlyTenantHeader = FieldDescription(
        "Rota-Only-Tenant",
        .word(["1"]),
        help: "Restricts a cluster admin's request to the tenant in the parameter `tenant`."
    )

    package static let users = GetEndpoint<Nothing, PageQuery, UserListing>(
        "/v1/users",
        "Lists users",
        headers: [onlyTenantHeader]
    )
    package static let addUser = Endpoint<Nothing, Nothing, NewUserRequest, UserView>(
        method: .post,
        "/v1/users",
        "Adds a user, and returns their invitation link",
        statuses: [201]
    )
    package static let user = GetEndpoint<String, Nothing, UserView>(
        "/v1/users/{user}",
        "Shows a user with their sessions"
    )
    package static let changeUser = Endpoint<
        String, TokenRevocationQuery, UserChangeRequest, UserView
    >(method: .patch, "/v1/users/{user}", "Changes a user; null removes a field or a role")
    package static let removeUser = Endpoint<
        String, TokenRevocationQuery, Nothing, RemovedUserView
    >(method: .delete, "/v1/users/{user}", "Removes a user, and lists the tokens that they created")
    package static let linkUser = Endpoint<String, Nothing, Nothing, LinkView>(
        method: .post,
        "/v1/users/{user}:link",
        "Creates a password reset link for a user",
        statuses: [201]
    )
    package static let signUserOut = Endpoint<String, Nothing, Nothing, Nothing>(
        method: .delete,
        "/v1/users/{user}/sessions",
        "Signs a user out everywhere",
        statuses: [204]
    )
}

package typealias UserListing = Listing<UserView, Nothing>

/// The roles of a user or token, inlined into the enclosing response.
package struct RightsView: PayloadStruct {
    package var roles: [String: OpenEnum<Role>] = [:]
    package var apps: [String: String] = [:]
    package var clusterRole: OpenEnum<Role>?

    package init() {}

    package init(roles: [String: Role], apps: [String: String] = [:], clusterRole: Role?) {
        self.apps = apps
        self.roles = roles.mapValues(OpenEnum.init)
        self.clusterRole = clusterRole.map(OpenEnum.init)
    }

    package static let table = FieldTable<Self>([
        .always("roles", \.roles, "The role in each tenant.", as: ["shop": "operator"]),
        .defaulted(
            "apps",
            \.apps,
            "For each tenant in which a user's role is limited to an app, that app.",
            as: ["shop": "billing"]
        ),
        .always(
            "cluster_role",
            \.clusterRole,
            "The cluster-wide role, which also applies in every tenant."
        ),
    ])
}

/// A person who may sign in.
package struct UserView: PayloadStruct {
    package var kind = "user"
    package var name = ""
    package var mail: String?
    package var language: String?
    package var zone: String?
    package var rights = RightsView()
    package var subject: String?
    package var link: String?
    package var sessions: [Encoded<SessionView>]?
    package var ended: [String] = []
    package var tokens: [TokenView] = []
    package var isUnchanged = false

    package init() {}

    package init(_ user: User) {
        name = user.name
        mail = user.mail
        language = user.language
        zone = user.zone
        rights = RightsView(roles: user.roles, apps: user.apps, clusterRole: user.clusterRole)
        subject = user.subject
    }

    package static let table = FieldTable<Self>(
        [
            .always("kind", \.kind, "Always `user`.", as: "user"),
            .always("name", \.name, "The user's sign-in name.", as: "ada"),
            .always("mail", \.mail, "The user's email address.", as: "ada@example.org"),
            .always("language", \.language, "The user's console language.", as: "en"),
            .always(
                "zone",
                \.zone,
                "The time zone in which the user sees times.",
                as: "Europe/Berlin"
            ),
        ],
        .fields(of: \.rights),
        [
            .always(
                "subject",
                \.subject,
                "The user's identity at the single sign-on provider.",
                as: .null
            ),
            .optional("link", \.link, "A new single-use sign-in link.", as: LinkView.address),
            .optional(
                "sessions",
                \.sessions,
                "The user's sessions and personal tokens; omitted in lists."
            ),
            .defaulted(
                "ended",
                \.ended,
                "The credentials (`password`, `link`, `sessions`, `tokens`) that the change has "
                    + "revoked, since a tenant's admin may have set them up.",
                as: ["link"]
            ),
            .defaulted(
                "tokens",
                \.tokens,
                "After a role was lowered: the tokens of services that the user created, and now "
                    + "could not, whether revoked or not."
            ),
            .defaulted("unchanged", \.isUnchanged, "True if the request changed nothing."),
        ]
    )
}

package struct LinkView: PayloadStruct {
    /// The example link in the API description.
    static let address: Value = "https://rota.example.org/sign-in?code=CODE"

    package var link = ""

    package static let table = FieldTable<Self>([
        .always("link", \.link, "The link to open in a browser.", as: address)
    ])
}

/// Selects whether taking rights from a user also revokes the tokens of services that they created.
package struct TokenRevocationQuery: PayloadStruct {
    package var revokesTokens = false

    package static let table = FieldTable<Self>([
        .defaulted(
            "revoke_tokens",
            \.revokesTokens,
            "Also revoke the tokens that the user created."
        )
    ])
}

/// The response to removing a user, with the tokens that they created.
package struct RemovedUserView: PayloadStruct {
    package var user = DeletedView()
    package var tokens: [TokenView] = []

    package static let table = FieldTable<Self>(
        .fields(of: \.user),
        [.always("tokens", \.tokens, "The tokens that the user created, whether revoked or not.")]
    )
}
