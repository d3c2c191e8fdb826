internal import Documents
package import Vocabulary

/// A token's purpose and permissions in the job list; the token itself is stored nowhere.
package struct TokenScope: Equatable, Sendable {
    private typealias Body = KeyedMapping<Key>

    private enum Key: String {
        case name, tenant, role, limited, app, expires
        case maker = "made_by"
    }

    /// The name of the token's holder or purpose.
    package let name: String
    /// The tenant that the token may access; `*` means every tenant and the cluster itself.
    package let tenant: String
    package let role: Role
    /// If set, limits the token to the job of this name, the jobs under `app/`, and their runs.
    package var app: String?
    package var expires: Instant?
    /// The user who created the token, directly or through other tokens.
    ///
    /// If the body does not record one, this is the author of the token's edit.
    package var creator: String?

    package init(name: String, tenant: String, role: Role) {
        self.name = name
        self.tenant = tenant
        self.role = role
    }

    /// Parses a token's record; returns `nil` if it was revoked or this release cannot read it.
    package init?(_ record: ObjectRecord) {
        let body = Body(JSON.parseIfValid(record.body) ?? .null)
        let limits = body[.limited].map { Body($0) }
        guard let name = body[.name]?.string, let tenant = body[.tenant]?.string,
            let role = Role(tokenWord: (limits ?? body).text(.role))
        else { return nil }
        self.init(name: name, tenant: tenant, role: role)
        app = limits?[.app]?.string
        expires = limits?[.expires]?.instant
        creator = body[.maker]?.string ?? record.author
    }

    package static func key(of digest: String) -> ObjectKey {
        ObjectKey(tenant: "system", kind: .token, name: digest)
    }

    /// The key of the store record that says when and from where a token was last used.
    package static func useKey(of digest: String) -> String { "token-use/" + digest }

    /// The short ID by which users refer to the token with this digest.
    package static func id(of digest: String) -> String { String(digest.prefix(12)) }

    /// The stored body.
    ///
    /// For a token with an `app` or an expiry, the role is stored under `limited`. Release 0.1.0,
    /// which would ignore those limits, then finds no role and refuses the token.
    package var body: [UInt8] {
        var body: Body = [
            .name: .string(name), .tenant: .string(tenant), .maker: creator.map(Value.string),
        ]
        if app == nil, expires == nil {
            body[.role] = .string(role.word)
        } else {
            let limits: Body = [.role: .string(role.word), .app: .of(app), .expires: .of(expires)]
            body[.limited] = limits.value
        }
        return JSON.bytes(body.value)
    }
}
