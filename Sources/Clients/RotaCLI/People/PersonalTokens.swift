internal import API
internal import Manifests
internal import Vocabulary

/// The `token` commands with `--personal`, whose tokens act as the calling user.
struct PersonalTokens: CommandHandler {
    let session: Session

    func list() async throws(Failure) {
        session.print(
            try await all(),
            as: \.tokenTitle,
            ifEmpty: "You have no personal tokens. Try: rota login"
        ) { tokens in
            let rows = tokens.map {
                [
                    TokenScope.id(of: $0.id), $0.browser, $0.role?.text ?? "yours",
                    times.relative($0.expires), $0.address,
                ]
            }
            let columns = ["ID", "NAME", "ROLE", "EXPIRES"].map { TextTable.Column.fixed($0) }
            return TextTable(columns + [.elastic("FROM")], texts: rows)
        }
    }

    func create() async throws(Failure) {
        var body = PersonalTokenRequest()
        body.name = given.values(Tokens.name).first ?? given.text(Tokens.nameOption) ?? ""
        body.role = given.text(Tokens.role).map(OpenEnum.init(text:))
        body.lifetime = given.duration(Tokens.lifetime)
        let token = try await api.change(Endpoints.createPersonalToken(body: body)).response
        let limit = token.role.map { ", at most as \($0.text)," } ?? ""
        let effect = "acts as you\(limit) until \(times.absolute(token.expires))"
        session.print(
            alone: token.text ?? "",
            of: token.value,
            as: token.tokenTitle,
            message:
                "✓ \(token.tokenTitle) \(effect). It is shown only once:"
        )
    }

    func remove() async throws(Failure) {
        let id = given.value(Tokens.id)
        let token = try await all().first { [$0.id, TokenScope.id(of: $0.id)].contains(id) }
        guard let token else {
            throw Failure(
                .notFound,
                "You have no personal token \(id.quoted)",
                next: "rota token list --personal"
            )
        }
        try session.confirm("Delete \(token.tokenTitle), and any token that was created with it")
        _ = try await api.change(Endpoints.endSession(token.id))
        session.report("\(token.tokenTitle) deleted", as: token.tokenTitle)
    }

    private func all() async throws(Failure) -> [Encoded<SessionView>] {
        try await api.get(Endpoints.sessions()).items.filter(\.isToken)
    }
}

extension SessionView {
    fileprivate var tokenTitle: String { "token/" + TokenScope.id(of: id) }
}
