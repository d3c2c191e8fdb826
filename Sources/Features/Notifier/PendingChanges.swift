// Splits the pending store writes of the notifier into commits.

internal import LockLease
internal import Operations

/// The writes for one message or incident, which are never split across commits.
struct LedgerChange: Equatable {
    /// Empty for bookkeeping that concerns no tenant.
    var tenant = ""
    var writes: [LedgerWrite] = []
    /// The fallback to store if the store rejects `writes` even in a commit of their own.
    var substitute: [LedgerWrite]?
    /// How far the feed of run events counts as processed once this change is committed.
    var checkpoint: NotifierRecord.Checkpoint?
    /// Whether this change belongs in the same commit as the next.
    fileprivate(set) var isContinued = false

    /// An upper bound on the change's size in a commit, in bytes.
    var size: Int {
        writes.reduce(0) { sum, write in
            // For a store's own prefix and framing.
            let overhead = 100
            return switch write {
            case .put(let key, let value): sum + overhead + key.utf8.count + value.count
            case .remove(let key): sum + overhead + key.utf8.count
            case .expect, .audit: sum + overhead
            }
        }
    }
}

/// The size limit for the changes in one commit; the notifier's leadership record comes on top.
struct CommitLimit: Equatable {
    /// The byte limit, a third of etcd's default.
    var bytes = 512 << 10
    var writes = 1_000
}

/// A queue of changes in commit order; the next notifier can resume after any of them.
struct PendingChanges {
    private(set) var changes: ArraySlice<LedgerChange> = []

    var hasWrites: Bool { changes.contains { !$0.writes.isEmpty } }

    /// Adds changes that are committed together, if they fit in one commit.
    mutating func add(together group: [LedgerChange]) {
        for (index, var change) in group.enumerated() {
            change.isContinued = index < group.count - 1
            changes.append(change)
        }
    }

    /// Adds changes that do not depend on one another.
    mutating func add(each more: [LedgerChange]) { changes += more }

    /// The leading changes that fit within `limit`; a single change may exceed it.
    func next(within limit: CommitLimit) -> ArraySlice<LedgerChange> {
        var remaining = limit
        let fitting = changes.prefix { change in
            remaining.bytes -= change.size
            remaining.writes -= change.writes.count
            return remaining.bytes >= 0 && remaining.writes >= 0
        }
        // End after the last whole group that fits; split a group only if there is none.
        if let end = fitting.lastIndex(where: { !$0.isContinued }) { return fitting[...end] }
        return fitting.isEmpty ? changes.prefix(1) : fitting
    }

    mutating func removeFirst(_ count: Int) {
        changes = count < changes.count ? changes.dropFirst(count) : []
    }

    /// Replaces the first change with its substitute, or drops its writes if it has none.
    mutating func setFirstAside() {
        guard let first = changes.first else { return }
        changes[changes.startIndex] = LedgerChange(
            tenant: first.tenant,
            writes: first.substitute ?? [],
            checkpoint: first.checkpoint
        )
    }
}
