// A new replica file, loaded from a snapshot in key order next to the current one.

internal import Gossip
internal import Platform
internal import SQLite
internal import Vocabulary

/// Builds a new local copy of the job list from a snapshot's chunks (pages), on its own thread.
///
/// The file has no journal and is not synced while it grows: a crash leaves only a file that the
/// next start removes. Indexes are built after all rows are loaded. Memory use is independent of
/// the job list's size: two page caches and the current chunk.
actor ReplicaBuilder: ListInstallation {
    private nonisolated let loop = EventLoop(name: "replica-fresh")
    private let path: String
    /// The replica's position when this installation began.
    nonisolated let startPosition: Position
    private var installed = InstallProgress()
    /// The connection used while rows are loading, before indexes exist.
    private var loading: Connection?
    /// The loaded and indexed file, to which changes can be applied.
    private var file: ReplicaFile?
    /// The error that left a chunk half written, which cannot be rolled back without a journal.
    private var failure: ReplicaError?
    private var sums = BucketSums()
    private var live: Int64 = 0  // The number of loaded objects that are not deleted.
    /// Reference counts for the jobs' deduplicated scheduling fields.
    private var outlines = OutlineCounts()

    nonisolated var unownedExecutor: UnownedSerialExecutor {
        unsafe loop.asUnownedSerialExecutor()
    }

    /// Creates a copy that will replace the replica at `path`, currently at `position`.
    init(beside path: String, at position: Position) {
        self.path = Self.path(beside: path)
        startPosition = position
    }

    deinit {
        loop.stop()
    }

    private static func path(beside path: String) -> String { path + ".fresh" }

    /// Removes any unfinished copy left by a previous process.
    static func discard(_ path: String) {
        let path = self.path(beside: path)
        for suffix in ["", "-wal", "-shm", "-journal"] { FileStore.discard(path + suffix) }
    }

    func discard() {
        loading = nil
        bestEffort { try file?.close() }
        file = nil
        FileStore.discard(path)
    }

    func progress() -> InstallProgress { installed }

    func add(_ chunk: SnapshotChunk) throws(ReplicaError) { try add(CheckedChunk(chunk)) }

    func add(_ checked: CheckedChunk) throws(ReplicaError) {
        if let failure { throw failure }
        guard file == nil else {
            throw .refused("more rows arrived, but the job list snapshot is already complete")
        }
        if let key = checked.firstKey, let before = installed.lastKey, key <= before {
            throw .refused("\(key) appears twice in a snapshot of the job list")
        }
        var next = installed
        try next.recordChunk(checked.chunk, lastKey: checked.lastKey)
        let bytes = checked.chunk.rows
        do {
            let connection = try open()
            var entries: [EntryRow] = []
            for (number, row) in zip(Int64(installed.count + 1)..., checked.rows)
            where !row.fields.isDeleted {
                live += 1
                sums[row.bucket].add(row.digest)
                guard let uid = row.job else { continue }  // Only a job has a row in `entry`.
                var outline: Int64?
                if let own = row.outline { outline = try outlines.acquire(own, in: connection) }
                let entry = EntryRow(
                    number: number,
                    uid: uid,
                    outline: outline,
                    revision: row.fields.revision,
                    created: row.fields.created
                )
                entries.append(entry)
            }
            // SQLite numbers the rows of a new table from 1, which matches `number` above.
            try connection.insert(checked.rows.count, into: Self.objects, columns: 13) {
                checked.rows[$0].fields.bind(&$1, from: bytes)
            }
            try connection.insert(entries.count, into: "entry", columns: EntryRow.columns) {
                entries[$0].bind(&$1)
            }
            installed = next
            if installed.isListed { try index(connection) }
        } catch {
            failure = ReplicaError(error)
            throw ReplicaError(error)
        }
    }

    func replay(_ batches: [ChangeBatch]) throws(ReplicaError) {
        guard let file, case .changes = installed.next else {
            throw .refused("changes can be applied only after all rows are loaded")
        }
        let result = try ReplicaError.translating { try file.apply(batches).result }
        installed.recordReplay(to: file.meta.position)
        switch result {
        case .all: break
        case .refused(_, let why): throw .refused(why)
        case .stopped:
            throw .refused(
                "the received changes do not follow the snapshot's position \(file.meta.position)"
            )
        }
    }

    /// Closes the file and waits until all of it is on the disk.
    func finalize() throws(ReplicaError) -> (path: String, position: Position) {
        guard let file, case .finished(let position) = installed.next else {
            throw .refused("the job list snapshot is incomplete, so it cannot be installed")
        }
        try ReplicaError.translating { try file.close() }
        try ReplicaError.translating { try FileStore.sync(path) }
        return (path, position)
    }

    private func open() throws -> Connection {
        if let loading { return loading }
        FileStore.discard(path)
        let connection = try Connection(path: path)
        try connection.execute(
            """
            PRAGMA journal_mode=OFF;
            PRAGMA synchronous=OFF;
            PRAGMA locking_mode=EXCLUSIVE;
            PRAGMA cache_size=-16384;
            PRAGMA temp_store=FILE;
            PRAGMA threads=1;
            """
        )
        try connection.execute(ReplicaSchema.tables)
        try connection.run("BEGIN")
        loading = connection
        return connection
    }

    /// Turns the loaded rows into a replica by writing indexes, metadata and checksums.
    private func index(_ connection: Connection) throws {
        try outlines.write(to: connection)
        for index in ReplicaSchema.indexes { try connection.execute(index) }
        let base = installed.base ?? .start
        var meta = ReplicaMeta(position: base, horizon: base)
        meta.tombstoneHorizon = min(installed.tombstoneHorizon, base.revision)
        meta.live = live
        try connection.write(meta)
        for (bucket, sum) in sums.buckets.enumerated() where sum != BucketSum() {
            try connection.write(sum, of: bucket)
        }
        try connection.run("COMMIT")
        file = ReplicaFile(connection: connection, meta: meta, sums: sums)
        loading = nil
    }

    private static let objects = "object(\(RowCodec.columns))"
}

extension Connection {
    /// Inserts `count` rows with multi-row statements, which keep their position in the B-tree.
    fileprivate func insert(
        _ count: Int,
        into table: String,
        columns: Int,
        row bind: (_ index: Int, inout Binder) -> Void
    ) throws {
        let placeholders = "(" + repeatElement("?", count: columns).joined(separator: ",") + ")"
        var next = 0
        // Insert 50 rows at a time, and then the rest singly.
        for width in [50, 1] {
            let values = repeatElement(placeholders, count: width).joined(separator: ",")
            let statement = try prepare("INSERT INTO \(table) VALUES \(values)")
            while next + width <= count {
                try statement.run { for index in next..<next + width { bind(index, &$0) } }
                next += width
            }
        }
    }
}

extension RawRow {
    /// Binds all columns of `object` but its number.
    fileprivate func bind(_ binder: inout Binder, from bytes: [UInt8]) {
        binder.put(text: bytes[tenant])
        binder.put(text: bytes[kind])
        binder.put(text: bytes[name])
        binder.put(text: bytes[uid])
        binder.put(version)
        binder.put(Int64(revision.epoch))
        binder.put(Int64(clamping: revision.sequence))
        binder.put(isDeleted ? 1 : 0)
        binder.put(blob: bytes[body])
        binder.put(blob: bytes[digest])
        binder.put(created)
        binder.put(updated)
        binder.put(text: bytes[author])
    }
}
