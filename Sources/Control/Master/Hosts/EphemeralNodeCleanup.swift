// Deletes what the store still has of ephemeral nodes that are gone.

internal import API
internal import Gossip
internal import JobList
internal import LockLease
internal import Membership
internal import Operations
internal import Platform
internal import Vocabulary

/// Unregisters each ephemeral node that is absent in two checks in a row.
///
/// Lists and alerts do not wait for this, since they ignore such a node as soon as it is gone.
struct EphemeralNodeCleanup {
    let master: MasterContext

    /// Checks at intervals until cancelled; every master may do so at the same time.
    func run() async {
        var absent: [ObjectRecord] = []
        let interval = master.settings.timings.absentEphemeralNode
        await master.monitor.loop("ephemeral-nodes", every: interval, isSlow: true) {
            let earlier = absent
            absent = try await absentNodes()
            try await absent.filter(earlier.contains).attemptEach { try await forget($0) }
        }
    }

    private func absentNodes() async throws -> [ObjectRecord] {
        let present = Set(master.members.filter(\.isPresent).map(\.name.text))
        var absent: [ObjectRecord] = []
        try await master.replica.forEach(.member, in: "system") { record in
            guard !present.contains(record.key.name),
                MemberDocument(record.body)?.isEphemeral == true
            else { return }
            absent.append(record)
        }
        return absent
    }

    private func forget(_ record: ObjectRecord) async throws {
        let name = NodeName(record.key.name)
        // A live session is left to the other nodes, if there are any: it may only lack gossip.
        let isLive = try await master.store.sessions().contains {
            $0.isLive && $0.node.name == name
        }
        guard !isLive || master.members.aliveNodes.isEmpty else { return }
        do throws(Problem) {
            _ = try await MemberRemover(master: master, name: name).forget(audit: nil)
        } catch {
            guard error.kind.status < 500 else { throw error }
            // The node is back, or another master was quicker.
            master.log.debug("member.not-forgotten", ["name": name.text, "why": "\(error)"])
        }
    }
}
