// The settings of each daemon, given as flags or in its settings file.

package import CommandTable
internal import Membership
internal import Platform
internal import Vocabulary

extension MemberProgram {
    private static let nodeOptions: [Option] = [
        .repeated("tag", "KEY=VALUE", "A tag that jobs may select by"),
        .number("slots", "N", "Runs taken at once (64)", in: 1...100_000),
        .number(
            "catch-up-rate",
            "N",
            "Missed runs made up for in a second, behind on-time work (20)",
            in: 1...100_000
        ),
        .text(
            "host-rule",
            "FILE",
            "What this host allows tasks (/etc/rota/host.rule)",
            from: .files
        ),
        .repeated(
            "secrets",
            "FOLDER",
            "Where jobs may find secrets (/etc/rota/secrets)"
        ),
        .text(
            "task-addresses",
            "RULE",
            "What HTTP tasks may reach, as in deny 10.0.0.0/8, allow 10.1.2.3"
        ),
        .text("task-user", "USER", "As whom tasks run that name no user (the node's own)"),
        .text(
            "runner",
            "HOW",
            "child: the node starts its runner; service: systemd does (child)",
            from: .choices(["child", "service"])
        ),
        .text(
            "after-stop",
            "HOW",
            "Whether it stays in the list of members once it is stopped (listed)",
            from: .choices(["listed", "forgotten"])
        ),
        .text("log-store", "URL", "Where output is kept (a file in --data)"),
        .text(
            "log-store-file",
            "FILE",
            "A file with that URL, for one with a password",
            from: .files
        ),
        .text("log-limit", "SIZE", "Room for the logs of all runs together (4GB)"),
        .text("otlp-endpoint", "URL", "Where runs go as spans, by OTLP over HTTP (nowhere)"),
        .text(
            "otlp-headers-file",
            "FILE",
            "Headers for that collector, one in each line",
            from: .files
        ),
        .duration("session-term", "DURATION", "Life of an unrenewed session (10s)"),
        .duration("grace", "DURATION", "How long runs may finish on a stop (20s)"),
    ]

    private static let masterOptions: [Option] = [
        .text(
            "public-url",
            "URL",
            "What browsers call, if not this master itself; links begin with it"
        ),
        .text("cluster-name", "NAME", "What alerts call the cluster (the host of its links)"),
        .text(
            "alert-addresses",
            "RULE",
            "What it may reach to tell all tenants that no node is alive, as task-addresses"
        ),
        .repeated("trusted-proxy", "ADDRESS", "A reverse proxy whose X-Forwarded-For is believed"),
        .number(
            "token-rate",
            "N",
            "Requests a second of one token or user; 0: any (2000)",
            in: 0...1_000_000
        ),
        .number(
            "tenant-rate",
            "N",
            "Requests a second about one tenant; 0: any (5000)",
            in: 0...1_000_000
        ),
        .duration("audit-age", "DURATION", "How long the audit log is kept (365d)"),
        .text("oidc-issuer", "URL", "Turns single sign-on on, with this OpenID Connect provider"),
        .text("oidc-client-id", "ID", "What Rota is called at the provider (rota)"),
        .text("oidc-client-secret-file", "FILE", "A file with its secret there", from: .files),
        .repeated(
            "oidc-role",
            "GROUP=ROLE@TENANT",
            "What a group may do; the tenant * is the whole cluster"
        ),
        .text("oidc-groups-claim", "NAME", "The claim with the groups, or its path (groups)"),
        .text("oidc-scopes", "WORDS", "What the provider is asked for (openid profile email)"),
    ]

    /// The flags of the running daemon.
    package var options: [Option] {
        switch self {
        case .master: MemberOptions.shared + TLSSettings.issuerOptions + Self.masterOptions
        case .node: MemberOptions.shared + Self.nodeOptions
        }
    }

    /// The flags that may also appear in the daemon's settings file.
    package var settings: [Option] { options.filter { $0 != MemberOptions.configOption } }

    /// Returns the settings file that `invocation` names, or else this host's default, if it
    /// exists.
    ///
    /// The default file is not used if the command line gives the store or the data folder.
    package func settingsPath(for invocation: Invocation) -> String? {
        if let path = invocation.text("config") { return path }
        guard !["store", "store-file", "data"].contains(where: invocation.flag) else { return nil }
        return [HostLayout.ofCaller, .system].map { $0.settingsFile(of: self) }.first(
            where: FileStore.exists
        )
    }

    /// Calls `work` with `invocation`, completed by the file's settings for `options`.
    ///
    /// - Throws: An error in the file, or the error of `work` with the line of the setting at
    ///   fault.
    package func withSettings<Result>(
        _ invocation: Invocation,
        for options: [Option],
        _ work: (Invocation) async throws -> Result
    ) async throws -> Result {
        guard let path = settingsPath(for: invocation) else { return try await work(invocation) }
        var file = try SettingsFile(try Self.text(at: path), path: path, options: settings)
        // `token create --name` is another option than a master's `--name`.
        file.keep(settings.filter(options.contains))
        do {
            return try await work(invocation.completed(by: &file))
        } catch {
            guard let location = file.location(of: "\(error)") else { throw error }
            throw MemberError("\(location): \(error)")
        }
    }

    static func text(at path: String) throws -> String {
        let bytes = try FileStore.read(path, limit: SettingsFile.byteLimit)
        do {
            return try TextFileDecoder.read(bytes)
        } catch {
            throw MemberError("\(path): \(error)")
        }
    }
}
