internal import API
internal import ClusterAccess
internal import CommandTable
internal import Manifests
internal import Platform
internal import Vocabulary

/// The commands `login` and `logout`, which get or revoke the personal token of a context.
struct Logins: CommandHandler {
    static let noBrowser = Option.flag("no-browser", "Only print the link, and open no browser")
    /// How many polls in a row, a second apart, may find no master.
    private static let failureLimit = 30

    let session: Session

    func logIn() async throws(Failure) {
        let system = session.system
        // An unusable file must be found before a token is made.
        _ = try ContextFile.read(in: system)
        let request = LoginRequest { $0.name = "\(system.users.caller)@\(Machine.hostName)" }
        let login = try await api.change(Endpoints.beginLogin(body: request)).response.content
        system.printError(
            "Open this link in a browser on any machine, and approve the code "
                + "\(login.proof.code.sanitized):\n\n  \(login.link.sanitized)\n\n"
        )
        openBrowser(at: login.link)
        let token = try await approvedToken(login.proof)
        let (name, former) = try save(token)
        if let former, former.user == token.user {
            // Revoke the replaced token, as a user may have only a limited number. Keep it if
            // other tokens were created with it.
            await bestEffort {
                let client = try client(with: former)
                let others = try await client.get(Endpoints.sessions()).items
                guard !others.contains(where: { $0.parent == former.id }) else { return }
                _ = try await client.change(Endpoints.signOut())
            }
        }
        let me = try await client(with: token).get(Endpoints.whoami())
        let end = me.expires.map { " until \(times.absolute($0))" } ?? ""
        session.report(
            "signed in as \(me.name)\(end), in the context \(name)",
            object: me.value,
            as: "user/\(me.name)"
        )
        warnOfTokenVariables()
        if let selected = system.variable(.context), selected != name {
            session.warn(
                "ROTA_CONTEXT selects another context. To use your own: export ROTA_CONTEXT=\(name)"
            )
        }
    }

    func logOut() async throws(Failure) {
        guard let token = session.settings.cluster.token.flatMap(PersonalToken.init),
            let name = session.settings.contextName
        else {
            throw Failure(
                .notFound,
                "This context has no personal token",
                next: "rota context show"
            )
        }
        do throws(Failure) {
            _ = try await client(with: token).change(Endpoints.signOut())
        } catch  where error.code == .notAllowed {
            session.printNote("The token had already ended.")
        }
        var file = try ContextFile.read(in: session.system)
        file.contexts[name]?.token = nil
        try file.write(in: session.system)
        session.report("\(token.user) is signed out of the context \(name)", as: "context/\(name)")
        warnOfTokenVariables()
    }

    private func warnOfTokenVariables() {
        for name in [EnvironmentVariable.token, .tokenFile].map(\.rawValue)
        where session.system.variable(name) != nil {
            session.warn("Commands use the token in \(name) instead. To stop that: unset \(name)")
        }
    }

    private func openBrowser(at link: String) {
        let system = session.system
        let hasDesktop = ["DISPLAY", "WAYLAND_DISPLAY"].contains { system.variable($0) != nil }
        guard hasDesktop, session.canPrompt, !given.has(Self.noBrowser),
            link.hasPrefix("https://") || link.hasPrefix("http://")
        else { return }
        // The link is printed too.
        bestEffort {
            _ = try system.terminal.run(#"xdg-open "$1" >/dev/null 2>&1 &"#, arguments: [link])
        }
    }

    /// Waits until the login is approved; the master refuses once its code has expired.
    private func approvedToken(_ proof: LoginProof) async throws(Failure) -> PersonalToken {
        var failures = 0
        while !Task.isCancelled {
            do throws(Failure) {
                let state = try await api.change(Endpoints.checkLogin(body: proof)).response
                if let token = state.token.flatMap(PersonalToken.init) { return token }
                failures = 0
            } catch  where error.code == .unreachable && failures < Self.failureLimit {
                failures += 1
            }
            await session.system.clock.wait(.seconds(1))
        }
        throw Failure("The login was interrupted", next: "rota login")
    }

    /// Saves `token` in the selected context, else in the one named after its user, or a new one.
    ///
    /// A context is not reused if it lacks one of the URLs, or has a token file or a service token.
    private func save(
        _ token: PersonalToken
    ) throws(Failure) -> (context: String, replaced: PersonalToken?) {
        var (file, cluster) = (try ContextFile.read(in: session.system), session.settings.cluster)
        (cluster.token, cluster.tokenFile) = (token.text, nil)
        func isReplaceable(_ name: String) -> Bool {
            guard let context = file.contexts[name], Set(cluster.urls).isSubset(of: context.urls)
            else { return false }
            let hasServiceToken = context.token.map { PersonalToken($0) == nil } ?? false
            return context.tokenFile == nil && !hasServiceToken
        }
        let shortUserName = String(token.user.prefix { $0 != "@" && $0 != "+" })
        let candidates = [session.settings.contextName, shortUserName].compactMap(\.self)
        guard let name = candidates.first(where: isReplaceable) else {
            let name = file.add(cluster, like: shortUserName)
            try file.write(in: session.system)
            return (name, nil)
        }
        let former = file.contexts[name]?.token.flatMap(PersonalToken.init)
        file.contexts[name]?.token = token.text
        file.current = name
        try file.write(in: session.system)
        return (name, former)
    }

    /// A client that presents `token`, in the tenant that is the default of its user.
    private func client(with token: PersonalToken) throws(Failure) -> APIClient {
        var cluster = session.settings.cluster
        (cluster.token, cluster.tokenFile, cluster.tenant) = (token.text, nil, nil)
        let settings = try Settings(reaching: cluster, in: session.system)
        return APIClient(settings: settings, system: session.system)
    }
}
