internal import Glibc
internal import Synchronization

/// The open connections by descriptor, used only on the thread of the daemon (libmicrohttpd).
///
/// A connection is waiting while the client has yet to send a request or read a ready response.
/// Near the limit, each new connection evicts the one that has waited longest.
final class ConnectionTable: Sendable {
    private struct State {
        var busy: Set<Int32> = []
        /// A sequence number for each waiting connection; the lowest has waited longest.
        var waiting: [Int32: UInt64] = [:]
        /// The last sequence number given to a waiting connection.
        var count: UInt64 = 0

        var connections: Int { busy.count + waiting.count }

        mutating func wait(_ descriptor: Int32) {
            count += 1
            waiting[descriptor] = count
        }

        mutating func remove(_ descriptor: Int32) -> Bool {
            waiting.removeValue(forKey: descriptor) != nil || busy.remove(descriptor) != nil
        }
    }

    private let limit: Int
    private let state = Mutex(State())

    /// Creates a table for a daemon that accepts at most `maximum` connections.
    ///
    /// Eviction starts a little below that number, because closing a connection takes a moment.
    init(maximum: Int) { limit = maximum - maximum / 16 }

    /// Adds a new connection and, if the table is full, evicts the one that has waited longest.
    func opened(_ descriptor: Int32) {
        let evicted: Int32? = state.withLock { state in
            defer { state.wait(descriptor) }
            guard state.connections >= limit,
                let oldest = state.waiting.min(by: { $0.value < $1.value })
            else { return nil }
            state.waiting[oldest.key] = nil
            return oldest.key
        }
        // The descriptor is not reused until the daemon sees the shutdown and closes the socket.
        if let evicted { shutdown(evicted, Int32(SHUT_RDWR)) }
    }

    /// Marks a connection as busy, because a handler is running or a stream is open.
    func beganWork(_ descriptor: Int32) {
        state.withLock { if $0.remove(descriptor) { $0.busy.insert(descriptor) } }
    }

    /// Marks a connection as waiting for the client to read its response.
    func beganWaiting(_ descriptor: Int32) {
        state.withLock { if $0.remove(descriptor) { $0.wait(descriptor) } }
    }

    /// Keeps a connection open after its response was sent, but only if there is room.
    ///
    /// A full server accepts no new connection, so nothing else would evict an idle one.
    func becameIdle(_ descriptor: Int32) {
        let isEvicted = state.withLock { state in
            guard state.remove(descriptor) else { return false }  // It was evicted or closed.
            guard state.connections < limit else { return true }
            state.wait(descriptor)
            return false
        }
        if isEvicted { shutdown(descriptor, Int32(SHUT_RDWR)) }
    }

    func closed(_ descriptor: Int32) {
        state.withLock { _ = $0.remove(descriptor) }
    }
}
