internal import Vocabulary

/// Tracks passes: a node's notice that it has no slot for a shard's due runs, so that the next in
/// the ranking need not wait.
struct PassedShards: Sendable {
    /// The most passing nodes remembered for each shard; the oldest entry is dropped first.
    private static let limit = 8

    private var passedShards: [VirtualShard: [(node: NodeName, through: Instant)]] = [:]
    private var ownPasses: [VirtualShard: Instant] = [:]
    /// The time up to which this node has already announced a pass, for each shard.
    private var announced: [VirtualShard: Instant] = [:]

    /// Records the passes announced by `node`, capping their times at `limit`.
    mutating func record(
        _ notes: [VirtualShardProgressReport],
        by node: NodeName,
        upTo limit: Instant
    ) {
        for note in notes {
            let through = min(note.through, limit)
            var known = passedShards[note.shard] ?? []
            if let index = known.firstIndex(where: { $0.node == node }) {
                known[index].through = max(known[index].through, through)
            } else {
                if known.count >= Self.limit { known.removeFirst() }
                known.append((node, through))
            }
            passedShards[note.shard] = known
        }
    }

    /// The nodes that have passed on the runs due at `time` in `shard`.
    func passing(_ shard: VirtualShard, at time: Instant) -> [NodeName] {
        guard !passedShards.isEmpty, let known = passedShards[shard] else { return [] }
        return known.filter { $0.through >= time }.map(\.node)
    }

    /// Queues this node's own pass on the shard's runs up to `through`, to be announced later.
    mutating func pass(_ shard: VirtualShard, through: Instant) {
        ownPasses[shard] = max(ownPasses[shard] ?? through, through)
    }

    /// Whether this node has announced that it passes on the runs due at `time`.
    func hasPassed(_ shard: VirtualShard, at time: Instant) -> Bool {
        (announced[shard] ?? .startOfTime) >= time
    }

    /// Returns this node's unannounced passes in shard order, and marks them as announced.
    mutating func takeUnannounced() -> [VirtualShardProgressReport] {
        guard !ownPasses.isEmpty else { return [] }
        let unannounced = ownPasses.filter { $0.value > (announced[$0.key] ?? .startOfTime) }
        ownPasses = [:]
        for (shard, through) in unannounced { announced[shard] = through }
        return unannounced.sorted { $0.key < $1.key }
            .map { VirtualShardProgressReport(shard: $0.key, through: $0.value) }
    }
}
