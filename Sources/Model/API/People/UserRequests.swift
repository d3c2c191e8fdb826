// Requests that add or change a user; `null` removes a field, and an omitted field is unchanged.

package import CronEval
package import Fields
package import Manifests
internal import Messages
package import Vocabulary

/// The profile fields that users may change themselves.
package struct ProfileRequest: PayloadStruct {
    package var mail: String??  // `nil` keeps the field, and `.some(nil)` removes it.
    package var language: String??
    package var zone: String??

    /// Returns `user` with these changes applied.
    ///
    /// - Throws: A problem if the time zone is not in `zones`.
    package func applied(to user: User, zones: ZoneCatalog) throws(Problem) -> User {
        if let change = zone, let zone = change, zones.rules(named: zone) == nil {
            let shown = Value.string(zone).forDisplay
            let advice = Reasons.validation.wrongValue(shown, "a zone such as Asia/Shanghai")
            throw .field(Self.name(of: \.zone), advice)
        }
        var user = user
        if let mail { user.mail = mail }
        if let language { user.language = language }
        if let zone { user.zone = zone }
        return user
    }

    package static let table = FieldTable<Self>([
        .optional(
            "mail",
            \.mail,
            "The user's email address.",
            as: "ada@example.org",
            format: address.orNull
        ),
        .optional(
            "language",
            \.language,
            "The console language: `en` or `zh`.",
            as: "en",
            format: text.only("en or zh") { MessageLanguage(rawValue: $0) != nil }.orNull
        ),
        .optional(
            "zone",
            \.zone,
            "The time zone in which times are shown.",
            as: "Europe/Berlin",
            format: text.orNull
        ),
    ])

    private static let text = Format.text(bytes: 254)
    private static let address = text.only("one address, such as ada@example.org") {
        $0.split(separator: "@").count == 2 && $0 == $0.sanitized
            && !$0.contains(where: \.isWhitespace)
    }
}

/// The fields of a user that an admin may change.
package struct UserChangeRequest: PayloadStruct {
    package var profile = ProfileRequest()
    package var role: OpenEnum<Role>??
    package var app: String??
    package var clusterRole: OpenEnum<Role>??

    /// Whether the request changes at most the role in one tenant.
    package var changesOnlyRole: Bool { profile == ProfileRequest() && clusterRole == .none }

    /// Returns `user` with these changes applied; ``role`` applies to `tenant`.
    ///
    /// - Throws: A problem if the time zone is not in `zones`, or an app would limit nothing.
    package func applied(
        to user: User,
        in tenant: String,
        zones: ZoneCatalog
    ) throws(Problem) -> User {
        var user = try profile.applied(to: user, zones: zones)
        if let role { user.roles[tenant] = role?.known }
        if let clusterRole { user.clusterRole = clusterRole?.known }
        if user.roles[tenant] == nil { user.apps[tenant] = nil }
        if let app { user.apps[tenant] = app }
        // An app limits a role in its tenant, so it needs one, and a cluster role would evade it.
        let hasRoleForEachApp = user.apps.keys.allSatisfy(user.roles.keys.contains)
        guard user.apps.isEmpty || (user.clusterRole == nil && hasRoleForEachApp) else {
            throw .field(Self.name(of: \.app), Reasons.requests.appNeedsTenantRole())
        }
        return user
    }

    package static let table = FieldTable<Self>(
        .fields(of: \.profile),
        [
            .optional(
                "role",
                \.role,
                "The user's role in the request's tenant.",
                format: roles.orNull
            ),
            .optional(
                "app",
                \.app,
                "Limits that role to the jobs named `APP` or `APP/…`.",
                as: "billing",
                format: Format.text(bytes: 127).only("a-z, 0-9 and . _ / -") {
                    ObjectKey.isValid(name: $0)
                }.orNull
            ),
            .optional(
                "cluster_role",
                \.clusterRole,
                "The user's role in every tenant.",
                format: roles.orNull
            ),
        ]
    )

    private static let roles = OpenEnum.format(among: Role.allCases, advice: Role.choicesText)
}

/// A user to be added; without any role they are a reader.
package struct NewUserRequest: PayloadStruct {
    package var name = ""
    package var fields = UserChangeRequest()

    package static let table = FieldTable<Self>(
        [
            .defaulted(
                "name",
                \.name,
                "The user's name: up to 100 characters from a-z, 0-9 and `. _ @ + -`.",
                as: "ada"
            )
        ],
        .fields(of: \.fields)
    )
}

extension Role {
    /// The roles that users can have, listed for an error message.
    static var choicesText: String {
        let names = allCases.map(\.word)
        return "\(names.dropLast().joined(separator: ", ")) or \(names.last ?? "")"
    }
}
