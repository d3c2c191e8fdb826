// Commands for user accounts.

internal import API
internal import CommandTable
internal import Manifests
internal import Vocabulary

struct Users: CommandHandler {
    static let revokesTokens = Option.flag(
        "revoke-tokens",
        "Revoke the tokens of services that the user created with a role that they lose"
    )

    let session: Session

    func whoami() async throws(Failure) {
        let me = try await api.get(Endpoints.whoami())
        let facts = [
            me.rights.summary,
            me.rights.apps.isEmpty ? me.app.map { "only for the app \($0)" } : nil,
            me.expires.map { "until \(times.absolute($0))" },
        ]
        let summary = "\(me.name): " + facts.compactMap(\.self).joined(separator: ", ")
        let title = "\(me.kind.text)/\(me.name)"
        session.print(me.value, as: title) { summary.sanitized + "\n" }
    }

    /// Prints a one-time link that signs the caller in to the web console.
    func console() async throws(Failure) {
        let response = try await api.change(Endpoints.linkSession()).response
        let isUser = try session.settings.token.get().flatMap(PersonalToken.init) != nil
        session.print(
            alone: response.link,
            of: response.value,
            as: response.link,
            message: isUser
                ? "Sign in as yourself here:"
                : "This sign-in link works once, and expires in an hour:"
        )
    }

    private static let columns: [ListColumn<UserView>] = [
        ListColumn(.fixed("NAME")) { $0.name }, ListColumn(.fixed("MAIL")) { $0.mail },
        ListColumn(.fixed("SIGN-IN")) { $0.subject == nil ? "password" : "provider" },
        ListColumn(.elastic("ROLES")) { $0.rights.summary },
    ]

    func list() async throws(Failure) {
        let none = "There are no users. Try: rota user add ada --role operator"
        try session.list(try await api.list(Endpoints.users()), in: Self.columns, ifEmpty: none)
    }

    func show() async throws(Failure) {
        let user = try await api.get(Endpoints.user(name))
        var facts = FactSheet(Self.columns, of: user.content)
        facts.add("language", user.language)
        facts.add("zone", user.zone)
        facts.add("sessions", user.sessions?.count.description)
        session.print(user.value, as: title, facts: facts)
    }

    func sessions() async throws(Failure) {
        let sessions = try await api.get(Endpoints.user(name)).sessions ?? []
        session.print(sessions, as: { "session/\($0.id)" }, ifEmpty: "No session is open.") { all in
            let rows = all.map {
                [
                    times.relative($0.created), $0.address,
                    $0.isToken ? "token: \($0.browser)" : $0.browser,
                ]
            }
            return TextTable([.fixed("SINCE"), .fixed("FROM"), .elastic("BROWSER")], texts: rows)
        }
    }

    func add() async throws(Failure) {
        var body = NewUserRequest()
        body.name = name
        body.fields = fields()
        let user = try await api.change(Endpoints.addUser(body: body)).response
        session.print(
            alone: user.link ?? "",
            of: user.value,
            as: title,
            message: "✓ \(title) is \(user.rights.summary). \(Self.linkHint)"
        )
    }

    func set() async throws(Failure) {
        let body = fields()
        guard body != UserChangeRequest() || isRevoking else {
            throw .usage(
                "give at least one option to change",
                next: "rota user set \(name.sanitized) --role editor"
            )
        }
        let user = try await api.change(Endpoints.changeUser(name, query: revocation, body: body))
            .response
        defer { printNote(on: user.tokens) }
        if isRevoking, user.tokens.isEmpty {
            session.printNote("No token is revoked: the user has created none beyond their role.")
        }
        if user.isUnchanged, format.isForPeople {
            session.printNote("\(title) is unchanged, and still \(user.rights.summary)".sanitized)
            return
        }
        session.report("\(title) is \(user.rights.summary)", object: user.value, as: title)
        let ended = user.ended.joined(separator: ", ")
        guard !ended.isEmpty else { return }
        session.printNote(
            """
            An admin of one tenant may have set these up, so they were revoked with this change \
            of roles: \(ended.sanitized).
            """
        )
        if let link = user.link, format.isForPeople {
            session.print(alone: link, of: user.value, as: title, message: Self.linkHint)
        }
    }

    /// Prints a password reset link for a user.
    func link() async throws(Failure) {
        let response = try await api.change(Endpoints.linkUser(name)).response
        session.print(alone: response.link, of: response.value, as: title, message: Self.linkHint)
    }

    func signOut() async throws(Failure) {
        _ = try await api.change(Endpoints.signUserOut(name))
        session.report("\(title) is signed out everywhere", as: title)
    }

    func remove() async throws(Failure) {
        // Check that the user exists before asking for confirmation.
        if !given.has(RotaTable.confirmed) {
            _ = try await api.get(Endpoints.user(name))
        }
        let elsewhere = try await rightsElsewhere()
        let belongings: [String] = [
            elsewhere.map { "the user's access as \($0)" },
            isRevoking ? "the tokens that this user created" : nil,
        ].compactMap { $0 }
        let tokens = try await session.delete(
            title,
            with: belongings.isEmpty ? nil : belongings.joined(separator: " and "),
            by: Endpoints.removeUser(name, query: revocation)
        ).tokens
        if let elsewhere {
            session.printNote("\(name.sanitized) is no longer \(elsewhere) either.")
        }
        printNote(on: tokens)
    }

    private var isRevoking: Bool { given.has(Self.revokesTokens) }
    private var revocation: TokenRevocationQuery {
        TokenRevocationQuery { $0.revokesTokens = isRevoking }
    }

    /// Lists the tokens of services that the user created.
    private func printNote(on tokens: [TokenView]) {
        guard !tokens.isEmpty else { return }
        let outcome = isRevoking ? "are revoked" : "still work; revoke one with rota token rm ID"
        session.printNote("These tokens created by \(name.sanitized) \(outcome):")
        for token in tokens {
            let scope = token.tenant == "*" ? "of the cluster" : "in \(token.tenant ?? "")"
            let role = token.role?.text ?? ""
            session.printNote("  \(token.id)  \(token.name ?? ""), \(role) \(scope)".sanitized)
        }
    }

    /// Describes the user's roles outside `--tenant`; `nil` without that option or such roles.
    private func rightsElsewhere() async throws(Failure) -> String? {
        guard let tenant = given.text(GlobalOption.tenant) else { return nil }
        var rights = try await api.get(Endpoints.user(name)).rights
        (rights.roles[tenant], rights.apps[tenant]) = (nil, nil)
        return rights == RightsView() ? nil : rights.summary.sanitized
    }

    private static let linkHint =
        "Send this link to the user, to set a password; it works once, and expires in three days:"

    private var name: String {
        given.argument("USER") ?? ""
    }

    private var title: String { "user/\(name)" }

    private func fields() -> UserChangeRequest {
        /// Returns the option's value, mapping `none` to a request to clear the field.
        func optionValue(_ option: String) -> String?? {
            given.text(option).map { $0 == "none" ? nil : $0 }
        }
        var fields = UserChangeRequest()
        fields.role = optionValue("role").map { $0.map(OpenEnum.init(text:)) }
        fields.app = optionValue("app")
        fields.clusterRole = optionValue("cluster-role").map { $0.map(OpenEnum.init(text:)) }
        fields.profile.mail = optionValue("mail")
        fields.profile.language = optionValue("language")
        fields.profile.zone = optionValue("tz")
        return fields
    }
}

extension RightsView {
    fileprivate var summary: String {
        let own = roles.sorted { $0.key < $1.key }.map { tenant, role in
            "\(role.text) \(apps[tenant].map { "of the app \($0) " } ?? "")in \(tenant)"
        }
        let all = (clusterRole.map { ["\($0.text) of the cluster"] } ?? []) + own
        return all.isEmpty ? "without a role" : all.joined(separator: ", ")
    }
}

extension UserView: Titled {
    var title: String { "\(kind)/\(name)" }
}
