// Commands for API tokens.

internal import API
internal import CommandTable
internal import Vocabulary

/// Commands about the tokens of services.
struct Tokens: CommandHandler {
    static let name = Argument(
        "NAME",
        "A name that says who or what uses the token",
        count: .optional
    )
    static let nameOption = Option.text(
        "name",
        "NAME",
        "The token's name; same as the NAME argument"
    )
    static let role = Option.text(
        "role",
        "ROLE",
        "The token's role; reader by default",
        from: .choices(Role.tokenRoles.map(\.word))
    )
    static let lifetime = Option.duration(
        "ttl",
        "How long the token is valid; by default without end if a user creates it for a "
            + "service, and otherwise as long as your own"
    )
    static let app = Noun.app.option(
        "The app whose runs a worker token may take; with other roles, limits the token to "
            + "jobs named APP/…"
    )
    static let isForCluster = Option.flag(
        "cluster",
        "Grant access to all tenants, and to managing nodes and masters"
    )
    static let isPersonal = Option.flag("personal", "Work with tokens that act as you")
    static let id = Argument(
        "ID",
        "The token's id, as shown by token list",
        from: Noun.token.source
    )

    let session: Session

    func list() async throws(Failure) {
        if given.has(Self.isPersonal) { return try await PersonalTokens(session: session).list() }
        let tokens = try await api.list(Endpoints.tokens())
        try session.list(tokens, in: columns(times.relative), ifEmpty: "There are no tokens.")
    }

    func show() async throws(Failure) {
        let id = given.value(Self.id)
        let tokens = try await api.list(Endpoints.tokens())
        guard let token = tokens.first(where: { $0.id == id }) else { throw Noun.token.missing(id) }
        var facts = FactSheet(columns(times.inFull), of: token.content)
        facts.add("created", "\(times.inFull(token.created)) by \(token.author)")
        session.print(token.value, as: token.title, facts: facts)
    }

    private func columns(_ time: @escaping TimeText.Formatter) -> [ListColumn<TokenView>] {
        [
            ListColumn(.fixed("ID")) { $0.id }, ListColumn(.fixed("NAME")) { $0.name },
            ListColumn(.fixed("TENANT")) { $0.tenant },
            ListColumn(.fixed("ROLE")) { $0.role?.text },
            ListColumn(.fixed("APP")) { $0.app },
            ListColumn(.fixed("EXPIRES")) { $0.expires.map(time) },
            ListColumn(.fixed("LAST USED")) { ($0.lastUse?.time).map(time) },
            ListColumn(.elastic("FROM")) { $0.lastUse?.address },
        ]
    }

    func create() async throws(Failure) {
        if given.has(Self.isPersonal) { return try await PersonalTokens(session: session).create() }
        var body = TokenRequest()
        body.name =
            given.values(Self.name).first ?? given.text(Self.nameOption) ?? given.text(Self.app)
            ?? ""
        body.role = given.text(Self.role).map(OpenEnum.init(text:))
        body.app = given.text(Self.app)
        body.lifetime = given.duration(Self.lifetime)
        body.tenant = given.has(Self.isForCluster) ? "*" : nil
        let token = try await api.change(Endpoints.createToken(body: body)).response
        if body.lifetime == nil, let end = token.expires {
            session.printNote(
                "The new token expires when your own token does, at \(times.absolute(end))."
            )
        }
        session.print(
            alone: token.text ?? "",
            of: token.value,
            as: token.title,
            message:
                "✓ \(token.title) has the role \(token.role?.text ?? ""). It is shown only once:"
        )
    }

    func remove() async throws(Failure) {
        if given.has(Self.isPersonal) { return try await PersonalTokens(session: session).remove() }
        let id = given.value(Self.id)
        try await session.requireExisting(.token, called: id)
        try await session.delete("token/\(id)", by: Endpoints.removeToken(id))
    }
}

extension TokenView: Titled {
    var title: String { "\(kind)/\(id)" }
}
