// What a token is for and may do, as the list has it.

internal import Documents
package import LockLease
package import Vocabulary

/// The body of a token's object; the token itself is stored nowhere.
package struct TokenScope: Equatable, Sendable {
    private typealias Body = KeyedMapping<Key>

    private enum Key: String {
        case name, tenant, role, limited, app, expires
        case maker = "made_by"
    }

    /// Whom or what it is for.
    package let name: String
    /// `*`: every tenant, and the cluster itself.
    package let tenant: String
    package let role: Role
    /// It reaches only the job of this name, the jobs below `app/`, and their runs.
    package var app: String?
    package var expires: Instant?
    /// The user who has made it, be it by way of other tokens.
    ///
    /// Of a token that does not say so, it is the author of its edit.
    package var maker: String?

    package init(name: String, tenant: String, role: Role) {
        self.name = name
        self.tenant = tenant
        self.role = role
    }

    /// `nil` for a token that was taken back, or that this release cannot read.
    package init?(_ record: ObjectRecord) {
        let body = Body(JSON.parseIfValid(record.body) ?? .null)
        let limits = body[.limited].map { Body($0) }
        guard let name = body[.name]?.string, let tenant = body[.tenant]?.string,
            let role = Role(tokenWord: (limits ?? body).text(.role))
        else { return nil }
        self.init(name: name, tenant: tenant, role: role)
        app = limits?[.app]?.string
        expires = limits?[.expires]?.instant
        maker = body[.maker]?.string ?? record.author
    }

    /// Where the token with this digest is kept in the list.
    package static func key(of digest: String) -> ObjectKey {
        ObjectKey(tenant: "system", kind: .token, name: digest)
    }

    /// Where the ledger says when and from where that token was last used.
    package static func useKey(of digest: String) -> String { "token-use/" + digest }

    /// By what people name that token.
    package static func id(of digest: String) -> String { String(digest.prefix(12)) }

    /// Whether a token of `app` reaches the job `name`.
    package static func app(_ app: String?, reaches name: String) -> Bool {
        app.map { name == $0 || name.hasPrefix($0 + "/") } ?? true
    }

    /// Release 0.1.0 finds no role in a token with limits, and so refuses what it cannot limit.
    package var body: [UInt8] {
        var body: Body = [
            .name: .string(name), .tenant: .string(tenant), .maker: maker.map(Value.string),
        ]
        if app == nil, expires == nil {
            body[.role] = .string(role.word)
        } else {
            let limits: Body = [.role: .string(role.word), .app: .of(app), .expires: .of(expires)]
            body[.limited] = limits.value
        }
        return JSON.bytes(body.value)
    }

    /// The edit that makes the token with `digest` one of this scope.
    package func edit(for digest: Digest) -> ObjectEdit {
        ObjectEdit(
            key: Self.key(of: digest.description),
            expecting: .absent,
            uid: UID(digest.description),
            change: .put(body: body, gate: nil)
        )
    }
}
