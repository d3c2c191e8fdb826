// Commands for user accounts.

internal import API
internal import CommandTable
internal import Vocabulary

/// Commands that manage users and identify the caller.
enum Users {
    static func whoami(_ session: Session) async throws(Failure) -> ExitCode {
        let me = try await session.api.get(Endpoints.whoami())
        let facts = [
            me.rights.summary, me.app.map { "only for the app \($0)" },
            me.expires.map { "until \(session.times.absolute($0))" },
        ]
        let summary = "\(me.name): " + facts.compactMap(\.self).joined(separator: ", ")
        let title = "\(me.kind.text)/\(me.name)"
        session.print(me.value, as: title) { summary.sanitized + "\n" }
        return .done
    }

    static func console(_ session: Session) async throws(Failure) -> ExitCode {
        let response = try await session.api.change(Endpoints.linkSession()).response
        session.print(
            alone: response.link,
            of: response.value,
            as: response.link,
            message: "This sign-in link works once, and expires in an hour:"
        )
        return .done
    }

    private static let columns: [ListColumn<UserView>] = [
        ListColumn(.fixed("NAME")) { $0.name }, ListColumn(.fixed("MAIL")) { $0.mail },
        ListColumn(.fixed("SIGN-IN")) { $0.subject == nil ? "password" : "provider" },
        ListColumn(.elastic("ROLES")) { $0.rights.summary },
    ]

    static func list(_ session: Session) async throws(Failure) -> ExitCode {
        try session.list(
            try await session.api.list(Endpoints.users()),
            as: { "\($0.kind)/\($0.name)" },
            ifEmpty: "There are no users. Try: rota user add ada --role operator",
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
            ifEmpty: "No session is open.",
            row: { [session.times.relative($0.created), $0.address, $0.browser] }
        )
        return .done
    }

    static func add(_ session: Session) async throws(Failure) -> ExitCode {
        var body = NewUserRequest()
        body.name = name(session)
        body.fields = fields(session)
        let user = try await session.api.change(Endpoints.addUser(body: body)).response
        session.print(
            alone: user.link ?? "",
            of: user.value,
            as: title(session),
            message: "✓ \(title(session)) is \(user.rights.summary). \(linkHint)"
        )
        return .done
    }

    static func set(_ session: Session) async throws(Failure) -> ExitCode {
        let body = fields(session)
        guard body != UserChangeRequest() else {
            throw .usage(
                "give at least one option to change",
                next: "rota user set \(name(session).sanitized) --role editor"
            )
        }
        let title = title(session)
        let user = try await session.api.change(Endpoints.changeUser(name(session), body: body))
            .response
        if user.isUnchanged, session.settings.format.isForPeople {
            session.printNote("\(title) is unchanged, and still \(user.rights.summary)".sanitized)
            return .done
        }
        let change = "\(title) is \(user.rights.summary)"
        session.report(change, object: user.value, as: title)
        let ended = user.ended.joined(separator: ", ")
        guard !ended.isEmpty else { return .done }
        session.printNote(
            """
            Revoked, because a user with fewer permissions may have set them up: \(ended.sanitized).
            """
        )
        if let link = user.link, session.settings.format.isForPeople {
            session.print(alone: link, of: user.value, as: title, message: linkHint)
        }
        return .done
    }

    static func link(_ session: Session) async throws(Failure) -> ExitCode {
        let response = try await session.api.change(Endpoints.linkUser(name(session))).response
        session.print(
            alone: response.link,
            of: response.value,
            as: title(session),
            message: linkHint
        )
        return .done
    }

    static func signOut(_ session: Session) async throws(Failure) -> ExitCode {
        _ = try await session.api.change(Endpoints.signUserOut(name(session)))
        session.report("\(title(session)) is signed out everywhere", as: title(session))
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
            elsewhere.map { "the user's access as \($0)" },
            isRevoking ? "the tokens that this user created" : nil,
        ].compactMap { $0 }
        let query = UserRemovalQuery { $0.revokesTokens = isRevoking }
        let tokens = try await session.delete(
            title(session),
            with: belongings.isEmpty ? nil : belongings.joined(separator: " and "),
            by: Endpoints.removeUser(name(session), query: query)
        ).tokens
        if let elsewhere {
            session.printNote("\(name(session).sanitized) is no longer \(elsewhere) either.")
        }
        guard !tokens.isEmpty else { return .done }
        let outcome = isRevoking ? "are revoked" : "still work; revoke one with rota token rm ID"
        session.printNote("These tokens created by \(name(session).sanitized) \(outcome):")
        for token in tokens {
            let scope = token.tenant == "*" ? "of the cluster" : "in \(token.tenant ?? "")"
            let role = token.role?.text ?? ""
            session.printNote("  \(token.id)  \(token.name ?? ""), \(role) \(scope)".sanitized)
        }
        return .done
    }

    /// Describes the user's roles outside `--tenant`; `nil` without that option or such roles.
    private static func rightsElsewhere(_ session: Session) async throws(Failure) -> String? {
        guard let tenant = session.invocation.text(GlobalOption.tenant) else { return nil }
        var rights = try await session.api.get(Endpoints.user(name(session))).rights
        rights.roles[tenant] = nil
        return rights == RightsView() ? nil : rights.summary.sanitized
    }

    private static let linkHint = "Send this link; it works once, and expires in three days:"

    private static func name(_ session: Session) -> String {
        session.invocation.argument("USER") ?? ""
    }

    private static func title(_ session: Session) -> String { "user/\(name(session))" }

    private static func fields(_ session: Session) -> UserChangeRequest {
        /// Returns the option's value, mapping `none` to a request to clear the field.
        func optionValue(_ option: String) -> String?? {
            session.invocation.text(option).map { $0 == "none" ? nil : $0 }
        }
        var fields = UserChangeRequest()
        fields.role = optionValue("role").map { $0.map(OpenEnum.init(text:)) }
        fields.clusterRole = optionValue("cluster-role").map { $0.map(OpenEnum.init(text:)) }
        fields.profile.mail = optionValue("mail")
        fields.profile.language = optionValue("language")
        fields.profile.zone = optionValue("tz")
        return fields
    }
}

extension RightsView {
    fileprivate var summary: String {
        let own = roles.sorted { $0.key < $1.key }.map { "\($1.text) in \($0)" }
        let all = (clusterRole.map { ["\($0.text) of the cluster"] } ?? []) + own
        return all.isEmpty ? "without a role" : all.joined(separator: ", ")
    }
}
