internal import LockLease
internal import Platform
internal import SQLite
internal import Vocabulary

/// Renews sessions on a thread and a connection of its own, so as not to queue behind other calls.
///
/// Otherwise a burst of claims would delay the node's own heartbeat. Only the file's write lock is
/// shared, and it is fair.
actor RenewalThread {
    private var openFile: StoreFile?
    private let loop: EventLoop

    init(path: String, settings: SQLiteStoreSettings) throws(StoreError) {
        openFile = try StoreFile.join(path: path, settings: settings)
        loop = EventLoop(name: "store-renewals")
    }

    deinit {
        loop.stop()
    }

    nonisolated var unownedExecutor: UnownedSerialExecutor {
        unsafe loop.asUnownedSerialExecutor()
    }

    func shutDown() {
        openFile = nil
    }

    func renew(_ session: SessionID) throws(StoreError) -> Renewal {
        guard let file = openFile else { throw .unavailable("this store has been shut down") }
        return try file.write {
            // A renewal does not depend on the time, and needs only the runs with a kill order.
            try file.decide(at: .epoch) { model in
                try file.load(session: session, into: &model)
                guard model.isLive(session) == true else { return }
                try file.loadRuns(
                    where: "session=? AND state='open' AND kill_author IS NOT NULL",
                    [.integer(session.rawValue)],
                    into: &model
                )
                try file.loadMeta(into: &model)
            } call: { model throws(StoreError) in
                try model.renew(session)
            }
        }
    }
}
