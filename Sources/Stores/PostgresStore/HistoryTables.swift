internal import LockLease
internal import Postgres
internal import Vocabulary

/// Merges the daily partitions of runs and skips from releases up to 0.3.0, without downtime.
///
/// The partitioned table is replaced by an empty plain one, which gets the indexes and all new
/// rows. The partitions inherit from it, so every statement of every release still sees their rows.
/// Then rows move up a batch at a time, and each partition is dropped when it is empty.
struct HistoryTables {
    /// SQL for the states in ``RunState/failures``.
    static let failureStates = RunState.failures.map { "'\($0.rawValue)'" }.sorted().joined(
        separator: ", "
    )
    /// SQL for whether no run is left in a partition.
    static let isMerged =
        "NOT EXISTS (SELECT FROM pg_inherits WHERE inhparent='closed_run'::regclass)"

    private static let batchSize = 1_000
    /// The time limit for moving rows in one round of maintenance.
    private static let roundLimit = Duration.seconds(20)

    let client: ThreadClient

    /// Continues the merge, leaving locked tables, as during a dump, to a later round.
    func merge() throws(StoreError) {
        let end = client.deadline(Self.roundLimit)
        let kind = try client.read(
            "SELECT relkind='p' FROM pg_class WHERE oid='closed_run'::regclass"
        )
        if kind.first?.flag(0) == true,
            try client.sweepUnlessLocked([.once(Self.conversion)]) == nil
        {
            return  // The tables are still partitioned, and another process has locked them.
        }
        // The conversion drops empty partitions, so they are listed after it.
        let partitions = try client.read(
            """
            SELECT inhrelid::regclass::text, inhparent='skip'::regclass FROM pg_inherits
            WHERE inhparent IN ('closed_run'::regclass, 'skip'::regclass) ORDER BY 1 DESC
            """
        )
        for (name, isSkipTable) in try partitions.all("a table", { ($0.text(), $0.flag()) }) {
            let move = Step.once(
                isSkipTable ? Self.moveSkips(from: name) : Self.moveRuns(from: name)
            )
            repeat {
                guard ContinuousClock.now < end, !Task.isCancelled else { return }
            } while try client.sweep([move])[0].changed > 0
            _ = try client.sweepUnlessLocked([.once(Self.dropIfEmpty(name))])
        }
    }

    /// SQL that moves a batch of runs, except lost runs whose job is locked.
    ///
    /// A node's late result updates a lost run under that lock, so the row must not move meanwhile.
    private static func moveRuns(from partition: String) -> String {
        let columns = StoredRun.postgresColumns.names()
        return """
            WITH moved AS (DELETE FROM \(partition) WHERE id=ANY(ARRAY(
                SELECT id FROM \(partition) AS run WHERE CASE
                    WHEN state<>'lost' OR NOT EXISTS (SELECT FROM cursor WHERE uid=run.uid)
                    THEN true
                    ELSE EXISTS (SELECT FROM cursor WHERE uid=run.uid FOR SHARE SKIP LOCKED) END
                ORDER BY id LIMIT \(batchSize))) RETURNING *)
            INSERT INTO closed_run(\(columns)) SELECT \(columns) FROM moved ON CONFLICT DO NOTHING
            """
    }

    private static func moveSkips(from partition: String) -> String {
        """
        WITH moved AS (DELETE FROM \(partition) WHERE ctid=ANY(ARRAY(
            SELECT ctid FROM \(partition) ORDER BY uid, through LIMIT \(batchSize))) RETURNING *)
        INSERT INTO skip SELECT * FROM moved ON CONFLICT DO NOTHING
        """
    }

    private static func dropIfEmpty(_ partition: String) -> String {
        """
        DO $$ BEGIN IF NOT EXISTS (SELECT FROM \(partition)) THEN
            LOCK TABLE \(partition) NOWAIT;
            DROP TABLE \(partition);
        END IF; END $$
        """
    }

    /// SQL that replaces the partitioned tables in the catalog only, and drops empty partitions.
    ///
    /// `failure` lists every failed run that may be its job's newest. A trigger fills it, so that
    /// it includes runs written by members of earlier releases.
    static let conversion = """
        DO $$ DECLARE parent text; part regclass; rights text[]; command text; BEGIN
        LOCK TABLE closed_run, skip NOWAIT;
        IF (SELECT relkind<>'p' FROM pg_class WHERE oid='closed_run'::regclass) THEN RETURN; END IF;
        -- The restore of an older dump leaves it behind.
        DROP TABLE IF EXISTS failure;
        rights := ARRAY(\(grantsToCopy));
        FOREACH parent IN ARRAY ARRAY['closed_run', 'skip'] LOOP
            EXECUTE format('ALTER TABLE %I RENAME TO former', parent);
            EXECUTE format('CREATE TABLE %I(LIKE former INCLUDING DEFAULTS) WITH (
                autovacuum_vacuum_scale_factor=0.05, autovacuum_vacuum_insert_scale_factor=0.05)',
                parent);
            FOR part IN SELECT inhrelid FROM pg_inherits
                WHERE inhparent=to_regclass('former') AND pg_relation_size(inhrelid)>0
            LOOP
                EXECUTE format('ALTER TABLE former DETACH PARTITION %s', part);
                EXECUTE format('ALTER TABLE %s INHERIT %I', part, parent);
            END LOOP;
            DROP TABLE former;
        END LOOP;
        ALTER TABLE ONLY skip ADD PRIMARY KEY(uid, through);
        CREATE INDEX skip_age ON skip(at);
        ALTER TABLE ONLY closed_run ADD PRIMARY KEY(id);
        CREATE INDEX closed_run_job ON closed_run(uid, id, instant) INCLUDE (finished_at, state);
        CREATE INDEX closed_run_job_instant ON closed_run(uid, instant);
        CREATE INDEX closed_run_tenant ON closed_run(tenant, id);
        CREATE INDEX closed_run_node ON closed_run(node, id);
        CREATE INDEX closed_run_instant ON closed_run(instant);
        CREATE INDEX closed_run_state ON closed_run(state, id) WHERE state<>'succeeded';
        CREATE INDEX closed_run_job_state ON closed_run(uid, state, id) WHERE state<>'succeeded';
        CREATE INDEX closed_run_tenant_state ON closed_run(tenant, state, id)
            WHERE state<>'succeeded';
        CREATE TABLE failure(
            tenant text COLLATE "C", uid text COLLATE "C", id text COLLATE "C",
            PRIMARY KEY(tenant, uid, id)
        ) WITH (autovacuum_vacuum_scale_factor=0.02);
        CREATE OR REPLACE FUNCTION note_failure() RETURNS trigger LANGUAGE plpgsql AS $body$ BEGIN
            EXECUTE format('INSERT INTO %I.failure VALUES($1, $2, $3) ON CONFLICT DO NOTHING',
                TG_TABLE_SCHEMA) USING NEW.tenant, NEW.uid, NEW.id;
            RETURN NULL;
        END $body$;
        CREATE TRIGGER note_failure AFTER INSERT ON closed_run FOR EACH ROW
            WHEN (NEW.state IN (\(failureStates))) EXECUTE FUNCTION note_failure();
        FOREACH command IN ARRAY rights LOOP EXECUTE command; END LOOP;
        END $$
        """

    /// Statements that give the new tables the owner and the grants of those that they replace.
    private static let grantsToCopy = """
        SELECT statement FROM (VALUES ('closed_run', 'closed_run'), ('closed_run', 'failure'),
            ('skip', 'skip')) AS pair(source, target)
        JOIN pg_class ON oid=to_regclass(source), LATERAL (
            SELECT format('ALTER TABLE %I OWNER TO %s', target, relowner::regrole)
            UNION ALL SELECT format('GRANT %s ON %I TO %s', privilege_type, target,
                CASE grantee WHEN 0 THEN 'PUBLIC' ELSE grantee::regrole::text END)
            FROM aclexplode(relacl)) AS copied(statement)
        """
}
