// How one host is to be set up, and the settings that follow from it.

internal import CommandTable
package import Platform

/// Name, address, ports and folders of a host; as it is made, the plan of the packages.
///
/// The packages' files are right for an ordinary host, so that setting one up leaves them
/// unchanged, and no upgrade has to ask about them.
package struct HostPlan: Sendable {
    package var layout = HostLayout.system
    /// The node's name; the master's has `-master` behind it.
    package var name = "{host}"
    /// Where others find the host; `nil`: at its IPv4 address, looked up at each start.
    package var address: SocketAddress?
    /// The first of four: HTTPS of master and node, gossip of master and node.
    package var port = 8_470
    package var taskUser: String? = "rota-task"

    package init() {}

    func name(of program: MemberProgram) -> String { program == .master ? name + "-master" : name }

    /// The file of `program` with this plan in it.
    ///
    /// `present`: The file as it is. What its owner has set there stays, unless this plan departs
    /// from that of the packages in the same setting.
    package func settingsText(
        of program: MemberProgram,
        over present: String? = nil
    ) throws -> String {
        let text = present ?? SettingsFile.blank(of: program.name, options: program.settings)
        let file = try SettingsFile(
            text,
            path: layout.settingsFile(of: program),
            options: program.settings
        )
        let standard = Self().values(of: program)
        return values(of: program).sorted { $0.key < $1.key }
            .filter { name, value in
                value != standard[name] || !file.settings.contains { $0.name == name }
            }
            .reduce(text) { SettingsFile.setting($1.key, to: $1.value, in: $0) }
    }

    private func values(of program: MemberProgram) -> [String: String] {
        let own = port + (program == .master ? 0 : 1)
        let everywhere = address?.host.contains(":") == true ? "::" : "0.0.0.0"
        let bound = address.flatMap { $0.isLoopback ? $0.host : nil } ?? everywhere
        var values = [
            "name": name(of: program), "data": layout.folder(of: program),
            "listen": SocketAddress.join(bound, own), "gossip": SocketAddress.join(bound, own + 2),
            "advertise": address.map { SocketAddress.join($0.host, own + 2) } ?? "auto",
            "store-file": layout.storeFile, "cluster-key-file": layout.keyFile,
            "tls-authority": layout.authorityFile,
        ]
        switch program {
        case .master: values["tls-authority-key"] = layout.authorityKeyFile
        case .node: values["task-user"] = taskUser
        }
        return values
    }
}
