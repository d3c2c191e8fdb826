internal import Vocabulary

/// This node's copy of the store's pending starts, and its progress on each.
struct PendingStartTable: Sendable {
    enum Step: Sendable {
        /// Waits for its start time or its next retry.
        case waiting
        /// Waits for higher-ranked nodes to try first.
        case turn
        case ready
        case claiming
    }

    struct Entry: Sendable {
        var pendingStart: PendingStart
        var step: Step
        /// When a pending start is next examined.
        var at: Instant
        /// Whether the store's latest list has the pending start.
        var isListed = true
        /// Whether a list with the pending start has arrived since this node began to claim it.
        var isListedSinceClaim = false
    }

    private struct Alarm: Comparable, Sendable {
        let at: Instant
        let id: PendingStartID

        static func < (lhs: Self, rhs: Self) -> Bool { (lhs.at, lhs.id) < (rhs.at, rhs.id) }
    }

    private(set) var entries: [PendingStartID: Entry] = [:]
    /// The pending alarms, which may include stale ones.
    private var alarms = BinaryHeap<Alarm>()

    /// The time of the earliest alarm, which may be stale.
    var first: Instant? { alarms.first?.at }

    /// Applies the store's current pending starts, dropping those that are no longer listed.
    mutating func update(_ list: [PendingStart], at now: Instant) {
        let listed = Set(list.map(\.id))
        for (id, entry) in entries where !listed.contains(id) {
            if case .claiming = entry.step {
                entries[id]?.isListed = false
            } else {
                entries[id] = nil
            }
        }
        if entries.isEmpty { alarms = BinaryHeap() }
        for start in list {
            if entries[start.id] == nil {
                entries[start.id] = Entry(pendingStart: start, step: .waiting, at: now)
                wait(start.id, .waiting, until: max(start.notBefore, now))
            } else {
                entries[start.id]?.isListed = true
                entries[start.id]?.isListedSinceClaim = true
            }
        }
    }

    /// Defers a pending start until `time`, or drops it if the store no longer lists it.
    mutating func wait(_ id: PendingStartID, _ step: Step, until time: Instant) {
        guard entries[id]?.isListed == true else {
            entries[id] = nil
            return
        }
        entries[id]?.step = step
        entries[id]?.at = time
        alarms.insert(Alarm(at: time, id: id))
    }

    /// Drops a pending start whose claim was won or lost, until the store lists it again.
    ///
    /// A pending start that was listed while its claim was in flight may have been released since
    /// the store decided the claim, so it is tried once more at `time`.
    mutating func finishClaim(_ id: PendingStartID, retryAt time: Instant) {
        if entries[id]?.isListedSinceClaim == true {
            wait(id, .waiting, until: time)
        } else {
            entries[id] = nil
        }
    }

    mutating func enter(_ id: PendingStartID, _ step: Step) {
        entries[id]?.step = step
        entries[id]?.isListedSinceClaim = false
    }

    mutating func popDue(at now: Instant) -> Entry? {
        while let alarm = alarms.first, alarm.at <= now {
            _ = alarms.popFirst()
            if let entry = waitingEntry(for: alarm) { return entry }
        }
        return nil
    }

    /// Makes all pending starts due at `now`, after the clock jumped back.
    mutating func makeAllDue(at now: Instant) {
        for alarm in exchange(&alarms, with: BinaryHeap()).all {
            guard let entry = waitingEntry(for: alarm) else { continue }
            wait(alarm.id, entry.step, until: min(alarm.at, now))
        }
    }

    /// The pending start that `alarm` is for; `nil` if the alarm is stale.
    private func waitingEntry(for alarm: Alarm) -> Entry? {
        guard let entry = entries[alarm.id], entry.at == alarm.at else { return nil }
        return entry.step == .waiting || entry.step == .turn ? entry : nil
    }
}
