// Tracks the free slots of workers, which timers use too, although other code claims those.

package import Vocabulary

extension SchedulerMachine {
    /// The apps with runs that are due here, and wait for a worker.
    package var awaitedApps: Set<AppName> { workerWaits.awaitedApps }

    /// Which workers have jobs only at other nodes.
    package var workerPlacement: WorkerPlacement { ranking.workerPlacement }

    /// The workers that can run `job`; `nil` if it does not run in a worker.
    package func workerRequirement(of job: UID) -> WorkerRequirement? {
        jobs.slot(of: job).flatMap(worker)
    }

    /// Sets how many more runs in workers this node accepts, and what timer claims have reserved.
    package mutating func limitWorkerRuns(
        to capacity: Int,
        reserving reserved: [WorkerRequirement: Int]
    ) {
        workerWaits.nodeCapacity = capacity
        workerWaits.reservedForTimers = reserved
    }

    /// The free slots of suitable workers that no claim in flight has reserved.
    package func spareSlots(for need: WorkerRequirement) -> Int {
        workerWaits.capacity(for: need, besides: pendingClaims.workers)
    }

    /// The builds of the workers that meet `need`.
    package func builds(for need: WorkerRequirement) -> AvailableBuilds {
        AvailableBuilds(workerWaits.slots(serving: need), newest: ranking.newestBuild(of: need.app))
    }
}
