internal import Vocabulary

/// Tracks the notes, of other nodes and this one, that all due runs of a shard are decided.
struct SettledShards: Sendable {
    /// The latest note for each shard.
    private var reported = Array(repeating: Instant.startOfTime, count: VirtualShard.count)
    /// The number of jobs in each shard that may have an undecided due run.
    private var undecided = Array(repeating: Int32(0), count: VirtualShard.count)
    /// Shards in which something was decided since the last note, and up to when.
    private var decided: [VirtualShard: Instant] = [:]

    /// Records received notes, capping their times at `limit`.
    mutating func record(_ notes: [VirtualShardProgressReport], upTo limit: Instant) {
        for note in notes {
            let through = min(note.through, limit)
            reported[note.shard.number] = max(reported[note.shard.number], through)
        }
    }

    /// The time up to which other nodes have reported `shard` as settled.
    func reported(of shard: VirtualShard) -> Instant {
        reported[shard.number]
    }

    mutating func count(_ shard: VirtualShard, undecided change: Int32) {
        undecided[shard.number] += change
    }

    mutating func recordDecision(_ shard: VirtualShard, through: Instant) {
        decided[shard] = max(decided[shard] ?? through, through)
    }

    /// Removes and returns, in order, the shards with new decisions and no undecided jobs.
    mutating func takeSettled() -> [(shard: VirtualShard, through: Instant)] {
        guard !decided.isEmpty else { return [] }
        let settled = decided.filter { undecided[$0.key.number] == 0 }
        for shard in settled.keys { decided[shard] = nil }
        return settled.sorted { $0.key < $1.key }.map { ($0.key, $0.value) }
    }
}
