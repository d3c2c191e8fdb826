// Ids for triggers in etcd, without a counter that all commits would meet at.

internal import LockLease
internal import Vocabulary

/// The block of trigger ids that this process gives out.
///
/// Ids of two processes say nothing of which trigger is older.
struct TriggerNumbers {
    /// More than one transaction of etcd's can hold.
    static let blockSize: Int64 = 100_000
    /// The upper half of an epoch's numbers: members of 0.2.0 count through the lower one.
    private static let offset = StoreHistory.firstNumber(ofEpoch: 1) / 2

    /// The id before the next one.
    private(set) var last: Int64 = 0
    private var end: Int64 = 0

    /// None at all.
    init() {}

    /// The block that was given out as the `number`th.
    init(block number: Int64, in epoch: UInt32) {
        last = StoreHistory.firstNumber(ofEpoch: epoch) + Self.offset + number * Self.blockSize
        end = last + Self.blockSize
    }

    /// Gives out the next `count`, if there are so many.
    mutating func take(_ count: Int64) -> Bool {
        guard last + count <= end else { return false }
        last += count
        return true
    }
}

extension EtcdLeaseStore {
    /// Takes a new block, for a call that needs `count` ids; nobody can be faster at that.
    func renewTriggerNumbers(for count: Int64) async throws(StoreError) {
        guard count <= TriggerNumbers.blockSize else {
            throw .tooLarge("\(count) starts are too many for one commit. Do it in parts")
        }
        let found = try await sendAside([
            .put(keys.triggerBlocks, []), .read(.one(keys.triggerBlocks)), .read(.one(keys.head)),
        ])
        guard found.count == 2, let entry = found[0].entries.first else {
            throw .unavailable("etcd has not answered with a block of trigger ids")
        }
        triggerNumbers = TriggerNumbers(block: entry.version, in: try epoch(found[1]))
    }
}
