// Allocates ids for pending starts in etcd, without a counter that all commits contend on.

internal import LockLease

/// The block of pending start ids that this process allocates from.
///
/// Comparing ids from two processes does not show which pending start is older.
struct PendingStartIDBlock {
    /// The number of ids in a block, more than one etcd transaction can use.
    static let blockSize: Int64 = 100_000
    /// Skips the lower half of each epoch's ids, which members running 0.2.0 use.
    private static let offset = StoreHistory.firstNumber(ofEpoch: 1) / 2

    /// The most recently allocated id, or the one just before the block.
    private(set) var last: Int64 = 0
    private var end: Int64 = 0

    init() {}

    /// Creates the block with the sequence number `number` in `epoch`.
    init(block number: Int64, in epoch: UInt32) {
        last = StoreHistory.firstNumber(ofEpoch: epoch) + Self.offset + number * Self.blockSize
        end = last + Self.blockSize
    }

    /// Allocates the next `count` ids, or returns `false` if too few are left.
    mutating func take(_ count: Int64) -> Bool {
        guard last + count <= end else { return false }
        last += count
        return true
    }
}

extension EtcdLeaseStore {
    /// Reserves a new block for a call that needs `count` ids, in a write that cannot conflict.
    func reserveStartIDs(for count: Int64) async throws(StoreError) {
        guard count <= PendingStartIDBlock.blockSize else {
            throw .tooLarge(
                "etcd cannot queue \(count) runs at once. Split the request into smaller ones"
            )
        }
        let found = try await sendPreparation([
            .put(keys.startBlocks, []), .read(.one(keys.startBlocks)), .read(.one(keys.head)),
        ])
        guard found.count == 2, let entry = found[0].entries.first else {
            throw .unavailable("cannot reserve IDs for queued runs: incomplete etcd response")
        }
        // Each put raises the key's version, so no two calls get the same block number.
        startIDs = PendingStartIDBlock(block: entry.version, in: try epoch(found[1]))
    }
}
