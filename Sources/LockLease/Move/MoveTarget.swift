// The interfaces for moving a cluster's data from one store to another.

internal import Sealing
package import Vocabulary

/// Names one attempt at a move, and is the target's store id until the target is activated.
package struct MoveTicket: Equatable, Sendable {
    private static let prefix = "unfinished-move:"

    /// The id of the store that moves.
    package let storeID: String
    private let attempt: String

    init(for storeID: String) {
        self.storeID = storeID
        attempt = String(SecureRandom.seed(), radix: 16)
    }

    /// Parses a ``text``, or returns `nil` for the id of an ordinary store.
    package init?(_ text: String) {
        let parts = text.split(separator: ":")
        guard text.hasPrefix(Self.prefix), parts.count == 3 else { return nil }
        storeID = String(parts[1])
        attempt = String(parts[2])
    }

    package var text: String { "\(Self.prefix)\(storeID):\(attempt)" }
}

/// The store-wide state (job list position, counters and sessions) that a move writes first.
package struct MoveHeader: Sendable {
    package let ticket: MoveTicket
    /// The source's latest job list position, with its epoch incremented.
    package let head: Position
    package let counters: StoreCounters
    package let sessions: [StoreModel.Session]

    /// Begins a new attempt from a model that has the source's id, head, counters and sessions.
    package init(of model: StoreModel) {
        ticket = MoveTicket(for: model.storeID)
        let epoch = max(model.epoch, model.head.revision.epoch) + 1
        head = Position(
            revision: Revision(epoch: epoch, sequence: model.head.revision.sequence),
            digest: model.head.digest
        )
        counters = model.counters
        sessions = Array(model.sessions.values)
    }
}

/// A store that a cluster leaves; no other process can use it while this value lives.
package protocol MoveSource {
    /// The ticket that ``retire(for:)`` stored, or `nil` if this store has not been retired.
    func retirement() throws(StoreError) -> MoveTicket?
    func header() throws(StoreError) -> MoveHeader
    func count(_ kind: MovedKind) throws(StoreError) -> Int
    /// The next item of `kind`, or `nil` after the last; runs come oldest first, timers by job.
    func next(_ kind: MovedKind) throws(StoreError) -> MovedItem?
    func ledger(_ key: String) throws(StoreError) -> [UInt8]?
    /// The next batch of run events after `position`.
    func event(after position: EventPosition) throws(StoreError) -> RunEventBatch?
    /// Makes programs of every release refuse this store from now on.
    func retire(for ticket: MoveTicket) throws(StoreError)
}

/// A store that a cluster can move to.
///
/// Each write commits only while the store has the id that the caller expects, so a late write of
/// an earlier attempt changes nothing.
package protocol MoveTarget: LeaseStore {
    /// Empties the store whose id is `id`, writes `header`, and blocks nodes from opening sessions.
    func beginMove(_ header: MoveHeader, replacing id: String) async throws(StoreError)
    /// Writes `items`, which are all of one kind.
    func insert(moved items: [MovedItem], for ticket: MoveTicket) async throws(StoreError)
    func count(moved kind: MovedKind) async throws(StoreError) -> Int
    /// Gives the store the id of its source, and lets nodes open sessions.
    func activate(_ ticket: MoveTicket) async throws(StoreError)
}

extension StoreError {
    /// The error for a write to a target that a later attempt at the move has taken over.
    package static let overtakenMove = Self.incompatible(
        "another move has started writing to the new store. Run only one move at a time"
    )

    static let unfinishedMove = Self.incompatible(
        """
        the move to this store has not finished. Stop all members, and run the move again: \
        rota-master store move --store OLD-URL --to NEW-URL
        """
    )
}
