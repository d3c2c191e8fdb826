// Imports a cluster's data into etcd when the cluster moves here from another store.

package import LockLease
internal import Vocabulary

extension EtcdLeaseStore: MoveTarget {
    /// Erases this store, whose ID must be `id`, and writes the counters and sessions of `header`.
    ///
    /// Until `activate`, the ticket of the move serves as its ID, and nodes cannot open sessions.
    package func beginMove(_ header: MoveHeader, replacing id: String) async throws(StoreError) {
        let ticket = header.ticket.text
        let head = HeadValue(
            epoch: header.head.revision.epoch,
            head: header.head,
            prunedThrough: header.head.revision.sequence,
            fenceFloor: header.counters.minimumFence
        )
        let own: [EtcdKey: [UInt8]] = [
            keys.identity: IdentityValue(id: ticket).bytes,
            // This key keeps nodes of any release from opening a session.
            keys.accepting: [],
            keys.head: head.bytes,
            keys.counters: CounterValue(pendingStarts: header.counters.pendingStarts).bytes,
            keys.sessionCount: countBytes(header.counters.sessions),
        ]
        // A transaction may not delete a key that it writes, so it deletes the ranges between them.
        var operations: [KeyOperation] = []
        var start = keys.everything
        for (key, value) in own.sorted(by: { $0.key < $1.key }) {
            operations += [.deleteAll(KeyRange(start: start, end: key.bytes)), .put(key, value)]
            start = key.successor
        }
        operations.append(.deleteAll(.all(under: keys.everything, from: start)))
        try await commit(operations, ifStoreIs: id)
        for session in header.sessions {
            try await commit(insertion(of: session), ifStoreIs: ticket)
        }
    }

    package func insert(moved items: [MovedItem], for ticket: MoveTicket) async throws(StoreError) {
        let jobs = Set(items.compactMap(\.neededJob)).sorted()
        var slice = slice()
        try await load(jobs: jobs, into: &slice)
        var model = slice.model
        try model.insert(moved: items)
        let delta = StoreDelta(from: slice.model, to: model)
        // `jobs` is empty unless the items are runs, starts or skips.
        var operations =
            jobs.isEmpty
            ? slice.policyWrites(delta)
            : slice.jobWrites(delta, to: model).flatMap(\.operations)
        operations += delta.objects.put.map { .put(keys.object($0.key), $0.value.bytes) }
        operations += delta.ledgerOperations(keys)
        for case .request(let id, let outcome) in items {
            // The first of the keys is the one in the current time bucket.
            operations.append(.put(requestKeys(id)[0], RequestOutcomeValue.moved(outcome).bytes))
        }
        if let job = items.first?.timerJob {
            try await requireSpace(from: slice.model, to: model)
            operations += steps(from: slice.model, to: model, of: job)
        }
        if let batch = model.events.first {
            let value = EventsValue(at: batch.at, events: batch.events)
            operations.append(.put(keys.events(0), value.bytes))
        }
        try await commit(operations, ifStoreIs: ticket.text)
    }

    package func count(moved kind: MovedKind) async throws(StoreError) -> Int {
        let prefix =
            switch kind {
            case .objects: keys.objects
            case .jobs: keys.jobs
            case .records: keys.ledger("")
            case .runs: keys.runs
            case .starts: keys.waiting
            case .skips: keys.skips
            case .timers: keys.timers
            case .requests: keys.requests
            }
        let count = Int(try await read([.all(under: prefix, .countOnly)]).responses[0].count)
        // Each job has two keys: one for its settings and one for its run state.
        return kind == .jobs ? count / 2 : count
    }

    package func activate(_ ticket: MoveTicket) async throws(StoreError) {
        try await updateRunIndex()
        let naming = KeyOperation.put(keys.identity, IdentityValue(id: ticket.storeID).bytes)
        try await commit([naming, .delete(keys.accepting)], ifStoreIs: ticket.text)
    }

    private func insertion(of session: StoreModel.Session) -> [KeyOperation] {
        let view = session.view
        var value = SessionValue(node: view.node, term: view.term, nonce: 0)
        value.end = session.endedAt.map { SessionValue.End(beat: view.beat, at: $0, nonce: 0) }
        guard value.end == nil else { return [.put(keys.deadSession(view.id), value.bytes)] }
        return begin(view.id, value)
    }

    private func commit(
        _ operations: [KeyOperation],
        ifStoreIs id: String
    ) async throws(StoreError) {
        let isExpected = KeyCondition.value(keys.identity, IdentityValue(id: id).bytes)
        let steps = EtcdTransaction.grouped(operations, width: 100)
        guard try await send(steps, if: [isExpected]) else { throw .overtakenMove }
    }
}
