// Commands for join tokens, the lasting credentials with which hosts join a cluster.

internal import API
internal import CommandTable

/// The commands under `cluster join-token`.
struct JoinTokenCommands: CommandHandler {
    static let name = Argument("NAME", "A name that says which hosts use the token")
    static let existing = Noun.joinToken.argument("The token's name")
    static let role = Option.text(
        "role",
        "ROLE",
        "The role of the hosts; node by default",
        from: .choices(JoinScope.Role.allCases.map(\.word))
    )
    static let tag = Option.repeated(
        "tag",
        "KEY=VALUE",
        "A tag that the nodes get; they cannot ask for others"
    )
    static let ephemeral = Option.flag(
        "ephemeral",
        "Forget the nodes without an alert when they vanish"
    )
    static let lifetime = Option.duration(
        "ttl",
        "How long the token is valid; by default until it is revoked"
    )
    static let address = Option.repeated(
        "address",
        "HOST:PORT",
        "Where hosts find a master, such as a DNS name; by default the running masters"
    )

    let session: Session

    func create() async throws(Failure) {
        var body = JoinTokenRequest()
        body.name = given.value(Self.name)
        if let role = given.text(Self.role) { body.scope.role = OpenEnum(text: role) }
        body.scope.tags = try given.assignments(Self.tag)
        body.scope.isEphemeral = given.has(Self.ephemeral)
        body.lifetime = given.duration(Self.lifetime)
        body.addresses = given.texts(Self.address)
        let token = try await api.change(Endpoints.createJoinToken(body: body)).response
        session.print(
            alone: token.invitation ?? "",
            of: token.value,
            as: token.title,
            message: "✓ \(token.title) created, for rota-\(token.scope.role.text) join. "
                + "Keep it secret. It is shown only once:"
        )
    }

    func list() async throws(Failure) {
        let time = times.relative
        let columns: [ListColumn<JoinTokenView>] = [
            ListColumn(.fixed("NAME")) { $0.name },
            ListColumn(.fixed("ROLE")) { $0.scope.role.text },
            ListColumn(.fixed("EPHEMERAL")) { $0.scope.isEphemeral ? "yes" : "no" },
            ListColumn(.fixed("EXPIRES")) { $0.expires.map(time) ?? "never" },
            ListColumn(.elastic("TAGS")) { token in
                token.scope.tags.map { "\($0)=\($1)" }.sorted().joined(separator: ",")
            },
            ListColumn(.elastic("MASTERS")) { $0.addresses.joined(separator: ",") },
        ]
        let tokens = try await api.list(Endpoints.joinTokens())
        try session.list(tokens, in: columns, ifEmpty: "There are no join tokens.")
    }

    func remove() async throws(Failure) {
        let name = given.value(Self.existing)
        try await session.requireExisting(.joinToken, called: name)
        try await session.delete("join-token/\(name)", by: Endpoints.removeJoinToken(name))
    }
}

extension JoinTokenView: Titled {
    var title: String { "join-token/\(name)" }
}
