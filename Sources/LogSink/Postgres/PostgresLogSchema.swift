internal import Postgres

/// Creates or migrates the central log store's tables, or reports why this release cannot.
struct PostgresLogSchema {
    static let version: Int64 = 2
    /// Rota's own error code for a schema with unrelated tables, or tables of a newer release.
    static let foreignSchema = SQLState("ROTA1")

    let connection: Connection
    let schema: String
    let deadline: Connection.Deadline

    /// Selects the schema for a URL that names none: `$1`, or else the store's default, `rota`.
    ///
    /// One that has log tables is preferred. `rota` is for a user who cannot create tables in `$1`.
    private static let defaultSchema = """
        SELECT name FROM (VALUES ($1::text, 1), ('rota', 2)) AS choice(name, place)
        LEFT JOIN pg_namespace n ON nspname = name
        LEFT JOIN pg_class c ON relnamespace = n.oid AND relname = 'log_version'
        WHERE CASE WHEN n.oid IS NULL THEN has_database_privilege(current_database(), 'CREATE')
            WHEN c.oid IS NULL THEN has_schema_privilege(n.oid, 'CREATE')
            ELSE has_schema_privilege(n.oid, 'USAGE') END
        ORDER BY c.oid IS NULL, place LIMIT 1
        """

    /// Finds the schema in which the logs of `url` belong.
    init(
        of url: SchemaAddress,
        on connection: Connection,
        until deadline: Connection.Deadline
    ) throws(PostgresError) {
        self.connection = connection
        self.deadline = deadline
        if url.namesSchema {
            schema = url.schema
        } else {
            let choice = Step.once(Self.defaultSchema, [.text(url.schema)])
            schema = try connection.run([choice], until: deadline)[0].first?.text(0) ?? url.schema
        }
    }

    /// Migrates the schema to this release, and configures the connection to use it.
    ///
    /// After a failure the connection must be closed, which rolls back any partial work.
    func prepare() throws(PostgresError) {
        // Only a commit that completes a log waits for the disk; other output is too frequent.
        let settings = [
            "synchronous_commit": "'off'", "idle_in_transaction_session_timeout": "'5s'",
        ]
        try connection.configure(schema: schema, settings: settings, until: deadline)
        if try has(PostgresLogInventory.marker), try has("log_use"),
            try storedVersion() == Self.version
        {
            return  // The schema is current, including the tables added without a new version.
        }
        // A process that waits here while another creates the tables does not create them again.
        let lock = "SELECT pg_advisory_xact_lock(1383036002, hashtext($1))"
        _ = try connection.run([.begin, .once(lock, [.text(schema)])], until: deadline)
        // Even with IF NOT EXISTS this needs a privilege that the schema's owner may not have.
        if try query("SELECT 1 FROM pg_namespace WHERE nspname = $1", schema).first == nil {
            try query("CREATE SCHEMA \(schema)")
        }
        switch try storedVersion() {
        case 0: try createTables()
        case 1: try connection.execute(Self.migrationToV2, until: deadline)
        case Self.version: break
        case let found:
            throw refusal(
                """
                the schema \(schema) has log tables of version \(found), but this release supports \
                only up to \(Self.version). Run the newer release
                """
            )
        }
        if try !has(PostgresLogInventory.marker) {
            try connection.execute(PostgresLogInventory.tables, until: deadline)
        }
        _ = try connection.run(
            [
                .once("CREATE TABLE IF NOT EXISTS \(LogShares.table)"),
                .once("CREATE TABLE IF NOT EXISTS \(PostgresLogInventory.useTable)"), .commit,
            ],
            until: deadline
        )
    }

    private func createTables() throws(PostgresError) {
        let names = try query(
            """
            SELECT string_agg(relname, ', ') FROM (
                SELECT relname::text FROM pg_class JOIN pg_namespace n ON n.oid = relnamespace
                WHERE nspname = $1 AND relkind IN ('r', 'p', 'v', 'm', 'f')
                ORDER BY relname LIMIT 4) AS tables
            """,
            schema
        ).first?.text(0)
        // Logs may share the schema of a store, which is recognized by its table `open_run`.
        if let names, try !has("open_run") {
            throw refusal(
                """
                the schema \(schema) contains tables that are not Rota's log tables (\(names)). \
                Choose another with ?schema= in the URL
                """
            )
        }
        try connection.execute(Self.tables, until: deadline)
    }

    /// Returns the schema version, or 0 if the tables do not exist.
    private func storedVersion() throws(PostgresError) -> Int64 {
        guard try has("log_version") else { return 0 }
        return try query("SELECT max(number) FROM \(schema).log_version").first?.integer(0) ?? 0
    }

    /// Whether the schema has a table or an index of this name.
    private func has(_ name: String) throws(PostgresError) -> Bool {
        // Unlike to_regclass, this sees what was committed while we waited for the lock.
        let sql = """
            SELECT 1 FROM pg_class JOIN pg_namespace n ON n.oid = relnamespace
            WHERE nspname = $1 AND relname = $2
            """
        return try query(sql, schema, name).first != nil
    }

    @discardableResult
    private func query(_ sql: String, _ names: String...) throws(PostgresError) -> Rows {
        try connection.run([.once(sql, names.map { .text($0) })], until: deadline)[0]
    }

    private func refusal(_ message: String) -> PostgresError {
        PostgresError(
            kind: .refused,
            code: Self.foreignSchema,
            message: message,
            work: "preparing the schema \(schema)"
        )
    }

    /// The migration to version 2, which adds the column for progress and results.
    private static let migrationToV2 = """
        ALTER TABLE log ADD COLUMN facts text;
        INSERT INTO log_version VALUES(2);
        """

    private static let tables = """
        CREATE TABLE log_version(number bigint PRIMARY KEY);
        INSERT INTO log_version VALUES(2);
        CREATE TABLE log(
            id bigint PRIMARY KEY GENERATED ALWAYS AS IDENTITY,
            run text COLLATE "C" NOT NULL UNIQUE,
            job text COLLATE "C" NOT NULL,
            byte_limit bigint NOT NULL,
            keep_runs bigint NOT NULL,
            keep_age bigint NOT NULL,
            opened_at bigint NOT NULL,
            closed_at bigint,
            end_offset bigint NOT NULL DEFAULT 0,
            head_end bigint NOT NULL DEFAULT 0,
            tail_start bigint NOT NULL DEFAULT 0,
            is_head_full boolean NOT NULL DEFAULT false,
            kept bigint NOT NULL DEFAULT 0,
            facts text
        ) WITH (fillfactor = 70);
        CREATE INDEX log_of_job ON log(job, run);
        CREATE TABLE chunk(
            log bigint NOT NULL,
            start bigint NOT NULL,
            lines bytea NOT NULL,
            PRIMARY KEY(log, start)
        );
        """
}
