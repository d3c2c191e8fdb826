// What can go wrong in a scenario; each seed draws which of it does.

/// One kind of trouble.
package enum Trouble: String, CaseIterable, Sendable {
    /// Calls to the store fail: refused, or with an unknown outcome, applied or not.
    case calls
    /// The store answers late, and at times stands still.
    case slowStore = "slow-store"
    /// Nobody can reach the store for a while.
    case storeAway = "store-away"
    /// The store restarts: whatever is under way has an unknown outcome.
    case storeRestart = "store-restart"
    /// What was not acknowledged yet is lost; what was, stays.
    case failover
    /// The store goes back to an earlier state, and somebody accepts that later.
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
    /// Processes stand still while their tasks go on.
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
    /// Nodes hear late who is alive.
    case members
    /// A node's copy of a job is not the store's.
    case forgery
    /// Records are removed soon.
    case prune
    /// Processes stop or die exactly where it hurts.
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
    /// Somebody retries, marks, backfills and edits a further chain; no seed draws it by itself.
    case repairs
    /// Applications set, replace and cancel timers of a further job; no seed draws it by itself.
    case timers
    /// Every field of schedules is edited, some jobs have long tasks or an `outage_grace`, and one
    /// has a backlog that cannot start; no seed draws it by itself.
    case settings
    /// For up to eight minutes, the store is away for all nodes, or for all but one, which may be
    /// new; no seed draws it by itself.
    case outages
}

/// Where a process may stop or die, exactly.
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
    /// With these, nobody can say from the events alone what had to be told, and when.
    static let beyondAlerts: Set<Self> = [
        .rollback, .failover, .storeClock, .wildClock, .forgery, .blackout,
    ]
}
