// Opening the store's file, and the checks that it must pass before any write.

internal import LockLease
internal import Platform
internal import SQLite
internal import Vocabulary

extension StoreFile {
    /// Opens and checks the store at `path`, creating it if there is no file yet.
    ///
    /// A file that is not a Rota store is left untouched. A store that the cluster has moved away
    /// from opens only with `isForMove`.
    static func open(
        path: String,
        settings: SQLiteStoreSettings,
        isForMove: Bool = false
    ) throws(StoreError) -> StoreFile {
        try checkLocation(path)
        guard settings.createsStore || FileStore.exists(path) else { throw noStore(at: path) }
        let connection = try connect(path)
        try checkKind(path, connection)
        PrivateFile.restrict(path)
        let file = try StoreFile(path: path, settings: settings, connection: connection)
        try file.prepare()
        try file.exclusively {
            // Another process may have initialized the file while we waited for the lock.
            try checkKind(path, connection)
            try file.createIfNew()
            if try file.retirement() == nil {
                try file.migrate()
            } else if !isForMove {
                throw StoreError.incompatible("\(path): \(retiredMessage)")
            }
        }
        let size = "SELECT page_count * page_size FROM pragma_page_count, pragma_page_size"
        let bytes = try file.integer(size) ?? 0
        if bytes <= settings.checkedBytes { try file.checkPages() }
        return file
    }

    /// A further connection to a store that ``open(path:settings:isForMove:)`` has checked.
    static func join(path: String, settings: SQLiteStoreSettings) throws(StoreError) -> StoreFile {
        let connection = try connect(path)
        let file = try StoreFile(path: path, settings: settings, connection: connection)
        try file.prepare()
        return file
    }

    private static func checkLocation(_ path: String) throws(StoreError) {
        let folder = path.split(separator: "/").dropLast().joined(separator: "/")
        let shared = try withStoreErrors { try FileSystemKind.sharedName(of: "/" + folder) }
        guard let shared else { return }
        throw .incompatible(
            """
            \(path) is on \(shared), where file locks do not work across machines. Put the store \
            on a local disk
            """
        )
    }

    private static func connect(_ path: String) throws(StoreError) -> Connection {
        do throws(SQLiteError) {
            let connection = try Connection(path: path)
            try connection.execute("PRAGMA busy_timeout=\(busyMilliseconds)")
            return connection
        } catch {
            throw openError(path, error)
        }
    }

    /// Refuses a file that is something else, or of a newer release, before anything is written.
    private static func checkKind(_ path: String, _ connection: Connection) throws(StoreError) {
        func pragma(_ name: String) throws(SQLiteError) -> Int64 {
            try connection.integer("PRAGMA \(name)")
        }
        let (schemaChanges, application, version): (Int64, Int64, Int64)
        do throws(SQLiteError) {
            // Read in one transaction, since another process may be creating the store right now.
            try connection.execute("BEGIN")
            defer { bestEffort { try connection.execute("COMMIT") } }
            schemaChanges = try pragma("schema_version")
            application = try pragma("application_id")
            version = try pragma("user_version")
        } catch {
            throw openError(path, error)
        }
        let isStore = application == StoreSchema.applicationID
        if isStore, version > StoreSchema.version {
            throw .incompatible(
                """
                the store \(path) has schema \(version); this release supports \
                \(StoreSchema.version). Run the newer release
                """
            )
        }
        let isBlank = schemaChanges == 0 && application == 0
        guard isStore || isBlank else {
            throw .incompatible("\(path) is a database, but not a Rota store. Use another file")
        }
    }

    private static func noStore(at path: String) -> StoreError {
        .incompatible(
            """
            there is no store at \(path). If this is a copy, also copy \(path)-wal, which holds \
            the latest writes
            """
        )
    }

    private static func openError(_ path: String, _ error: SQLiteError) -> StoreError {
        switch error.primaryCode {
        case SQLiteError.notADatabase:
            .incompatible("\(path) is not a Rota store. Use another file")
        case SQLiteError.corrupt: .corrupt("\(path): \(error.message)")
        case SQLiteError.busy:
            .unavailable("\(path) is locked by another program, such as rota-master store move")
        default: .unavailable("cannot open \(path): \(error.message)")
        }
    }

    private func prepare() throws(StoreError) {
        // Checkpoints are left to `write`.
        try withStoreErrors { try connection.disableCheckpoints() }
        // FULL, because a commit lost to a power failure would repeat a run after the next boot.
        try execute("PRAGMA synchronous=FULL; PRAGMA foreign_keys=OFF; PRAGMA temp_store=MEMORY")
        if let limit = settings.pageLimit { try execute("PRAGMA max_page_count=\(limit)") }
    }

    /// Creates the tables in an empty file; called with the write lock held.
    private func createIfNew() throws(StoreError) {
        let mode = try first("PRAGMA journal_mode=WAL") { $0.text(0) }
        guard mode == "wal" else {
            throw .unavailable(
                "\(path) cannot use a write-ahead log; its journal mode is \(mode ?? "none")"
            )
        }
        guard try integer("PRAGMA schema_version") == 0 else { return }
        guard settings.createsStore else { throw Self.noStore(at: path) }
        var random = SystemRandomNumberGenerator()
        let id = RunID.make(at: settings.clock(), using: &random).text
        try execute(
            """
            BEGIN IMMEDIATE;
            \(StoreSchema.creation)
            INSERT INTO meta(one, store_id, digest) VALUES(1, '\(id)', zeroblob(16));
            COMMIT
            """
        )
    }

    /// Migrates an older release's tables; called with the write lock held.
    private func migrate() throws(StoreError) {
        let version = try integer("PRAGMA user_version") ?? 0
        for (next, script) in StoreSchema.migrations where next > version {
            try execute("BEGIN IMMEDIATE; \(script) PRAGMA user_version=\(next); COMMIT")
        }
        try execute(StoreSchema.additions)
        for (table, column) in StoreSchema.addedColumns {
            let query = "SELECT 1 FROM pragma_table_info('\(table)') WHERE name='\(column)'"
            guard try integer(query) == nil else { continue }
            try execute("ALTER TABLE \(table) ADD COLUMN \(column) BLOB")
        }
    }

    /// Checks the whole file for corruption, and reports at most five errors.
    func checkPages() throws(StoreError) {
        let report = try rows("PRAGMA quick_check(5)") { $0.text(0) }
        guard report == ["ok"] else {
            throw .corrupt("\(path): \(report.joined(separator: "; "))")
        }
    }
}
