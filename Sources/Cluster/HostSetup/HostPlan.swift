internal import Membership
internal import CommandTable
package import Platform

/// A host's name, address, ports and folders; the defaults match the packaged settings.
///
/// The packaged files suit an ordinary host, so setup leaves them unchanged, and package upgrades
/// do not prompt about modified files.
package struct HostPlan: Sendable {
    package var layout = HostLayout.system
    /// The node's name, where `{host}` stands for the host name; the master's adds `-master`.
    package var name = "{host}"
    /// The advertised address, or `nil` to look up the host's IPv4 address at each start.
    package var address: SocketAddress?
    /// The first of four consecutive ports: master HTTPS, node HTTPS, master gossip, node gossip.
    package var port = 8_470
    package var taskUser: String? = "rota-task"
    /// The tags to add to the node's settings.
    package var tags: [String: String] = [:]
    package var isEphemeral = false
    /// Whether the store, which must be PostgreSQL, also holds the logs.
    package var keepsLogsInStore = false
    /// Whether a new host is to serve only `default` and the tenants that are set up on it.
    var isolatesTenants = false
    /// The programs that already run on the host, and whose configured addresses must stay.
    package var programsKeepingAddresses: [MemberProgram] = []

    package init() {}

    /// The URL at which other hosts reach this host's master.
    var masterURL: String {
        "https://" + SocketAddress.join(address?.host ?? Machine.hostName, port)
    }

    func name(of program: MemberProgram) -> String { program == .master ? name + "-master" : name }

    /// Returns the settings file of `program` with this plan applied.
    ///
    /// `existing` is the file's current text. Its settings are kept, except those for which this
    /// plan differs from the packaged default.
    package func settingsText(
        of program: MemberProgram,
        over existing: String? = nil
    ) throws -> String {
        let text = existing ?? SettingsFile.blank(of: program.name, options: program.settings)
        let file = try SettingsFile(
            text,
            path: layout.settingsFile(of: program),
            options: program.settings
        )
        let defaults = Self().values(of: program)
        var values = values(of: program)
        if programsKeepingAddresses.contains(program), existing != nil {
            for name in ["listen", "gossip", "advertise"] { values[name] = nil }
        }
        // A host rule that the file already names is never replaced.
        if !file.values(of: "host-rule").isEmpty { values["host-rule"] = nil }
        let changed = values.sorted { $0.key < $1.key }
            .filter { name, value in
                guard let present = file.values(of: name).first else { return true }
                return value != defaults[name] && value != present
            }
            .reduce(text) { SettingsFile.setting($1.key, to: $1.value, in: $0) }
        guard program == .node else { return changed }
        // The last line for a key wins.
        let present = try NodeTags.parse(file.values(of: "tag"))
        let added = NodeTags.arguments(for: tags.filter { present[$0.key] != $0.value })
        return added.reduce(changed) { text, tag in
            text + (text.last?.isNewline == true ? "" : "\n") + "tag = \(tag)\n"
        }
    }

    private func values(of program: MemberProgram) -> [String: String] {
        let httpsPort = port + (program == .master ? 0 : 1)
        let everywhere = address?.host.contains(":") == true ? "::" : "0.0.0.0"
        let bound = address.flatMap { $0.isLoopback ? $0.host : nil } ?? everywhere
        var values = [
            "name": name(of: program), "data": layout.folder(of: program),
            "listen": SocketAddress.join(bound, httpsPort),
            "gossip": SocketAddress.join(bound, httpsPort + 2),
            "advertise": address.map { SocketAddress.join($0.host, httpsPort + 2) } ?? "auto",
            "store-file": layout.storeFile, "cluster-key-file": layout.keyFile,
            "tls-authority": layout.authorityFile,
        ]
        switch program {
        case .master: values["tls-authority-key"] = layout.authorityKeyFile
        case .node:
            values["task-user"] = taskUser
            if isEphemeral { values["ephemeral"] = "yes" }
            if isolatesTenants, layout.ruleFile != HostLayout.system.ruleFile {
                values["host-rule"] = layout.ruleFile
            }
        }
        return values
    }
}
