// The replica's SQLite file: its opening, and how a damaged one is set aside.

internal import Platform
internal import SQLite
internal import Vocabulary

/// The open SQLite file of a member's copy of the job list: its objects and a log of changes.
final class ReplicaFile {
    private(set) var connection: Connection
    private(set) var isClosed = false
    /// The contents of the `meta` row, advanced over the changes in ``pending``.
    private(set) var meta: ReplicaMeta
    /// Changes that are logged but not yet written to the `object` and `meta` tables.
    var pending = WaitingChanges()
    /// The checksum of each bucket (a group of rows), by which replicas are compared.
    private(set) var sums: BucketSums
    /// The new sums of the buckets that the current transaction has changed.
    private var touched: [Int: BucketSum] = [:]
    /// The creation time of the log's last batch, cached on read or append.
    var newestAt: Instant?
    /// The log's first batch, cached on first read.
    var oldest: LogEntry?
    /// The running integrity scan, which must track changes to rows it has already read.
    var scrub: ScrubPass?

    init(connection: Connection, meta: ReplicaMeta, sums: BucketSums) {
        self.connection = connection
        self.meta = meta
        self.sums = sums
    }

    /// Opens the file at `path`, first setting it aside if it is damaged or has another schema.
    ///
    /// - Throws: ``ReplicaError/unavailable(_:)`` if the file belongs to another program.
    static func open(_ path: String) throws(ReplicaError) -> (file: ReplicaFile, setAside: String?)
    {
        do {
            if let file = try load(path) { return (file, nil) }
        } catch {
            guard case .corrupt = ReplicaError(error) else { throw ReplicaError(error) }
        }
        return try replace(path)
    }

    /// Renames the file at `path` and its journals to `….damaged-<time>`, and makes a fresh one.
    ///
    /// The journals go first: a fresh file must never find the old one's log.
    static func replace(
        _ path: String
    ) throws(ReplicaError) -> (file: ReplicaFile, setAside: String) {
        let suffix = ".damaged-\(SystemClock.wall)"
        return try ReplicaError.translating {
            for ending in ["-wal", "-shm", "-journal", ""] {
                try FileStore.setAside(path + ending, suffix: suffix)
            }
            return (try create(connect(path)), path + suffix)
        }
    }

    private static func connect(_ path: String) throws -> Connection {
        let connection = try Connection(path: path)
        PrivateFile.restrict(path)
        try connection.execute(
            """
            PRAGMA busy_timeout=500;
            PRAGMA journal_mode=WAL;
            PRAGMA synchronous=NORMAL;
            PRAGMA cache_size=-16384;
            PRAGMA journal_size_limit=67108864;
            """
        )
        return connection
    }

    /// Reads the file at `path`, or initializes it if it is empty; `nil` if it is damaged.
    private static func load(_ path: String) throws -> ReplicaFile? {
        let connection = try connect(path)
        let application = try connection.integer("PRAGMA application_id")
        guard application == ReplicaSchema.applicationID else {
            let tables = try connection.integer("SELECT count(*) FROM sqlite_schema")
            if application == 0, tables == 0 { return try create(connection) }
            throw ReplicaError.unavailable(
                "\(path) is a database, but not a replica of the job list. "
                    + "Use another path for the replica"
            )
        }
        let version = try connection.integer("PRAGMA user_version")
        guard [ReplicaSchema.version, ReplicaSchema.versionWithoutColumns].contains(version),
            let meta = try connection.meta()
        else { return nil }
        if version == ReplicaSchema.versionWithoutColumns {
            try connection.inTransaction {
                try connection.execute(ReplicaSchema.columns)
                try connection.rebuildEntries()
            }
        }
        try connection.addTenantsToOutlines()
        let sums = try connection.bucketSums()
        let file = ReplicaFile(connection: connection, meta: meta, sums: sums)
        let lastLogged = try connection.logEntries("ORDER BY number DESC LIMIT 1").first
        // If the log has no unapplied batch, it must end where the objects do, or it is damaged.
        guard let lastLogged, lastLogged.number >= meta.nextLogged else {
            let logEnd = lastLogged?.position ?? meta.horizon
            return logEnd == meta.position ? file : nil
        }
        // The process ended before the objects were written; the log has all that they need.
        let numbers = meta.nextLogged..<lastLogged.number + 1
        let unapplied = try connection.batches(numbers, after: meta.position)
        let isValid = unapplied.allSatisfy { ChainRule.validationError(in: $0) == nil }
        guard unapplied.count == numbers.count, isValid else { return nil }
        let sql = "SELECT sum(length(records)) FROM log WHERE number>=?"
        let bytes = try connection.integer(sql, [.integer(meta.nextLogged)])
        file.meta.advance(over: unapplied, bytes: bytes)
        for batch in unapplied { file.pending.add(batch) }
        return file
    }

    private static func create(_ connection: Connection) throws -> ReplicaFile {
        try connection.inTransaction {
            try connection.execute(ReplicaSchema.tables)
            for index in ReplicaSchema.indexes { try connection.execute(index) }
            try connection.write(ReplicaMeta())
        }
        return ReplicaFile(connection: connection, meta: ReplicaMeta(), sums: BucketSums())
    }

    /// Closes the file, which must happen before it is renamed.
    ///
    /// SQLite finds and removes journals by name, so a connection that outlived the rename could
    /// mistake the new file's journal for its own.
    func close() throws {
        connection = try Connection(path: ":memory:")  // Releasing the old connection closes it.
        isClosed = true
    }

    /// Runs `work` in a transaction that only appends to the log, leaving the objects for later.
    ///
    /// The caller must add the logged batches to ``pending``. A small commit then writes two disk
    /// pages instead of eight or more, and an object that changes again soon is written only once.
    func log(_ work: (inout ReplicaMeta) throws -> Void) throws {
        var after = meta
        try connection.inTransaction { try work(&after) }
        meta = after
    }

    /// In one transaction, writes the waiting changes, runs `work`, and saves the `meta` it edits
    /// and the changed bucket sums.
    func change(_ work: (inout ReplicaMeta) throws -> Void) throws {
        touched = [:]
        do {
            var after = meta
            try connection.inTransaction {
                for record in pending.newest { after.live += try put(record) }
                try work(&after)
                if after != meta || !pending.isEmpty { try connection.write(after) }
                for (bucket, sum) in touched { try connection.write(sum, of: bucket) }
            }
            for (bucket, sum) in touched { sums[bucket] = sum }
            pending = WaitingChanges()
            meta = after
        } catch {
            // The scrub has counted changes that were just rolled back.
            scrub = nil
            throw error
        }
    }

    /// Inserts or replaces `record`, and returns the change in the number of live objects.
    ///
    /// Call only inside ``change(_:)``.
    func put(_ record: ObjectRecord) throws -> Int64 {
        let bucket = BucketSums.bucket(of: record.key)
        let old = try connection.stored(record.key)
        if let old, old.isLive { updateSum(bucket, record.key) { $0.remove(old.digest) } }
        if !record.isDeleted {
            let digest = RowCodec.digest(of: record)
            updateSum(bucket, record.key) { $0.add(digest) }
        }
        try connection.write(record, over: old?.number)
        let number = old?.number ?? connection.lastInsertedRow
        try connection.updateEntry(record, in: number, isNew: old == nil)
        return (record.isDeleted ? 0 : 1) - (old?.isLive == true ? 1 : 0)
    }

    /// Removes the row of `key` without a tombstone, and returns the change in live objects.
    ///
    /// Call only inside ``change(_:)``.
    func remove(_ key: ObjectKey) throws -> Int64 {
        guard let old = try connection.stored(key) else { return 0 }
        if old.isLive { updateSum(BucketSums.bucket(of: key), key) { $0.remove(old.digest) } }
        try connection.run("DELETE FROM object WHERE number=?", [.integer(old.number)])
        try connection.removeEntry(old.number)
        return old.isLive ? -1 : 0
    }

    /// Overwrites the stored sum of `bucket`; call only inside ``change(_:)``.
    func set(_ bucket: Int, to sum: BucketSum) {
        touched[bucket] = sum
    }

    private func updateSum(_ bucket: Int, _ key: ObjectKey, _ change: (inout BucketSum) -> Void) {
        var sum = touched[bucket] ?? sums[bucket]
        change(&sum)
        touched[bucket] = sum
        if let passed = scrub?.lastKey, key <= passed { scrub?.count(bucket, change) }
    }
}

/// A small, short-lived buffer of changes that are logged but not yet in the `object` table.
struct WaitingChanges {
    private static let recordLimit = 256
    private static let byteLimit = 64 << 10

    private var records: [ObjectKey: ObjectRecord] = [:]
    private var count = 0
    private var bytes = 0

    var isEmpty: Bool { records.isEmpty }
    /// The newest record of each object, in key order.
    var newest: [ObjectRecord] { records.values.sorted { $0.key < $1.key } }

    /// Whether `batches` also fit in the buffer.
    func hasCapacity(for batches: [ChangeBatch]) -> Bool {
        var (count, bytes) = (count, bytes)
        for batch in batches {
            count += batch.records.count
            bytes += batch.records.estimatedBytes
            guard count <= Self.recordLimit, bytes <= Self.byteLimit else { return false }
        }
        return true
    }

    mutating func add(_ batch: ChangeBatch) {
        for record in batch.records { records[record.key] = record }
        count += batch.records.count
        bytes += batch.records.estimatedBytes
    }
}

/// The replica's metadata, stored alongside the objects and the log.
struct ReplicaMeta: Equatable {
    var position = Position.start
    /// Where the kept log begins: the position before its first batch.
    var horizon = Position.start
    /// Tombstones up to here may be gone; never above ``horizon``.
    var tombstoneHorizon = Revision.zero
    /// How many objects are not deleted.
    var live: Int64 = 0
    /// The row number of the log's first batch; equal to `nextLogged` if the log is empty.
    var firstLogged: Int64 = 1
    var nextLogged: Int64 = 1
    /// The bytes of all batches in the log.
    var logBytes: Int64 = 0

    /// Accounts for `batches`, which were appended to the log and occupy `bytes` there.
    mutating func advance(over batches: [ChangeBatch], bytes: Int64) {
        nextLogged += Int64(batches.count)
        logBytes += bytes
        position = batches.last?.position ?? position
    }
}
