// Store errors, distinguished by what the caller may do next.

package import Vocabulary

/// The reason that a call to the store failed.
package enum StoreError: Error, Equatable, Sendable {
    /// Certainly not applied; try again later.
    case unavailable(String)
    /// Certainly not applied, because of a row that is locked or that the server rejects.
    ///
    /// Requests that need other rows may succeed.
    case refused(String)
    /// May have been applied: send the same request id again.
    case unknown(String)
    case sessionLost
    /// Another live session has this node name.
    case nodeNameInUse(SessionView)
    /// An edit expected another version; nothing was applied.
    case conflict(EditConflict)
    /// This key of the store's key-value table has an unexpected value; nothing was changed.
    case ledgerChanged(String)
    /// The requested history is gone; start from a snapshot.
    case compacted(oldest: Revision)
    case noSuchJob(ObjectKey)
    /// This run is in progress, and its job forbids overlap.
    case jobBusy(RunID)
    /// The store is behind the state that this member has already seen.
    case historyRegressed(seen: HistoryCheckpoint, found: HistoryCheckpoint)
    /// The store is not the one that this member used before.
    case anotherStore(seen: HistoryCheckpoint, found: HistoryCheckpoint)
    /// The request exceeds the store's size limit; nothing was changed.
    case tooLarge(String)
    case full(String)
    case corrupt(String)
    /// The file is a store of a newer release, or no store at all.
    case incompatible(String)
}

extension StoreError {
    /// This error for a partly applied call, whose outcome is unknown even if the rest failed.
    package var partlyApplied: Self {
        switch self {
        case .unavailable(let why), .refused(let why), .full(let why), .tooLarge(let why):
            .unknown(why)
        case .unknown, .sessionLost, .nodeNameInUse, .conflict, .compacted, .noSuchJob, .jobBusy,
            .historyRegressed, .anotherStore, .corrupt, .incompatible, .ledgerChanged:
            self
        }
    }

    /// Whether the store is working, but would refuse the same request again.
    package var isCausedByContent: Bool {
        switch self {
        case .refused, .tooLarge, .corrupt: true
        case .unknown, .unavailable, .sessionLost, .nodeNameInUse, .conflict, .compacted,
            .noSuchJob, .jobBusy, .historyRegressed, .anotherStore, .full, .incompatible,
            .ledgerChanged:
            false
        }
    }

    /// Whether the store has answered, but does not have what was written to it.
    package var isOfOtherHistory: Bool {
        switch self {
        case .historyRegressed, .anotherStore: true
        default: false
        }
    }

    /// Returns `error` itself if it is a store error, and otherwise reports it as `unavailable`.
    package init(converting error: any Error) { self = error as? Self ?? .unavailable("\(error)") }
}

/// A rejected edit's expectation, and the object's actual state.
package struct EditConflict: Error, Equatable, Sendable {
    package let key: ObjectKey
    package let expected: EditExpectation
    /// The stored object, or `nil` if there is none.
    package let current: ObjectRecord?

    package init(key: ObjectKey, expected: EditExpectation, current: ObjectRecord?) {
        self.key = key
        self.expected = expected
        self.current = current
    }
}

extension StoreError: CustomStringConvertible {
    /// One sentence: what happened, with the value, and what to do.
    package var description: String {
        switch self {
        case .unavailable(let why), .refused(let why):
            "the store is unavailable (nothing was changed): \(why)"
        case .unknown(let why): "the store's response was lost; send the same request again: \(why)"
        case .sessionLost: "this node's session in the store has expired or was closed"
        case .nodeNameInUse(let view):
            """
            another node is already running with the name \(view.node.name) (pid \
            \(view.node.processID)). Stop it, or start this one with a different --name
            """
        case .conflict(let conflict):
            """
            \(conflict.key) was changed by another request; this edit expected \
            \(conflict.expected). Read it again, then retry
            """
        case .ledgerChanged(let key):
            "another request modified \(key) at the same time (nothing was changed); try again"
        case .compacted(let oldest):
            """
            changes to the job list before revision \(oldest) are no longer kept. List the objects \
            again, and watch from the revision that the listing returns
            """
        case .noSuchJob(let key): "there is no job \(key.name)"
        case .jobBusy(let run): "run \(run) is still running and the job forbids overlap"
        case .historyRegressed(let seen, let found):
            """
            the store is at \(found.progress), but was earlier at \(seen.progress): it was \
            restored, or lost recent writes. No jobs run until you accept its current state: \
            rota-master store accept --store URL
            """
        case .anotherStore(let seen, let found):
            """
            this store has the id \(found.storeID), but this member previously used store \
            \(seen.storeID). Correct --store, or give this member an empty --data folder
            """
        case .tooLarge(let why):
            "the request is too large for the store (nothing was changed): \(why)"
        case .full(let why):
            "the store's disk is full (nothing was changed): \(why). Free up disk space"
        case .corrupt(let why): "the store is damaged: \(why). Restore it from a backup"
        case .incompatible(let why): why
        }
    }
}
