// Keeps a replica caught up with the store.

internal import Gossip
package import LockLease
package import Platform
package import Vocabulary

/// The result of one attempt to catch up with the store.
package enum TailReport: Equatable, Sendable {
    /// The replica has reached the store's head as it was last read.
    case current(Position)
    /// The store could not be read; ask again later.
    case storeUnavailable(have: Position, StoreError)
    /// The copy could not be written.
    case replicaFailed(ReplicaError)
    /// The store has lost commits that this member has seen in it, so the replica was kept.
    ///
    /// Nothing may run until an operator accepts that.
    case regressed(have: Position, store: Position)
}

package struct TailerSettings: Equatable, Sendable {
    package var batchesPerPage = 1_000
    package var recordsPerPage = 5_000
    /// The estimated number of missed changes from which a snapshot may be installed instead.
    ///
    /// Fewer changes are replayed, because a snapshot forces watchers to list everything again.
    package var snapshotThreshold = 100_000
    /// How long a catch-up waits for another caller to finish installing a snapshot.
    package var installationTimeout = Duration.seconds(3)

    package init() {}
}

/// Pulls the store's commits into a replica, the member's local copy of the job list.
///
/// Call ``catchUp()`` at startup, when the store is seen to be ahead, and when gossip has left a
/// gap for too long. A needless call costs only one read of the store's latest position.
package actor StoreTailer {
    /// The reason why a waiting caller is resumed.
    private enum Turn {
        /// The caller performs the next pull, also on behalf of these other waiters.
        case pull(for: [CheckedContinuation<Turn, Never>])
        case done(TailReport)
    }

    /// The number of commits that are read to estimate the size of a backlog.
    private static let samples: UInt64 = 3
    /// A high estimate of the changes per commit, used to rule out short backlogs without reading.
    private static let largeCommit = 2_500

    private let store: any LeaseStore
    private let list: any ReplicatedList
    private let settings: TailerSettings
    private let log: DaemonLog?
    private var loggedError: ReplicaError?
    /// Set once a snapshot was tried since the replica was last current; later attempts then use
    /// changes, which need less space.
    private var hasTriedSnapshot = false
    private var isCatchingUp = false
    /// Callers that arrived during the current pull.
    ///
    /// They need another pull, since this one may miss commits made just before they called.
    private var waiting: [CheckedContinuation<Turn, Never>] = []

    package init(
        store: any LeaseStore,
        list: any ReplicatedList,
        settings: TailerSettings = TailerSettings(),
        log: DaemonLog? = nil
    ) {
        self.store = store
        self.log = log
        self.list = list
        self.settings = settings
    }

    /// Brings the replica to the store's head, page by page or from a snapshot if that is cheaper.
    ///
    /// The report describes a pull that began after the call. Callers that arrive during a pull
    /// wait for it to end, and share the next one.
    package func catchUp() async -> TailReport {
        var others: [CheckedContinuation<Turn, Never>] = []
        if isCatchingUp {
            switch await withCheckedContinuation({ waiting.append($0) }) {
            case .done(let report): return report
            case .pull(let sharing): others = sharing
            }
        }
        isCatchingUp = true
        // Others share this pull, so it goes on if the request that leads it is abandoned.
        let report = await ReadRequest.run(until: { false }) { await pullAfterInstallation() }
        logFailure(of: report)
        if case .current = report { hasTriedSnapshot = false }
        for other in others { other.resume(returning: .done(report)) }
        let next = exchange(&waiting, with: [])
        isCatchingUp = !next.isEmpty  // The first waiter leads the next pull, for all of them.
        next.first?.resume(returning: .pull(for: Array(next.dropFirst())))
        return report
    }

    /// Pulls, and retries for a while if gossip is installing a snapshot.
    private func pullAfterInstallation() async -> TailReport {
        let deadline = SystemClock.monotonic + settings.installationTimeout
        while true {
            let report = await pull()
            guard report == .replicaFailed(.installing), SystemClock.monotonic < deadline,
                await Task.pause(for: .milliseconds(100))
            else { return report }
        }
    }

    /// Logs a replica write error only once, since the pull is retried every second.
    private func logFailure(of report: TailReport) {
        guard case .replicaFailed(let error) = report else { return loggedError = nil }
        guard loggedError != error, error != .installing else { return }
        loggedError = error
        log?.warning("list.not-written", ["why": "\(error)"])
    }

    private func pull() async -> TailReport {
        let have = await list.position()
        do {
            var head = try await store.pulse().head
            if have != head, head.revision <= have.revision {
                // The replica is ahead or has diverged: either the store or the replica is wrong.
                guard let confirmed = try await confirmedHead() else {
                    return .regressed(have: have, store: head)
                }
                head = confirmed
                if have != head, head.revision <= have.revision {
                    log?.warning("list.dropped", ["had": "\(have)", "store": "\(head)"])
                }
            }
            var plan = TailPlan(have: have, head: head)
            // Proceed as if the store had compacted the changes, which asks for a snapshot.
            if case .changes = plan.next, !hasTriedSnapshot,
                try await isTooFar(have.revision, behind: head.revision)
            {
                plan.recordPage(nil)
            }
            while true {
                switch plan.next {
                case .changes(let revision):
                    guard let batches = try await changes(after: revision) else {
                        plan.recordPage(nil)  // They were compacted, so a snapshot is next.
                        continue
                    }
                    plan.recordPage((batches, try await list.apply(batches)))
                case .snapshot: plan.installed(try await install())
                case .done(let report): return report
                }
            }
        } catch let error as StoreError {
            return .storeUnavailable(have: await list.position(), error)
        } catch let error as ReplicaError {
            return .replicaFailed(error)
        } catch {
            return .storeUnavailable(have: have, .unavailable("\(error)"))
        }
    }

    /// The store's position, or `nil` if the store is refused because it has gone backwards.
    private func confirmedHead() async throws(StoreError) -> Position? {
        do { return try await store.identify().head } catch {
            switch error {
            case .historyRegressed, .anotherStore: return nil
            default: throw error
            }
        }
    }

    /// Whether the replica lags so much that a snapshot is cheaper than the missed changes.
    ///
    /// Uses the median size of a few commits, so that one import does not skew the estimate.
    private func isTooFar(_ have: Revision, behind head: Revision) async throws -> Bool {
        guard have.epoch == head.epoch, have < head else { return false }
        let commits = head.sequence - have.sequence
        let threshold = settings.snapshotThreshold
        guard commits >= Self.samples, commits >= threshold / Self.largeCommit else { return false }
        var sizes: [Int] = []
        for sample in 1...Self.samples {
            let sequence = have.sequence + commits / (Self.samples + 1) * sample
            let revision = Revision(epoch: have.epoch, sequence: sequence)
            sizes.append(try await changes(after: revision, limit: 1)?.first?.records.count ?? 0)
        }
        let median = sizes.sorted()[sizes.count / 2]
        // A change costs about three times what a row of a snapshot does.
        let breakEven = max(threshold, await list.count / 3)
        return median > 0 && commits >= breakEven / median
    }

    /// Returns the batches after `revision`, or `nil` if the store has compacted them.
    private func changes(
        after revision: Revision,
        limit: Int? = nil
    ) async throws(StoreError) -> [ChangeBatch]? {
        do throws(StoreError) {
            return try await store.changes(after: revision, limit: limit ?? settings.batchesPerPage)
        } catch {
            if case .compacted = error { return nil }
            throw error
        }
    }

    /// Installs a snapshot of the store's job list, page by page, consistent at one position.
    private func install() async throws -> Position {
        let installation = try await list.beginInstallation()
        hasTriedSnapshot = true
        do {
            reading: while true {
                switch await installation.progress().next {
                case .finished: break reading
                case .chunk(let key, _): try await copyRows(after: key, into: installation)
                case .changes(let revision):
                    // A compaction during the read has made the pages read so far useless.
                    guard let batches = try await changes(after: revision), !batches.isEmpty else {
                        throw StoreError.unavailable(
                            "the job list changed faster than it could be read"
                        )
                    }
                    try await installation.replay(batches)
                }
            }
        } catch {
            await list.dropInstallation()
            throw error
        }
        return try await list.finishInstallation()
    }

    /// Copies rows in a pipeline: writes one page while checking the next and reading a third.
    private func copyRows(
        after key: ObjectKey?,
        into installation: any ListInstallation
    ) async throws {
        let (store, limit) = (store, settings.recordsPerPage)
        var page = try await store.snapshot(after: key, limit: limit)
        var ready: CheckedChunk?
        while let last = page.records.last?.key {
            async let next = store.snapshot(after: last, limit: limit)
            let (records, position) = page
            async let checked = CheckedChunk(SnapshotChunk(records, at: position, isLast: false))
            if let ready { try await installation.add(ready) }
            (ready, page) = try await (checked, next)
        }
        if let ready { try await installation.add(ready) }
        try await installation.add(SnapshotChunk([], at: page.position, isLast: true))
    }

    /// Reads the current records of `keys` from the store; `nil` for a missing key.
    package func fetchRecords(
        of keys: [ObjectKey]
    ) async throws(StoreError) -> [(key: ObjectKey, record: ObjectRecord?)] {
        var rows: [(key: ObjectKey, record: ObjectRecord?)] = []
        for key in keys { rows.append((key, try await store.object(key))) }
        return rows
    }
}
