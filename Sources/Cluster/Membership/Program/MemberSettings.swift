// The startup settings common to nodes and masters.

package import Platform
package import Vocabulary

/// An endpoint that speaks another scheduler's protocol.
package enum CompatName: String, CaseIterable, Sendable {
    case xxlJob = "xxl-job"
    case xcron, dkron, ping
}

/// The settings that every member has.
package struct MemberSettings: Sendable {
    package var name: NodeName
    /// The folder for all of the member's data; created if missing.
    package var dataFolder: String
    /// The store's URL, such as `sqlite:///var/lib/rota/store.db`.
    package var store: FileSetting<String>
    /// The URL of the log store that a master reads; a node has its own setting.
    package var sharedLogStore: FileSetting<String>?
    /// The cluster's keys from the operator's file; the data folder may have newer ones.
    package var keyRing: KeyRing
    /// The path from which `keyRing` was read.
    package var keyFile: String?
    /// Where HTTP is served, `host:port`; port 0 takes any free one.
    package var listen = "127.0.0.1:0"
    /// The gossip bind address, `host:port`, for UDP and TCP; port 0 takes any free one.
    package var gossip = "127.0.0.1:0"
    /// Other members to join, `host:port` of their gossip.
    package var join: [String] = []
    /// The gossip address to advertise, if it differs from the bind address.
    package var advertise: String?
    /// Where others reach HTTP, if not where it is bound; without a host, only the port differs.
    package var advertisedHTTP: (host: String?, port: UInt16)?
    package var proxy = ProxySettings()
    /// The HTTPS settings; `nil` for plain HTTP.
    package var tls: TLSSettings?
    /// The protocols of other schedulers that it serves.
    package var compat: Set<CompatName> = []
    package var timings = Timings()

    package init(name: NodeName, dataFolder: String, storeURL: String, keyRing: KeyRing) {
        self.name = name
        self.dataFolder = dataFolder
        store = FileSetting(storeURL)
        self.keyRing = keyRing
    }

    /// The store's URL at the start; its credentials may be outdated.
    package var storeURL: String { store.initial }

    /// Gossip tags that show that the member accepts pings, so the console can give a job's URL.
    package var pingTags: [String: String] { compat.contains(.ping) ? ["rota.pings": "yes"] : [:] }
}
