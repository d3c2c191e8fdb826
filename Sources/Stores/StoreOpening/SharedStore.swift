package import LockLease
package import Platform
internal import Vocabulary

/// The store that a member's settings name, with a check that it has not been rolled back.
package enum SharedStore {
    /// Opens the store, tolerating one that is unavailable but not one that can never work.
    ///
    /// The latest position seen in its history is kept in `<folder>/history`.
    ///
    /// - Throws: ``StoreError`` if the store is corrupt, is a different store, is from a newer
    ///   release, or rejects this member.
    package static func open(
        _ url: FileSetting<String>,
        folder: String,
        log: DaemonLog,
        monitor: ActivityMonitor? = nil
    ) async throws(StoreError) -> any LeaseStore {
        for problem in try StoreSetting(url.initial).ignoredOptions {
            log.warning("store.option-ignored", ["why": problem])
        }
        try checkFiles(ofStore: url.initial)
        let witness = HistoryWitness(path: "\(folder)/history", log: log)
        let store = try openStore(
            url.initial,
            currentURL: url.current,
            witness: witness,
            monitor: monitor
        )
        do throws(StoreError) {
            let identity = try await store.identify()
            log.info("store.opened", ["id": identity.id, "head": "\(identity.head.revision)"])
        } catch {
            switch error {
            case .unavailable, .refused, .unknown, .full:
                log.warning("store.away", ["error": "\(error)"])
            // Keep running, so that this member can continue once an operator accepts the rollback.
            case .historyRegressed: log.error("store.refused", ["error": "\(error)"])
            case .sessionLost, .nodeNameInUse, .conflict, .compacted, .noSuchJob, .jobBusy,
                .anotherStore, .tooLarge, .corrupt, .incompatible, .ledgerChanged:
                throw error
            }
        }
        return store
    }
}
