// Drops old changes and tombstones (records of deletions) from the local copy of the job list.

internal import SQLite
package import Vocabulary

extension Replica {
    /// The most batches and tombstones that one compaction examines, so that readers wait little.
    private static let dropLimit = 2_000

    /// Sets the revision after which members still need changes, and compacts the log.
    ///
    /// - Parameter revision: The lowest position of any member seen within the last hour, or `nil`
    ///   if no member needs changes.
    /// - Throws: ``ReplicaError`` if the file cannot be written.
    package func keep(neededAfter revision: Revision?) throws(ReplicaError) {
        neededAfter = revision
        try compact(afterApplying: 0)
    }

    /// The revision below which tombstones may have been dropped.
    package var tombstoneHorizon: Revision { file.meta.tombstoneHorizon }

    /// Drops old log entries and tombstones once the log exceeds its limits by a tenth.
    ///
    /// `count` is the number of batches just applied; a large one raises `dropLimit` to twice that.
    func compact(afterApplying count: Int) throws(ReplicaError) {
        let meta = file.meta
        guard meta.nextLogged > meta.firstLogged else { return }
        let rule = RetentionRule(
            settings: settings,
            needed: neededAfter,
            newest: try newestLogged()
        )
        guard let oldest = try oldestLogged() else { return }
        guard rule.isSurplus(oldest, in: meta, withSlack: true) else { return }
        let limit = max(Self.dropLimit, 2 * count)
        try write { file, meta in
            for entry in try file.connection.logged(from: meta.firstLogged, limit: limit) {
                guard rule.isSurplus(entry, in: meta) else { break }
                meta.firstLogged = entry.number + 1
                meta.logBytes -= entry.bytes
                meta.horizon = entry.position
            }
            try file.connection.run("DELETE FROM log WHERE number<?", [.integer(meta.firstLogged)])
            let logStart = meta.horizon.revision
            if let horizon = try file.lastExpiredTombstone(below: logStart, by: rule, limit) {
                try file.connection.run(
                    "DELETE FROM object WHERE deleted=1 AND (epoch, sequence)<=(?, ?)",
                    horizon.columns
                )
                meta.tombstoneHorizon = max(meta.tombstoneHorizon, horizon)
            }
        }
        file.oldest = nil
        recent.forget(through: file.meta.horizon.revision)
    }

    /// Returns the commit time of the newest batch in the log.
    private func newestLogged() throws(ReplicaError) -> Instant {
        if let known = file.newestAt { return known }
        let newest = try logEntry(from: file.meta.nextLogged - 1)?.at ?? .epoch
        file.newestAt = newest
        return newest
    }

    /// Returns the oldest log entry, which is cached because only compaction changes it.
    private func oldestLogged() throws(ReplicaError) -> LogEntry? {
        if let known = file.oldest, known.number == file.meta.firstLogged { return known }
        file.oldest = try logEntry(from: file.meta.firstLogged)
        return file.oldest
    }

    private func logEntry(from number: Int64) throws(ReplicaError) -> LogEntry? {
        try attempt { try $0.connection.logged(from: number, limit: 1).first }
    }
}

/// One batch in the log, without its records.
struct LogEntry: Equatable {
    let number: Int64
    let position: Position
    let at: Instant
    let bytes: Int64
}

/// Decides which log entries and tombstones may be dropped.
///
/// Ages are measured from the store's timestamp on the newest batch, never by the local clock.
struct RetentionRule {
    let settings: ReplicaSettings
    /// The revision after which members still need changes.
    let needed: Revision?
    let newest: Instant

    /// Whether `entry` may be dropped, because it is too old or the log is too large.
    ///
    /// `withSlack` lets the log exceed its count and byte limits by a tenth.
    func isSurplus(_ entry: LogEntry, in meta: ReplicaMeta, withSlack: Bool = false) -> Bool {
        let count = meta.nextLogged - entry.number
        let (countLimit, byteLimit) = (Int64(settings.keptBatches), Int64(settings.keptBytes))
        let age = entry.at.duration(to: newest)
        func tolerated(_ limit: Int64) -> Int64 { withSlack ? limit + limit / 10 : limit }
        let isTooLarge = count > tolerated(countLimit) || meta.logBytes > tolerated(byteLimit)
        guard isTooLarge || age > settings.keptAge else { return false }
        guard let needed, entry.position.revision > needed else { return true }
        // Retain entries for a lagging member, but only up to twice the limits.
        return count > 2 * countLimit || meta.logBytes > 2 * byteLimit
    }

    /// Whether a tombstone is old enough to drop, and no member still needs its revision.
    func isExpired(_ revision: Revision, deletedAt at: Instant) -> Bool {
        if let needed, revision > needed { return false }
        return at.duration(to: newest) >= settings.tombstonesKept
    }
}

extension ReplicaFile {
    /// Returns the highest revision whose tombstones may be dropped, or `nil` if there is none.
    fileprivate func lastExpiredTombstone(
        below horizon: Revision,
        by rule: RetentionRule,
        _ limit: Int
    ) throws -> Revision? {
        let rows = try connection.query(
            """
            SELECT epoch, sequence, max(updated) FROM object
            WHERE deleted=1 AND (epoch, sequence)<=(?, ?)
            GROUP BY epoch, sequence ORDER BY epoch, sequence LIMIT ?
            """,
            horizon.columns + [.integer(limit)]
        ) { (revision: $0.revision(at: 0), at: Instant(unixMilliseconds: $0.integer(2))) }
        let expired = rows.prefix { revision, at in
            revision.map { rule.isExpired($0, deletedAt: at) } ?? false
        }
        return expired.last?.revision
    }
}

extension Connection {
    /// The log's batches from `number` on, without their records.
    func logged(from number: Int64, limit: Int) throws -> [LogEntry] {
        try logEntries(
            "WHERE number>=? ORDER BY number LIMIT ?",
            [.integer(number), .integer(limit)]
        )
    }

    func logEntries(_ clauses: String, _ values: [SQLValue] = []) throws -> [LogEntry] {
        let sql = "SELECT number, epoch, sequence, digest, at, length(records) FROM log \(clauses)"
        return try query(sql, values) { row in
            let at = Instant(unixMilliseconds: row.integer(4))
            return row.position(at: 1).map {
                LogEntry(number: row.integer(0), position: $0, at: at, bytes: row.integer(5))
            }
        }.compactMap(\.self)
    }
}
