// Packs the writes to groups of interdependent jobs, such as chains, into one etcd transaction.

internal import LockLease
internal import Vocabulary

/// A call's writes to one ``JobGroup``, with conditions on everything it read from that group.
struct GroupWrite {
    let group: JobGroup
    let conditions: [KeyCondition]
    let operations: [KeyOperation]
}

extension EtcdSlice {
    /// Splits `delta` into writes per group, and writes of ledger records in no group.
    func groupWrites(
        _ groups: [JobGroup],
        _ jobs: [JobWrite],
        _ delta: StoreDelta
    ) -> (writes: [GroupWrite], others: [KeyOperation]) {
        let written = Dictionary(uniqueKeysWithValues: jobs.map { ($0.job, $0) })
        var ledger: [String: KeyOperation] = [:]
        for key in delta.ledger.removed { ledger[key] = .delete(keys.ledger(key)) }
        for entry in delta.ledger.put {
            ledger[entry.key] = .put(keys.ledger(entry.key), entry.value)
        }
        let writes = groups.map { group in
            let uids = group.jobs.sorted()
            let names = group.ledgerKeys.sorted()
            return GroupWrite(
                group: group,
                conditions: uids.flatMap { written[$0]?.conditions ?? unchanged(job: $0) }
                    + names.map { unchanged(keys.ledger($0)) },
                operations: uids.flatMap { written[$0]?.operations ?? [] }
                    + names.compactMap { ledger.removeValue(forKey: $0) }
            )
        }
        let others = ledger.sorted { $0.key < $1.key }.map(\.value)
        return (writes.filter { !$0.operations.isEmpty }, others)
    }

    /// The conditions that a job is unchanged since it was read.
    func unchanged(job uid: UID) -> [KeyCondition] {
        [unchanged(cursorOf: uid), unchanged(policyOf: uid)]
    }
}

extension EtcdTransaction {
    /// The number of conditions in each nested transaction of ``assertions(_:width:_:)``.
    private static let assertionSize = 8

    /// Appends one nested transaction (a step) for each of `writes`, in order.
    ///
    /// A group with a conflict is skipped, and its step reports that. But if it is the only group,
    /// or too large for its own step to check, the conflict fails the whole transaction.
    mutating func add(_ writes: [GroupWrite], _ keys: StoreKeys) {
        if writes.count == 1, conditions.count + writes[0].conditions.count <= Self.width / 2 {
            conditions += writes[0].conditions
            let remaining = Self.width - max(conditions.count, success.count + 1)
            return success.append(Self.step(writes[0].operations, width: remaining))
        }
        let remaining = Self.width - max(conditions.count, success.count + 1 + writes.count)
        var required: [KeyCondition] = []
        let steps = writes.map { write -> KeyOperation in
            if writes.count > 1, max(write.conditions.count, write.operations.count) <= remaining {
                return .nested(Self(conditions: write.conditions, success: write.operations))
            }
            required += write.conditions
            return Self.step(write.operations, width: remaining)
        }
        if !required.isEmpty { success.append(Self.assertions(required, width: remaining, keys)) }
        success += steps
    }

    private static func step(_ operations: [KeyOperation], width: Int) -> KeyOperation {
        .nested(Self(success: grouped(operations, width: width)))
    }

    /// A step that fails the whole transaction unless `conditions` hold, however many there are.
    ///
    /// etcd compares at most 128 keys on the path to one write. But before writing, it validates
    /// the branches it will take, and rejects the whole transaction if one touches a missing key.
    private static func assertions(
        _ conditions: [KeyCondition],
        width: Int,
        _ keys: StoreKeys
    ) -> KeyOperation {
        let steps: [KeyOperation] = conditions.slices(ofAtMost: assertionSize).map {
            .nested(Self(conditions: Array($0), failure: [.touch(keys.absent($0.startIndex))]))
        }
        return step(steps, width: width - assertionSize)
    }
}
