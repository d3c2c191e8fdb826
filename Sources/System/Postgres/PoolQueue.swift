// The queue of callers waiting for a pooled connection.

/// How a caller ranks when connections are scarce.
package enum PoolPriority: Sendable {
    /// Goes ahead of all waiters, and may exceed the limit after waiting for a second.
    case urgent
    case normal
    /// For calls that may block or take long, which together leave one connection free for others.
    case background
}

/// Admits callers up to a limit, in the order of their arrival; the pool does the locking.
struct PoolQueue<Waiter: Equatable> {
    private var waiting: [(waiter: Waiter, priority: PoolPriority)] = []
    private var admitted: [PoolPriority] = []

    var admittedCount: Int { admitted.count }

    mutating func add(_ waiter: Waiter, _ priority: PoolPriority) {
        waiting.insert((waiter, priority), at: priority == .urgent ? 0 : waiting.count)
    }

    /// Removes `waiter`; `false` if it has been admitted already.
    mutating func withdraw(_ waiter: Waiter) -> Bool {
        guard let index = waiting.firstIndex(where: { $0.waiter == waiter }) else { return false }
        waiting.remove(at: index)
        return true
    }

    /// Admits an urgent `waiter` although there is no room; `false` if it was admitted already.
    mutating func admitBeyondLimit(_ waiter: Waiter) -> Bool {
        guard withdraw(waiter) else { return false }
        admitted.append(.urgent)
        return true
    }

    /// Frees the place of a caller that was admitted.
    mutating func leave(_ priority: PoolPriority) {
        if let index = admitted.firstIndex(of: priority) { admitted.remove(at: index) }
    }

    /// Admits the next waiter for whom there is room.
    mutating func admitNext(limit: Int) -> Waiter? {
        let takesBackground = admitted.count { $0 == .background } < max(1, limit - 1)
        guard admitted.count < limit,
            let index = waiting.firstIndex(where: { takesBackground || $0.priority != .background })
        else { return nil }
        admitted.append(waiting[index].priority)
        return waiting.remove(at: index).waiter
    }
}
