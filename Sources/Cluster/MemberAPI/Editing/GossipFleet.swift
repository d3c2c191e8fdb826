internal import Gossip
internal import JobList
internal import Membership
internal import Operations
internal import Sealing
internal import Vocabulary

/// Lists the members for `Operations`, and notifies them by gossip of what it has committed.
struct GossipFleet: Fleet {
    let gossip: GossipDriver
    let keys: GossipKeys
    let replica: Replica

    /// Encrypts and decrypts stored secrets with the cluster's keys.
    var vault: Vault { keys.ring.vault }

    var nodes: [NodeName] { gossip.members.filter { $0.role == .node }.map(\.name) }

    func lacking(_ feature: ClusterFeature) -> [NodeName] {
        gossip.members.lacking(feature).map(\.name).sorted()
    }

    /// Whether `member` was removed from the cluster; `false` if gossip does not know it.
    func hasRemoved(_ member: NodeName) async -> Bool {
        guard let known = gossip.members.first(where: { $0.name == member }) else { return false }
        return await replica.hasRemoved(known)
    }

    func announce(_ batch: ChangeBatch) { gossip.publish(batch) }

    func send(_ order: KillOrder, to node: NodeName) async {
        await gossip.send(.kill(order), to: node)
    }

    /// Tells all nodes that the store has a new outgoing message to deliver.
    func announceMessage() async { await gossip.announce(.notifier) }

    /// Tells all nodes that some timers of a job are due soon.
    func announce(_ hint: TimerHint) async { await gossip.announce(.timers(hint)) }
    /// Tells all nodes that the store has new requests to start jobs.
    func announceStarts() async { await gossip.announce(.pendingStarts) }
}
