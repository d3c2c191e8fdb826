package import Vocabulary

/// One catch-up of a replica, which asks the store either for changes to replay or for a snapshot.
package struct TailPlan: Equatable, Sendable {
    package enum Step: Equatable, Sendable {
        case changes(after: Revision)
        case snapshot
        case done(TailReport)
    }

    package private(set) var next: Step
    private var hasSnapshot = false

    /// - Parameters:
    ///   - have: The replica's position.
    ///   - head: The store's position, read later; the store must not have gone backwards.
    package init(have: Position, head: Position) {
        if have == head {
            next = .done(.current(have))
        } else if have == .start || head.revision <= have.revision {
            // For an empty replica, one snapshot is cheaper than the whole history. One that is
            // ahead of the store has changes from elsewhere, which must go.
            next = .snapshot
        } else {
            next = .changes(after: have.revision)
        }
    }

    /// Handles the outcome of the requested page; `nil` if the store has compacted that history.
    package mutating func recordPage(_ page: (batches: [ChangeBatch], outcome: ApplyOutcome)?) {
        guard let page else { return requestSnapshot() }
        switch page.outcome {
        case .applied(let position):
            next =
                page.batches.isEmpty
                ? .done(.current(position)) : .changes(after: position.revision)
        // The store's changes do not continue this replica's history, so it needs a snapshot.
        case .gap, .diverged: requestSnapshot()
        }
    }

    /// Records that a snapshot was installed at `position`.
    package mutating func installed(_ position: Position) {
        hasSnapshot = true
        next = .changes(after: position.revision)
    }

    /// Requests a snapshot at most once per catch-up.
    ///
    /// Needing a second one means that the store is inconsistent; the next catch-up retries.
    private mutating func requestSnapshot() {
        let why =
            "the store is inconsistent: its changes do not continue from its job list snapshot"
        next = hasSnapshot ? .done(.replicaFailed(.refused(why))) : .snapshot
    }
}
