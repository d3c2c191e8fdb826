// What a member is told when it starts, node or master.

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
    /// Where everything it keeps lies; made if it is not there.
    package var dataFolder: String
    /// Such as `sqlite:///var/lib/rota/store.db`.
    package var store: FileSetting<String>
    /// From the operator's file; the folder may have a later one.
    package var keyRing: KeyRing
    /// Where that was read.
    package var keyFile: String?
    /// Where HTTP is served, `host:port`; port 0 takes any free one.
    package var listen = "127.0.0.1:0"
    /// Where gossip is spoken, `host:port`, UDP and TCP; port 0 takes any free one.
    package var gossip = "127.0.0.1:0"
    /// Other members to join, `host:port` of their gossip.
    package var join: [String] = []
    /// Where others find its gossip, if not where it is spoken.
    package var advertise: String?
    /// `nil`: it serves plain HTTP.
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
}

extension MemberSettings {
    /// The store's URL at the start; its credentials may be outdated.
    package var storeURL: String { store.initial }

    /// Says by gossip that the member takes pings, so that the console can give a job's address.
    package var pingTags: [String: String] { compat.contains(.ping) ? ["rota.pings": "yes"] : [:] }
}
