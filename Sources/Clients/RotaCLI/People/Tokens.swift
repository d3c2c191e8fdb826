// What programs sign in with.

internal import CommandTable
internal import Vocabulary

/// Commands about tokens.
enum Tokens {
    private static func title(_ token: Value) -> String { "token/\(token.text("id"))" }

    static func list(_ session: Session) async throws(Failure) -> ExitCode {
        session.print(
            try await session.api.list("/v1/tokens"),
            as: title,
            under: ["ID", "NAME", "TENANT", "ROLE", "APP", "ENDS", "LAST USED", "FROM"],
            orSay: "There are no tokens."
        ) { token in
            let times = [token["expires"], token["last_used"]?["at"]].map {
                session.times.near($0?.instant)
            }
            return ["id", "name", "tenant", "role", "app"].map(token.text) + times + [
                token["last_used"]?.text("address") ?? ""
            ]
        }
        return .done
    }

    static func create(_ session: Session) async throws(Failure) -> ExitCode {
        let given = session.invocation
        let (token, _) = try await session.api.change(
            "POST",
            "/v1/tokens",
            body: [
                "name": .of(given.argument("NAME") ?? given.text("name") ?? given.text("app")),
                "role": .of(given.text("role")), "app": .of(given.text("app")),
                "ttl": .of(given.duration("ttl").map(DurationText.format)),
                "tenant": given.flag("cluster") ? "*" : .null,
            ]
        )
        if given.duration("ttl") == nil, let end = token["expires"]?.instant {
            session.note("It runs out with your own token, at \(session.times.absolute(end)).")
        }
        session.print(
            "token",
            of: token,
            as: title(token),
            saying: "✓ \(title(token)) is \(token.text("role")). It is shown only this once:"
        )
        return .done
    }

    static func remove(_ session: Session) async throws(Failure) -> ExitCode {
        let given = session.invocation.argument("ID") ?? ""
        let lead = "token/"
        let id = given.hasPrefix(lead) ? String(given.dropFirst(lead.count)) : given
        return try await session.delete("token", id)
    }
}
