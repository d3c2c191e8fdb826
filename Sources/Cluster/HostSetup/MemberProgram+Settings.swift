// The settings of each daemon, given as flags or in its settings file.

package import CommandTable
internal import Membership
internal import Platform
internal import Vocabulary

extension MemberProgram {
    private static let nodeOptions: [Option] = [
        .repeated("tag", "KEY=VALUE", "A tag that jobs can use to select this node"),
        .number(
            "slots",
            "N",
            "The most concurrent runs, besides those in workers (64, plus 256 slow HTTP calls)",
            in: 1...100_000
        ),
        .number(
            "catch-up-rate",
            "N",
            "Missed runs to catch up per second; on-time runs go first (20)",
            in: 1...100_000
        ),
        .filePath("host-rule", "The file that limits what tasks may do here (/etc/rota/host.rule)"),
        .repeated(
            "secrets",
            "FOLDER",
            "A folder of secrets that jobs may read (/etc/rota/secrets)"
        ),
        .text(
            "task-addresses",
            "RULE",
            "The addresses HTTP tasks may reach, as in deny 10.0.0.0/8, allow 10.1.2.3"
        ),
        .text("callback-url", "URL", "The base URL at which servers call this node back (its own)"),
        .text("task-user", "USER", "The user for tasks that specify none (the node's user)"),
        .text(
            "runner",
            "HOW",
            "Who starts the task runner; child: the node, service: systemd (child)",
            from: .choices(["child", "service"])
        ),
        .text(
            "ephemeral",
            "CHOICE",
            "Whether the host may vanish at any time, and is then forgotten without an alert (no)",
            from: .choices(["yes", "no"])
        ),
        .text(
            "after-stop",
            "HOW",
            "Whether the node stays in the member list after it stops (listed)",
            from: .choices(["listed", "forgotten"])
        ),
        .text("log-store", "URL", "The database for run output (a file in --data)"),
        .filePath("log-store-file", "A file with the log store's URL, if that contains a password"),
        .text("log-limit", "SIZE", "The total size limit for the logs of all runs (4GB)"),
        .text("otlp-endpoint", "URL", "Export runs as spans to this OTLP/HTTP endpoint (off)"),
        .filePath("otlp-headers-file", "A file of headers for the OTLP endpoint, one per line"),
        .duration(
            "session-term",
            "DURATION",
            "How long the node's lease in the store lasts without renewal (10s)"
        ),
        .duration("grace", "DURATION", "The time that runs get to finish at shutdown (20s)"),
    ]

    private static let masterOptions: [Option] = [
        .text("public-url", "URL", "The base URL for browsers and links, if not this master's own"),
        .text("cluster-name", "NAME", "The cluster's name in alerts (the host name in its links)"),
        .text(
            "alert-addresses",
            "RULE",
            "Like task-addresses, for the alerts that a master sends when no node is alive"
        ),
        .repeated(
            "trusted-proxy",
            "ADDRESS",
            "A reverse proxy, or a network of them, whose X-Forwarded-For is trusted"
        ),
        .number(
            "token-rate",
            "N",
            "Requests per second per token or user; 0: no limit (2000)",
            in: 0...1_000_000
        ),
        .number(
            "tenant-rate",
            "N",
            "Requests per second per tenant; 0: no limit (5000)",
            in: 0...1_000_000
        ),
        .text("log-store", "URL", "The nodes' PostgreSQL log store, to read logs without a node"),
        .filePath("log-store-file", "A file with the log store's URL, if that contains a password"),
        .duration("audit-age", "DURATION", "How long the audit log is kept (365d)"),
        .text("oidc-issuer", "URL", "Enable single sign-on with this OpenID Connect provider"),
        .text("oidc-client-id", "ID", "Rota's client ID at the provider (rota)"),
        .filePath("oidc-client-secret-file", "A file with the client secret"),
        .repeated(
            "oidc-role",
            "GROUP=ROLE@TENANT",
            "Grant a role to a group; * is the whole cluster, and TENANT:APP one app"
        ),
        .text("oidc-groups-claim", "NAME", "The claim with the groups, or its path (groups)"),
        .text("oidc-scopes", "WORDS", "The scopes to request (openid profile email)"),
    ]

    package var options: [Option] {
        switch self {
        case .master: MemberOptions.shared + TLSSettings.issuerOptions + Self.masterOptions
        case .node: MemberOptions.shared + Self.nodeOptions
        }
    }

    /// The flags that may also appear in the daemon's settings file.
    package var settings: [Option] { options.filter { $0 != MemberOptions.configOption } }

    /// The settings file that `invocation` names, or else this host's default, if that exists.
    ///
    /// The default file is not used if the command line gives the store or the data folder.
    package func settingsPath(for invocation: Invocation) -> String? {
        if let path = invocation.text("config") { return path }
        guard !["store", "store-file", "data"].contains(where: invocation.flag) else { return nil }
        let paths = [HostLayout.ofCaller, .system].map { $0.settingsFile(of: self) }
        return paths.first(where: FileStore.exists)
    }

    /// Calls `work` with `invocation`, completed by the file's settings for `options`.
    ///
    /// - Throws: An error in the file, or the error of `work` with the line of the faulty setting.
    package func withSettings<Result>(
        _ invocation: Invocation,
        for options: [Option],
        _ work: (Invocation) async throws -> Result
    ) async throws -> Result {
        guard let path = settingsPath(for: invocation) else { return try await work(invocation) }
        var file = try readSettings(at: path)
        // Drop settings that only share a name with an option, such as `token create --name`.
        file.keep(settings.filter(options.contains))
        do {
            return try await work(invocation.completed(by: &file))
        } catch {
            guard let location = file.location(of: "\(error)") else { throw error }
            throw MemberError("\(location): \(error)")
        }
    }

    /// Reads the settings; a `logs-in-store` file beside them makes the store the default for logs.
    private func readSettings(at path: String) throws -> SettingsFile {
        let text = try Self.text(at: path)
        let file = try SettingsFile(text, path: path, options: settings)
        let folder = path.lastIndex(of: "/").map { String(path[..<$0]) } ?? "."
        guard FileStore.exists(HostLayout(settingsFolder: folder, dataFolder: "").logsInStoreFile),
            !file.settings.contains(where: { $0.name.hasPrefix("log-store") }),
            let store = file.settings.first(where: { ["store", "store-file"].contains($0.name) })
        else { return file }
        let completed = SettingsFile.setting("log-" + store.name, to: store.value, in: text)
        return try SettingsFile(completed, path: path, options: settings)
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
