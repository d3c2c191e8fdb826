internal import API
internal import Gossip
internal import LockLease
internal import MemberAPI
internal import Membership
internal import Operations
internal import Platform
internal import Vocabulary

/// Unregisters each ephemeral node that is absent in two checks in a row.
///
/// Lists and alerts do not wait for this cleanup, since they ignore such a node once it is gone.
struct EphemeralNodeCleanup {
    private static let nodesPerCheck = 100
    /// How long to keep the record that a node was forgotten; longer than gossip remembers it.
    private static let markRetention = Duration.seconds(4 * 86_400)

    let master: MasterContext

    /// Checks at intervals until cancelled; every master may do so at the same time.
    func run() async {
        var absent: [ObjectRecord] = []
        let interval = master.settings.timings.absentEphemeralNode
        await master.monitor.loop(.ephemeralNodes, every: interval) {
            let earlier = absent
            var records: [ObjectRecord] = []
            try await master.replica.forEach(.member, in: "system") { records.append($0) }
            let present = Set(master.members.filter(\.isPresent).map(\.name.text))
            absent = records.filter {
                !present.contains($0.key.name) && MemberDocument($0.body)?.isEphemeral == true
            }
            try await forget(absent.filter(earlier.contains))
            let oldest = master.clock.now - Self.markRetention
            for record in records
            where record.updatedAt < oldest && MemberRemoval(record) == .forgotten {
                try await master.keys.deleteMark(record)
            }
        }
    }

    /// Unregisters nodes concurrently, since each may wait for its session to expire.
    private func forget(_ records: [ObjectRecord]) async throws {
        try await withThrowingTaskGroup(of: Void.self) { group in
            for record in records.prefix(Self.nodesPerCheck) {
                group.addTask { try await forget(record) }
            }
            try await group.waitForAll()
        }
    }

    private func forget(_ record: ObjectRecord) async throws {
        let name = NodeName(record.key.name)
        // A live node may only be cut off from gossip; other nodes, if any, expire its session.
        let isLive = try await master.store.sessions().contains {
            $0.isLive && $0.node.name == name
        }
        guard !isLive || master.members.aliveNodes.isEmpty else { return }
        do {
            _ = try await MemberRemover(master: master, name: name).forget(.automatic)
        } catch {
            guard error.problem.kind.status < 500 else { throw error }
            // The node is back, or another master was quicker.
            master.log.debug(
                "member.not-forgotten",
                ["name": name.text, "why": "\(error.problem)"]
            )
        }
    }
}
