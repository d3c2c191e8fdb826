internal import LockLease
internal import Platform
internal import SQLite
internal import Vocabulary

/// Checks and copies the file on a thread and connection of its own; reads do not block writers.
actor UpkeepThread {
    private static let checkInterval = Duration.seconds(86_400)

    private let path: String
    private let settings: SQLiteStoreSettings
    private let loop: EventLoop
    private var checkedAt: MonotonicInstant?

    init(path: String, settings: SQLiteStoreSettings) {
        self.path = path
        self.settings = settings
        loop = EventLoop(name: "store-upkeep")
    }

    deinit {
        loop.stop()
    }

    nonisolated var unownedExecutor: UnownedSerialExecutor {
        unsafe loop.asUnownedSerialExecutor()
    }

    /// Checks the whole file for corruption, unless that was done within the last day.
    func checkDaily() throws(StoreError) {
        let now = SystemClock.monotonic
        if let checkedAt, checkedAt.duration(to: now) < Self.checkInterval { return }
        try StoreFile.join(path: path, settings: settings).checkPages()
        checkedAt = now
    }

    /// Writes all that is committed to a new file at `target`.
    ///
    /// SQLite reads one state of the file throughout, whatever is written meanwhile.
    /// <https://www.sqlite.org/lang_vacuum.html#vacuuminto>
    func backUp(to target: String) throws(StoreError) {
        guard !FileStore.exists(target) else {
            throw .incompatible("\(target) already exists. Choose another file name")
        }
        let file = try StoreFile.join(path: path, settings: settings)
        PrivateFile.create(target)
        do throws(StoreError) {
            try file.run("VACUUM INTO ?", [.text(target)])
        } catch {
            FileStore.discard(target)
            throw error
        }
    }
}
