internal import SQLite

/// Creates and migrates the tables of the embedded log store, whose file records their version.
enum SQLiteLogSchema {
    /// The current schema version; new files and those of the first releases have 0.
    static let version: Int64 = 2

    /// The settings of each writing connection; `auto_vacuum` works only before any table exists.
    private static let settings = """
        PRAGMA auto_vacuum = INCREMENTAL;
        PRAGMA journal_mode = WAL;
        PRAGMA synchronous = NORMAL;
        PRAGMA journal_size_limit = 4194304;
        PRAGMA busy_timeout = 2000;
        """

    private static let tables = """
        CREATE TABLE IF NOT EXISTS log(
            id INTEGER PRIMARY KEY,
            run TEXT NOT NULL UNIQUE,
            job TEXT NOT NULL,
            byte_limit INTEGER NOT NULL,
            opened_at INTEGER NOT NULL,
            closed_at INTEGER,
            end_offset INTEGER NOT NULL DEFAULT 0,
            head_end INTEGER NOT NULL DEFAULT 0,
            tail_start INTEGER NOT NULL DEFAULT 0,
            is_head_full INTEGER NOT NULL DEFAULT 0,
            kept INTEGER NOT NULL DEFAULT 0
        );
        CREATE INDEX IF NOT EXISTS log_by_closing ON log(closed_at, run, kept);
        CREATE TABLE IF NOT EXISTS chunk(
            log INTEGER NOT NULL,
            start INTEGER NOT NULL,
            size INTEGER NOT NULL,
            lines BLOB NOT NULL,
            UNIQUE(log, start)
        );
        """

    /// The migration to version 1, which adds per-job retention; `Int64.max` leaves it to the sink.
    private static let migrationToV1 = """
        ALTER TABLE log ADD COLUMN keep_runs INTEGER NOT NULL DEFAULT 9223372036854775807;
        ALTER TABLE log ADD COLUMN keep_age INTEGER NOT NULL DEFAULT 9223372036854775807;
        DROP INDEX IF EXISTS log_of_job;
        CREATE INDEX log_of_job ON log(job, run, closed_at, keep_runs, keep_age);
        PRAGMA user_version = 1;
        """

    /// The migration to version 2, which adds the column for progress and results.
    private static let migrationToV2 = """
        ALTER TABLE log ADD COLUMN facts TEXT;
        PRAGMA user_version = 2;
        """

    /// Adds the node that wrote each log; earlier releases ignore it, so it needs no new version.
    private static let origins = """
        ALTER TABLE log ADD COLUMN origin TEXT;
        CREATE INDEX log_of_origin ON log(origin);
        """

    /// Adds whether each log's run has failed, which earlier releases also ignore.
    private static let outcomes = """
        ALTER TABLE log ADD COLUMN has_failed INTEGER NOT NULL DEFAULT 0;
        DROP INDEX log_of_job;
        CREATE INDEX log_of_job ON log(job, run, closed_at, keep_runs, keep_age, has_failed);
        """

    /// Creates or migrates the tables for this release.
    ///
    /// - Throws: ``SQLiteError/cannotOpen`` for a file of a newer release, which is left unchanged.
    static func prepare(_ connection: Connection, holdsCopies: Bool = false) throws {
        try connection.execute(settings)
        try connection.inTransaction {
            let found = try supportedVersion(of: connection)
            if found < 1 { try connection.execute(tables + migrationToV1) }
            if found < 2 { try connection.execute(migrationToV2) }
            try connection.execute("CREATE TABLE IF NOT EXISTS \(LogShares.table)")
            if try !hasOutcomes(connection) { try connection.execute(outcomes) }
            if holdsCopies, try !hasColumn("origin", connection) { try connection.execute(origins) }
        }
    }

    /// Whether the file records which runs have failed; files of earlier releases do not.
    static func hasOutcomes(_ connection: Connection) throws(SQLiteError) -> Bool {
        try hasColumn("has_failed", connection)
    }

    private static func hasColumn(
        _ name: String,
        _ connection: Connection
    ) throws(SQLiteError) -> Bool {
        let sql = "SELECT count(*) FROM pragma_table_info('log') WHERE name = ?"
        return try connection.integer(sql, [.text(name)]) > 0
    }

    /// Whether the writer has created the tables that a reader needs.
    static func isReady(_ connection: Connection) throws(SQLiteError) -> Bool {
        try connection.execute("PRAGMA busy_timeout = 2000")
        return try supportedVersion(of: connection) == version
    }

    private static func supportedVersion(of connection: Connection) throws(SQLiteError) -> Int64 {
        let found = try connection.integer("PRAGMA user_version")
        if found <= version { return found }
        throw SQLiteError(
            code: SQLiteError.cannotOpen,
            message:
                "its schema version is \(found), but this release supports only up to \(version)",
            sql: nil
        )
    }
}
