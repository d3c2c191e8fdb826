// What the notifier has decided and not yet committed, and how it is cut into commits.

internal import LockLease
internal import Operations

/// Writes that are never parted: those of one message, or of one incident.
struct LedgerChange: Equatable {
    let tenant: String
    let writes: [LedgerWrite]
    /// What is stored instead, if the store refuses `writes` even alone.
    var substitute: [LedgerWrite]?
    /// How far the events are taken in once this is committed.
    var place: NotifierRecord.Place?
    /// Whether it belongs into one commit with the next.
    fileprivate(set) var isContinued = false

    /// No fewer bytes than it takes in a commit.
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

/// The most that one commit of the notifier carries, beside its record.
struct CommitLimit: Equatable {
    /// A third of what etcd takes unless it is told otherwise.
    var bytes = 512 << 10
    var writes = 1_000
}

/// Changes in the order in which they may be stored: a successor can go on after any of them.
struct PendingChanges {
    private(set) var changes: ArraySlice<LedgerChange> = []

    var hasWrites: Bool { changes.contains { !$0.writes.isEmpty } }

    /// Adds changes that are committed together, if any commit can hold them.
    mutating func add(together part: [LedgerChange]) {
        for (index, var change) in part.enumerated() {
            change.isContinued = index < part.count - 1
            changes.append(change)
        }
    }

    /// Adds changes that do not depend on one another.
    mutating func add(each more: [LedgerChange]) { changes += more }

    /// The first changes that keep within `limit`; a single one may exceed it.
    func next(within limit: CommitLimit) -> ArraySlice<LedgerChange> {
        var room = limit
        let fitting = changes.prefix { change in
            room.bytes -= change.size
            room.writes -= change.writes.count
            return room.bytes >= 0 && room.writes >= 0
        }
        if let end = fitting.lastIndex(where: { !$0.isContinued }) { return fitting[...end] }
        return fitting.isEmpty ? changes.prefix(1) : fitting
    }

    mutating func removeFirst(_ count: Int) {
        changes = count < changes.count ? changes.dropFirst(count) : []
    }

    /// Puts the first change's substitute in its place; without one its writes are left out.
    mutating func setFirstAside() {
        guard let first = changes.first else { return }
        changes[changes.startIndex] = LedgerChange(
            tenant: first.tenant,
            writes: first.substitute ?? [],
            place: first.place
        )
    }
}
