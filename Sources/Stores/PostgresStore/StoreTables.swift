// Creating and migrating the tables of the PostgreSQL store.

internal import LockLease
internal import Platform
internal import Postgres
internal import Vocabulary

/// Migrates a schema to this release, or reports why it cannot hold a store.
struct StoreTables {
    let server: ConnectionSetup
    private var schema: String { server.url.schema }

    /// Migrates the schema in one transaction, and returns its OID for use in advisory locks.
    ///
    /// After a failure the caller must close the connection, which rolls back the partial work.
    func prepare() throws(StoreError) -> Int64 {
        if let space = try schemaOID(), try version() == Migration.newest, try hasAdditions() {
            return space
        }
        if !server.settings.createsStore, try version() == 0 {
            throw .incompatible(
                """
                the schema \(schema) of \(server.url.address) contains no store, but this member \
                has used a Rota store before. Correct the URL or restore the database from a \
                backup; to start a new cluster, empty this member's --data folder
                """
            )
        }
        // 1383036001 only identifies this lock.
        // A process that waits here for another's migrations then finds none left to run.
        try server.query(.begin)
        try server.query(
            .once("SELECT pg_advisory_xact_lock(1383036001, hashtext($1))", [.text(schema)])
        )
        try migrate()
        try server.query(.commit)
        guard let space = try schemaOID() else {
            throw .unavailable("the schema \(schema) was dropped while Rota was setting it up")
        }
        return space
    }

    private func migrate() throws(StoreError) {
        // Even with IF NOT EXISTS this needs a right that the owner of a schema may not have.
        if try schemaOID() == nil { try server.query(.once("CREATE SCHEMA \(schema)")) }
        let done = try version()
        guard done <= Migration.newest else {
            throw .incompatible(
                """
                the store in schema \(schema) of \(server.url.address) has schema version \(done), \
                but this release supports \(Migration.newest). Run the newer release
                """
            )
        }
        // A store may share the schema of a log store.
        if done == 0, try !hasTable("log_version") { try requireNoForeignTables() }
        for migration in Migration.all where migration.number > done {
            var random = SystemRandomNumberGenerator()
            let now = server.settings.clock?() ?? SystemClock.wall
            let storeID = RunID.make(at: now, using: &random).text
            try server.execute(migration.script(storeID: storeID))
            try server.query(
                .once("INSERT INTO migration(number, at) VALUES(\(migration.number), now())")
            )
        }
        // Each of these two scripts is needed if the last table that it creates is missing.
        if try !hasTable("timer_count") { try server.execute(Migration.additions) }
        if try !hasTable("group_turn") { try server.execute(Migration.groups) }
        // A dump may have an existing store locked, so its conversion is left to maintenance.
        if done == 0 { try server.execute(HistoryTables.conversion) }
    }

    /// The schema's OID, or `nil` if there is no such schema.
    private func schemaOID() throws(StoreError) -> Int64? {
        let sql = "SELECT oid::int8 FROM pg_namespace WHERE nspname=$1"
        let space = try server.query(Step.once(sql, [.text(schema)])).first?.integer(0)
        // Advisory lock keys are 32 bits wide.
        return space.map { Int64(Int32(truncatingIfNeeded: $0)) }
    }

    /// The number of the latest applied migration, or 0 if there is none.
    private func version() throws(StoreError) -> Int {
        guard try hasTable("migration") else { return 0 }
        let newest = try server.query(
            Step.once("SELECT max(number)::int8 FROM \(schema).migration")
        )
        return newest.first?.integer(0).map { Int($0) } ?? 0
    }

    /// Whether the schema has the tables that older releases omit but tolerate.
    private func hasAdditions() throws(StoreError) -> Bool {
        // They are created in one transaction, so checking the newest is enough.
        try hasTable("group_turn")
    }

    private func hasTable(_ name: String) throws(StoreError) -> Bool {
        let query = Step.once("SELECT to_regclass($1) IS NOT NULL", [.text("\(schema).\(name)")])
        return try server.query(query).first?.flag(0) == true
    }

    private func requireNoForeignTables() throws(StoreError) {
        let sql = """
            SELECT string_agg(relname, ', '), count(*) FROM (
                SELECT relname::text FROM pg_class WHERE relnamespace=$1::regnamespace
                AND relkind IN ('r', 'p', 'v', 'm', 'f') ORDER BY relname LIMIT 4) AS tables
            """
        let row = try server.query(Step.once(sql, [.text(schema)])).first
        guard let names = row?.text(0) else { return }
        throw .incompatible(
            """
            the schema \(schema) of \(server.url.address) holds tables that are not Rota's \
            (\(names)). Choose an empty schema with ?schema= in the store's URL
            """
        )
    }
}

/// One step from a release's tables to the next one's; never changed once released.
struct Migration {
    let number: Int
    private let text: String

    init(_ number: Int, _ text: String) {
        self.number = number
        self.text = text
    }

    func script(storeID: String) -> String {
        text.replacing("$store_id", with: storeID)
    }

    /// Additions on top of the newest migration, which members of older releases can ignore.
    ///
    /// The oldest event only marks how far back the events go, so the table is never empty.
    static let additions = """
        CREATE SEQUENCE IF NOT EXISTS event_number MINVALUE 0 START 0;
        CREATE TABLE IF NOT EXISTS event(
            number bigint PRIMARY KEY DEFAULT nextval('event_number'),
            at bigint NOT NULL, body bytea NOT NULL
        ) WITH (autovacuum_vacuum_scale_factor=0.02, autovacuum_vacuum_insert_scale_factor=0.2);
        INSERT INTO event(at, body) SELECT 0, ''::bytea WHERE NOT EXISTS(SELECT 1 FROM event);
        CREATE TABLE IF NOT EXISTS ledger(key text COLLATE "C" PRIMARY KEY, value bytea NOT NULL)
            WITH (fillfactor=80, autovacuum_vacuum_scale_factor=0.02);
        ALTER TABLE cursor ADD COLUMN IF NOT EXISTS flow bytea;
        ALTER TABLE open_run ADD COLUMN IF NOT EXISTS given bytea;
        ALTER TABLE closed_run ADD COLUMN IF NOT EXISTS given bytea;
        CREATE SEQUENCE IF NOT EXISTS timer_fence;
        CREATE TABLE IF NOT EXISTS timer(
            mark bigint NOT NULL, at bigint NOT NULL, state bigint NOT NULL,
            job text COLLATE "C" NOT NULL, key text COLLATE "C" NOT NULL, body bytea NOT NULL,
            PRIMARY KEY(mark, job, key)
        ) WITH (autovacuum_vacuum_scale_factor=0.02);
        CREATE INDEX IF NOT EXISTS timer_place ON timer(job, state, at, mark);
        CREATE TABLE IF NOT EXISTS timer_count(
            job text COLLATE "C" NOT NULL, state bigint NOT NULL, stripe integer NOT NULL,
            count bigint NOT NULL, PRIMARY KEY(job, state, stripe)
        ) WITH (fillfactor=30, autovacuum_vacuum_scale_factor=0.02);
        """

    /// The tables for groups of timers, whose creation locks none that a running cluster uses.
    static let groups = """
        CREATE TABLE IF NOT EXISTS group_entry(
            rank bigint NOT NULL, sequence bigint NOT NULL, at bigint NOT NULL,
            mark bigint NOT NULL, job text COLLATE "C" NOT NULL, name text COLLATE "C" NOT NULL,
            key text COLLATE "C" NOT NULL, PRIMARY KEY(job, name, rank, sequence, key)
        ) WITH (autovacuum_vacuum_scale_factor=0.02);
        CREATE TABLE IF NOT EXISTS group_turn(
            mark bigint NOT NULL, at bigint NOT NULL, job text COLLATE "C" NOT NULL,
            name text COLLATE "C" NOT NULL, PRIMARY KEY(mark, job, name)
        ) WITH (autovacuum_vacuum_scale_factor=0.02);
        CREATE INDEX IF NOT EXISTS group_turn_place ON group_turn(job, at, mark);
        """

    static let all = [first]
    static let newest = all.map(\.number).max() ?? 0
}
