// The local on-disk replica of the job list, which follows the store commit by commit.
//
// A batch is the changes of one commit; a position is a revision with a digest of its history.

package import Platform
internal import SQLite
internal import Synchronization
package import Vocabulary

/// The job list on disk: the objects, a log of recent batches, and their common position.
///
/// Runs on a dedicated thread, so its I/O never blocks the caller's event loop. Commits are not
/// synced individually: anything lost in a power failure is refetched, since the store is the
/// source of truth. A corrupt file is renamed to `….damaged-<instant>`, and a new one starts at
/// ``Position/start``, to be filled from a snapshot.
package actor Replica: ReplicatedList {
    /// The event loop that runs this actor and the feed's timers.
    package nonisolated let loop: EventLoop
    private nonisolated let observers = Mutex<[@Sendable (Position) -> Void]>([])
    nonisolated let replacementObservers = Mutex<[@Sendable (Position) -> Void]>([])
    nonisolated let settings: ReplicaSettings
    /// How often rows changed without a later revision, as in a repair; readers then list again.
    nonisolated let fixCount = Mutex(0)
    /// Reads pages on a thread and a connection of its own, so that no reader delays a write.
    nonisolated let reader: ReplicaReader
    /// A cache of the newest changes, for readers that are nearly up to date.
    nonisolated let recent: RecentChanges
    nonisolated let recordCache = ReadCache<ObjectKey, ObjectRecord?>()
    nonisolated let definitionCache = ReadCache<UID, JobDefinition>()
    private nonisolated let changeState = Mutex((count: 0, isCommitting: false))
    private let lock: FileLock
    /// How long the objects may lag the log, unless a read forces them to catch up.
    private static let flushDelay = Duration.milliseconds(200)

    var file: ReplicaFile
    private var isFlushScheduled = false
    private var isClosed = false
    /// The number of revisions that a peer sent in invalid form, now accepted only from the store.
    private var quarantineCount: Int64 = 0
    /// The revision after which members seen within the last hour still need changes.
    var neededAfter: Revision?
    /// The copy being built to replace this one, and whether a caller is working on it.
    var replacement: (copy: ReplicaBuilder, isTaken: Bool)?
    /// The paths to which damaged files were renamed since this replica was opened.
    package var filesSetAside: [String] = []

    package nonisolated var unownedExecutor: UnownedSerialExecutor {
        unsafe loop.asUnownedSerialExecutor()
    }

    /// Opens or makes the file.
    ///
    /// - Throws: ``ReplicaError/unavailable(_:)`` if the file cannot be opened, belongs to another
    ///   process, or is some other program's database.
    package init(_ settings: ReplicaSettings) throws(ReplicaError) {
        // A second process on the same replica would be a second node of the same name.
        let lockPath = settings.path + ".lock"
        lock = try ReplicaError.translating {
            let lock = try FileLock(path: lockPath)
            if try lock.tryLock() { return lock }
            throw ReplicaError.unavailable("another process has it open")
        }
        let (file, damaged): (ReplicaFile, String?)
        do throws(ReplicaError) {
            (file, damaged) = try ReplicaFile.open(settings.path)
        } catch {
            // Do not leave our lock file next to a file that may not be ours.
            FileStore.discard(lockPath)
            throw error
        }
        ReplicaBuilder.discard(settings.path)  // Removes only an unfinished replacement copy.
        self.settings = settings
        self.file = file
        filesSetAside = damaged.map { [$0] } ?? []
        quarantineCount = file.quarantineCount
        reader = ReplicaReader(settings.path)
        recent = RecentChanges(at: file.meta.position, hasPending: !file.pending.isEmpty)
        loop = EventLoop(name: "replica")
    }

    deinit {
        loop.stop()
    }

    /// Registers `observer` permanently, to run on the replica's thread after each position change.
    ///
    /// The observer must not block, because the replica's next call waits for it.
    package nonisolated func observe(_ observer: @escaping @Sendable (Position) -> Void) {
        observers.withLock { $0.append(observer) }
    }

    /// Releases the file; later reads and writes throw ``ReplicaError/unavailable(_:)``.
    package func close() async {
        isClosed = true
        recent.close()
        await reader.close()
        invalidateCaches()
        if let replacement { await replacement.copy.discard() }
        replacement = nil
        // Apply the pending log entries; if this fails, the next process applies them.
        bestEffort { try file.change { _ in } }
        bestEffort { try file.close() }
        lock.unlock()
    }

    /// Returns the replica's on-disk position, without waiting for the actor.
    package nonisolated func position() async -> Position { recent.position }

    /// How many objects are not deleted.
    package var count: Int {
        bestEffort { try flush() }
        return Int(file.meta.live)
    }

    /// The oldest revision after which all changes are kept.
    package var horizon: Revision { file.meta.horizon.revision }

    /// Applies batches from the store, up to the first that does not continue this history.
    package func apply(_ batches: [ChangeBatch]) throws(ReplicaError) -> ApplyOutcome {
        let result = try commit(batches)
        if case .refused(_, let why) = result { throw .refused(why) }
        if quarantineCount > 0 {
            // The store has supplied the revisions up to here, so their quarantine is over.
            let sql = "DELETE FROM quarantine WHERE (epoch, sequence)<=(?, ?)"
            try changeQuarantine(sql, file.meta.position.revision.columns)
        }
        return result.outcome ?? .applied(file.meta.position)
    }

    /// Applies `batches` in one transaction and notifies the observers.
    private func commit(_ batches: [ChangeBatch]) throws(ReplicaError) -> ReplicaFile.ApplyResult {
        changeState.withLock { $0.isCommitting = true }
        defer { changeState.withLock { $0.isCommitting = false } }
        let (result, applied) = try attempt { try $0.apply(batches, mayDefer: true) }
        if let last = applied.last {
            file.newestAt = last.committedAt
            recent.append(applied, hasPending: !file.pending.isEmpty)
            notifyObservers()
        }
        try compact(afterApplying: batches.count)
        scheduleFlush()
        return result
    }

    /// Applies the pending log entries to the objects.
    func flush() throws(ReplicaError) {
        guard !file.pending.isEmpty else { return }
        // Every write applies them first, so an empty one is enough.
        try write { _, _ in }
    }

    /// Schedules applying the pending log entries, together with any that arrive in the meantime.
    private func scheduleFlush() {
        guard !file.pending.isEmpty, !isFlushScheduled else { return }
        isFlushScheduled = true
        loop.call(at: SystemClock.monotonic + Self.flushDelay) { [weak self] in
            self?.assumeIsolated { replica in
                replica.isFlushScheduled = false
                // Retry on failure; the next read or write reports the error.
                do throws(ReplicaError) { try replica.flush() } catch { replica.scheduleFlush() }
            }
        }
    }

    /// Applies batches from another member, and quarantines the revision of an invalid one.
    ///
    /// A quarantined revision is accepted only from the store from then on.
    package func applyFromPeer(_ batches: [ChangeBatch]) throws(ReplicaError) -> ApplyOutcome {
        var blocked: (revision: Revision, why: String)?
        var accepted = batches
        // Accept only the batches before the first new revision that is quarantined.
        for (index, batch) in batches.enumerated() where quarantineCount > 0 {
            let revision = batch.position.revision
            guard revision > file.meta.position.revision, let why = try quarantined(revision) else {
                continue
            }
            blocked = (revision, why)
            accepted.removeSubrange(index...)
            break
        }
        let result = try commit(accepted)
        if case .refused(let revision, let why) = result {
            let sql = "INSERT OR REPLACE INTO quarantine VALUES (?, ?, ?)"
            try changeQuarantine(sql, revision.columns + [.text(why)])
            throw .quarantined(revision, why: why, isNew: true)
        }
        if let blocked, result.outcome == nil {
            throw .quarantined(blocked.revision, why: blocked.why, isNew: false)
        }
        return result.outcome ?? .applied(file.meta.position)
    }

    package nonisolated func applyFromPeer(
        _ batches: [ChangeBatch],
        report: @escaping @Sendable (Result<ApplyOutcome, ReplicaError>, Position) -> Void
    ) {
        loop.call {
            self.assumeIsolated { replica in
                let result = Result { () throws(ReplicaError) in
                    try replica.applyFromPeer(batches)
                }
                report(result, replica.file.meta.position)
            }
        }
    }

    package nonisolated func recent(after revision: Revision, limit: Int) -> [ChangeBatch]? {
        recent.changes(after: revision, limit: limit, bytes: settings.pageBytes)
    }

    /// Returns why `revision` is no longer accepted from peers, or `nil` if it still is.
    private func quarantined(_ revision: Revision) throws(ReplicaError) -> String? {
        let sql = "SELECT why FROM quarantine WHERE epoch=? AND sequence=?"
        return try attempt { file in
            try file.connection.query(sql, revision.columns) { $0.text(0) }.first
        }
    }

    private func changeQuarantine(_ sql: String, _ values: [SQLValue]) throws(ReplicaError) {
        _ = try attempt { try $0.connection.run(sql, values) }
        quarantineCount = file.quarantineCount
    }

    nonisolated var version: ReplicaVersion {
        let count = changeState.withLock { state in
            // The file is ahead of the position during a commit, so no read may be reused then.
            if state.isCommitting { state.count += 1 }
            return state.count
        }
        return ReplicaVersion(position: recent.position, changeCount: count)
    }

    func invalidateCaches() { changeState.withLock { $0.count += 1 } }

    func notifyObservers() {
        invalidateCaches()
        let position = file.meta.position
        if recent.position != position { recent.restart(at: position) }
        for observer in observers.withLock({ $0 }) { observer(position) }
    }

    /// Runs `work` in a transaction that first applies the pending log entries to the objects.
    func write(_ work: (ReplicaFile, inout ReplicaMeta) throws -> Void) throws(ReplicaError) {
        try attempt { file in try file.change { try work(file, &$0) } }
        recent.markFlushed()
    }

    /// Runs `work` on the file; if that shows the file to be damaged, starts a fresh one.
    func attempt<Result>(_ work: (ReplicaFile) throws -> Result) throws(ReplicaError) -> Result {
        guard !isClosed else { throw .unavailable("the job list file was closed") }
        if file.isClosed { try recreateFile() }
        do {
            return try work(file)
        } catch {
            let failure = ReplicaError(error)
            if case .corrupt = failure { try handleDamage(in: reader.generation.withLock(\.self)) }
            throw failure
        }
    }

    /// Replaces a corrupt file with an empty one, unless it has been replaced already.
    ///
    /// `generation` is the number of replacements there had been when the failed operation began.
    func handleDamage(in generation: Int) throws(ReplicaError) {
        guard !isClosed, reader.generation.withLock(\.self) == generation else { return }
        try ReplicaError.translating { try file.close() }
        try recreateFile()
    }

    private func recreateFile() throws(ReplicaError) {
        invalidateCaches()
        reader.generation.withLock { $0 += 1 }
        let (replacement, damaged) = try ReplicaFile.replace(settings.path)
        file = replacement
        quarantineCount = 0
        filesSetAside.append(damaged)
        notifyObservers()
    }
}

extension ReplicaFile {
    enum ApplyResult {
        case all
        case stopped(ApplyOutcome)
        /// The batch at this revision does not match its digests; earlier batches were applied.
        case refused(Revision, String)

        /// The gap or divergence that stopped the batches, if any.
        var outcome: ApplyOutcome? {
            if case .stopped(let outcome) = self { outcome } else { nil }
        }
    }

    /// Applies `batches` up to the first that does not follow, and also returns the applied ones.
    ///
    /// With `mayDefer`, a small set is only logged; the next ``change(_:)`` updates the objects.
    func apply(
        _ batches: [ChangeBatch],
        mayDefer: Bool = false
    ) throws -> (result: ApplyResult, applied: [ChangeBatch]) {
        let isDeferred = mayDefer && pending.hasCapacity(for: batches)
        var result = ApplyResult.all
        var applied: [ChangeBatch] = []
        func accept(_ meta: inout ReplicaMeta) throws {
            for batch in batches {
                let revision = batch.position.revision
                let isOld = revision < meta.position.revision
                let logged = isOld ? try connection.logged(revision)?.position.digest : nil
                switch ChainRule.classify(batch, at: meta.position, logged: logged) {
                case .follows:
                    let bytes = try connection.append(batch, number: meta.nextLogged)
                    meta.advance(over: [batch], bytes: bytes)
                    if !isDeferred { for record in batch.records { meta.live += try put(record) } }
                    applied.append(batch)
                case .known: break
                case .gap: result = .stopped(.gap(have: meta.position, next: batch.previous))
                case .diverged: result = .stopped(.diverged(have: meta.position))
                case .refused(let why): result = .refused(revision, why)
                }
                guard case .all = result else { return }
            }
        }
        if isDeferred {
            try log(accept)
            for batch in applied { pending.add(batch) }
        } else {
            try change(accept)
        }
        return (result, applied)
    }

    var quarantineCount: Int64 {
        // On error, assume one entry, so that the table is checked again.
        ifSuccessful { try connection.integer("SELECT count(*) FROM quarantine") } ?? 1
    }
}

extension ChangeBatch {
    /// The batch's commit time, by the store's clock.
    var committedAt: Instant { records.first?.updatedAt ?? .epoch }
}

extension ReplicaError {
    /// Runs `work`, converting errors of SQLite and of the system to replica errors.
    static func translating<Result>(_ work: () throws -> Result) throws(Self) -> Result {
        do { return try work() } catch { throw Self(error) }
    }

    init(_ error: any Error) {
        guard let error = error as? SQLiteError else {
            self = error as? Self ?? .unavailable("\(error)")
            return
        }
        switch error.primaryCode {
        case SQLiteError.full: self = .full(error.message)
        case SQLiteError.corrupt, SQLiteError.notADatabase: self = .corrupt(error.message)
        case SQLiteError.busy: self = .unavailable("another process has it open")
        case SQLiteError.constraint: self = .refused(error.message)
        default: self = .unavailable(error.message)
        }
    }
}
