// What a token is for and may do, as the list has it.

internal import Documents
internal import Fields
package import LockLease
package import Vocabulary

/// The body of a token's object; the token itself is stored nowhere.
package struct TokenScope: Equatable, Sendable {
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
        guard let body = try? JSON.parse(record.body), let name = body["name"]?.string,
            let tenant = body["tenant"]?.string,
            let role = Role(tokenWord: (body["limited"] ?? body).text("role"))
        else { return nil }
        self.init(name: name, tenant: tenant, role: role)
        app = body["limited"]?["app"]?.string
        expires = body["limited"]?["expires"]?.instant
        maker = body["made_by"]?.string ?? record.author
    }

    /// Reads a request for a token of `tenant`: `name`, `role`, `app` and `ttl`.
    package init(wish: Value, tenant: String, at now: Instant) throws(Problem) {
        // The request's tenant is checked like one that is written.
        let field = TokenWish.name(of: \.tenant)
        let lacksTenant = wish.object != nil && wish[field] ?? .null == .null
        let wish = try TokenWish(checking: lacksTenant ? wish.with([field: .string(tenant)]) : wish)
        self.init(name: wish.name, tenant: wish.tenant ?? tenant, role: wish.role)
        app = wish.app
        expires = wish.lifetime.map(now.advanced)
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
        let rights: [String: Value] =
            app == nil && expires == nil
            ? ["role": .string(role.word)]
            : ["limited": ["role": .string(role.word), "app": .of(app), "expires": .of(expires)]]
        var members = rights
        members["name"] = .string(name)
        members["tenant"] = .string(tenant)
        members["made_by"] = maker.map(Value.string)
        return JSON.bytes(Value.object(members))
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

/// What a request for a token says.
private struct TokenWish: Document {
    var name = ""
    var tenant: String?
    var role = Role.reader
    var app: String?
    var lifetime: Duration?

    static let blank = Self()

    static let table = FieldTable<Self>([
        Field("name", \.name, .text(bytes: StoredForm.tokenNameBytes), help: "Whom it is for.")
            .checked { wish, members in
                guard wish.name.isEmpty || wish.name != wish.name.plain else { return }
                members.fault(\.name, "say in one line whom the token is for")
            },
        Field("tenant", \.tenant, .text(bytes: 127), help: "Its tenant, or `*` for all."),
        Field("role", \.role, .role(among: Role.ofTokens), help: "What it may do."),
        Field("app", \.app, .text(bytes: 127), help: "The one application that it reaches.")
            .checked(checkReach),
        Field(
            "ttl",
            \.lifetime,
            .duration(in: .seconds(1) ... .seconds(3_650 * 86_400)),
            help: "How long it is valid."
        ),
    ])

    private static func checkReach(_ wish: Self, _ members: Members<Self>) {
        if wish.role == .worker, wish.app == nil || wish.tenant == "*" {
            members.fault(\.app, "a worker's token is for one app of one tenant; name them")
        }
        func check(_ name: String?, at path: PartialKeyPath<Self>) {
            guard let name, !ObjectKey.isValid(name: name) else { return }
            members.place(of: path).wrong(.string(name), write: "a-z, 0-9 and . _ / -")
        }
        check(wish.role == .worker ? wish.app?.lowercased() : wish.app, at: \.app)
        check(wish.tenant == "*" ? nil : wish.tenant, at: \.tenant)
    }
}
