// The faults and workloads of a scenario; each seed draws a subset.

/// One kind of fault or workload.
package enum Trouble: String, CaseIterable, Sendable {
    /// Calls to the store fail: refused, or with an unknown outcome, applied or not.
    case calls
    /// The store responds late, and sometimes stalls.
    case slowStore = "slow-store"
    /// Nobody can reach the store for a while.
    case storeAway = "store-away"
    /// The store restarts: whatever is under way has an unknown outcome.
    case storeRestart = "store-restart"
    /// The store fails over, and may lose the writes that it has not acknowledged yet.
    case failover
    /// The store is rolled back to an earlier state, which an operator accepts later.
    case rollback
    /// The store's own clock is wrong.
    case storeClock = "store-clock"
    /// Processes are killed; their tasks go on.
    case crash
    /// Machines die with all that runs on them.
    case power
    /// Processes are killed and come back without their folder.
    case disk
    /// Everything is down for hours.
    case blackout
    /// Processes are paused while their tasks continue.
    case pause
    /// Machines are suspended with their tasks.
    case suspend
    /// A node cannot reach the store.
    case cutStore = "cut-store"
    /// A node cannot reach the other nodes.
    case cutPeers = "cut-peers"
    /// Notes and changes of the list get lost.
    case loss
    /// Notes and changes of the list come late, twice, and out of order.
    case delay
    /// Wall clocks are off by less than half a second, and drift.
    case clock
    /// Wall clocks jump by minutes, hours and days.
    case wildClock = "wild-clock"
    /// Boot clocks go at rates of their own.
    case rate
    /// Nodes learn of membership changes late.
    case members
    /// A node's copy of a job is changed to a body that the store does not have.
    case forgery
    /// Records are removed soon.
    case prune
    /// Processes are paused or killed at the critical moments that ``Point`` lists.
    case points
    /// Nodes stop in good order and come back.
    case leave
    /// Nodes take few runs at a time.
    case narrow
    /// Edits come in storms, most of them just when something is due.
    case edits
    /// Runs are killed.
    case kills
    /// The master's wall clock jumps by seconds, minutes, hours and days.
    case masterClock = "master-clock"
    /// A chain with parts, a broadcast and a pool runs beside the other jobs.
    case flows
    /// Next attempts are due within milliseconds, while nodes are still asking for them.
    case quickRetries = "quick-retries"
    /// Nodes are notifiers, whose channels refuse, hang and recover; no seed draws it by itself.
    case alerts
    /// A user retries, marks, backfills and edits a further chain; no seed draws it by itself.
    case repairs
    /// Applications set, replace and cancel timers of a further job; no seed draws it by itself.
    case timers
    /// Every field of schedules is edited, some jobs have long tasks or an `outage_grace`, and one
    /// has a backlog that cannot start; no seed draws it by itself.
    case settings
    /// For up to eight minutes, the store is unavailable to all nodes, or to all but one, which may
    /// be new; no seed draws it by itself.
    case outages
}

/// The exact points at which a process may be paused or killed.
enum Point: String, CaseIterable {
    case beforeClaimIsSent
    case afterClaimBeforeSpawn
    case afterSpawnBeforeJournal
    case afterSendBeforeAnswer
    case betweenObserveAndExpire
    case beforeFlush
    case beforeDelivery
    case afterDelivery
}

extension Trouble {
    /// With these faults, the events alone do not determine which alerts were due, and when.
    static let beyondAlerts: Set<Self> = [
        .rollback, .failover, .storeClock, .wildClock, .forgery, .blackout,
    ]
}
