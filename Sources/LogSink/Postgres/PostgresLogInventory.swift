// The tables that let pruning find the logs to remove without scanning all logs.

/// Statements on the inventory: one entry for each log, with running sums by job and by tenant.
///
/// Pruning derives the inventory from `log`, so the writers of every release are counted and
/// contend for no row. A trigger marks the entries of deleted logs as open, so that they are
/// compared again. Each statement handles one batch. The column `kept` is a log's stored bytes.
enum PostgresLogInventory {
    /// The number of logs compared with their entries in one transaction.
    static let page = 500
    /// The index whose presence shows that ``tables`` has been run.
    static let marker = "log_entry_by_outcome"

    /// Creates an empty inventory, and the table that lists the logs of failed runs.
    ///
    /// Earlier releases ignore both, so they need no new schema version. A column of `log` would do
    /// for that list, but could not be added while `pg_dump` is running.
    static let tables = """
        CREATE TABLE IF NOT EXISTS log_failure(id bigint PRIMARY KEY);
        DROP TABLE IF EXISTS log_entry, log_job, log_share, log_upkeep;
        CREATE TABLE log_entry(
            id bigint PRIMARY KEY, closed_at bigint, kept bigint NOT NULL,
            run text COLLATE "C" NOT NULL, job text COLLATE "C" NOT NULL,
            tenant text COLLATE "C" NOT NULL, has_failed boolean NOT NULL
        ) WITH (autovacuum_vacuum_scale_factor = 0.02);
        CREATE INDEX ON log_entry(id) WHERE closed_at IS NULL;
        CREATE INDEX \(marker) ON log_entry(job, has_failed, run);
        CREATE INDEX ON log_entry(job, closed_at) WHERE closed_at IS NOT NULL;
        CREATE INDEX ON log_entry(tenant, closed_at, run) WHERE closed_at IS NOT NULL;
        CREATE TABLE log_job(
            job text COLLATE "C" PRIMARY KEY, logs bigint NOT NULL, failures bigint NOT NULL,
            keep_runs bigint, keep_age bigint, due_at bigint
        ) WITH (fillfactor = 70, autovacuum_vacuum_scale_factor = 0.02);
        CREATE INDEX ON log_job(due_at);
        CREATE TABLE log_share(tenant text COLLATE "C" PRIMARY KEY, bytes bigint NOT NULL);
        CREATE TABLE log_upkeep(holder bigint, began timestamptz, settled bigint, audited bigint);
        INSERT INTO log_upkeep VALUES(NULL, '-infinity', 0, 0);
        DROP FUNCTION IF EXISTS mark_removed_logs CASCADE;
        CREATE FUNCTION mark_removed_logs() RETURNS trigger LANGUAGE plpgsql
        SET search_path FROM CURRENT AS $body$ BEGIN
            IF TG_OP = 'TRUNCATE' THEN
                UPDATE log_upkeep SET settled = 0, audited = 0;
                TRUNCATE log_entry, log_job, log_share, log_failure;
            ELSE
                -- Every round compares the entries of open logs with the logs.
                UPDATE log_entry SET closed_at = NULL WHERE id = ANY(ARRAY(SELECT id FROM gone));
                DELETE FROM log_failure WHERE id = ANY(ARRAY(SELECT id FROM gone));
            END IF;
            RETURN NULL;
        END $body$;
        CREATE TRIGGER log_deleted AFTER DELETE ON log REFERENCING OLD TABLE AS gone
            EXECUTE FUNCTION mark_removed_logs();
        CREATE TRIGGER log_truncated AFTER TRUNCATE ON log EXECUTE FUNCTION mark_removed_logs();
        """

    /// Limits lock waits in a transaction, and makes its queries use plain index scans.
    ///
    /// The planner would choose badly while the inventory is first filled, as its statistics lag.
    static let settings = """
        SELECT set_config('lock_timeout', '20ms', true), set_config('jit', 'off', true),
            set_config('enable_seqscan', 'off', true), set_config('enable_bitmapscan', 'off', true)
        """

    /// Makes the writer `$1` the pruner, unless another began a pruning round in the last 90 s.
    ///
    /// On success it returns the last log ids counted (`settled`) and rechecked (`audited`).
    static let takeTurn = """
        UPDATE log_upkeep SET holder = $1, began = now() WHERE EXISTS (
            SELECT FROM log_upkeep
            WHERE holder = $1 OR began NOT BETWEEN now() - interval '90s' AND now() + interval '90s'
            FOR UPDATE SKIP LOCKED)
        RETURNING least(settled, (SELECT coalesce(max(id), 0) FROM log)), audited
        """

    /// Takes the lock that keeps the sums correct even if two rounds overlap.
    static let lock = "SELECT FROM log_upkeep FOR UPDATE NOWAIT"

    // MARK: Finding logs

    /// The page of logs after the id `$1`, and whether each was opened within 90 s of `$2`.
    static let newLogs = """
        SELECT id, job, kept, abs($2 - opened_at) < 90000 FROM log
        WHERE id > $1 ORDER BY id LIMIT \(page)
        """

    /// Selects the page of entries after the id `$1` whose logs were open or have been deleted.
    ///
    /// Like every query in this section, it returns the columns of ``newLogs``: id, job, stored
    /// bytes, and whether the log is recent, which only ``newLogs`` computes.
    static let openLogs = """
        SELECT id, job, kept, false FROM log_entry
        WHERE closed_at IS NULL AND id > $1 ORDER BY id LIMIT \(page)
        """

    /// Selects the page of logs after the id `$1`, including those with no entry or only an entry.
    static let allLogs = """
        (SELECT id, job, kept, false FROM log WHERE id > $1 ORDER BY id LIMIT \(page))
        UNION (SELECT id, job, kept, false FROM log_entry WHERE id > $1 ORDER BY id LIMIT \(page))
        ORDER BY id LIMIT \(page)
        """

    /// Selects the closed logs beyond the newest `limit` of each outcome, for a row of `log_job`.
    private static func surplus(of row: String, beyond limit: String) -> String {
        """
        SELECT id, kept
        FROM (VALUES (false, \(row).logs - \(row).failures), (true, \(row).failures))
            AS outcome(has_failed, logs), LATERAL (
            SELECT * FROM log_entry WHERE job = \(row).job AND has_failed = outcome.has_failed
            ORDER BY run LIMIT greatest(0, outcome.logs - \(row).\(limit))
        ) AS surplus WHERE closed_at IS NOT NULL
        """
    }

    /// Closed logs that their jobs no longer keep at the time `$1`.
    static let expiredLogs = """
        SELECT id, due.job, kept, false FROM (
            SELECT * FROM log_job WHERE due_at < $1 ORDER BY due_at LIMIT \(ExpiredLog.step)
        ) AS due, LATERAL (
            (\(surplus(of: "due", beyond: "keep_runs")) LIMIT \(ExpiredLog.step))
            UNION (SELECT id, kept FROM log_entry WHERE job = due.job AND closed_at < $1 - keep_age
                ORDER BY closed_at LIMIT \(ExpiredLog.step))
        ) AS expired LIMIT \(ExpiredLog.step)
        """

    // MARK: Sharing the size limit

    /// The bytes of each job, which earlier releases neither read nor keep up to date.
    static let useTable = """
        log_use(job text COLLATE "C", tenant text COLLATE "C", bytes bigint NOT NULL,
            PRIMARY KEY(job, tenant)) WITH (fillfactor = 70, autovacuum_vacuum_scale_factor = 0.02)
        """

    /// Whether the logs take more than `$1` bytes, and if so whether ``useTable`` is outdated.
    static let isOverLimit = """
        SELECT total > $1,
            CASE WHEN total > $1 THEN total IS DISTINCT FROM (SELECT sum(bytes) FROM log_use) END
        FROM (SELECT sum(bytes) AS total FROM log_share) AS summed
        """

    /// Fills ``useTable`` again, after an earlier release has changed the inventory.
    static let recount = [
        lock, "DELETE FROM log_use",
        "INSERT INTO log_use SELECT job, tenant, sum(kept) FROM log_entry GROUP BY job, tenant",
    ]

    /// Each job's tenant and bytes; its entries may be from before the tenant was known.
    static let uses = "SELECT job, max(tenant), sum(bytes)::int8 FROM log_use GROUP BY job"

    /// The oldest closed logs of each of the jobs `$1`.
    static let oldestLogs = """
        SELECT id, run, job, kept, closed_at FROM unnest($1::text[]) AS wanted(name), LATERAL (
            SELECT * FROM log_entry WHERE job = wanted.name COLLATE "C" AND closed_at IS NOT NULL
            ORDER BY closed_at, run LIMIT \(LogShares.logsPerJob)) AS oldest
        """

    // MARK: Changing

    /// Removes the logs with the ids `$1`, and returns a row for each that was there.
    static let remove = """
        WITH gone AS (DELETE FROM chunk WHERE log = ANY($1))
        DELETE FROM log WHERE id = ANY($1) RETURNING id
        """

    /// Makes the entries with the ids `$1` equal to their logs, and corrects the sums.
    ///
    /// `changes` has each new entry with the sign 1, and each outdated entry with the sign -1.
    static let reconcile = """
        WITH actual AS (
            SELECT id, closed_at, kept, run, job, coalesce((SELECT tenant FROM log_tenant
                WHERE job = log.job COLLATE "default"), '') COLLATE "C" AS tenant,
                coalesce((SELECT true FROM log_failure WHERE id = log.id), false) AS has_failed
            FROM log WHERE id = ANY($1)
        ), known AS (SELECT * FROM log_entry WHERE id = ANY($1)
        ), added AS (TABLE actual EXCEPT TABLE known
        ), changes AS (
            SELECT 1 AS sign, * FROM added
            UNION ALL SELECT -1, * FROM (TABLE known EXCEPT TABLE actual) AS outdated
        ), gone AS (
            DELETE FROM log_entry
            WHERE id = ANY(ARRAY(SELECT id FROM known EXCEPT SELECT id FROM actual))
        ), written AS (
            INSERT INTO log_entry TABLE added ON CONFLICT(id) DO UPDATE
            SET (closed_at, kept, run, job, tenant, has_failed) = (excluded.closed_at,
                excluded.kept, excluded.run, excluded.job, excluded.tenant, excluded.has_failed)
        ), shared AS (
            INSERT INTO log_share SELECT tenant, sum(sign * kept) FROM changes GROUP BY tenant
            ON CONFLICT(tenant) DO UPDATE SET bytes = log_share.bytes + excluded.bytes
        ), used AS (
            INSERT INTO log_use SELECT job, tenant, sum(sign * kept) FROM changes
            GROUP BY job, tenant
            ON CONFLICT(job, tenant) DO UPDATE SET bytes = log_use.bytes + excluded.bytes
        )
        INSERT INTO log_job
        SELECT job, sum(sign), sum(sign * has_failed::int4) FROM changes GROUP BY job
        ON CONFLICT(job) DO UPDATE
        SET logs = log_job.logs + excluded.logs, failures = log_job.failures + excluded.failures
        """

    /// Records when each of the jobs `$1` next loses a log, keeping at most `$2` logs for `$3` ms.
    ///
    /// A job with surplus logs is due at once (-1), as is one whose logs another client removed.
    static let schedule = """
        WITH keeping AS MATERIALIZED (
            SELECT known.*, least($2, coalesce(newest.keep_runs, 0)) AS runs,
                least($3, newest.keep_age) AS age
            FROM log_job AS known LEFT JOIN LATERAL (
                SELECT keep_runs, keep_age FROM log WHERE job >= known.job AND job <= known.job
                ORDER BY job DESC, run DESC LIMIT 1) AS newest ON true
            WHERE known.job = ANY($1)
        ), planned AS MATERIALIZED (
            SELECT *, CASE WHEN EXISTS (\(surplus(of: "keeping", beyond: "runs"))) THEN -1
                ELSE age + (SELECT closed_at FROM log_entry WHERE job = keeping.job
                    AND closed_at IS NOT NULL ORDER BY closed_at LIMIT 1) END AS due
            FROM keeping WHERE logs > 0
        ), unused AS (
            DELETE FROM log_job WHERE job = ANY(ARRAY(SELECT job FROM keeping WHERE logs = 0))
            RETURNING job
        ), uncounted AS (DELETE FROM log_use WHERE job = ANY(ARRAY(TABLE unused))
        ), forgotten AS (
            DELETE FROM log_tenant WHERE job = ANY(ARRAY(TABLE unused) COLLATE "default")
        )
        INSERT INTO log_job SELECT job, logs, failures, runs, age, due FROM planned
        WHERE (runs, age, due) IS DISTINCT FROM (keep_runs, keep_age, due_at)
        ON CONFLICT(job) DO UPDATE SET (keep_runs, keep_age, due_at) =
            (excluded.keep_runs, excluded.keep_age, excluded.due_at)
        """
}
