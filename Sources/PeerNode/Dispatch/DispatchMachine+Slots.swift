// Counts how many more runs a node accepts. Each run takes one of its slots, unless it executes in
// a worker. An approval and a slow HTTP call give their slots back. Quick calls do not, which
// limits how many results a dying host loses.

internal import Scheduler
internal import Vocabulary

extension DispatchMachine {
    /// The number of approvals that need no slot; further ones do, to bound a node's open runs.
    static let freeApprovals = 1_000
    /// The most runs in workers that a node supervises, since it buffers the output of each.
    private static let workerRunLimit = 4_000

    package var takenSlots: Int { scheduler.heldSlots.ofNode.total }

    /// The slots that are neither in use nor reserved for claims of timers (one-off runs).
    var freeSlots: Int { acceptsRuns ? max(0, slots - takenSlots - timers.queues.reserved) : 0 }

    /// How many more runs this node may hand to workers.
    var workerCapacity: Int {
        acceptsRuns ? max(0, Self.workerRunLimit - scheduler.heldSlots.ofWorkers.total) : 0
    }

    /// Records `run` as open, with the slot or the place that its task needs.
    mutating func open(_ id: RunID, as run: OpenRun) {
        guard openRuns.updateValue(run, forKey: id) == nil else { return }
        scheduler.heldSlots.add(1, run.slot, for: run.holder)
        guard run.isApproval else { return }
        approvals.add(id, of: run.holder)
        returnSlots(of: approvals.place(by: scheduler.fairShare))
    }

    /// Takes back the slots of `calls`, which wait for slow servers.
    mutating func recordSlow(_ calls: [RunID]) {
        for id in calls { if let run = openRuns[id] { slowCalls.add(id, of: run.holder) } }
        returnSlots(of: slowCalls.place(by: scheduler.fairShare))
    }

    /// Forgets an open run and frees its slot; if it had a place instead, a queued run may get it.
    mutating func removeOpenRun(_ id: RunID) -> OpenRun? {
        guard let run = openRuns.removeValue(forKey: id) else { return nil }
        let (wasSlow, wasApproval) = (slowCalls.has(id), approvals.has(id))
        if let job = timers.runs.removeValue(forKey: id), wasSlow {
            timers.unrecordedSlowCalls[job, default: []].insert(id)
        }
        slowCalls.remove(id)
        approvals.remove(id)
        if wasSlow {
            returnSlots(of: slowCalls.place(by: scheduler.fairShare))
        } else if wasApproval {
            returnSlots(of: approvals.place(by: scheduler.fairShare))
        } else {
            scheduler.heldSlots.add(-1, run.slot, for: run.holder)
        }
        return run
    }

    /// Frees the slots of `runs`, which now have a place among the approvals or slow calls instead.
    private mutating func returnSlots(of runs: [RunID]) {
        for case let run? in runs.map({ openRuns[$0] }) {
            scheduler.heldSlots.add(-1, run.slot, for: run.holder)
        }
    }

    /// Tells the scheduler what claims of timers have reserved, and how many runs workers may get.
    mutating func updateReservations() {
        var reserved = HeldSlots()
        for (job, claim) in timers.queues.claims {
            guard let holder = scheduler.holder(of: job) else { continue }
            reserved.add(claim.limit, claim.worker == nil ? .ofTimers : .ofWorker, for: holder)
        }
        scheduler.reservedByTimers = reserved
        scheduler.limitWorkerRuns(to: workerCapacity, reserving: timers.queues.reservedInWorkers)
    }

    /// The apps for which this node would claim a run or a timer now, if it had a free worker.
    var awaitedApps: Set<AppName> {
        let due = scheduler.hasTimers ? timers.queues.dueJobs.groups : []
        return scheduler.awaitedApps.union(due.compactMap(\.self))
    }
}
