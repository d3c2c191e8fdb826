package import ClusterAccess

/// The files, ports and command lines of the cluster of `rota dev`, computed without I/O.
package struct DevPlan: Sendable {
    /// A master or a node.
    package struct Member: Equatable, Sendable {
        package let name: String
        package let isMaster: Bool
        /// The HTTP port; gossip uses the next port.
        package let port: Int

        var program: String { isMaster ? "rota-master" : "rota-node" }
        var url: String { "http://\(DevPlan.host):\(port)" }
        fileprivate var gossipAddress: String { "\(DevPlan.host):\(port + 1)" }
    }

    static let host = "127.0.0.1"
    /// The default first port, chosen to avoid the ports of an installed master and node.
    package static let firstPort = 8480
    package static let nodeLimit = 9
    private static let searchedPorts = 1_000
    private static let markerName = "made-by-rota-dev"

    package let folder: String
    package let master: Member
    package let nodes: [Member]

    /// Takes the first pairs of free ports from `port` on; `nil` if there are too few.
    package init?(in folder: String, nodes count: Int, from port: Int, isFree: (Int) -> Bool) {
        let end = min(port + Self.searchedPorts, Int(UInt16.max))
        var pairs = stride(from: port, to: end, by: 2).makeIterator()
        var members: [Member] = []
        while members.count <= count, let port = pairs.next() {
            guard isFree(port), isFree(port + 1) else { continue }
            let name = members.isEmpty ? "m1" : Self.nodeName(members.count)
            members.append(Member(name: name, isMaster: members.isEmpty, port: port))
        }
        guard members.count > count else { return nil }  // `count` excludes the master.
        self.folder = folder
        master = members[0]
        nodes = Array(members.dropFirst())
    }

    /// Returns how many nodes have used a folder with these entries, so that all are started again.
    package static func nodeCount(among names: [String]) -> Int {
        (1...nodeLimit).last { names.contains(nodeName($0)) } ?? 0
    }

    /// Whether a folder with these entries is empty or was created by `rota dev`.
    package static func mayUseFolder(with names: [String]) -> Bool {
        names.contains(markerName) || Set(names).isSubset(of: DevContextFile.fileNames)
    }

    private static func nodeName(_ number: Int) -> String { "n\(number)" }

    package var members: [Member] { [master] + nodes }

    var storeURL: String { "sqlite://\(folder)/store.db" }
    /// An empty file whose presence shows that `rota dev` created the folder.
    var markerFile: String { "\(folder)/\(Self.markerName)" }
    var keyFile: String { folder + "/cluster.key" }
    var tokenFile: String { folder + "/token" }
    var ruleFile: String { folder + "/host.rule" }
    var secretsFolder: String { folder + "/secrets" }
    /// The file that holds the webhook URL at which `rota dev` receives alerts to print.
    var alertsFile: String { secretsFolder + "/terminal" }
    var examplesFile: String { folder + "/examples.yaml" }

    func folder(of member: Member) -> String { "\(folder)/\(member.name)" }
    func logFile(of member: Member) -> String { folder(of: member) + "/log" }
    func processFile(of member: Member) -> String { folder(of: member) + "/pid" }

    /// The context that `rota` uses to reach this cluster.
    package var context: ClusterContext {
        var context = ClusterContext(urls: [master.url])
        context.tokenFile = tokenFile
        return context
    }

    /// Returns the arguments for `member`, which ignores the settings of an installed Rota.
    package func arguments(of member: Member) -> [String] {
        let common = [
            "--name", member.name, "--data", folder(of: member), "--store", storeURL,
            "--listen", "\(Self.host):\(member.port)", "--gossip", member.gossipAddress,
            "--cluster-key-file", keyFile,
        ]
        guard !member.isMaster else { return ["serve"] + common + ["--cluster-name", "dev"] }
        return common + [
            "--join", master.gossipAddress, "--host-rule", ruleFile, "--secrets", secretsFolder,
            "--grace", "2s",
        ]
    }
}
