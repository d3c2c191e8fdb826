// `rota-master token …`: creates, lists and revokes tokens.

internal import Platform
internal import CommandTable
internal import Documents
internal import LockLease
internal import Manifests
internal import MemberAPI
internal import Membership
internal import Operations
internal import Sealing
internal import StoreOpening
internal import Vocabulary

/// Commands that write tokens into the store itself, so that they need no running master.
enum TokenCommands {
    /// The shortest prefix of an id that is accepted for a token.
    private static let minimumIDLength = 6

    static let all: [Command] = [
        Command(
            "token create",
            "Makes a token and prints it; it is kept nowhere and shown only once",
            details: "Works on the store itself, so it needs no running master.",
            options: MemberOptions.storeOptions + [
                .text("name", "NAME", "Whom or what it is for"),
                .text("tenant", "TENANT", "What it may see (default); * for all tenants"),
                .text(
                    "role",
                    "ROLE",
                    "reader, operator, editor, admin or worker (reader)",
                    from: .choices(Role.tokenRoles.map(\.word))
                ),
                .text("app", "APP", "The one app that it is for; a worker needs this"),
            ],
            examples: [
                Example(
                    "rota-master token create --store sqlite:///srv/rota/store.db --name li",
                    "A token that may look at everything in tenant default"
                )
            ]
        ),
        Command(
            "token list",
            "Lists the tokens: to whom each was given, and what it may do",
            options: MemberOptions.storeOptions,
            examples: [
                Example(
                    "rota-master token list --store sqlite:///srv/rota/store.db",
                    "The tokens themselves are kept nowhere"
                )
            ]
        ),
        Command(
            "token rm",
            "Takes a token back; members refuse it as soon as gossip has reached them",
            arguments: [Argument("ID", "The token's id in token list, or its beginning")],
            options: MemberOptions.storeOptions,
            examples: [
                Example(
                    "rota-master token rm 5f0c0f1e9a3b --store sqlite:///srv/rota/store.db",
                    "Somebody has lost a notebook"
                )
            ]
        ),
    ]

    static func run(_ invocation: Invocation) async throws -> Int32 {
        let url = try MemberOptions.storeURL(invocation)
        switch invocation.path.last {
        case "list": return try await list(try openStore(url, mustExist: true))
        case "rm":
            return try await remove(
                invocation.argument("ID") ?? "",
                try openStore(url, mustExist: true)
            )
        default: return try await create(invocation, url)
        }
    }

    private static func create(_ invocation: Invocation, _ url: String) async throws -> Int32 {
        let app = invocation.text("app")
        if let app, !AppName.isValid(app) {
            throw MemberError("--app is \(app.quoted). Write \(AppName.form)")
        }
        guard let name = invocation.text("name") ?? app, !name.isEmpty else {
            throw MemberError("--name is missing: say whom the token is for")
        }
        let tenant = invocation.text("tenant") ?? "default"
        guard tenant == "*" || ObjectKey.isValid(name: tenant) else {
            throw MemberError("--tenant is \"\(tenant)\". Write a-z, 0-9 and . _ / -, or *")
        }
        let role = invocation.text("role").flatMap(Role.init(tokenWord:)) ?? .reader
        guard role != .worker || app != nil && tenant != "*" else {
            throw MemberError("A worker's token is for one app of one tenant. Write --app APP")
        }
        print(
            try await create(name: name, tenant: tenant, role: role, app: app) {
                try openStore(url)
            }.text
        )
        return 0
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
        if let fieldError = StoredBodyCheck.errors(of: edit).first {
            throw MemberError("--name cannot be that: \(fieldError.detail)")
        }
        try await commit(edit, to: try store(), by: "token create")
        return token
    }

    private static func list(_ store: any LeaseStore) async throws -> Int32 {
        let tokens = try await tokens(in: store)
        for line in lines(of: tokens) { print(line) }
        return 0
    }

    /// Formats `tokens` as a table with a header row.
    static func lines(of tokens: [ObjectRecord]) -> [String] {
        let rows = tokens.map { record -> [String] in
            let scope = TokenScope(record)
            let words = [scope?.name, scope?.tenant, scope?.role.word].map { $0 ?? "?" }
            return [id(of: record)] + words.map(\.sanitized) + [record.createdAt.description]
        }
        let table = [["ID", "NAME", "TENANT", "ROLE", "MADE"]] + rows
        let widths = (0..<5).map { column in table.map { $0[column].count }.max() ?? 0 }
        return table.map { row in
            let cells = zip(row, widths).map { cell, width in
                cell + String(repeating: " ", count: width - cell.count)
            }
            return String(cells.joined(separator: "  ").reversed().drop { $0 == " " }.reversed())
        }
    }

    private static func remove(_ id: String, _ store: any LeaseStore) async throws -> Int32 {
        let token = try find(id, among: try await tokens(in: store))
        let edit = ObjectEdit(
            key: token.key,
            expecting: .version(token.version),
            uid: token.uid,
            change: .delete
        )
        try await commit(edit, to: store, by: "token rm")
        let name = TokenScope(token)?.name ?? "?"
        print("Token \(Self.id(of: token)) of \(name.sanitized) is taken back.")
        return 0
    }

    /// The one token whose id begins with `id`.
    static func find(
        _ id: String,
        among tokens: [ObjectRecord]
    ) throws(MemberError) -> ObjectRecord {
        guard id.count >= minimumIDLength else {
            throw MemberError(
                "\"\(id.sanitized)\" is too short for an id. Write \(minimumIDLength) digits of it"
            )
        }
        let found = tokens.filter { $0.key.name.hasPrefix(id.lowercased()) }
        guard let token = found.first else {
            throw MemberError("There is no token \(id.sanitized). See rota-master token list")
        }
        guard found.count == 1 else {
            throw MemberError("\(found.count) tokens begin with \(id.sanitized). Write more of it")
        }
        return token
    }

    private static func id(of record: ObjectRecord) -> String {
        TokenScope.id(of: record.key.name)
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

extension AuditSource {
    /// The audit source for the user who ran `rota-master words` on this host.
    static func command(_ words: String) -> Self {
        Self(
            name: Terminal.environment["SUDO_USER"] ?? HostUser.own.name,
            via: "rota-master \(words)",
            master: Machine.hostName
        )
    }
}
