// The feed of run events, with one row for each commit that produced any.

package import LockLease
internal import SQLite
internal import Vocabulary

extension SQLiteLeaseStore {
    package func eventHead() throws(StoreError) -> EventPosition {
        let head = try file().first("SELECT epoch, (SELECT max(number) FROM event) FROM meta") {
            EventPosition(epoch: UInt32(clamping: $0.integer(0)), commit: $0.integer(1))
        }
        return head ?? EventPosition(epoch: 1, commit: 0)
    }

    package func events(
        after position: EventPosition,
        limit: Int
    ) throws(StoreError) -> [RunEventBatch]? {
        try read { file in
            let isKept = try file.first(
                "SELECT epoch=? AND (SELECT min(number) FROM event)<=? FROM meta",
                [.integer(Int64(position.epoch)), .integer(position.commit)]
            ) { $0.integer(0) != 0 }
            guard isKept == true else { return nil }
            return try file.events(after: position, limit: bounded(limit))
        }
    }
}

extension StoreFile {
    func events(after position: EventPosition, limit: Int) throws(StoreError) -> [RunEventBatch] {
        try decodeAll(
            "an event",
            "SELECT number, at, body FROM event WHERE number>? ORDER BY number LIMIT ?",
            [.integer(position.commit), .integer(limit)]
        ) { $0.events($1, in: position.epoch) }
    }

    func put(_ events: [RunEvent], at now: Instant) throws {
        guard !events.isEmpty else { return }
        try run("INSERT INTO event(at, body) VALUES(?, ?)", [.instant(now), .blob(events.bytes)])
    }

    /// Deletes the events before `oldest`, except the newest, which marks how far back they go.
    func pruneEvents(before oldest: Instant) throws(StoreError) {
        let sql = "SELECT number FROM event WHERE at>=? ORDER BY number LIMIT 1"
        guard let firstKept = try integer(sql, [.instant(oldest)]) else { return }
        try run(
            "DELETE FROM event WHERE number<(SELECT max(number) FROM event WHERE number<?)",
            [.integer(firstKept)]
        )
    }
}
