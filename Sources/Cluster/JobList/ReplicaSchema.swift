/// The SQLite tables of the replica, a member's local copy of the job list.
///
/// A file too old to migrate is set aside and fetched again, since the store is authoritative.
enum ReplicaSchema {
    /// "RoLi", which distinguishes a replica from any other SQLite file.
    static let applicationID: Int64 = 0x526F_4C69
    static let version: Int64 = 3
    /// The version without the tables in ``columns``, which are added when such a file is opened.
    static let versionWithoutColumns: Int64 = 2

    /// Tables derived from the job documents, so that a node starts without reading any document.
    ///
    /// An `outline` is the scheduling part of a job, shared by `users` jobs. An `entry` links a
    /// job's `object` row to its outline; its uid is in `high` and `low` if numeric, else `odd`.
    static let columns = """
        CREATE TABLE outline(
          number INTEGER PRIMARY KEY AUTOINCREMENT,
          digest BLOB NOT NULL, users INTEGER NOT NULL, body BLOB NOT NULL
        );
        CREATE TABLE entry(
          number INTEGER PRIMARY KEY,
          high INTEGER NOT NULL, low INTEGER NOT NULL, odd TEXT,
          outline INTEGER, epoch INTEGER NOT NULL, sequence INTEGER NOT NULL,
          created INTEGER NOT NULL
        );
        CREATE INDEX outline_digest ON outline(digest);
        PRAGMA user_version=\(version);
        """

    /// The statements that create all tables; each `epoch` and `sequence` pair is a revision.
    ///
    /// `object` has the current jobs and other objects, and `log` the recent commits. `bucket` has
    /// checksums of groups of objects. `quarantine` lists revisions that a peer sent in invalid
    /// form. `meta` has the current revision, and those up to which commits (`floor_`) and records
    /// of deletions (`tomb_`) have been dropped.
    static let tables = """
        CREATE TABLE object(
          number INTEGER PRIMARY KEY,
          tenant TEXT NOT NULL, kind TEXT NOT NULL, name TEXT NOT NULL,
          uid TEXT NOT NULL, version INTEGER NOT NULL,
          epoch INTEGER NOT NULL, sequence INTEGER NOT NULL,
          deleted INTEGER NOT NULL, body BLOB NOT NULL, digest BLOB NOT NULL,
          created INTEGER NOT NULL, updated INTEGER NOT NULL, author TEXT NOT NULL
        );
        CREATE UNIQUE INDEX object_key ON object(tenant, kind, name);
        CREATE INDEX object_gone ON object(epoch, sequence) WHERE deleted = 1;
        CREATE TABLE log(
          number INTEGER PRIMARY KEY,
          epoch INTEGER NOT NULL, sequence INTEGER NOT NULL, digest BLOB NOT NULL,
          at INTEGER NOT NULL, records BLOB NOT NULL
        );
        CREATE TABLE bucket(
          number INTEGER PRIMARY KEY,
          count INTEGER NOT NULL, high INTEGER NOT NULL, low INTEGER NOT NULL
        );
        CREATE TABLE quarantine(
          epoch INTEGER NOT NULL, sequence INTEGER NOT NULL, why TEXT NOT NULL,
          PRIMARY KEY(epoch, sequence)
        ) WITHOUT ROWID;
        CREATE TABLE meta(
          one INTEGER PRIMARY KEY CHECK(one = 1),
          epoch INTEGER NOT NULL, sequence INTEGER NOT NULL, digest BLOB NOT NULL,
          floor_epoch INTEGER NOT NULL, floor_sequence INTEGER NOT NULL,
          floor_digest BLOB NOT NULL,
          tomb_epoch INTEGER NOT NULL, tomb_sequence INTEGER NOT NULL,
          live INTEGER NOT NULL, first INTEGER NOT NULL, next INTEGER NOT NULL,
          log_bytes INTEGER NOT NULL
        );
        PRAGMA application_id=\(applicationID);
        \(columns)
        """

    /// The indexes that are created only after a snapshot has been loaded.
    ///
    /// Their keys arrive unordered, and sorting a million keys once is five times as fast as
    /// inserting them one by one.
    static let indexes = [
        "CREATE INDEX object_uid ON object(uid)",
        "CREATE INDEX object_changed ON object(epoch, sequence)",
        "CREATE UNIQUE INDEX log_revision ON log(epoch, sequence)",
    ]
}
