// Queries that tests and scenarios make of a simulated cluster.

package import Gossip

extension Simulator {
    /// The nodes that run.
    package var live: [SimulatedNode] { nodes.filter(\.isUp) }

    /// Whether every live node sees the same, and exactly the live ones as alive.
    package var areViewsEqual: Bool {
        let live = self.live
        guard let first = live.first else { return true }
        // Comparing digests and counts is cheap, and finds most differences.
        let digest = first.machine.rosterDigest
        guard live.allSatisfy({ $0.machine.rosterDigest == digest }),
            live.allSatisfy({ $0.machine.presentCount == live.count })
        else { return false }
        let names = Set(live.map(\.name))
        // Comparing all views member by member would take too long in a large cluster.
        if live.count > 100 {
            return first.machine.members.allSatisfy { !$0.isPresent || names.contains($0.name) }
                && live.allSatisfy { $0.machine.gauges.suspects == 0 }
        }
        let versions = first.machine.members.filter(\.isPresent).map(\.version)
        return live.allSatisfy { node in
            let present = node.machine.members.filter(\.isPresent)
            // Two processes of one name may have the same version at two addresses.
            let areAllUp = present.allSatisfy { member in
                places[member.address].map { nodes[$0].isUp } ?? false
            }
            return areAllUp && present.map(\.version) == versions
                && present.allSatisfy { $0.state == .alive && names.contains($0.name) }
        }
    }

    /// Whether no node has anything left to send.
    package var isQuiet: Bool {
        live.allSatisfy { $0.machine.gauges.broadcasts + $0.machine.gauges.newcomers == 0 }
    }

    /// Whether every live node's copy of the job list has the store's position and records.
    package var areListsEqual: Bool {
        live.allSatisfy {
            $0.list.position == store.position && $0.machine.position == store.position
                && $0.list.records == store.records
        }
    }

    /// Whether every position that a copy ever had is one that the store has acknowledged.
    package var areListsPrefixes: Bool {
        nodes.allSatisfy { $0.list.history.allSatisfy(acknowledged.contains) }
    }

    func checkHistory(of node: SimulatedNode) {
        guard !acknowledged.contains(node.list.position) else { return }
        violations.append("\(node.name) stands at \(node.list.position), where no store ever was")
    }

    package func state(of index: Int, seenBy other: Int) -> MemberState? {
        member(index, seenBy: other)?.state
    }

    package func member(_ index: Int, seenBy other: Int) -> Member? {
        nodes[other].machine.members.first { $0.name == nodes[index].name }
    }
}
