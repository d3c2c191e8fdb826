// Commands for API tokens.

internal import API
internal import CommandTable
internal import Vocabulary

/// Commands about tokens.
enum Tokens {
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
        from: .choices(RotaTable.roles + ["worker"])
    )
    static let lifetime = Option.duration(
        "ttl",
        "How long the token is valid; by default as long as your own"
    )
    static let app = Noun.app.option(
        "The app of a worker token; with other roles, limits access to the jobs APP/…"
    )
    static let isForCluster = Option.flag("cluster", "Grant access to all tenants and to the hosts")
    static let id = Argument(
        "ID",
        "The token's id, as shown by token list",
        from: Noun.token.source
    )

    static func list(_ session: Session) async throws(Failure) -> ExitCode {
        try session.list(
            try await session.api.list(Endpoints.tokens()),
            as: \.title,
            ifEmpty: "There are no tokens.",
            columns: columns(session.times.relative)
        )
        return .done
    }

    static func show(_ session: Session) async throws(Failure) -> ExitCode {
        let id = session.invocation.value(id)
        let tokens = try await session.api.list(Endpoints.tokens())
        guard let token = tokens.first(where: { $0.id == id }) else { throw Noun.token.missing(id) }
        var facts = FactSheet(columns(session.times.inFull), of: token.content)
        facts.add("created", "\(session.times.inFull(token.created)) by \(token.author)")
        session.print(token.value, as: token.title, facts: facts)
        return .done
    }

    private static func columns(_ time: @escaping TimeText.Formatter) -> [ListColumn<TokenView>] {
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

    static func create(_ session: Session) async throws(Failure) -> ExitCode {
        let given = session.invocation
        var body = TokenRequest()
        body.name = given.values(name).first ?? given.text(nameOption) ?? given.text(app) ?? ""
        body.role = given.text(role).map(OpenEnum.init(text:))
        body.app = given.text(app)
        body.lifetime = given.duration(lifetime)
        body.tenant = given.has(isForCluster) ? "*" : nil
        let token = try await session.api.change(Endpoints.createToken(body: body)).response
        if body.lifetime == nil, let end = token.expires {
            session.printNote(
                "The new token expires with your own, at \(session.times.absolute(end))."
            )
        }
        session.print(
            alone: token.text ?? "",
            of: token.value,
            as: token.title,
            message:
                "✓ \(token.title) has the role \(token.role?.text ?? ""). It is shown only once:"
        )
        return .done
    }

    static func remove(_ session: Session) async throws(Failure) -> ExitCode {
        let id = session.invocation.value(id)
        try await session.requireExisting(.token, called: id)
        try await session.delete("token/\(id)", by: Endpoints.removeToken(id))
        return .done
    }
}

extension TokenView {
    fileprivate var title: String { "\(kind)/\(id)" }
}
