// Moves a cluster's data to another store, in steps that can be interrupted and resumed safely.

internal import Vocabulary

/// A consumer of run events that keeps its position in the ledger.
package struct LedgerFeedReader: Sendable {
    let key: String
    let position: @Sendable ([UInt8]?, _ epoch: UInt32) -> EventPosition?
    let moved: @Sendable ([UInt8]?, EventPosition) -> [UInt8]

    /// Creates a reader; `position` decodes the value of `key`, and `moved` replaces its position.
    package init(
        key: String,
        position: @escaping @Sendable ([UInt8]?, _ epoch: UInt32) -> EventPosition?,
        moved: @escaping @Sendable ([UInt8]?, EventPosition) -> [UInt8]
    ) {
        self.key = key
        self.position = position
        self.moved = moved
    }
}

/// Moves a cluster to another store: copies, verifies, retires the source, activates the target.
///
/// Retiring makes the source permanently unusable, and names the one copy that may be activated.
/// See `design/moving-stores.md`.
package struct StoreMove {
    package enum Progress {
        case copied(MovedKind, count: Int, of: Int)
        case verified, retired, activated
    }

    private static let pageLimit = (items: 500, bytes: 500_000)

    private let source: any MoveSource
    private let target: any MoveTarget
    private let readers: [LedgerFeedReader]
    private let report: (Progress) -> Void

    /// Prepares a move, after which `readers` resume in the target at their first unread event.
    package init(
        from source: any MoveSource,
        to target: any MoveTarget,
        readers: [LedgerFeedReader],
        report: @escaping (Progress) -> Void
    ) {
        self.source = source
        self.target = target
        self.readers = readers
        self.report = report
    }

    /// Performs the steps of the move that earlier attempts have not completed.
    ///
    /// `isFormerTargetLost` forces a new copy, because the user says that the earlier one is gone.
    package func run(isFormerTargetLost: Bool) async throws(StoreError) {
        if try source.retirement() == nil || isFormerTargetLost {
            try source.retire(for: try await copy())
        }
        let id = try await target.identify().id
        // The target's id is `ticket.text` until it is activated, and `ticket.storeID` afterwards.
        guard let ticket = try source.retirement(), id == ticket.text || id == ticket.storeID else {
            throw .incompatible(
                """
                this cluster has already moved to another store. Pass that store with --to. If \
                that store was deleted before any member used it, add --start-over
                """
            )
        }
        report(.retired)
        if id == ticket.text {
            try await recount()
            try await target.activate(ticket)
        }
        report(.activated)
    }

    /// Recounts the copy, which a failover may have truncated since an earlier attempt verified it.
    private func recount() async throws(StoreError) {
        for kind in MovedKind.allCases
        where try await target.count(moved: kind) < source.count(kind) {
            throw .incompatible(
                """
                some of the \(kind.rawValue) that were copied to the new store are now missing \
                there. Add --start-over to copy everything again
                """
            )
        }
    }

    /// Copies and verifies all data, and returns the ticket that identifies this copy.
    private func copy() async throws(StoreError) -> MoveTicket {
        let header = try source.header()
        let found = try await target.identify()
        if MoveTicket(found.id)?.storeID != header.ticket.storeID { try await requireUnused(found) }
        try await target.beginMove(header, replacing: found.id)
        // Timers' fencing tokens combine the accepted epoch with a counter local to each store, so
        // the epoch must advance. The acceptance time is kept, because no history is lost.
        let accepted = HistoryAcceptance(try source.ledger(HistoryAcceptance.key))
        let renewed = HistoryAcceptance(ofEpoch: header.head.revision.epoch, at: accepted.at)
        for kind in MovedKind.allCases { try await copy(kind, header, accepted) }
        try await write([.record(key: HistoryAcceptance.key, value: renewed.bytes)], header)
        try await copyUnreadEvents(header)
        report(.verified)
        return header.ticket
    }

    private func requireUnused(_ found: StoreIdentity) async throws(StoreError) {
        guard found.head == .start, try await target.sessions().isEmpty,
            try await target.count(moved: .records) == 0
        else {
            throw .incompatible(
                """
                the new store already holds a cluster (\(found.id)); nothing was changed. Pass an \
                empty schema or prefix with --to
                """
            )
        }
    }

    private func copy(
        _ kind: MovedKind,
        _ header: MoveHeader,
        _ accepted: HistoryAcceptance
    ) async throws(StoreError) {
        let total = try source.count(kind)
        var page: [MovedItem] = []
        var (count, bytes) = (0, 0)
        while var item = try source.next(kind) {
            if case .timer(var timer) = item, timer.epoch >= accepted.epoch {
                // With an older epoch it would count as part of a lost history.
                timer.epoch = header.head.revision.epoch
                item = .timer(timer)
            }
            let isFull = page.count >= Self.pageLimit.items || bytes >= Self.pageLimit.bytes
            if let first = page.first, isFull || first.timerJob != item.timerJob {
                try await write(page, header)
                report(.copied(kind, count: count, of: total))
                (page, bytes) = ([], 0)
            }
            page.append(item)
            count += 1
            bytes += item.payloadSize
        }
        if !page.isEmpty { try await write(page, header) }
        let arrived = try await target.count(moved: kind)
        guard arrived == total else {
            throw .incompatible(
                """
                the copy failed verification: the new store has \(arrived) \(kind.rawValue) \
                instead of \(total)
                """
            )
        }
        report(.copied(kind, count: total, of: total))
    }

    /// Copies unread events and remaps each reader's position, since each store numbers its own.
    private func copyUnreadEvents(_ header: MoveHeader) async throws(StoreError) {
        let epoch = header.head.revision.epoch - 1  // The header has the source's epoch plus 1.
        var waiting: [(reader: LedgerFeedReader, position: EventPosition)] = []
        for reader in readers {
            let position = reader.position(try source.ledger(reader.key), epoch)
            if let position, position.epoch == epoch { waiting.append((reader, position)) }
        }
        waiting.sort { $0.position < $1.position }
        var copied = waiting.first?.position  // Copying begins after the slowest reader.
        while let position = copied {
            let batch = try source.event(after: position)
            // Before writing the batch, point the readers that need it next at the target's head.
            while let first = waiting.first {
                if let batch, first.position >= batch.position { break }
                let reader = waiting.removeFirst().reader
                let head = try await target.eventHead()
                let value = reader.moved(try source.ledger(reader.key), head)
                try await write([.record(key: reader.key, value: value)], header)
            }
            if let batch { try await write([.events(batch)], header) }
            copied = batch?.position
        }
    }

    /// Writes `items` to the target, halving the batch for as long as it is too large.
    private func write(_ items: [MovedItem], _ header: MoveHeader) async throws(StoreError) {
        do throws(StoreError) {
            try await target.insert(moved: items, for: header.ticket)
        } catch {
            guard case .tooLarge = error, items.count > 1 else { throw error }
            try await write(Array(items.prefix(items.count / 2)), header)
            try await write(Array(items.dropFirst(items.count / 2)), header)
        }
    }
}
