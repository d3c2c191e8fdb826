// What an earlier `init` or `join` has left on this host.

internal import CommandTable
internal import LockLease
internal import Membership
internal import Platform
internal import StoreOpening
internal import Vocabulary

/// The files of a host that is already set up, which make those commands repeatable.
struct InstalledHost {
    let layout: HostLayout
    /// The keys with which the host was set up.
    let ring: KeyRing

    /// Reads the host's key file; `nil` if it has none, which means that it is not set up.
    init?(_ layout: HostLayout) throws {
        guard FileStore.exists(layout.keyFile) else { return nil }
        self.layout = layout
        ring = try KeyRing(file: try FileStore.read(layout.keyFile, limit: KeyRing.fileLimit))
    }

    /// Whether the host runs `program`: a node always, a master if it has the authority's key.
    func runs(_ program: MemberProgram) -> Bool {
        program == .node || FileStore.exists(layout.authorityKeyFile)
    }

    func storeURL() throws -> String {
        try MemberOptions.setting("store-file", in: layout.storeFile)
    }

    /// The name of each member that the host runs.
    func names() throws -> [MemberProgram: NodeName] {
        try MemberProgram.allCases.filter(runs).reduce(into: [:]) { names, program in
            names[program] = try MemberOptions.name(layout.values(of: "name", for: program).first)
        }
    }

    /// Throws unless the host belongs to the cluster that has the keys `other`.
    func requireCluster(of other: KeyRing) throws {
        guard ring.clusterID != other.clusterID else { return }
        throw MemberError(
            "this host belongs to another cluster, \(ring.clusterFingerprint). Stop its "
                + "members, then move \(layout.keyFile) and the contents of \(layout.dataFolder) "
                + "elsewhere"
        )
    }

    /// What ``isRemoved(_:fromStoreAt:)`` needs to know of this host.
    func removalQuery() throws -> Value {
        ["keys": .string(ring.text), "names": .array(try names().values.map { .string($0.text) })]
    }

    /// Whether `rota node rm` has locked out a member of `query`, which then needs new keys.
    static func isRemoved(_ query: Value, fromStoreAt url: String) async throws -> Bool {
        guard let keys = query["keys"]?.string else { return false }
        let (ring, store) = (try KeyRing(text: keys), try openStore(url, mustExist: true))
        for name in query.texts("names") {
            let record = try await withStoreRetries {
                try await store.object(MemberDocument.key(of: NodeName(name)))
            }
            if MemberRemoval(record)?.bars(ring) == true { return true }
        }
        return false
    }
}

extension HostLayout {
    /// The host rule that the node reads.
    func configuredRuleFile() throws -> String {
        try values(of: "host-rule", for: .node).last ?? ruleFile
    }

    /// The values of the setting `name` in the settings file of `program`, if that exists.
    func values(of name: String, for program: MemberProgram) throws -> [String] {
        let path = settingsFile(of: program)
        guard FileStore.exists(path) else { return [] }
        let text = try MemberProgram.text(at: path)
        return try SettingsFile(text, path: path, options: program.settings).values(of: name)
    }
}

extension SettingsFile {
    /// The values of all lines that set `name`.
    func values(of name: String) -> [String] { settings.filter { $0.name == name }.map(\.value) }
}
