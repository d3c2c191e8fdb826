// The first schema migration of the PostgreSQL store.

internal import LockLease
internal import Vocabulary

extension Migration {
    /// The columns of an object's state, shared by the `object` and `change` tables.
    private static let objectFields = """
        tenant text COLLATE "C" NOT NULL, kind text COLLATE "C" NOT NULL,
        name text COLLATE "C" NOT NULL, uid text COLLATE "C" NOT NULL,
        version bigint NOT NULL, epoch bigint NOT NULL, sequence bigint NOT NULL,
        deleted boolean NOT NULL, body bytea NOT NULL, digest bytea NOT NULL,
        created_at bigint NOT NULL, updated_at bigint NOT NULL, author text NOT NULL
        """

    /// A run's columns; `by_hand` tells a manual run from a scheduled one in the same millisecond.
    private static let runFields = """
        id text COLLATE "C" NOT NULL, uid text COLLATE "C" NOT NULL, instant bigint NOT NULL,
        shard bigint NOT NULL, shards bigint NOT NULL, attempt bigint NOT NULL,
        tenant text NOT NULL, name text NOT NULL, cause text NOT NULL, detail text NOT NULL,
        by_hand boolean NOT NULL, retries bigint NOT NULL, losses bigint NOT NULL,
        fence bigint NOT NULL, epoch bigint NOT NULL, sequence bigint NOT NULL,
        node text NOT NULL, session bigint NOT NULL, state text NOT NULL,
        claimed_at bigint NOT NULL, finished_at bigint, exit_kind text, exit bigint,
        reason text NOT NULL DEFAULT '', kill_author text, kill_grace_ms bigint, kill_at bigint,
        retry bigint
        """

    /// The row types for multi-row writes, separate from the tables so that an older release can
    /// keep writing after a newer one has added columns.
    private static let types = """
        CREATE TYPE new_run AS (\(StoredRun.openColumns.definition));
        CREATE TYPE run_end AS (\(StoredRun.endColumns.definition));
        CREATE TYPE run_kill AS (\(StoredRun.killColumns.definition));
        CREATE TYPE new_trigger AS (\(StoredStart.postgresColumns.definition));
        CREATE TYPE new_skip AS (\(StoreDelta.Skip.columns.definition));
        CREATE TYPE job_move AS (\(JobCursor.moveColumns.definition));
        CREATE TYPE job_state AS (\(JobCursor.postgresColumns.definition));
        CREATE TYPE object_state AS (\(ObjectRecord.postgresColumns.definition));
        """

    /// Storage options for frequently updated rows: free space in each page, and early vacuuming.
    private static let hotRowOptions = """
        fillfactor=50, autovacuum_vacuum_scale_factor=0.02, autovacuum_vacuum_threshold=200
        """

    /// Storage options for tables with short-lived rows.
    private static let transientRowOptions = """
        autovacuum_vacuum_scale_factor=0.02, autovacuum_vacuum_insert_scale_factor=0.2
        """

    /// Creates the tables; `$store_id` is a placeholder, and a "trigger" is a pending start.
    static let first = Migration(
        1,
        """
        CREATE TABLE migration(number bigint PRIMARY KEY, at timestamptz NOT NULL);

        -- One row: counts of writes outside sessions, and the highest pruned commit and token.
        CREATE TABLE meta(
            one bigint PRIMARY KEY CHECK(one=1), store_id text NOT NULL,
            epoch bigint NOT NULL DEFAULT 1, head_epoch bigint NOT NULL DEFAULT 0,
            sequence bigint NOT NULL DEFAULT 0, digest bytea NOT NULL,
            writes bigint NOT NULL DEFAULT 0, triggers bigint NOT NULL DEFAULT 0,
            kills bigint NOT NULL DEFAULT 0, floor bigint NOT NULL DEFAULT 0,
            fence_floor bigint NOT NULL DEFAULT 0, touched bigint NOT NULL DEFAULT 0
        ) WITH (\(hotRowOptions));
        INSERT INTO meta(one, store_id, digest)
        VALUES(1, '$store_id', decode(repeat('00', 16), 'hex'));

        -- Id sequences, in which gaps are harmless.
        CREATE SEQUENCE trigger_id;
        CREATE SEQUENCE session_id;

        -- The job list: its current objects, and the log of commits that changed them.
        CREATE TABLE object(\(objectFields), PRIMARY KEY(tenant, kind, name));
        CREATE TABLE change(
            ordinal bigint NOT NULL, \(objectFields), PRIMARY KEY(sequence, ordinal)
        );
        CREATE TABLE batch(
            sequence bigint PRIMARY KEY, epoch bigint NOT NULL, digest bytea NOT NULL,
            previous_epoch bigint NOT NULL, previous_sequence bigint NOT NULL,
            previous_digest bytea NOT NULL
        );

        -- One small row per job: what a claim reads and writes. Any change to the job, its runs
        -- or its triggers increments `turn`, the row's version.
        CREATE TABLE cursor(
            uid text COLLATE "C" PRIMARY KEY, tenant text COLLATE "C" NOT NULL,
            name text COLLATE "C" NOT NULL,
            epoch bigint NOT NULL, sequence bigint NOT NULL, enabled boolean NOT NULL,
            overlap text NOT NULL, overlap_limit bigint, retries bigint NOT NULL,
            losses bigint, keep_runs bigint NOT NULL, keep_ms bigint NOT NULL,
            digest bytea NOT NULL, at bigint NOT NULL, fence bigint NOT NULL,
            open bigint NOT NULL DEFAULT 0 CHECK(open >= 0), deleted_at bigint,
            turn bigint NOT NULL DEFAULT 0
        ) WITH (\(hotRowOptions));
        CREATE INDEX cursor_deleted ON cursor(deleted_at) WHERE deleted_at IS NOT NULL;

        -- Two rows for each session, so that renewals and claims, which both count as heartbeats,
        -- do not wait for each other. Renewals write `session`, and all other calls `tally`.
        CREATE TABLE session(
            id bigint PRIMARY KEY, node text COLLATE "C" NOT NULL, boot_id text NOT NULL,
            pid bigint NOT NULL, address text NOT NULL, beat bigint NOT NULL DEFAULT 0,
            term_ms bigint NOT NULL, live boolean NOT NULL DEFAULT true, ended_at bigint,
            writes bigint NOT NULL DEFAULT 0
        ) WITH (\(hotRowOptions));
        CREATE UNIQUE INDEX session_one_live ON session(node) WHERE live;
        CREATE TABLE tally(
            session bigint PRIMARY KEY, live boolean NOT NULL DEFAULT true,
            beats bigint NOT NULL DEFAULT 0, writes bigint NOT NULL DEFAULT 0,
            triggers bigint NOT NULL DEFAULT 0, kills bigint NOT NULL DEFAULT 0
        ) WITH (\(hotRowOptions));

        -- A run moves from `open_run` to `closed_run` when it ends, so that the table that claims
        -- write stays small however many runs are kept.
        CREATE TABLE open_run(\(runFields), PRIMARY KEY(id)) WITH (\(transientRowOptions));
        CREATE UNIQUE INDEX open_run_key
        ON open_run(uid, instant, shard, shards, attempt, by_hand);
        CREATE INDEX open_run_session ON open_run(session);
        CREATE INDEX open_run_killed ON open_run(session) WHERE kill_author IS NOT NULL;
        CREATE TABLE closed_run(\(runFields), PRIMARY KEY(id)) PARTITION BY RANGE (id);
        CREATE INDEX closed_run_job ON closed_run(uid, id);
        CREATE TABLE closed_run_other PARTITION OF closed_run DEFAULT;

        CREATE TABLE pending(
            id bigint PRIMARY KEY, uid text COLLATE "C" NOT NULL, instant bigint NOT NULL,
            shard bigint NOT NULL, shards bigint NOT NULL, attempt bigint NOT NULL,
            tenant text NOT NULL, name text NOT NULL, cause text NOT NULL, detail text NOT NULL,
            by_hand boolean NOT NULL, retries bigint NOT NULL, losses bigint NOT NULL,
            not_before bigint NOT NULL
        ) WITH (\(transientRowOptions));
        CREATE INDEX pending_job ON pending(uid);
        CREATE INDEX pending_due ON pending(not_before);

        -- Skipped scheduled times, with one row for each range of them.
        CREATE TABLE skip(
            uid text COLLATE "C" NOT NULL, through bigint NOT NULL, since bigint NOT NULL,
            count bigint NOT NULL, reason text NOT NULL, at bigint NOT NULL,
            PRIMARY KEY(uid, through)
        ) PARTITION BY RANGE (through);
        CREATE TABLE skip_other PARTITION OF skip DEFAULT;

        -- The outcomes of recent requests, kept for retries.
        CREATE TABLE request(
            id text COLLATE "C" PRIMARY KEY, at bigint NOT NULL, outcome bytea NOT NULL,
            touched bigint NOT NULL DEFAULT 0
        ) WITH (\(transientRowOptions));
        CREATE INDEX request_age ON request(at);

        \(types)
        """
    )
}
