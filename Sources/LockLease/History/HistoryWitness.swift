package import Platform
internal import Synchronization
package import Vocabulary

/// The store history that one member has observed, kept across restarts.
///
/// A restored backup, or a failover that lost recent writes, would let past runs start again. A
/// member that has seen more than the store now holds refuses it until an operator accepts it.
package final class HistoryWitness: Sendable {
    /// The state when a request was sent, which its response is compared with, since responses may
    /// arrive out of order.
    package struct View: Equatable, Sendable {
        package let seen: HistoryCheckpoint?
        fileprivate let checkCount: Int
    }

    private struct State {
        private static let generationSize = 5_000

        /// The furthest point that the store is known to have reached.
        var seen: HistoryCheckpoint?
        var checkCount = 0
        /// Why the store is refused, until an operator accepts it and so begins a new epoch.
        var refusal: StoreError?
        /// Whether the store's history must be checked before the store is used.
        var needsCheck = true
        /// Two generations of recent requests that the store has counted, or may have.
        private var sent: (newer: Set<RequestID>, older: Set<RequestID>) = ([], [])

        init(seen: HistoryCheckpoint?) { self.seen = seen }

        /// Records `request`, and returns whether it was sent for the first time.
        mutating func remember(_ request: RequestID) -> Bool {
            if sent.newer.count >= Self.generationSize { sent = ([], sent.newer) }
            return sent.newer.insert(request).inserted && !sent.older.contains(request)
        }
    }

    private let path: String?
    private let log: DaemonLog?
    private let state: Mutex<State>
    /// Held while the file is written, so that an older checkpoint never replaces a newer one.
    private let saving = Mutex(())

    /// Creates a witness that persists to the file at `path`, or keeps its state only in memory.
    ///
    /// File errors only go to `log`, because a full disk must not cost a node its session.
    package init(path: String? = nil, log: DaemonLog? = nil) {
        self.path = path
        self.log = log
        var bytes: [UInt8]?
        do throws(SystemError) {
            if let path { bytes = try FileStore.readIfPresent(path) }
        } catch { log?.error("history.unreadable", ["error": "\(error)"]) }
        let seen = bytes.flatMap { HistoryCheckpoint(String(decoding: $0, as: UTF8.self)) }
        state = Mutex(State(seen: seen))
    }

    package init(seen: HistoryCheckpoint?) {
        log = nil
        path = nil
        state = Mutex(State(seen: seen))
    }

    /// The current state, which must be captured before a request is sent.
    package var view: View { state.withLock { View(seen: $0.seen, checkCount: $0.checkCount) } }

    package var needsCheck: Bool { state.withLock { $0.needsCheck } }

    /// Makes the next caller check the store's history first.
    ///
    /// - Parameter request: The request whose response was lost, if it may have been applied.
    package func requireCheck(_ request: RequestID? = nil) {
        state.withLock { state in
            state.needsCheck = true
            if let request { _ = state.remember(request) }
        }
    }

    /// Throws the reason that the store is refused, if there is one.
    package func check() throws(StoreError) {
        if let refusal = state.withLock({ $0.refusal }) { throw refusal }
    }

    /// Records a revision that the store has acknowledged or shown.
    ///
    /// Without it, a store that went backwards would look like a job list from somewhere else.
    func record(_ revision: Revision) {
        let isNews = state.withLock { state in
            // A new epoch restarts the count of writes, so only a full check may record it.
            guard let seen = state.seen?.revision, state.refusal == nil,
                revision.epoch == seen.epoch || seen == .zero, revision > seen
            else { return false }
            state.seen?.revision = revision
            return true
        }
        if isNews { save() }
    }

    /// Counts an acknowledged write as the store does, so that losing even that one is detected.
    ///
    /// Writes sent before the latest check are skipped, since it may include them. So are resent
    /// requests, which the store counted only once.
    package func recordWrite(_ request: RequestID, since view: View) {
        state.withLock { state in
            guard state.remember(request), state.checkCount == view.checkCount else { return }
            state.seen?.writes += 1
        }
    }

    /// Verifies and records the checkpoint that the store returned to a request sent at `view`.
    ///
    /// `writes` is the number of writes that the request itself made. Throws if the store is
    /// refused.
    package func verify(
        _ found: HistoryCheckpoint,
        since view: View,
        after writes: Int64 = 0
    ) throws(StoreError) {
        // The target of a move has a ticket as its store id until it is activated.
        guard MoveTicket(found.storeID) == nil else { throw .unfinishedMove }
        do throws(StoreError) {
            // The request's own write must not mask a lost one.
            var before = found
            before.writes -= writes
            try view.seen?.check(before)
        } catch {
            throw state.withLock { state in
                // Every caller must recheck, or the acceptance of the history would go unnoticed.
                state.needsCheck = true
                let first = state.refusal ?? error
                state.refusal = first
                return first
            }
        }
        state.withLock { state in
            let isNewEpoch = found.revision.epoch > (state.seen?.revision.epoch ?? 0)
            state.seen = state.seen?.merging(found) ?? found
            state.checkCount += 1
            if isNewEpoch { state.refusal = nil }
            state.needsCheck = state.refusal != nil
        }
        save()
    }

    /// Writes the latest checkpoint to the file, unless the store is refused.
    private func save() {
        guard let path else { return }
        saving.withLock { _ in
            guard let seen = state.withLock({ $0.refusal == nil ? $0.seen : nil }) else { return }
            do throws(SystemError) {
                try FileStore.rewrite(path, with: Array("\(seen)\n".utf8))
            } catch {
                log?.warning("history.not-saved", ["error": "\(error)"])
            }
        }
    }
}
