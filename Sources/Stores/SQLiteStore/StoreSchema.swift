/// The tables of the embedded store and how a file of ours is recognised.
enum StoreSchema {
    /// `Rota` in ASCII, in the header's application id.
    static let applicationID: Int64 = 0x526F_7461
    /// The schema version, stored as `user_version`; a higher one means a newer release.
    static let version: Int64 = 3

    /// The scripts that migrate a file to each version from the previous one, in order.
    static let migrations: [(version: Int64, script: String)] = [(2, killIndex), (3, beatsCount)]

    /// An empty migration that locks out older releases, which do not count heartbeats as writes.
    private static let beatsCount = ""

    /// An index of kill orders, which every renewal queries and most open runs do not have.
    private static let killIndex = """
        CREATE INDEX run_kill ON run(session) WHERE kill_author IS NOT NULL AND state='open';
        """

    /// Tables and indexes that older releases do not create, but tolerate.
    ///
    /// The index of closed runs by job lets pruning find expired runs without reading the rest.
    /// Failed runs are indexed by time and by job, since they are few and queried most. Deleted and
    /// old rows are indexed because pruning searches for them while claims are blocked. The indexes
    /// by tenant and by node omit open runs, so that a claim does not update them.
    static let additions = """
        CREATE INDEX IF NOT EXISTS run_closed ON run(uid, id, finished_at, state)
            WHERE state<>'open';
        CREATE INDEX IF NOT EXISTS run_tenant ON run(tenant, id) WHERE state<>'open';
        CREATE INDEX IF NOT EXISTS run_node ON run(node, id) WHERE state<>'open';
        CREATE INDEX IF NOT EXISTS run_trouble ON run(id) WHERE \(isFailure);
        CREATE INDEX IF NOT EXISTS run_job_trouble ON run(uid, id) WHERE \(isFailure);
        CREATE INDEX IF NOT EXISTS cursor_deleted ON cursor(deleted_at)
            WHERE deleted_at IS NOT NULL;
        CREATE INDEX IF NOT EXISTS object_deleted ON object(updated_at) WHERE deleted=1;
        CREATE INDEX IF NOT EXISTS skip_age ON skip(at);
        CREATE TABLE IF NOT EXISTS ledger(key TEXT PRIMARY KEY, value BLOB NOT NULL)
            STRICT, WITHOUT ROWID;
        \(events)
        \(timers)
        """

    /// The table of timers, keyed by hash (`mark`), and their counts per job and state.
    ///
    /// A large timer has an empty `body`, and a row in `large_timer`. A search of a table without
    /// row ids reads the whole of each row that it compares, which would slow down all timers.
    private static let timers = """
        CREATE TABLE IF NOT EXISTS timer(
            mark INTEGER NOT NULL, job TEXT NOT NULL, key TEXT NOT NULL,
            state INTEGER NOT NULL, at INTEGER NOT NULL, body BLOB NOT NULL,
            PRIMARY KEY(mark, job, key)
        ) STRICT, WITHOUT ROWID;
        CREATE INDEX IF NOT EXISTS timer_place ON timer(job, state, at, mark);
        CREATE TABLE IF NOT EXISTS large_timer(
            mark INTEGER NOT NULL, job TEXT NOT NULL, key TEXT NOT NULL, body BLOB NOT NULL,
            PRIMARY KEY(mark, job, key)
        ) STRICT;
        CREATE TABLE IF NOT EXISTS timer_count(
            job TEXT NOT NULL, state INTEGER NOT NULL, count INTEGER NOT NULL,
            PRIMARY KEY(job, state)
        ) STRICT, WITHOUT ROWID;
        CREATE TABLE IF NOT EXISTS group_entry(
            job TEXT NOT NULL, name TEXT NOT NULL, rank INTEGER NOT NULL,
            sequence INTEGER NOT NULL, key TEXT NOT NULL, at INTEGER NOT NULL,
            PRIMARY KEY(job, name, rank, sequence, key)
        ) STRICT, WITHOUT ROWID;
        CREATE TABLE IF NOT EXISTS group_turn(
            mark INTEGER NOT NULL, job TEXT NOT NULL, name TEXT NOT NULL, at INTEGER NOT NULL,
            PRIMARY KEY(mark, job, name)
        ) STRICT, WITHOUT ROWID;
        CREATE INDEX IF NOT EXISTS group_turn_place ON group_turn(job, at, mark);
        """

    /// The job, the key, the body and the body's size of a row of `timer`.
    static let timerColumns = "job, key, \(ofTimer("body")), \(ofTimer("length(body)"))"

    /// SQL that evaluates `expression` in the table that has the timer's body.
    private static func ofTimer(_ expression: String) -> String {
        """
        CASE WHEN length(body)>0 THEN \(expression) ELSE (SELECT \(expression) FROM large_timer
            WHERE mark=timer.mark AND job=timer.job AND key=timer.key) END
        """
    }

    /// The BLOB columns that a file created by an older release may lack.
    static let addedColumns = [(table: "cursor", name: "flow"), (table: "run", name: "given")]

    /// The condition for failed runs, which a query must repeat verbatim to use their indexes.
    ///
    /// It avoids `IN`, for which SQLite would build a table at every write of a run.
    static let isFailure = "(state='failed' OR state='lost' OR state='timed-out')"

    /// The table of run events, one row per commit.
    ///
    /// The oldest row only marks how far back the events go, so the table is never empty.
    private static let events = """
        CREATE TABLE IF NOT EXISTS event(
            number INTEGER PRIMARY KEY, at INTEGER NOT NULL, body BLOB NOT NULL
        ) STRICT;
        INSERT INTO event(number, at, body)
            SELECT 0, 0, x'' WHERE NOT EXISTS(SELECT 1 FROM event);
        """

    /// The columns of an object's state, shared by the `object` and `change` tables.
    static let objectColumns = """
        tenant, kind, name, uid, version, epoch, sequence, deleted, body, digest, \
        created_at, updated_at, author
        """

    private static let objectFields = """
        tenant TEXT NOT NULL, kind TEXT NOT NULL, name TEXT NOT NULL, uid TEXT NOT NULL,
        version INTEGER NOT NULL, epoch INTEGER NOT NULL, sequence INTEGER NOT NULL,
        deleted INTEGER NOT NULL, body BLOB NOT NULL, digest BLOB NOT NULL,
        created_at INTEGER NOT NULL, updated_at INTEGER NOT NULL, author TEXT NOT NULL
        """

    /// Creates all tables and sets the application id and version; run it in one transaction.
    static let creation = """
        PRAGMA application_id=\(applicationID);
        PRAGMA user_version=\(version);

        -- One row. The counters advance with each commit that does not renew a session. The
        -- floors are the newest commit and the highest fencing token that pruning has removed.
        CREATE TABLE meta(
            one INTEGER PRIMARY KEY CHECK(one=1), store_id TEXT NOT NULL,
            epoch INTEGER NOT NULL DEFAULT 1, head_epoch INTEGER NOT NULL DEFAULT 0,
            sequence INTEGER NOT NULL DEFAULT 0, digest BLOB NOT NULL,
            writes INTEGER NOT NULL DEFAULT 0, triggers INTEGER NOT NULL DEFAULT 0,
            kills INTEGER NOT NULL DEFAULT 0,
            floor INTEGER NOT NULL DEFAULT 0, fence_floor INTEGER NOT NULL DEFAULT 0
        ) STRICT;

        -- The job list: its current objects, and the log of commits that changed them.
        CREATE TABLE object(\(objectFields), PRIMARY KEY(tenant, kind, name)) STRICT;
        CREATE TABLE change(
            ordinal INTEGER NOT NULL, \(objectFields), PRIMARY KEY(sequence, ordinal)
        ) STRICT;
        CREATE TABLE batch(
            sequence INTEGER PRIMARY KEY, epoch INTEGER NOT NULL, digest BLOB NOT NULL,
            previous_epoch INTEGER NOT NULL, previous_sequence INTEGER NOT NULL,
            previous_digest BLOB NOT NULL
        ) STRICT;

        -- One small row per job: all that a claim reads and writes.
        CREATE TABLE cursor(
            uid TEXT PRIMARY KEY, tenant TEXT NOT NULL, name TEXT NOT NULL,
            epoch INTEGER NOT NULL, sequence INTEGER NOT NULL, enabled INTEGER NOT NULL,
            overlap TEXT NOT NULL, overlap_limit INTEGER, retries INTEGER NOT NULL,
            losses INTEGER, keep_runs INTEGER NOT NULL, keep_ms INTEGER NOT NULL,
            digest BLOB NOT NULL, at INTEGER NOT NULL, fence INTEGER NOT NULL,
            open INTEGER NOT NULL DEFAULT 0 CHECK(open >= 0), deleted_at INTEGER
        ) STRICT, WITHOUT ROWID;

        CREATE TABLE session(
            id INTEGER PRIMARY KEY AUTOINCREMENT, node TEXT NOT NULL, boot_id TEXT NOT NULL,
            pid INTEGER NOT NULL, address TEXT NOT NULL, beat INTEGER NOT NULL,
            term_ms INTEGER NOT NULL, live INTEGER NOT NULL, ended_at INTEGER
        ) STRICT;
        CREATE UNIQUE INDEX session_one_live ON session(node) WHERE live=1;

        -- `by_hand` keeps a manual run apart from a scheduled one of the same millisecond.
        CREATE TABLE run(
            id TEXT PRIMARY KEY, uid TEXT NOT NULL, instant INTEGER NOT NULL,
            shard INTEGER NOT NULL, shards INTEGER NOT NULL, attempt INTEGER NOT NULL,
            tenant TEXT NOT NULL, name TEXT NOT NULL, cause TEXT NOT NULL, detail TEXT NOT NULL,
            by_hand INTEGER NOT NULL, retries INTEGER NOT NULL, losses INTEGER NOT NULL,
            fence INTEGER NOT NULL, epoch INTEGER NOT NULL, sequence INTEGER NOT NULL,
            node TEXT NOT NULL, session INTEGER NOT NULL, state TEXT NOT NULL,
            claimed_at INTEGER NOT NULL, finished_at INTEGER, exit_kind TEXT, exit INTEGER,
            reason TEXT NOT NULL DEFAULT '', kill_author TEXT, kill_grace_ms INTEGER,
            kill_at INTEGER, retry INTEGER
        ) STRICT, WITHOUT ROWID;
        CREATE UNIQUE INDEX run_key ON run(uid, instant, shard, shards, attempt, by_hand);
        CREATE INDEX run_open ON run(session) WHERE state='open';
        \(killIndex)

        -- Triggers: starts that no node has claimed yet.
        CREATE TABLE pending(
            id INTEGER PRIMARY KEY AUTOINCREMENT, uid TEXT NOT NULL, instant INTEGER NOT NULL,
            shard INTEGER NOT NULL, shards INTEGER NOT NULL, attempt INTEGER NOT NULL,
            tenant TEXT NOT NULL, name TEXT NOT NULL, cause TEXT NOT NULL, detail TEXT NOT NULL,
            by_hand INTEGER NOT NULL, retries INTEGER NOT NULL, losses INTEGER NOT NULL,
            not_before INTEGER NOT NULL
        ) STRICT;
        CREATE INDEX pending_job ON pending(uid);
        CREATE INDEX pending_due ON pending(not_before);

        -- Skipped scheduled times, with one row for each range of them.
        CREATE TABLE skip(
            uid TEXT NOT NULL, through INTEGER NOT NULL, since INTEGER NOT NULL,
            count INTEGER NOT NULL, reason TEXT NOT NULL, at INTEGER NOT NULL,
            PRIMARY KEY(uid, through)
        ) STRICT, WITHOUT ROWID;

        -- The outcomes of recent requests, kept for retries; row numbers follow their age.
        CREATE TABLE request(
            number INTEGER PRIMARY KEY, id TEXT NOT NULL UNIQUE, at INTEGER NOT NULL,
            outcome BLOB NOT NULL
        ) STRICT;
        """
}
