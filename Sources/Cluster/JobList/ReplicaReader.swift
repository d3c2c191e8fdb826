internal import Platform
internal import SQLite
internal import Synchronization
internal import Vocabulary

/// Reads the replica on its own connection and thread; each call sees a consistent snapshot.
///
/// With the write-ahead log, reader and writer never block each other. Hundreds of watchers share
/// this connection and cost the writer only CPU time. <https://www.sqlite.org/wal.html#concurrency>
actor ReplicaReader {
    private nonisolated let loop = EventLoop(name: "replica-reader")
    /// Counts replacements of the replica's file, so that this reader can detect one and reopen.
    nonisolated let generation = Mutex(0)
    private let path: String
    private var connection: Connection?
    private var openedGeneration = 0
    private var isDetached = false
    private var isClosed = false
    private var waiting: [CheckedContinuation<Void, Never>] = []

    nonisolated var unownedExecutor: UnownedSerialExecutor {
        unsafe loop.asUnownedSerialExecutor()
    }

    init(_ path: String) {
        self.path = path
    }

    deinit {
        loop.stop()
    }

    /// Runs `work` on a consistent snapshot of the replica.
    func read<Result: Sendable>(
        _ work: @Sendable (Connection) throws -> Result
    ) async throws(ReplicaError) -> Result {
        while isDetached {
            await withCheckedContinuation { waiting.append($0) }
        }
        guard !isClosed else { throw .unavailable("the job list file was closed") }
        return try ReplicaError.translating {
            let connection = try current()
            try connection.run("BEGIN")
            defer { bestEffort { try connection.run("COMMIT") } }
            return try work(connection)
        }
    }

    private func current() throws -> Connection {
        let wanted = generation.withLock(\.self)
        if let connection, openedGeneration == wanted { return connection }
        let connection = try Connection(path: path, isReadOnly: true)
        try connection.execute("PRAGMA busy_timeout=500; PRAGMA cache_size=-4096")
        // Closing must never touch journals: by then they may belong to a replacement file.
        try connection.disableCheckpoints()
        self.connection = connection
        openedGeneration = wanted
        return connection
    }

    /// Closes the file before it is replaced; reads then wait for ``attach()``.
    func detach() {
        isDetached = true
        connection = nil
    }

    func attach() {
        isDetached = false
        for continuation in waiting { continuation.resume() }
        waiting = []
    }

    func close() {
        isClosed = true
        connection = nil
        attach()
    }
}
