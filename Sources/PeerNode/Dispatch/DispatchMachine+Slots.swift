// Counts how many more runs a node accepts. Each run takes one of its slots, unless it only waits
// for a person's approval or executes in a worker (an application process that polls for runs).
// A slow HTTP call gives its slot back: see `SlowCalls`.

internal import Scheduler
internal import Vocabulary

extension DispatchMachine {
    /// The number of approvals that need no slot; further ones do, to bound a node's open runs.
    private static let freeApprovals = 1_000
    /// The most runs in workers that a node supervises, since it buffers the output of each.
    private static let workerRunLimit = 4_000

    var takenSlots: Int {
        openRuns.count - workerRuns.count - min(approvals.count, Self.freeApprovals)
            - slowCalls.open.count
    }

    /// The slots that are neither in use nor reserved for claims of timers (one-off runs).
    var freeSlots: Int { acceptsRuns ? max(0, slots - takenSlots - timers.queues.reserved) : 0 }

    /// How many more runs this node may hand to workers.
    var workerCapacity: Int { acceptsRuns ? max(0, Self.workerRunLimit - workerRuns.count) : 0 }

    /// Records that `run` takes no slot, if its task does no work on this host.
    mutating func exemptFromSlots(_ run: RunID, ifItIs task: TaskSpec) {
        if case .approval = task { approvals.insert(run) }
        if case .worker = task { workerRuns.insert(run) }
    }

    /// Tells the scheduler how many runs it may claim for workers.
    mutating func limitWorkerRuns() {
        scheduler.limitWorkerRuns(to: workerCapacity, reserving: timers.queues.reservedInWorkers)
    }

    /// The apps for which this node would claim a run or a timer now, if it had a free worker.
    var awaitedApps: Set<AppName> {
        let due = scheduler.hasTimers ? timers.queues.dueJobs.groups : []
        return scheduler.awaitedApps.union(due.compactMap(\.self))
    }
}
