// Commands for user accounts.

internal import API
internal import CommandTable
internal import Vocabulary

/// Commands that manage users and identify the caller.
enum Users {
    static func whoami(_ session: Session) async throws(Failure) -> ExitCode {
        let me = try await session.api.get(Endpoints.whoami())
        let facts = [
            me.rights.words, me.app.map { "only for the app \($0)" },
            me.expires.map { "until \(session.times.absolute($0))" },
        ]
        let words = "\(me.name): " + facts.compactMap(\.self).joined(separator: ", ")
        let title = "\(me.kind.text)/\(me.name)"
        session.print(session.settings.format.text(of: me.value, as: [title]) ?? words.plain + "\n")
        return .done
    }

    static func console(_ session: Session) async throws(Failure) -> ExitCode {
        let answer = try await session.api.change(Endpoints.linkSession()).answer
        session.print(
            alone: answer.link,
            of: answer.value,
            as: answer.link,
            saying: "This link signs in once, within an hour:"
        )
        return .done
    }

    private static let columns: [ListColumn<UserView>] = [
        ListColumn(.fixed("NAME")) { $0.name }, ListColumn(.fixed("MAIL")) { $0.mail },
        ListColumn(.fixed("SIGN-IN")) { $0.subject == nil ? "password" : "provider" },
        ListColumn(.elastic("ROLES")) { $0.rights.words },
    ]

    static func list(_ session: Session) async throws(Failure) -> ExitCode {
        try session.list(
            try await session.api.list(Endpoints.users()),
            as: { "\($0.kind)/\($0.name)" },
            orSay: "There are no users. Try: rota user add ada --role operator",
            columns: columns
        )
        return .done
    }

    static func show(_ session: Session) async throws(Failure) -> ExitCode {
        let user = try await session.api.get(Endpoints.user(name(session)))
        var facts = FactSheet(columns, of: user.content)
        facts.add("language", user.language)
        facts.add("zone", user.zone)
        facts.add("sessions", user.sessions?.count.description)
        session.print(user.value, as: title(session), facts: facts)
        return .done
    }

    static func sessions(_ session: Session) async throws(Failure) -> ExitCode {
        session.print(
            try await session.api.get(Endpoints.user(name(session))).sessions ?? [],
            as: { "session/\($0.id)" },
            under: ["SINCE", "FROM", "BROWSER"],
            orSay: "No session is open.",
            row: { [session.times.near($0.created), $0.address, $0.browser] }
        )
        return .done
    }

    static func add(_ session: Session) async throws(Failure) -> ExitCode {
        var body = NewUserRequest()
        body.name = name(session)
        body.fields = fields(session)
        let user = try await session.api.change(Endpoints.addUser(body: body)).answer
        session.print(
            alone: user.link ?? "",
            of: user.value,
            as: title(session),
            saying: "✓ \(title(session)) is \(user.rights.words). \(linkWords)"
        )
        return .done
    }

    static func set(_ session: Session) async throws(Failure) -> ExitCode {
        let body = fields(session)
        guard body != UserChangeRequest() else {
            throw .usage(
                "say what to change",
                next: "rota user set \(name(session).plain) --role editor"
            )
        }
        let title = title(session)
        let user = try await session.api.change(Endpoints.changeUser(name(session), body: body))
            .answer
        if user.isUnchanged, session.settings.format.isForPeople {
            session.note("\(title) is unchanged, and still \(user.rights.words)".plain)
            return .done
        }
        let change = "\(title) is \(user.rights.words)"
        session.report(change, revision: nil, object: user.value, as: [title])
        let ended = user.ended.joined(separator: ", ")
        guard !ended.isEmpty else { return .done }
        session.note("Ended, since they may come from somebody with fewer rights: \(ended.plain).")
        if let link = user.link, session.settings.format.isForPeople {
            session.print(alone: link, of: user.value, as: title, saying: linkWords)
        }
        return .done
    }

    static func link(_ session: Session) async throws(Failure) -> ExitCode {
        let answer = try await session.api.change(Endpoints.linkUser(name(session))).answer
        session.print(alone: answer.link, of: answer.value, as: title(session), saying: linkWords)
        return .done
    }

    static func signOut(_ session: Session) async throws(Failure) -> ExitCode {
        _ = try await session.api.change(Endpoints.signUserOut(name(session)))
        session.report(
            "\(title(session)) is signed out everywhere",
            revision: nil,
            object: .null,
            as: [title(session)]
        )
        return .done
    }

    static func remove(_ session: Session) async throws(Failure) -> ExitCode {
        // Check that the user exists before asking for confirmation.
        if !session.invocation.has(RotaTable.confirmed) {
            _ = try await session.api.get(Endpoints.user(name(session)))
        }
        let isRevoking = session.invocation.flag("revoke-tokens")
        let elsewhere = try await rightsElsewhere(session)
        let belongings: [String] = [
            elsewhere.map { "the rights as \($0)" },
            isRevoking ? "the tokens that this user has made" : nil,
        ].compactMap { $0 }
        let query = UserRemovalQuery { $0.revokesTokens = isRevoking }
        let tokens = try await session.delete(
            title(session),
            with: belongings.isEmpty ? nil : belongings.joined(separator: " and "),
            by: Endpoints.removeUser(name(session), query: query)
        ).tokens
        if let elsewhere {
            session.note("\(name(session).plain) is no longer \(elsewhere) either.")
        }
        guard !tokens.isEmpty else { return .done }
        let fate = isRevoking ? "are taken back" : "still work; rota token rm ID takes one back"
        session.note("These tokens that \(name(session).plain) has made \(fate):")
        for token in tokens {
            let place = token.tenant == "*" ? "of the cluster" : "in \(token.tenant ?? "")"
            let role = token.role?.text ?? ""
            session.note("  \(token.id)  \(token.name ?? ""), \(role) \(place)".plain)
        }
        return .done
    }

    /// Describes the user's roles outside `--tenant`; `nil` without that option or such roles.
    private static func rightsElsewhere(_ session: Session) async throws(Failure) -> String? {
        guard let tenant = session.invocation.text(GlobalOption.tenant) else { return nil }
        var rights = try await session.api.get(Endpoints.user(name(session))).rights
        rights.roles[tenant] = nil
        return rights == RightsView() ? nil : rights.words.plain
    }

    private static let linkWords = "Send this link; it works once, within three days:"

    private static func name(_ session: Session) -> String {
        session.invocation.argument("USER") ?? ""
    }

    private static func title(_ session: Session) -> String { "user/\(name(session))" }

    private static func fields(_ session: Session) -> UserChangeRequest {
        /// Returns the option's value, mapping `none` to a request to clear the field.
        func said(_ option: String) -> String?? {
            session.invocation.text(option).map { $0 == "none" ? nil : $0 }
        }
        var fields = UserChangeRequest()
        fields.role = said("role").map { $0.map(OpenEnum.init(text:)) }
        fields.clusterRole = said("cluster-role").map { $0.map(OpenEnum.init(text:)) }
        fields.profile.mail = said("mail")
        fields.profile.language = said("language")
        fields.profile.zone = said("tz")
        return fields
    }
}

extension RightsView {
    fileprivate var words: String {
        let own = roles.sorted { $0.key < $1.key }.map { "\($1.text) in \($0)" }
        let all = (clusterRole.map { ["\($0.text) of the cluster"] } ?? []) + own
        return all.isEmpty ? "without a role" : all.joined(separator: ", ")
    }
}
