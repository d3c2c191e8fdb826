// Reads run events in order, holding back those that an uncommitted event might still precede.

package import LockLease
internal import Platform
internal import Postgres
internal import Vocabulary

/// An open transaction that writes to the table of events.
struct EventWriter: Hashable {
    let transaction: String
    let process: Int64
}

extension PostgresLeaseStore {
    package func eventHead() async throws(StoreError) -> EventPosition {
        if let settled = try await settledEvents() { return settled }
        // Starting too far back only makes the reader see some events again.
        return try position(of: "SELECT epoch, (SELECT min(number) FROM event) FROM meta")
    }

    /// Returns the events after `position`, or `nil` if pruning or a restore has removed some.
    ///
    /// While an open transaction holds up the feed, the result is empty; if that lasts, it throws.
    package func events(
        after position: EventPosition,
        limit: Int
    ) async throws(StoreError) -> [RunEventBatch]? {
        guard let end = try await settledEvents() else {
            guard let (writer, since) = eventBlocker,
                since.duration(to: SystemClock.monotonic) >= settings.callTimeout * 2
            else { return [] }
            throw .unavailable(
                "cannot read run events, because earlier ones are not committed by "
                    + client.describe(process: writer.process)
            )
        }
        guard end.epoch == position.epoch else { return nil }
        let results = try client.read([
            Step("SELECT min(number) FROM event"),
            Step(
                """
                SELECT number, at, body FROM event WHERE number>$1 AND number<=$2
                ORDER BY number LIMIT $3
                """,
                [.integer(position.commit), .integer(end.commit), .integer(bounded(limit))]
            ),
        ])
        guard let oldest = results[0].first?.integer(0), oldest <= position.commit else {
            return nil
        }
        return try results[1].all("an event") { $0.events(in: position.epoch) }
    }

    /// The highest position below which no transaction can still add an event.
    ///
    /// Transactions take their numbers before they commit, and may commit in another order. One
    /// that has taken a number holds a lock on the table until it ends, so only the lock holders
    /// are waited for. The result is `nil` if one of them is still open.
    private func settledEvents() async throws(StoreError) -> EventPosition? {
        let newest = try position(
            of: "SELECT epoch, (SELECT last_value FROM event_number) FROM meta"
        )
        var writers = try eventWriters()
        // Claims share this thread, so poll with backoff, for about 500 ms in total.
        for pause in [2, 4, 8, 16, 32, 64, 128, 256] where !writers.isEmpty {
            do { try await Task.sleep(for: .milliseconds(pause)) } catch { return nil }
            writers.formIntersection(try eventWriters())
        }
        let isSameBlocker = eventBlocker.map { writers.contains($0.writer) } ?? false
        if !isSameBlocker {
            eventBlocker = writers.first.map { ($0, SystemClock.monotonic) }
        }
        return writers.isEmpty ? newest : nil
    }

    private func eventWriters() throws(StoreError) -> Set<EventWriter> {
        let sql = """
            SELECT virtualtransaction, coalesce(pid, 0)::int8 FROM pg_locks
            WHERE relation='event'::regclass AND mode='RowExclusiveLock' AND granted
            AND database=(SELECT oid FROM pg_database WHERE datname=current_database())
            """
        return Set(
            try client.read(sql).all("a lock") {
                EventWriter(transaction: $0.text(), process: $0.integer())
            }
        )
    }

    private func position(of sql: String) throws(StoreError) -> EventPosition {
        try client.read(sql).meta(of: client.url) { columns in
            EventPosition(epoch: UInt32(clamping: columns.integer()), commit: columns.integer())
        }
    }
}
