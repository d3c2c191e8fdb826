// The nodes as gossip knows them, for operations.

internal import Gossip
internal import LockLease
internal import Membership
internal import Operations
internal import Sealing
internal import Vocabulary

/// Tells the nodes by gossip what the store has.
struct GossipFleet: Fleet {
    let gossip: GossipDriver
    let keys: GossipKeys

    var vault: Vault { keys.ring.vault }

    var nodes: [NodeName] { gossip.members.filter { $0.role == .node }.map(\.name) }

    var ignoringQuotas: [NodeName] { gossip.members.lacking(.runQuotas).map(\.name).sorted() }

    var ignoringLaterQuotas: [NodeName] {
        gossip.members.lacking(.laterQuotas).map(\.name).sorted()
    }

    var ignoringFlows: [NodeName] { gossip.members.lacking(.flows).map(\.name).sorted() }

    var ignoringJSONNames: [NodeName] { gossip.members.lacking(.jsonNames).map(\.name).sorted() }

    var ignoringBroughtFiles: [NodeName] {
        gossip.members.lacking(.broughtFiles).map(\.name).sorted()
    }

    var ignoringRemovals: [NodeName] {
        gossip.members.lacking(.remadeTenants).map(\.name).sorted()
    }

    func tell(_ batch: ChangeBatch) { gossip.publish(batch) }

    func tell(_ order: KillOrder, to node: NodeName) async {
        await gossip.send(.kill(order), to: node)
    }

    func tellOfStarts() async { await gossip.send(.triggers, to: nil) }
}
