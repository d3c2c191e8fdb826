/// The sizes of a gossip machine's collections, all bounded, for operators and for simulations.
package struct GossipGauges: Equatable, Sendable {
    /// Known members, those that are gone included.
    package var members: Int
    package var suspects: Int
    /// Queued membership updates: at most one per member, and one for this peer.
    package var broadcasts: Int
    /// Newcomers that have not answered yet.
    package var newcomers: Int
    /// Indirect probes being relayed for other peers.
    package var relays: Int
    /// Stream requests still in progress.
    package var exchanges: Int
    /// Signals sent to other members, such as to kill a run, that await acknowledgement.
    package var pendingSignals: Int
    /// Configured or remembered addresses that are dialed to find the cluster.
    package var contacts: Int
    /// This peer's local health score, from 0 (healthy) to 8.
    package var healthScore: Int
}
