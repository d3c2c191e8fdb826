package import LockLease
internal import Platform
package import Vocabulary

/// The embedded store: one SQLite file that all nodes and masters of one host share.
///
/// It has its own thread, because every write waits for the write lock and the disk. Renewals have
/// a second one, so that they never queue behind the same process's claims. Nothing suspends
/// between `BEGIN` and `COMMIT`. See ``StoreFile`` for locking and ``SessionLocks`` for liveness.
///
/// Other behaviour of this back end, which ``InMemoryLeaseStore`` shares:
/// - A claim that wins nothing changes nothing, and a retry of it is decided afresh.
/// - A finish is accepted while the run is open, even after its session has expired, since the real
///   outcome is worth recording. Once the run has been taken over, the result is `stale`.
/// - A manual run's scheduled time is never a whole second, so it cannot match a scheduled run's.
package actor SQLiteLeaseStore: LeaseStore {
    let settings: SQLiteStoreSettings
    var locks: SessionLocks
    var pruneSchedule = RunPruneSchedule()
    /// The cached result of ``recentRuns(of:count:)``, which each console requests after an event.
    var recent: (jobs: [UID], count: Int, changes: [Int64]?, runs: [RunRecord])?
    private var openFile: StoreFile?
    private let renewals: RenewalThread
    private let upkeep: UpkeepThread
    private let loop: EventLoop

    private let path: String

    package nonisolated var spareBytes: Int64? { DiskSpace.spareBytes(at: path) }

    /// Opens the store at `path`, or creates one.
    ///
    /// - Throws: ``StoreError/incompatible(_:)`` for a file that is not a store or is too new,
    ///   and for a network file system; ``StoreError/corrupt(_:)`` for a damaged one.
    package init(
        path: String,
        settings: SQLiteStoreSettings = SQLiteStoreSettings()
    ) throws(StoreError) {
        self.settings = settings
        self.path = path
        locks = SessionLocks(path: path)
        openFile = try StoreFile.open(path: path, settings: settings)
        renewals = try RenewalThread(path: path, settings: settings)
        upkeep = UpkeepThread(path: path, settings: settings)
        loop = EventLoop(name: "store")
    }

    deinit {
        loop.stop()
    }

    package nonisolated var unownedExecutor: UnownedSerialExecutor {
        unsafe loop.asUnownedSerialExecutor()
    }

    /// Closes the file and releases every session's lock, as process exit would.
    ///
    /// Sessions are left open: close them first for an orderly shutdown. Every later call throws
    /// `unavailable`.
    package func shutDown() async {
        locks.dropAll()
        openFile = nil
        await renewals.shutDown()
    }

    func file() throws(StoreError) -> StoreFile {
        guard let openFile else { throw .unavailable("this store has been shut down") }
        try openFile.requireSameFiles()
        return openFile
    }

    /// Runs `work` on a consistent snapshot of the file.
    func read<Value>(_ work: (StoreFile) throws -> Value) throws(StoreError) -> Value {
        let file = try file()
        return try file.read { try work(file) }
    }

    /// Runs `work` in a transaction that writes.
    ///
    /// Swift 6.2 sees a data race if `file.write` gets a closure that captures `file` and `self`.
    func write<Value>(_ work: (StoreFile) throws -> Value) throws(StoreError) -> Value {
        let file = try file()
        return try file.write { try work(file) }
    }

    /// Loads, decides and writes one call in a transaction; both closures get the store's clock.
    func transact<Answer>(
        items: [ClaimItem] = [],
        posting writes: [LedgerWrite] = [],
        load: (StoreFile, inout StoreModel, Instant) throws -> Void = { _, _, _ in },
        call: (inout StoreModel, Instant) throws(StoreError) -> Answer
    ) throws(StoreError) -> Answer {
        // Swift 6.2 refuses a closure that captures both `self` and `load` or `call`.
        let clock = settings.clock
        return try write { file in
            let now = clock()
            return try file.decide(at: now, items: items, posting: writes) { model in
                try load(file, &model, now)
            } call: { model throws(StoreError) in
                try call(&model, now)
            }
        }
    }

    package func pulse() throws(StoreError) -> StorePulse {
        let meta = try file().meta()
        return StorePulse(head: meta.head, pendingStarts: meta.pendingStarts, kills: meta.kills)
    }

    package func pulse(
        after seen: StorePulse,
        within limit: Duration
    ) async throws(StoreError) -> StorePulse {
        try await poll(after: seen, within: limit) { await loop.sleep(for: $0) }
    }

    // MARK: Calls on other threads

    package nonisolated func renew(_ session: SessionID) async throws(StoreError) -> Renewal {
        try await renewals.renew(session)
    }

    /// Checks the whole file at most once a day, and throws if it is corrupt.
    ///
    /// The result is always empty, as this back end has no warnings to report.
    package func examine() async throws(StoreError) -> [Reason] {
        try await upkeep.checkDaily()
        return []
    }

    /// Writes all that is committed to a new file at `target`, while the store goes on working.
    ///
    /// - Throws: ``StoreError/incompatible(_:)`` if there is such a file already.
    package func backUp(to target: String) async throws(StoreError) {
        try await upkeep.backUp(to: target)
    }
}

extension SQLiteLeaseStore {
    /// Throws if `path` is a restored backup, but the replaced file's write-ahead log remains.
    ///
    /// SQLite would apply that log to the backup. A backup is recognized by its header, which says
    /// rollback mode; a file with a log of its own is never in that mode.
    /// <https://www.sqlite.org/fileformat.html#file_format_version_numbers>
    ///
    /// - Precondition: This process has no connection, since closing the file drops all its locks.
    package static func checkLog(beside path: String) throws(StoreError) {
        let log = ifSuccessful { try FileStore.beginning(of: path + "-wal", limit: 1) }
        guard log?.isEmpty == false else { return }
        let (versionOffset, rollbackMode) = (18, UInt8(1))
        let header = ifSuccessful { try FileStore.beginning(of: path, limit: versionOffset + 1) }
        guard header?.dropFirst(versionOffset) == [rollbackMode] else { return }
        throw .incompatible(
            """
            \(path) was restored, but \(path)-wal belongs to the former file. Stop all members, \
            and delete \(path)-wal and \(path)-shm
            """
        )
    }
}
