// The feed of run events, read from etcd's history of the event keys.

package import LockLease
internal import Vocabulary

/// The events that one transaction caused for one job's runs.
struct EventsValue: Equatable {
    let at: Instant
    let events: [RunEvent]
}

extension EventsValue: StoredValue {
    func write(to writer: inout ByteWriter) {
        writer.put(at)
        writer.put(events.bytes)
    }

    init(from reader: inout ByteReader) throws(UnreadableValue) {
        at = try reader.instant()
        events = try [RunEvent](try reader.data())
    }
}

/// The runs that one transaction tried to open; the runs' own keys show which of them succeeded.
///
/// Writing an event key for each job would make a large claim a quarter slower.
struct ClaimsValue: StoredValue {
    let at: Instant
    private(set) var runs: [RunID] = []

    /// Moves the events of those `jobs` that only opened new runs into this value.
    init(replacingEventsOf jobs: inout [JobWrite], at now: Instant) {
        at = now
        for index in jobs.indices {
            let opened = jobs[index].opened.map(\.record)
            guard !opened.isEmpty, jobs[index].events == opened.map(RunEvent.claimed) else {
                continue
            }
            jobs[index].events = []
            jobs[index].operations.removeLast()  // The last one writes the job's event key.
            runs += opened.map(\.id)
        }
    }

    func write(to writer: inout ByteWriter) {
        writer.put(at)
        for run in runs { writer.put(run.text) }
    }

    init(from reader: inout ByteReader) throws(UnreadableValue) {
        at = try reader.instant()
        while !reader.isAtEnd { runs.append(RunID(try reader.text())) }
    }
}

/// Reads events from etcd's history: each transaction overwrites the same keys, so events need no
/// numbering or pruning, and writers never conflict.
extension EtcdLeaseStore {
    package func eventHead() async throws(StoreError) -> EventPosition {
        try await ready()
        let reading = try await read([.one(keys.head)])
        return EventPosition(epoch: try epoch(reading.responses[0]), commit: reading.revision)
    }

    /// Returns the events after `position`, or `nil` if some are no longer available.
    ///
    /// Events are lost when the store is restored, and when history is compacted, either after
    /// ``EtcdSettings/historyRetention`` or by etcd itself.
    package func events(
        after position: EventPosition,
        limit: Int
    ) async throws(StoreError) -> [RunEventBatch]? {
        try await ready()
        let reading = try await read([.one(keys.head), .all(under: keys.events, .keysOnly)])
        guard try epoch(reading.responses[0]) == position.epoch else { return nil }
        let last = reading.responses[1].entries.map(\.modified).max() ?? 0
        guard last > position.commit, limit > 0 else { return [] }
        let history = await gateway.history(
            under: keys.events,
            revisions: position.commit + 1...last,
            limit: limit
        )
        switch history {
        case .states(let states):
            return Array(try await batches(states, in: position.epoch).prefix(limit))
        case .compacted(let compactedAt):
            // No event is lost if no event key was written between `position` and the compaction.
            let then = try await read([.all(under: keys.events, .keysOnly)], at: compactedAt)
            guard compactedAt > position.commit,
                then.responses[0].entries.allSatisfy({ $0.modified <= position.commit })
            else { return nil }
            let next = EventPosition(epoch: position.epoch, commit: compactedAt)
            return try await events(after: next, limit: limit)
        case .broken(let why): throw .unavailable("could not read etcd's history: \(why)")
        }
    }

    /// Extracts the epoch, which grows with each restore, from a read of the job list's head.
    func epoch(_ response: RangeResponse) throws(StoreError) -> UInt32 {
        try slice(head: response).head.epoch
    }

    /// Decodes one past value of an event key, reading the runs from etcd if it lists only IDs.
    private func events(in state: KeyEntry) async throws(StoreError) -> EventsValue {
        guard state.key == keys.claimEvents else {
            return try decoding("an event") { try EventsValue(state.value) }
        }
        let claims = try decoding("a claim") { try ClaimsValue(state.value) }
        let found = try await read(claims.runs.map { .one(keys.run($0)) }, at: state.modified)
        var events: [RunEvent] = []
        for (id, response) in zip(claims.runs, found.responses) {
            // The claim of a run succeeded only if the same transaction created the run's key.
            guard let entry = response.entries.first, entry.created == state.modified else {
                continue
            }
            events.append(.claimed(try decode(run: id, entry).record))
        }
        return EventsValue(at: claims.at, events: events)
    }

    private func batches(
        _ states: [KeyEntry],
        in epoch: UInt32
    ) async throws(StoreError) -> [RunEventBatch] {
        var batches: [RunEventBatch] = []
        for state in states {
            let value = try await events(in: state)
            let position = EventPosition(epoch: epoch, commit: state.modified)
            if batches.last?.position == position {
                batches[batches.count - 1].events += value.events
            } else {
                batches.append(
                    RunEventBatch(position: position, at: value.at, events: value.events)
                )
            }
        }
        return batches
    }
}
