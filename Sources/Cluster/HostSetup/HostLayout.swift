internal import ClusterAccess
internal import Platform

/// The two folders in which a host keeps its settings, keys and data, and the files in them.
package struct HostLayout: Equatable, Sendable {
    /// The layout that the system packages use.
    package static let system = Self(settingsFolder: "/etc/rota", dataFolder: "/var/lib/rota")

    /// The user as whom the packages' members run.
    package static let serviceUser = "rota"

    /// The system layout for root, or a layout in the home folder for any other user.
    static var ofCaller: Self {
        guard HostUser.ownID != 0 else { return .system }
        let folders = UserFolders(ProcessVariables.all, home: HostUser.own.home)
        return Self(settingsFolder: folders.configuration, dataFolder: folders.state)
    }

    var settingsFolder: String
    var dataFolder: String

    /// The file that contains the store's URL.
    var storeFile: String { settingsFolder + "/store.url" }
    /// Exists if the store also holds the logs.
    ///
    /// It is not a line in the settings, which would make package upgrades prompt about changes.
    var logsInStoreFile: String { settingsFolder + "/logs-in-store" }
    /// The host rule, unless the node's settings name another file.
    var ruleFile: String { settingsFolder + "/host.rule" }
    var keyFile: String { settingsFolder + "/cluster.key" }
    var authorityFile: String { settingsFolder + "/authority.pem" }
    var authorityKeyFile: String { settingsFolder + "/authority.key" }

    func settingsFile(of program: MemberProgram) -> String {
        "\(settingsFolder)/\(program.rawValue).conf"
    }
    func folder(of program: MemberProgram) -> String { "\(dataFolder)/\(program.rawValue)" }
}
