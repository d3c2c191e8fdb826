// Streams the job list's changes to watchers in order; a watch can resume on any node.
//
// The head is the newest revision, and the horizon is the oldest from which a watch can start.

package import Manifests
internal import Platform
internal import Synchronization
package import Vocabulary

/// Selects the objects whose changes a watcher receives.
package struct FeedFilter: Equatable, Sendable {
    /// The tenants to watch, or `nil` for all.
    package var tenants: Set<String>?
    /// The kinds to watch; only jobs by default, because other kinds may contain secrets.
    package var kinds: Set<ObjectKind>

    /// The objects to watch in each tenant.
    package var names: AppFilter

    package init(
        tenants: Set<String>? = nil,
        kinds: Set<ObjectKind> = [.job],
        names: AppFilter = .all
    ) {
        self.names = names
        self.tenants = tenants
        self.kinds = kinds
    }

    /// Whether `key` matches; the name is ignored, which lets a listing skip a tenant's whole kind.
    package func matches(_ key: ObjectKey) -> Bool {
        kinds.contains(key.kind) && tenants?.contains(key.tenant) != false
    }
}

/// One event delivered to a watcher.
package enum FeedItem: Equatable, Sendable {
    case put(ObjectRecord)
    case delete(ObjectRecord)
    /// This cursor has delivered every change up to the given revision.
    case bookmark(Revision)
    /// The watcher lags `head` by `behind` revisions; not repeated until it has caught up.
    case lagging(behind: UInt64, head: Revision)
}

/// The reason a watch ended.
package enum FeedError: Error, Equatable, Sendable {
    /// The requested revision was compacted or was never in this history; list again.
    case compacted(horizon: Revision, head: Revision)
    /// The requested revision belongs to a history that the store no longer has; list again.
    case reset(head: Revision)
    /// This replica did not reach the revision in time; retry later or on another member.
    case future(head: Revision)
    case unavailable(String)
    case cancelled
}

extension FeedError: CustomStringConvertible {
    package var description: String {
        switch self {
        case .compacted(let horizon, let head):
            """
            that revision is not in the retained history (\(horizon) to \(head)). List again and \
            watch from the revision returned
            """
        case .reset(let head):
            """
            that revision is from before the store was restored; the job list is now at \(head). \
            List again and watch from the revision returned
            """
        case .future(let head):
            "this copy of the job list is only at revision \(head). Try again in a second"
        case .unavailable(let why): "the job list cannot be read: \(why)"
        case .cancelled: "the watch was cancelled"
        }
    }
}

package struct FeedSettings: Equatable, Sendable {
    /// How long a watcher may wait for a revision that this copy has not seen yet.
    package var futureTimeout = Duration.seconds(5)
    /// How many batches or records a cursor reads at a time; also bounded by the replica's bytes.
    package var pageLimit = 1_000
    /// A watcher that exceeds either of these thresholds is notified that it is lagging.
    package var lagRevisions: UInt64 = 100_000
    package var lagAge = Duration.seconds(300)

    package init() {}
}

/// Creates cursors (watchers' read positions), and wakes them when the local job list changes.
///
/// A watcher costs only its cursor. It reads the replica's log at its own pace, so there is no
/// per-watcher queue that could grow.
package final class ChangeFeed: Sendable {
    private struct State {
        /// The replica's latest revision, or `nil` until it first advances.
        var head: Revision?
        var waiters: [UInt64: Waiter] = [:]
        var waiterCount: UInt64 = 0
        /// When the armed timer fires.
        var alarm: MonotonicInstant?
    }

    private struct Waiter {
        let deadline: MonotonicInstant
        let continuation: CheckedContinuation<Void, Never>
    }

    let replica: Replica
    let settings: FeedSettings
    private let state = Mutex(State())

    /// Creates a feed and registers it as an observer of `replica`.
    package init(_ replica: Replica, settings: FeedSettings = FeedSettings()) {
        self.replica = replica
        self.settings = settings
        replica.observe { [weak self] position in self?.advanced(to: position) }
    }

    /// Wakes every cursor that waits; called by the replica after each change.
    package func advanced(to position: Position) {
        let waiters = state.withLock { state in
            state.head = position.revision
            return exchange(&state.waiters, with: [:]).values
        }
        for waiter in waiters { waiter.continuation.resume() }
    }

    /// Returns a cursor that starts after `revision`, or with a full listing if that is `nil`.
    ///
    /// The cursor costs nothing until its first ``FeedCursor/next(timeout:)``.
    package func cursor(
        since revision: Revision?,
        filter: FeedFilter = FeedFilter(),
        mode: FeedMode = .every
    ) -> FeedCursor {
        FeedCursor(self, since: revision, filter: filter, mode: mode)
    }

    package var waiting: Int { state.withLock { $0.waiters.count } }

    /// Whether the last revision that the replica reported is `revision`.
    func isKnown(toBeAt revision: Revision) -> Bool {
        state.withLock { $0.head == revision }
    }

    /// Waits until the replica moves from `seen`, `deadline` passes, or the waiter is woken.
    ///
    /// `handle` receives this wait's id for ``wake(_:)``, and returns whether to keep waiting.
    func wait(
        whileAt seen: Revision,
        until deadline: MonotonicInstant,
        handle: (UInt64) -> Bool
    ) async {
        await withCheckedContinuation { continuation in
            // `number` is the waiter's id, or `nil` not to wait; `alarm` is a new, earlier timer.
            let (number, alarm) = state.withLock { state -> (UInt64?, MonotonicInstant?) in
                // Do not sleep if a change was written since the caller's read.
                guard state.head == nil || state.head == seen else { return (nil, nil) }
                state.waiterCount += 1
                let waiter = Waiter(deadline: deadline, continuation: continuation)
                state.waiters[state.waiterCount] = waiter
                if let armed = state.alarm, armed <= deadline { return (state.waiterCount, nil) }
                state.alarm = deadline
                return (state.waiterCount, deadline)
            }
            guard let number else { return continuation.resume() }
            if let alarm { arm(alarm) }
            if !handle(number) { wake(number) }
        }
    }

    func wake(_ number: UInt64) {
        state.withLock { $0.waiters.removeValue(forKey: number) }?.continuation.resume()
    }

    private func arm(_ due: MonotonicInstant) {
        replica.loop.call(at: due) { [weak self] in self?.wakeExpired(at: due) }
    }

    /// Wakes the waiters whose deadline has passed, and arms one timer for the rest.
    private func wakeExpired(at due: MonotonicInstant) {
        let (expired, next) = state.withLock { state -> ([Waiter], MonotonicInstant?) in
            let expired = state.waiters.filter { $0.value.deadline <= due }
            for number in expired.keys { state.waiters[number] = nil }
            // A superseded timer fired; the current one is still pending.
            guard state.alarm == due else { return (Array(expired.values), nil) }
            state.alarm = state.waiters.values.map(\.deadline).min()
            return (Array(expired.values), state.alarm)
        }
        if let next { arm(next) }
        for waiter in expired { waiter.continuation.resume() }
    }
}
