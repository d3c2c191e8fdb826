// Remembers how far the store's history went, over restarts, and notices when it went back.

package import Platform
internal import Synchronization
package import Vocabulary

/// What one member has seen of its store's history.
///
/// A restored backup, or a failover that lost its tail, would let runs start again that have run.
/// Whoever has seen more than the store now knows refuses it, until its history is accepted.
package final class HistoryWitness: Sendable {
    /// What was known when a question was sent: answers may overtake each other, so each is
    /// compared with that.
    package struct View: Equatable, Sendable {
        package let seen: HistoryCheckpoint?
        fileprivate let looks: Int
    }

    private struct State {
        var seen: HistoryCheckpoint?
        /// How often the store has been looked at.
        var looks = 0
        var refusal: StoreError?
        /// Whether somebody must look at the store before it is used.
        var isInDoubt = true
        /// The latest requests that the store has counted or may have, and those before them.
        private var sent: (newer: Set<RequestID>, older: Set<RequestID>) = ([], [])

        init(seen: HistoryCheckpoint?) { self.seen = seen }

        /// Returns whether this is the first sending of `request`.
        mutating func remember(_ request: RequestID) -> Bool {
            if sent.newer.count >= 5_000 { sent = ([], sent.newer) }
            return sent.newer.insert(request).inserted && !sent.older.contains(request)
        }
    }

    private let path: String?
    private let log: DaemonLog?
    private let state: Mutex<State>

    /// A witness that remembers in the file at `path`, or only in memory.
    ///
    /// If the file fails, that goes to `log`: a full disk must not cost a node its session.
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

    /// A witness whose past is known; it remembers in memory only.
    package init(seen: HistoryCheckpoint?) {
        log = nil
        path = nil
        state = Mutex(State(seen: seen))
    }

    /// To be taken before a question is sent.
    package var view: View { state.withLock { View(seen: $0.seen, looks: $0.looks) } }

    package var isInDoubt: Bool { state.withLock { $0.isInDoubt } }

    /// Has the next caller look at the store's history first.
    ///
    /// - Parameter request: Whose answer was lost, if it may have been applied.
    package func doubt(_ request: RequestID? = nil) {
        state.withLock { state in
            state.isInDoubt = true
            if let request { _ = state.remember(request) }
        }
    }

    /// Throws why the store is refused, if it is.
    package func check() throws(StoreError) {
        if let refusal = state.withLock({ $0.refusal }) { throw refusal }
    }

    /// Takes note of a commit that the store has acknowledged.
    func saw(_ revision: Revision) {
        state.withLock { state in
            guard let seen = state.seen else { return }
            state.seen = seen.further(
                HistoryCheckpoint(storeID: seen.storeID, revision: revision, writes: seen.writes)
            )
        }
    }

    /// Counts a write that the store has acknowledged to us, as it counted it itself.
    ///
    /// So the very last claims are missed as well. One that was sent before the latest look may be
    /// in what that saw, and one that was sent twice was counted once; neither is counted here.
    package func wrote(_ request: RequestID, since view: View) {
        state.withLock { state in
            guard state.remember(request), state.looks == view.looks,
                let seen = state.seen
            else { return }
            state.seen = HistoryCheckpoint(
                storeID: seen.storeID,
                revision: seen.revision,
                writes: seen.writes + 1
            )
        }
    }

    /// Takes note of where the store says it is, in answer to a question sent at `view`.
    ///
    /// The question itself may have been one or more `writes`. Throws why the store is refused.
    package func admit(
        _ found: HistoryCheckpoint,
        since view: View,
        after writes: Int64 = 0
    ) throws(StoreError) {
        guard MoveTicket(found.storeID) == nil else { throw .unfinishedMove }
        do throws(StoreError) {
            // Its own write must not make up for one that is gone.
            let before = HistoryCheckpoint(
                storeID: found.storeID,
                revision: found.revision,
                writes: found.writes - writes
            )
            try view.seen?.check(before)
        } catch {
            throw state.withLock { state in
                // Until its history is accepted every caller looks: nobody else would notice.
                state.isInDoubt = true
                let first = state.refusal ?? error
                state.refusal = first
                return first
            }
        }
        let mark = state.withLock { state -> HistoryCheckpoint? in
            let isNewEpoch = found.revision.epoch > (state.seen?.revision.epoch ?? 0)
            let mark = state.seen?.further(found) ?? found
            state.seen = mark
            state.looks += 1
            if isNewEpoch { state.refusal = nil }
            state.isInDoubt = state.refusal != nil
            return state.refusal == nil ? mark : nil
        }
        guard let mark, let path else { return }
        do throws(SystemError) { try FileStore.rewrite(path, with: Array("\(mark)\n".utf8)) } catch
        {
            log?.warning("history.not-saved", ["error": "\(error)"])
        }
    }
}
