// Opens the back end that a `store:` setting names.

internal import EtcdStore
package import LockLease
package import Platform
internal import PostgresStore
internal import SQLiteStore

/// Opens or creates the store that a `store:` setting names.
///
/// A networked store connects on its first call, not here. `witness` records how far the store's
/// history has advanced, and rejects a store that went back.
///
/// With `mustExist`, an embedded store must already exist and is not created.
///
/// `currentURL` returns the URL, whose credentials are used for each new connection.
///
/// - Throws: ``StoreError/incompatible(_:)`` for a setting that names no store, and any error from
///   opening the store.
package func openStore(
    _ url: String,
    mustExist: Bool = false,
    currentURL: (@Sendable () -> String?)? = nil,
    witness: HistoryWitness = HistoryWitness(),
    monitor: ActivityMonitor? = nil
) throws(StoreError) -> any LeaseStore {
    var settings = SQLiteStoreSettings()
    settings.createsStore = !mustExist
    var postgres = PostgresStoreSettings()
    postgres.createsStore = witness.view.seen == nil  // Only if no store was ever seen.
    let store: any LeaseStore =
        switch try StoreURL(url) {
        case .sqlite(let path): try SQLiteLeaseStore(path: path, settings: settings)
        case .postgres(let url):
            try PostgresLeaseStore(url: url, currentURL: currentURL, settings: postgres)
        case .etcd(let url): EtcdLeaseStore(try EtcdSettings(url: url, currentURL: currentURL))
        }
    return WitnessedStore(store, witness: witness, monitor: monitor)
}

/// Copies the store that a `store:` setting names to the new file `target`.
///
/// - Throws: ``StoreError/incompatible(_:)`` for a store that has tools of its own for that.
package func backUpStore(_ url: String, to target: String) async throws(StoreError) {
    switch try StoreURL(url) {
    case .sqlite(let path):
        var settings = SQLiteStoreSettings()
        settings.createsStore = false
        try await SQLiteLeaseStore(path: path, settings: settings).backUp(to: target)
    case .postgres:
        throw .incompatible(
            "back up a PostgreSQL store with pg_dump, or as part of its server's backups"
        )
    case .etcd: throw .incompatible("an etcd store is backed up with: etcdctl snapshot save FILE")
    }
}

/// Refuses an embedded store whose files do not belong together.
///
/// - Precondition: This process has not opened the store yet.
package func checkFiles(ofStore url: String) throws(StoreError) {
    if case .sqlite(let path) = try StoreURL(url) { try SQLiteLeaseStore.checkLog(beside: path) }
}
