internal import HostSetup
internal import Platform
internal import CommandTable
internal import LockLease
internal import Manifests
internal import Membership
internal import Operations
internal import Sealing
internal import StoreOpening
internal import Vocabulary

/// `rota-master token …`, which works on the store directly, and so needs no running master.
enum TokenCommands {
    /// The shortest prefix of an id that is accepted for a token.
    private static let minimumIDLength = 6

    static let all: [Command] = [
        Command(
            "token create",
            "Creates a token and prints it once; it cannot be shown again",
            details: "Works on the store itself, so it needs no running master.",
            options: MemberOptions.storeOptions + [
                .text("name", "NAME", "The person or program that the token is for"),
                .text(
                    "tenant",
                    "TENANT",
                    "The token's tenant, or * for all; if omitted, the tenant named default"
                ),
                .text(
                    "role",
                    "ROLE",
                    "reader, operator, editor, admin, worker or backup (default: reader)",
                    from: .choices(Role.tokenRoles.map(\.word))
                ),
                .text(
                    "app",
                    "APP",
                    "The app to restrict the token to; required for the worker role"
                ),
            ],
            examples: [
                Example(
                    "rota-master token create --store sqlite:///srv/rota/store.db --name li",
                    "Create a read-only token for the default tenant"
                )
            ]
        ),
        Command(
            "token list",
            "Lists the tokens with their names, tenants and roles",
            options: MemberOptions.storeOptions,
            examples: [
                Example(
                    "rota-master token list --store sqlite:///srv/rota/store.db",
                    "List the tokens; their secret values are not stored"
                )
            ]
        ),
        Command(
            "token rm",
            "Revokes a token; members reject it as soon as gossip reaches them",
            arguments: [Argument("ID", "The token's id from token list, or a prefix of it")],
            options: MemberOptions.storeOptions,
            examples: [
                Example(
                    "rota-master token rm 5f0c0f1e9a3b --store sqlite:///srv/rota/store.db",
                    "Revoke the token of a lost laptop"
                )
            ]
        ),
    ]

    static func run(_ invocation: Invocation) async throws -> Int32 {
        let url = try MemberOptions.storeURL(invocation)
        switch invocation.path.last {
        case "list":
            let tokens = try await tokens(in: openStore(url, mustExist: true))
            for line in lines(of: tokens) { print(line) }
        case "rm":
            try await remove(invocation.argument("ID") ?? "", openStore(url, mustExist: true))
        default: try await create(invocation, url)
        }
        return 0
    }

    private static func create(_ invocation: Invocation, _ url: String) async throws {
        let app = invocation.text("app")
        if let app, !AppName.isValid(app) {
            throw MemberError("--app is \(app.quoted). Expected \(AppName.form)")
        }
        guard let name = invocation.text("name") ?? app, !name.isEmpty else {
            throw MemberError("--name is missing: name the person or program that the token is for")
        }
        let tenant = invocation.text("tenant") ?? "default"
        guard tenant == "*" || ObjectKey.isValid(name: tenant) else {
            throw MemberError(
                "--tenant is \"\(tenant)\". Use only a-z, 0-9 and . _ / -, or * for all tenants"
            )
        }
        let role = invocation.text("role").flatMap(Role.init(tokenWord:)) ?? .reader
        if role == .worker, app == nil || tenant == "*" {
            throw MemberError(
                "A worker token must be limited to one app in one tenant. Add --app APP"
            )
        }
        if role == .backup, app != nil || tenant != "*" {
            throw MemberError("A backup token is for all tenants and no app. Add --tenant '*'")
        }
        let token = try await create(name: name, tenant: tenant, role: role, app: app) {
            try openStore(url)
        }
        print(token.text)
    }

    /// Writes a new token into the store, which is opened only if the token is valid.
    static func create(
        name: String,
        tenant: String,
        role: Role,
        app: String? = nil,
        in store: () throws -> any LeaseStore
    ) async throws -> AccessToken {
        let token = AccessToken.generate()
        var scope = TokenScope(name: name, tenant: tenant, role: role)
        scope.app = app
        let edit = scope.edit(for: token.digest)
        if let fieldError = StoredBodyCheck.errors(in: scope.body, of: .token).first {
            throw MemberError("--name is invalid: \(fieldError.detail)")
        }
        try await commit(edit, to: try store(), by: "token create")
        return token
    }

    static func lines(of tokens: [ObjectRecord]) -> [String] {
        let rows = tokens.map { record -> [String] in
            let scope = TokenScope(record)
            let words = [scope?.name, scope?.tenant, scope?.role.word].map { $0 ?? "?" }
            return [TokenScope.id(of: record.key.name)] + words.map(\.sanitized) + [
                record.createdAt.description
            ]
        }
        let table = [["ID", "NAME", "TENANT", "ROLE", "CREATED"]] + rows
        let widths = (0..<5).map { column in table.map { $0[column].count }.max() ?? 0 }
        return table.map { row in
            let cells = zip(row, widths).map { cell, width in
                cell + String(repeating: " ", count: width - cell.count)
            }
            return String(cells.joined(separator: "  ").reversed().drop { $0 == " " }.reversed())
        }
    }

    private static func remove(_ id: String, _ store: any LeaseStore) async throws {
        let token = try find(id, among: try await tokens(in: store))
        let edit = ObjectEdit(
            key: token.key,
            expecting: .version(token.version),
            uid: token.uid,
            change: .delete
        )
        try await commit(edit, to: store, by: "token rm")
        let name = TokenScope(token)?.name ?? "?"
        print("Revoked token \(TokenScope.id(of: token.key.name)) of \(name.sanitized).")
    }

    /// The one token whose id begins with `id`.
    static func find(
        _ id: String,
        among tokens: [ObjectRecord]
    ) throws(MemberError) -> ObjectRecord {
        guard id.count >= minimumIDLength else {
            throw MemberError(
                """
                \"\(id.sanitized)\" is too short for an id. Give at least \(minimumIDLength) \
                characters
                """
            )
        }
        let found = tokens.filter { $0.key.name.hasPrefix(id.lowercased()) }
        guard let token = found.first else {
            throw MemberError("There is no token \(id.sanitized). See rota-master token list")
        }
        guard found.count == 1 else {
            throw MemberError(
                "\(found.count) token ids begin with \(id.sanitized). Give a longer prefix"
            )
        }
        return token
    }

    /// All tokens that have not been revoked, oldest first.
    private static func tokens(in store: any LeaseStore) async throws -> [ObjectRecord] {
        let found = try await store.objects(of: .token, in: "system") { !$0.isDeleted }
        return found.sorted { ($0.createdAt, $0.key) < ($1.createdAt, $1.key) }
    }

    private static func commit(
        _ edit: ObjectEdit,
        to store: any LeaseStore,
        by author: String
    ) async throws {
        let trail = EditTrail(by: .command(author), at: SystemClock.wall)
        let writes = trail.writes(for: edit, replacing: try await store.object(edit.key))
        let guards = try await Tenancy(store).admit(to: [edit].growingTenants)
        _ = try await store.commit([edit], id: .random, author: author, posting: guards + writes)
    }
}
