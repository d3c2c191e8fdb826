package import Vocabulary

/// Encodes a backup's records as Base64 of the stores' format, which every later release can read.
package enum BackupCodec {
    package static func text(of objects: [SavedObject]) -> String {
        text(each: objects) { writer, object in
            writer.put(object.record.bytes)
            writer.put(object.cursor)
        }
    }

    /// Encodes runs and skips for ``history(in:)``.
    package static func text(of history: [RunEvent]) -> String { Base64Codec.text(history.bytes) }

    /// Encodes entries for ``ledger(in:)``, omitting the store-specific keys under `local/`.
    package static func text(of ledger: [LedgerEntry]) -> String {
        text(each: ledger.filter { !$0.key.hasPrefix("local/") }) { writer, entry in
            writer.put(entry.key)
            writer.put(entry.value)
        }
    }

    package static func text(of timers: [TimerRecord]) -> String {
        text(each: timers) { writer, timer in
            writer.put(timer.id.job.text)
            writer.put(timer.id.key.text)
            writer.put(timer.bytes)
        }
    }

    private static func text<Item>(
        each items: [Item],
        _ put: (inout ByteWriter, Item) -> Void
    ) -> String {
        Base64Codec.text(modified(ByteWriter()) { $0.put(each: items, put) }.bytes)
    }

    /// Decodes the timers in `text`, or returns `nil` if any is invalid in a backup.
    package static func timers(in text: String) -> [TimerRecord]? {
        list(in: text, where: isValid) { reader in
            let job = UID(try reader.text())
            guard let key = TimerKey(checking: try reader.text()) else { throw UnreadableValue() }
            return try TimerRecord(TimerID(key, of: job), try reader.data())
        }
    }

    /// Whether `timer` is valid; counters must be below half their range, so they cannot overflow.
    private static func isValid(_ timer: TimerRecord) -> Bool {
        let counts = [timer.round, timer.started, timer.returned, timer.retries, timer.losses]
        return isID(timer.id.job.text) && counts.allSatisfy((0..<Int.max / 2).contains)
            && [timer.at, timer.plan.due, timer.next?.due].compactMap(\.self).allSatisfy(isTime)
            && timer.attempts.allSatisfy { isID($0.run.text) && $0.fence.rawValue < Int64.max / 2 }
    }

    /// Decodes the ledger entries in `text`, or returns `nil` if any is invalid in a backup.
    package static func ledger(in text: String) -> [LedgerEntry]? {
        list(in: text, where: isValid) { LedgerEntry(key: try $0.text(), value: try $0.data()) }
    }

    private static func isValid(_ entry: LedgerEntry) -> Bool {
        !entry.key.hasPrefix("local/") && !entry.key.contains("\0")
    }

    /// Decodes the objects in `text`, or returns `nil` if any is invalid in a backup.
    package static func objects(in text: String) -> [SavedObject]? {
        list(in: text, where: isValid) {
            SavedObject(try ObjectRecord(try $0.data()), cursor: try $0.instant())
        }
    }

    private static func list<Item>(
        in text: String,
        where isValid: (Item) -> Bool,
        _ read: (inout ByteReader) throws -> Item
    ) -> [Item]? {
        var reader = ByteReader(Base64Codec.bytes(ArraySlice(text.utf8)) ?? [])
        guard let items = ifValid({ try reader.list(read) }), reader.isAtEnd else { return nil }
        return items.allSatisfy(isValid) ? items : nil
    }

    /// Decodes the runs and skips in `text`, or returns `nil` if any is invalid in a backup.
    package static func history(in text: String) -> [RunEvent]? {
        guard let bytes = Base64Codec.bytes(ArraySlice(text.utf8)),
            let history = ifValid({ try [RunEvent](bytes) }), history.allSatisfy(isValid)
        else { return nil }
        return history
    }

    /// Whether `object` is valid; every member would reject a body that does not match its digest.
    private static func isValid(_ object: SavedObject) -> Bool {
        let record = object.record
        return record.key.kind.isBackedUp && isID(record.uid.text)
            && record.digest == ChainDigest.digest(ofBody: record.body)
            && (!record.isDeleted || record.body.isEmpty)
            && (1..<Int64.max / 2).contains(record.version.rawValue)
            && [record.createdAt, record.updatedAt, object.cursor].allSatisfy(isTime)
    }

    private static func isValid(_ event: RunEvent) -> Bool {
        guard isID(event.job.text) else { return false }
        switch event {
        case .claimed(let run), .ended(let run, _):
            let times = [
                run.key.scheduledTime, run.claimedAt, run.finishedAt, run.kill?.requestedAt,
            ]
            return isID(run.id.text) && (1..<Int.max / 2).contains(run.key.attempt)
                && times.compactMap { $0 }.allSatisfy(isTime)
        case .skipped(_, _, let range): return isTime(range.from) && isTime(range.through)
        }
    }

    /// Whether `text` can be a part of a store's key.
    static func isID(_ text: String) -> Bool {
        (1...64).contains(text.utf8.count)
            && text.utf8.allSatisfy { $0 > 0x20 && $0 != UInt8(ascii: "/") }
    }

    /// Whether `instant` is within the years 1 to 9999.
    private static func isTime(_ instant: Instant) -> Bool {
        (-62_135_596_800_000...253_402_300_799_999).contains(instant.unixMilliseconds)
    }
}
