// The feed of what became of runs: what its keys have held, as etcd remembers it.

internal import Vocabulary

/// What one transaction has made of one job's runs.
struct EventsValue: Equatable {
    let at: Instant
    let events: [RunEvent]

    init(at: Instant, events: [RunEvent]) {
        self.at = at
        self.events = events
    }

    var bytes: [UInt8] {
        var writer = CompactWriter()
        writer.put(at)
        writer.put(events.bytes)
        return writer.bytes
    }

    init(_ bytes: [UInt8]) throws(UnreadableValue) {
        var reader = CompactReader(bytes)
        at = try reader.instant()
        events = try [RunEvent](try reader.data())
    }
}

/// Every transaction writes over the events of the one before, and etcd's own history keeps them in
/// order: nobody has to number or to prune them, and no two writers meet.
extension EtcdLeaseStore {
    package func eventHead() async throws(StoreError) -> EventPosition {
        try await ready()
        let reading = try await read([.one(keys.head)])
        return EventPosition(epoch: try epoch(reading.answers[0]), commit: reading.revision)
    }

    /// Goes back as far as ``EtcdSettings/historyKept``, or as etcd's operators have it compacted.
    package func events(
        after position: EventPosition,
        limit: Int
    ) async throws(StoreError) -> [RunEventBatch]? {
        try await ready()
        let reading = try await read([.one(keys.head), .all(under: keys.events, .keysOnly)])
        guard try epoch(reading.answers[0]) == position.epoch else { return nil }
        let last = reading.answers[1].entries.map(\.modified).max() ?? 0
        guard last > position.commit, limit > 0 else { return [] }
        let history = await gateway.history(
            under: keys.events,
            revisions: position.commit + 1...last,
            limit: limit
        )
        switch history {
        case .states(let states):
            return Array(try batches(states, in: position.epoch).prefix(limit))
        case .compacted: return nil
        case .broken(let why): throw .unavailable("etcd did not tell its history: \(why)")
        }
    }

    private func epoch(_ answer: RangeAnswer) throws(StoreError) -> UInt32 {
        var slice = slice()
        try reading("the list's head") { () throws(UnreadableValue) in
            try slice.add(head: keys.head, answer)
        }
        return slice.head.epoch
    }

    private func batches(
        _ states: [KeyEntry],
        in epoch: UInt32
    ) throws(StoreError) -> [RunEventBatch] {
        var batches: [RunEventBatch] = []
        for state in states {
            let value = try reading("an event") { () throws(UnreadableValue) in
                try EventsValue(state.value)
            }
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
