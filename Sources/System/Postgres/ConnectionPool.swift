// A few connections that the threads of one process share.

internal import Dispatch
internal import Synchronization

/// Lends connections for one transaction at a time, and closes those that are not needed.
///
/// A connection that the server has closed while it was idle is never lent. If a further connection
/// cannot be opened, callers take turns on those that there are.
package final class ConnectionPool: Sendable {
    /// A connection of the pool; only its present borrower may use it.
    ///
    /// Guarded by the pool's lock, under which it passes from thread to thread.
    package final class Entry: @unchecked Sendable {
        package let connection: Connection
        fileprivate let generation: Int
        fileprivate let openedAt = ContinuousClock.now
        fileprivate var returnedAt = ContinuousClock.now
        fileprivate var priority = PoolPriority.normal
        fileprivate var listener: (any NotificationListener)?

        fileprivate init(_ connection: Connection, generation: Int) {
            self.connection = connection
            self.generation = generation
        }
    }

    private struct Waiter: Equatable {
        let admission = DispatchSemaphore(value: 0)

        static func == (lhs: Self, rhs: Self) -> Bool { lhs.admission === rhs.admission }
    }

    private struct State {
        var queue = PoolQueue<Waiter>()
        /// The idle connections by opening time; the oldest is lent, so that newer ones time out.
        var idle: [Entry] = []
        var openCount = 0
        /// How often `closeAll()` was called; a connection from before the last call is not reused.
        var generation = 0
        var isListening = false
        var isTrimScheduled = false
        /// A lower connection limit, which holds for a while after one could not be opened.
        var shortage: (limit: Int, until: Connection.Deadline)?
    }

    /// How long an urgent caller waits before it tries to open a connection beyond any limit.
    package static let urgentWait = Duration.seconds(1)
    private static let shortageTerm = Duration.seconds(10)

    private let limit: Int
    private let kept: Int
    private let idleTimeout: Duration
    private let state = Mutex(State())

    /// A pool of up to `limit` connections; all but `kept` are closed after `idleTimeout`.
    package init(limit: Int, keeping kept: Int, idleTimeout: Duration = .seconds(10)) {
        self.limit = limit
        self.kept = kept
        self.idleTimeout = idleTimeout
    }

    /// Whether the pool has no connection, idle or lent.
    package var isEmpty: Bool { state.withLock { $0.openCount == 0 } }

    // MARK: Lending

    /// Blocks until a connection is free or `open` has created one; returns `nil` at the deadline.
    ///
    /// - Throws: The error from `open`, if the pool has no other connection to wait for.
    package func borrow<Failure>(
        _ priority: PoolPriority,
        until deadline: Connection.Deadline,
        open: () throws(Failure) -> Connection
    ) throws(Failure) -> Entry? {
        while waitForAdmission(priority, until: deadline) {
            let (idle, generation) = state.withLock { (Self.takeIdle(&$0), $0.generation) }
            do throws(Failure) {
                let entry = if let idle { idle } else { Entry(try open(), generation: generation) }
                if idle == nil { state.withLock { $0.openCount += 1 } }
                entry.priority = priority
                return entry
            } catch {
                // Lower the limit to the connections that remain, and wait for one of them.
                let others = change { state in
                    state.queue.leave(priority)
                    let others = state.queue.admittedCount + state.idle.count
                    state.shortage = others > 0 ? (others, .now + Self.shortageTerm) : nil
                    return others
                }
                guard others > 0, ContinuousClock.now < deadline else { throw error }
            }
        }
        return nil
    }

    /// Returns a connection to the pool, closing it if its transaction is still open.
    package func giveBack(_ entry: Entry) {
        change { state in
            state.queue.leave(entry.priority)
            if entry.connection.isInTransaction || entry.generation != state.generation {
                entry.connection.close()
            }
            entry.returnedAt = .now
            Self.putIdle(entry, &state)
        }
    }

    /// Closes the idle connections now, and the others when they come back.
    package func closeAll() {
        change { state in
            state.generation += 1
            while !state.idle.isEmpty { Self.close(Self.removeIdle(at: 0, &state), &state) }
        }
    }

    private func waitForAdmission(
        _ priority: PoolPriority,
        until deadline: Connection.Deadline
    ) -> Bool {
        let waiter = Waiter()
        change { $0.queue.add(waiter, priority) }
        if priority == .urgent, .now + Self.urgentWait < deadline {
            let seconds = Self.urgentWait / .seconds(1)
            if waiter.admission.wait(timeout: .now() + seconds) == .success { return true }
            if change({ $0.queue.admitBeyondLimit(waiter) }) { return true }
        }
        let left = ContinuousClock.now.duration(to: deadline) / .seconds(1)
        if waiter.admission.wait(timeout: .now() + left) == .success { return true }
        // A waiter that cannot be withdrawn was admitted just after its wait timed out.
        let isWithdrawn = change { $0.queue.withdraw(waiter) }
        return !isWithdrawn
    }

    /// Runs `body` under the lock, and then admits as many waiters as there is room for.
    private func change<Result: Sendable>(_ body: (inout State) -> Result) -> Result {
        state.withLock { state in
            let result = body(&state)
            if let shortage = state.shortage, shortage.until <= .now { state.shortage = nil }
            while let waiter = state.queue.admitNext(
                limit: min(limit, state.shortage?.limit ?? limit)
            ) {
                waiter.admission.signal()
            }
            if !state.isTrimScheduled, state.idle.count + state.queue.admittedCount > kept {
                state.isTrimScheduled = true
                DispatchQueue.global().asyncAfter(deadline: .now() + idleTimeout / .seconds(4)) {
                    [weak self] in self?.trim()
                }
            }
            return result
        }
    }

    // MARK: Idle connections

    private func trim() {
        change { state in
            state.isTrimScheduled = false
            while state.idle.count + state.queue.admittedCount > kept,
                let index = state.idle.lastIndex(where: { $0.returnedAt + idleTimeout <= .now })
            {
                Self.close(Self.removeIdle(at: index, &state), &state)
            }
        }
    }

    private static func takeIdle(_ state: inout State) -> Entry? {
        while !state.idle.isEmpty {
            let entry = removeIdle(at: 0, &state)
            if entry.connection.drain() { entry.listener?.notify() }
            if entry.connection.isOpen { return entry }
            close(entry, &state)
        }
        return nil
    }

    private static func putIdle(_ entry: Entry, _ state: inout State) {
        if let listener = entry.listener, entry.connection.drain() { listener.notify() }
        guard entry.connection.isOpen else { return close(entry, &state) }
        entry.listener?.watch(entry.connection.descriptor)
        state.idle.insert(entry, at: state.idle.count { $0.openedAt < entry.openedAt })
    }

    private static func removeIdle(at index: Int, _ state: inout State) -> Entry {
        let entry = state.idle.remove(at: index)
        entry.listener?.unwatch(entry.connection.descriptor)
        return entry
    }

    private static func close(_ entry: Entry, _ state: inout State) {
        entry.connection.close()
        state.openCount -= 1
        guard let listener = entry.listener else { return }
        state.isListening = false
        listener.notify()
    }

    // MARK: Notifications

    /// Whether one of the connections has a listener.
    package var isListening: Bool { state.withLock { $0.isListening } }

    /// Attaches `listener` to a borrowed connection's notifications, also during later borrows.
    package func attach(_ listener: any NotificationListener, to entry: Entry) {
        entry.listener = listener
        state.withLock { $0.isListening = true }
    }

    /// Reads the socket that the listener watches, unless it has been lent meanwhile.
    package func readNotifications() {
        state.withLock { state in
            guard let index = state.idle.firstIndex(where: { $0.listener != nil }) else { return }
            Self.putIdle(Self.removeIdle(at: index, &state), &state)  // `putIdle` reads it.
        }
    }
}

/// Waits for notifications; it is called under the pool's lock, and so must not call the pool.
package protocol NotificationListener: Sendable {
    /// Has ``ConnectionPool/readNotifications()`` called whenever `socket` is readable.
    func watch(_ socket: Int32)
    func unwatch(_ socket: Int32)
    /// Reports that a notification arrived, or may have been missed because its connection closed.
    func notify()
}
