// Commands for API tokens.

internal import API
internal import CommandTable
internal import Vocabulary

/// Commands about tokens.
enum Tokens {
    static let name = Argument("NAME", "Whom or what it is for", count: .optional)
    static let nameOption = Option.text("name", "NAME", "The same as the argument")
    static let role = Option.text(
        "role",
        "ROLE",
        "What it may do; reader unless told",
        from: .choices(RotaTable.roles + ["worker"])
    )
    static let lifetime = Option.duration(
        "ttl",
        "DURATION",
        "How long it holds; as long as yours unless told"
    )
    static let app = Option.text(
        "app",
        "APP",
        "A worker's app; other roles reach only the jobs APP/…",
        from: Noun.app.source
    )
    static let isForCluster = Option.flag("cluster", "For all tenants, and for the hosts")
    static let id = Argument("ID", "Its id in token list", from: Noun.token.source)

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
        facts.add("made", "\(session.times.inFull(token.created)) by \(token.author)")
        session.print(token.value, as: token.title, facts: facts)
        return .done
    }

    private static func columns(_ time: @escaping TimeText.Formatter) -> [ListColumn<TokenView>] {
        [
            ListColumn(.fixed("ID")) { $0.id }, ListColumn(.fixed("NAME")) { $0.name },
            ListColumn(.fixed("TENANT")) { $0.tenant },
            ListColumn(.fixed("ROLE")) { $0.role?.text },
            ListColumn(.fixed("APP")) { $0.app },
            ListColumn(.fixed("ENDS")) { $0.expires.map(time) },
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
            session.printNote("It runs out with your own token, at \(session.times.absolute(end)).")
        }
        session.print(
            alone: token.text ?? "",
            of: token.value,
            as: token.title,
            message: "✓ \(token.title) is \(token.role?.text ?? ""). It is shown only this once:"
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
