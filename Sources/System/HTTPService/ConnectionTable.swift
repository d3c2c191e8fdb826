// Keeps room for new connections, at the cost of those on which nothing happens.

internal import Glibc
internal import Synchronization

/// The open connections by their descriptors; only the daemon's thread calls it.
///
/// A connection waits while it is the client's turn: to send a request, or to read an answer that
/// is ready. When few are left, each new one takes the place of the one that has waited longest.
final class ConnectionTable: Sendable {
    private struct State {
        var busy: Set<Int32> = []
        /// The lower the number, the longer it has waited.
        var waiting: [Int32: UInt64] = [:]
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

    /// The daemon accepts nobody at `maximum`, and needs a moment to let go of a connection.
    init(maximum: Int) { limit = maximum - maximum / 16 }

    func opened(_ descriptor: Int32) {
        let evicted: Int32? = state.withLock { state in
            defer { state.wait(descriptor) }
            guard state.connections >= limit,
                let oldest = state.waiting.min(by: { $0.value < $1.value })
            else { return nil }
            state.waiting[oldest.key] = nil
            return oldest.key
        }
        // The daemon sees the end and closes it; until then the descriptor is nobody else's.
        if let evicted { shutdown(evicted, Int32(SHUT_RDWR)) }
    }

    /// It is the server's turn: a handler works, or a stream is open.
    func beganWork(_ descriptor: Int32) {
        state.withLock { if $0.remove(descriptor) { $0.busy.insert(descriptor) } }
    }

    /// An answer is ready to be read.
    func beganWaiting(_ descriptor: Int32) {
        state.withLock { if $0.remove(descriptor) { $0.wait(descriptor) } }
    }

    /// An answer was sent; its connection is kept for the next request only if there is room.
    ///
    /// A server that has filled up with busy connections sees no new one that could evict them.
    func becameIdle(_ descriptor: Int32) {
        let isEvicted = state.withLock { state in
            guard state.remove(descriptor) else { return false }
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
