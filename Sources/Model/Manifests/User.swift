package import Fields
package import Vocabulary

/// The name, preferences and roles of a person who may sign in; nothing here is secret.
package struct User: Equatable, Sendable {
    package private(set) var name = ""
    package var mail: String?
    package var language: String?
    package var zone: String?
    package var roles: [String: Role] = [:]
    /// For each tenant in which the role covers only one app's jobs, that app.
    package var apps: [String: String] = [:]
    /// The role that applies in every tenant, and to resources that all tenants share.
    package var clusterRole: Role?
    /// The user's ID at the single sign-on provider; if it is set, the provider decides the roles.
    package var subject: String?

    /// A user without any role.
    package init(name: String) throws(Problem) {
        guard Self.isValid(name: name) else {
            let shown = Value.string(name).forDisplay
            let advice = "up to \(Self.nameBytes) of a-z, 0-9 and . _ @ + -"
            throw .field("name", Reasons.validation.wrongValue(shown, advice))
        }
        self.name = name
    }

    private init() {}

    /// Parses the stored form that ``value`` returns.
    package init(_ value: Value) {
        self.init(lenient: value)
        for (tenant, limited) in value[Self.limitedKey]?.object ?? [:] {
            guard let role = Role(word: limited.text("role")) else { continue }
            (roles[tenant], apps[tenant]) = (role, limited.text("app"))
        }
    }

    private static let limitedKey = "limited"
    private static let nameBytes = 100

    /// Whether `name` is `[a-z0-9][a-z0-9._@+-]{0,99}`.
    package static func isValid(name: String) -> Bool {
        name.utf8.count <= nameBytes && name.utf8.first?.isLowercaseOrDigit == true
            && name.utf8.allSatisfy { $0.isLowercaseOrDigit || "._@+-".utf8.contains($0) }
    }

    /// The user's stored form.
    ///
    /// Roles that are limited to an app are kept apart. Earlier releases, which would ignore the
    /// limit, then find no role.
    package var value: Value {
        var (whole, limited) = (self, [String: Value]())
        for (tenant, app) in apps {
            guard let role = whole.roles.removeValue(forKey: tenant) else { continue }
            limited[tenant] = ["role": .string(role.word), "app": .string(app)]
        }
        return whole.encoded.with(["kind": "user"])
            .with(limited.isEmpty ? [:] : [Self.limitedKey: .object(limited)])
    }

    /// The user's role for all jobs of `tenant`, or of all tenants if that is `*`.
    package func unlimitedRole(in tenant: String) -> Role? {
        [apps[tenant] == nil ? roles[tenant] : nil, clusterRole].compactMap(\.self).max()
    }

    /// Whether the user has a role in some tenant or app where `other` has a lower one, or none.
    package func hasRights(beyond other: Self) -> Bool {
        func exceeds(_ role: Role, in tenant: String) -> Bool {
            let isSameApp = apps[tenant] != nil && apps[tenant] == other.apps[tenant]
            let held = isSameApp ? other.roles[tenant] : other.unlimitedRole(in: tenant)
            return held.map { $0 < role } ?? true
        }
        return clusterRole.map { exceeds($0, in: "*") } == true
            || roles.contains { exceeds($0.value, in: $0.key) }
    }
}

extension User: Document {
    package static let blank = Self()

    /// The fields of a user's record in the store.
    package static let table = FieldTable<Self>(
        [
            Field("name", \.name, .anyText, help: "The user's sign-in name."),
            Field("mail", \.mail, .anyText, help: "The user's email address."),
            Field("language", \.language, .anyText, help: "The console's language."),
            Field("zone", \.zone, .anyText, help: "The time zone in which times are shown."),
            Field(
                "roles",
                \.roles,
                .map(of: roleFormat, count: .max),
                help: "The user's role in each tenant."
            ),
            Field(
                "cluster_role",
                \.clusterRole,
                roleFormat,
                help: "The role that applies in every tenant."
            ),
            Field(
                "subject",
                \.subject,
                .anyText,
                help: "The user's id at the single sign-on provider."
            ),
        ].map(\.alwaysEncoded)
    )

    package static let roleFormat = Format.parsed(
        .word(Role.allCases.map(\.word)),
        advice: "a role",
        parse: Role.init(word:),
        text: \.word
    )
}
