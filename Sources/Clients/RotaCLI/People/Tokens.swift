// What programs sign in with.

internal import API
internal import CommandTable
internal import Vocabulary

/// Commands about tokens.
enum Tokens {
    static func list(_ session: Session) async throws(Failure) -> ExitCode {
        session.print(
            try await session.api.list(Endpoints.tokens()),
            as: \.title,
            under: ["ID", "NAME", "TENANT", "ROLE", "APP", "ENDS", "LAST USED", "FROM"],
            orSay: "There are no tokens."
        ) { token in
            let rights = [token.name, token.tenant, token.role?.text, token.app].map { $0 ?? "" }
            let times = [token.expires, token.lastUse?.time].map { session.times.near($0) }
            return [token.id] + rights + times + [token.lastUse?.address ?? ""]
        }
        return .done
    }

    static func create(_ session: Session) async throws(Failure) -> ExitCode {
        let given = session.invocation
        var body = TokenRequest()
        body.name = given.argument("NAME") ?? given.text("name") ?? given.text("app") ?? ""
        body.role = given.text("role").map(Word.init(text:))
        body.app = given.text("app")
        body.lifetime = given.duration("ttl")
        body.tenant = given.flag("cluster") ? "*" : nil
        let token = try await session.api.change(Endpoints.createToken(body: body)).answer
        if body.lifetime == nil, let end = token.expires {
            session.note("It runs out with your own token, at \(session.times.absolute(end)).")
        }
        session.print(
            alone: token.text ?? "",
            of: token.value,
            as: token.title,
            saying: "✓ \(token.title) is \(token.role?.text ?? ""). It is shown only this once:"
        )
        return .done
    }

    static func remove(_ session: Session) async throws(Failure) -> ExitCode {
        let given = session.invocation.argument("ID") ?? ""
        let lead = "token/"
        let id = given.hasPrefix(lead) ? String(given.dropFirst(lead.count)) : given
        try await session.delete(lead + id, by: Endpoints.removeToken(id))
        return .done
    }
}

extension TokenView {
    fileprivate var title: String { "\(kind)/\(id)" }
}
