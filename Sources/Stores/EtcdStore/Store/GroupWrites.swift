// How the decisions of flows are put into one transaction of etcd's.

internal import LockLease
internal import Vocabulary

/// What a call writes of one ``JobGroup``, and all that it has read of it, as conditions.
struct GroupWrite {
    let group: JobGroup
    let conditions: [KeyCondition]
    let operations: [KeyOperation]
}

extension EtcdSlice {
    /// What `delta` writes of each of `groups`, and its writes to the ledger that are none's.
    func groupWrites(
        _ groups: [JobGroup],
        _ jobs: [JobWrite],
        _ delta: StoreDelta,
        _ keys: StoreKeys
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
                conditions: uids.flatMap { written[$0]?.conditions ?? unchanged(job: $0, keys) }
                    + names.map { unchanged(keys.ledger($0)) },
                operations: uids.flatMap { written[$0]?.operations ?? [] }
                    + names.compactMap { ledger.removeValue(forKey: $0) }
            )
        }
        let others = ledger.sorted { $0.key < $1.key }.map(\.value)
        return (writes.filter { !$0.operations.isEmpty }, others)
    }

    /// The conditions that nobody has changed anything of a job since it was read.
    func unchanged(job uid: UID, _ keys: StoreKeys) -> [KeyCondition] {
        [
            .modified(keys.cursor(uid), at: rooms[uid]?.cursorRevision ?? 0),
            .modified(keys.gate(uid), at: rooms[uid]?.gateRevision ?? 0),
        ]
    }
}

extension EtcdTransaction {
    /// Conditions of one level of ``assertions(_:width:_:)``.
    private static let assertionSize = 8

    /// Adds a step for each of `writes`, last of all and in their order.
    ///
    /// A group that others were faster at is left out, and its step says so. But a group that is
    /// alone, or too large for its step to compare, fails the whole transaction.
    mutating func add(_ writes: [GroupWrite], _ keys: StoreKeys) {
        if writes.count == 1, conditions.count + writes[0].conditions.count <= Self.width / 2 {
            conditions += writes[0].conditions
            let room = Self.width - max(conditions.count, success.count + 1)
            return success.append(Self.step(writes[0].operations, width: room))
        }
        let room = Self.width - max(conditions.count, success.count + 1 + writes.count)
        var required: [KeyCondition] = []
        let steps = writes.map { write -> KeyOperation in
            if writes.count > 1, max(write.conditions.count, write.operations.count) <= room {
                return .nested(Self(conditions: write.conditions, success: write.operations))
            }
            required += write.conditions
            return Self.step(write.operations, width: room)
        }
        if !required.isEmpty { success.append(Self.assertions(required, width: room, keys)) }
        success += steps
    }

    private static func step(_ operations: [KeyOperation], width: Int) -> KeyOperation {
        .nested(Self(success: grouped(operations, width: width)))
    }

    /// A step that fails the whole transaction unless `conditions` hold, however many they are.
    ///
    /// etcd compares at most 128 keys on the way to one write. But before it writes anything it
    /// checks the branches that it will take, and refuses all for a touch of a key that is not
    /// there.
    private static func assertions(
        _ conditions: [KeyCondition],
        width: Int,
        _ keys: StoreKeys
    ) -> KeyOperation {
        let steps = stride(from: 0, to: conditions.count, by: assertionSize).map { start in
            KeyOperation.nested(
                Self(
                    conditions: Array(conditions[start...].prefix(assertionSize)),
                    failure: [.touch(keys.nothing(start))]
                )
            )
        }
        return step(steps, width: width - assertionSize)
    }
}
