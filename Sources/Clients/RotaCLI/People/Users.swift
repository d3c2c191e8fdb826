// The people who sign in.

internal import API
internal import CommandTable
internal import Vocabulary

/// Commands about users, and about whoever types them.
enum Users {
    static func whoami(_ session: Session) async throws(Failure) -> ExitCode {
        let me = try await session.api.get("/v1/whoami")
        let limits = [
            me["app"]?.string.map { "only for the app \($0)" },
            me["expires"]?.instant.map { "until \(session.times.absolute($0))" },
        ]
        let words =
            "\(me.text("name")): "
            + ([roles(of: me)] + limits.compactMap(\.self)).joined(separator: ", ")
        session.print(
            session.settings.format.text(of: me, as: [OutputFormat.title(of: me)]) ?? words.plain
                + "\n"
        )
        return .done
    }

    static func console(_ session: Session) async throws(Failure) -> ExitCode {
        let (link, _) = try await session.api.change("POST", "/v1/sessions:link")
        session.print(
            "link",
            of: link,
            as: link.text("link"),
            saying: "This link signs in once, within an hour:"
        )
        return .done
    }

    static func list(_ session: Session) async throws(Failure) -> ExitCode {
        session.print(
            try await session.api.list("/v1/users"),
            as: OutputFormat.title,
            under: ["NAME", "MAIL", "SIGN-IN", "ROLES"],
            orSay: "There are no users. Try: rota user add ada --role operator"
        ) {
            [
                $0.text("name"), $0.text("mail"), $0["subject"] == .null ? "password" : "provider",
                roles(of: $0),
            ]
        }
        return .done
    }

    static func sessions(_ session: Session) async throws(Failure) -> ExitCode {
        session.print(
            try await session.api.get(path(session))["sessions"]?.array ?? [],
            as: OutputFormat.titles("session", by: "id"),
            under: ["SINCE", "FROM", "BROWSER"],
            orSay: "No session is open."
        ) {
            [session.times.near($0["created"]?.instant), $0.text("address"), $0.text("browser")]
        }
        return .done
    }

    static func add(_ session: Session) async throws(Failure) -> ExitCode {
        let (user, _) = try await session.api.change(
            "POST",
            "/v1/users",
            body: fields(session).with(["name": .string(name(session))])
        )
        session.print(
            "link",
            of: user,
            as: title(session),
            saying: "✓ \(title(session)) is \(roles(of: user)). \(linkWords)"
        )
        return .done
    }

    static func set(_ session: Session) async throws(Failure) -> ExitCode {
        guard fields(session) != [:] else {
            throw .usage(
                "say what to change",
                next: "rota user set \(name(session).plain) --role editor"
            )
        }
        let (user, _) = try await session.api.change("PATCH", path(session), body: fields(session))
        if user["unchanged"]?.bool == true, session.settings.format.isForPeople {
            session.note("\(title(session)) is unchanged, and still \(roles(of: user))".plain)
            return .done
        }
        session.report(
            "\(title(session)) is \(roles(of: user))",
            revision: nil,
            object: user,
            as: [title(session)]
        )
        let ended = user.texts("ended").joined(separator: ", ")
        guard !ended.isEmpty else { return .done }
        session.note("Ended, since they may come from somebody with fewer rights: \(ended.plain).")
        if user["link"] != nil, session.settings.format.isForPeople {
            session.print("link", of: user, as: title(session), saying: linkWords)
        }
        return .done
    }

    static func link(_ session: Session) async throws(Failure) -> ExitCode {
        let (link, _) = try await session.api.change("POST", path(session) + ":link")
        session.print("link", of: link, as: title(session), saying: linkWords)
        return .done
    }

    static func signOut(_ session: Session) async throws(Failure) -> ExitCode {
        _ = try await session.api.change("DELETE", path(session) + "/sessions")
        session.report(
            "\(title(session)) is signed out everywhere",
            revision: nil,
            object: .null,
            as: [title(session)]
        )
        return .done
    }

    static func remove(_ session: Session) async throws(Failure) -> ExitCode {
        let isRevoking = session.invocation.flag("revoke-tokens")
        let elsewhere = try await rightsElsewhere(session)
        let belongings: [String] = [
            elsewhere.map { "the rights as \($0)" },
            isRevoking ? "the tokens that this user has made" : nil,
        ].compactMap { $0 }
        let tokens = try await session.deletion(
            "user",
            name(session),
            isRevoking ? [("revoke_tokens", "1")] : [],
            with: belongings.isEmpty ? nil : belongings.joined(separator: " and ")
        ).items("tokens")
        if let elsewhere {
            session.note("\(name(session).plain) is no longer \(elsewhere) either.")
        }
        guard !tokens.isEmpty else { return .done }
        let fate = isRevoking ? "are taken back" : "still work; rota token rm ID takes one back"
        session.note("These tokens that \(name(session).plain) has made \(fate):")
        for token in tokens {
            let tenant = token.text("tenant")
            let role = token.text("role") + (tenant == "*" ? " of the cluster" : " in \(tenant)")
            session.note("  \(token.text("id"))  \(token.text("name")), \(role)".plain)
        }
        return .done
    }

    /// The user's roles beyond the tenant of `--tenant`, in words; `nil` without either.
    private static func rightsElsewhere(_ session: Session) async throws(Failure) -> String? {
        guard let tenant = session.invocation.text("tenant") else { return nil }
        let user = try await session.api.get(path(session))
        let others = (user["roles"]?.object ?? [:]).filter { $0.key != tenant }
        guard !others.isEmpty || user["cluster_role"]?.string != nil else { return nil }
        return roles(of: user.with(["roles": .object(others)])).plain
    }

    private static let linkWords = "Send this link; it works once, within three days:"

    private static func name(_ session: Session) -> String {
        session.invocation.argument("USER") ?? ""
    }
    private static func title(_ session: Session) -> String { "user/\(name(session))" }
    private static func path(_ session: Session) -> String {
        "/v1/users/\(name(session).percentEncoded)"
    }

    private static func fields(_ session: Session) -> Value {
        let options = [
            "role": "role", "cluster_role": "cluster-role", "mail": "mail", "language": "language",
            "zone": "tz",
        ]
        return .object(
            options.compactMapValues(session.invocation.text).mapValues {
                $0 == "none" ? .null : .string($0)
            }
        )
    }

    private static func roles(of user: Value) -> String {
        let own = (user["roles"]?.object ?? [:]).sorted { $0.key < $1.key }.map {
            "\($1.string ?? "") in \($0)"
        }
        let all = (user["cluster_role"]?.string.map { ["\($0) of the cluster"] } ?? []) + own
        return all.isEmpty ? "without a role" : all.joined(separator: ", ")
    }
}
