// Opens the source and target stores for moving a cluster from SQLite to PostgreSQL or etcd.

internal import EtcdStore
package import LockLease
internal import PostgresStore
internal import SQLiteStore

/// Opens the SQLite store at `path` for a move, and keeps every other process out of it.
package func openMoveSource(path: String) throws(StoreError) -> any MoveSource {
    try SQLiteLeaseStore.moveSource(path: path)
}

/// Opens the store that a cluster moves to, which connects on its first call.
package func openMoveTarget(_ url: String) throws(StoreError) -> any MoveTarget {
    // A long timeout is safe, as no heartbeat waits here, and some calls count or delete all runs.
    let timeout = Duration.seconds(120)
    switch try StoreURL(url) {
    case .sqlite:
        throw .incompatible("a cluster cannot move to SQLite. Write a postgres:// or etcd:// URL")
    case .postgres(let url):
        var settings = PostgresStoreSettings()
        settings.callTimeout = timeout
        return try PostgresLeaseStore(url: url, settings: settings)
    case .etcd(let url):
        var settings = try EtcdSettings(url: url)
        settings.callTimeout = timeout
        return EtcdLeaseStore(settings)
    }
}
