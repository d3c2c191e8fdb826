// How many of the free slots one job may take, so that others find some too.

package import Vocabulary

extension SchedulerMachine {
    /// The rule by which the jobs that this node knows share each of its kinds of place.
    package var fairShare: FairShare {
        .runs(amongTenants: plans.countByTenant.count > 1, amongJobs: jobs.count > 1)
    }

    /// `job` as a holder of slots; `nil` if it is unknown.
    package func holder(of job: UID) -> Occupancy.Holder? {
        jobs.plan(of: job).map { Occupancy.Holder(job, of: plans.tenant(of: $0)) }
    }

    /// How many more timers `job` may claim of `free` slots, of which timers may use `forTimers`.
    ///
    /// A job that runs in workers gets its share of theirs instead.
    package func timerRoom(of job: UID, free: Int, forTimers: Int) -> Int {
        guard let slot = jobs.slot(of: job), let holder = holder(of: job) else { return forTimers }
        let ofAll = room(of: slot, as: holder, free: free).count
        guard worker(of: slot) == nil else { return ofAll }
        let ofTimers = fairShare.room(holding: held(\.ofTimers, by: holder), free: forTimers).count
        return min(ofAll, ofTimers)
    }

    /// How many more runs of a job may be claimed, besides those `planned` for the next claim.
    ///
    /// `free` is the number of this node's slots that are neither in use, reserved nor planned.
    func room(
        of slot: JobSlot,
        as holder: Occupancy.Holder,
        free: Int,
        besides planned: HeldSlots = HeldSlots()
    ) -> FairShare.Room {
        guard let plan = jobs.plan(of: slot), let need = worker(of: slot) else {
            let taken = held(\.ofNode, by: holder) + planned.ofNode[holder]
            return fairShare.room(holding: taken, free: free)
        }
        // A run in a worker needs both a share of the node's limit and one of its workers' slots.
        let taken = held(\.ofWorkers, by: holder) + planned.ofWorkers[holder]
        let reserved = pendingClaims.requests.reduce(
            planned.ofWorkers.total + reservedByTimers.ofWorkers.total
        ) { $0 + $1.slots.ofWorkers.total }
        let ofNode = fairShare.room(holding: taken, free: workerWaits.nodeCapacity - reserved)
        guard let workers = workerWaits.allSlots(serving: need) else { return ofNode }
        let isShared = workers.haveOtherHandlers || plans.sharesHandler(plan)
        // Neither is exact: slots may have been freed since the poll, or runs be in other workers.
        let spare = max(workers.count - taken.own, spareSlots(for: need) - planned.ofWorkers.total)
        let ofWorkers = FairShare.runs(amongTenants: false, amongJobs: isShared)
            .room(holding: taken, free: spare)
        return ofWorkers.count < ofNode.count ? ofWorkers : ofNode
    }

    /// The slots of one kind that `holder` uses, or that claims have reserved for it.
    private func held(
        _ kind: KeyPath<HeldSlots, Occupancy>,
        by holder: Occupancy.Holder
    ) -> Occupancy.Count {
        let known =
            heldSlots[keyPath: kind][holder] + reservedByTimers[keyPath: kind][holder]
            + justWon[keyPath: kind][holder]
        return pendingClaims.requests.reduce(known) { $0 + $1.slots[keyPath: kind][holder] }
    }

    /// Moves items that wait for a share to the queues for slots, as far as their shares have room.
    mutating func retryShareWaits() {
        guard !shareWaits.queues.isEmpty else { return }
        for index in shareWaits.queues.indices {
            var released = 0
            while let item = shareWaits.queues[index].items.first {
                if let slot = waitingJob(of: item) {
                    let holder = Occupancy.Holder(jobs.uid(of: slot), of: item.tenant)
                    let room = room(of: slot, as: holder, free: pendingClaims.available)
                    // A job that has used up only its own share must not block its tenant's queue.
                    let waitsOnlyForOwnShare =
                        shareWaits.queues[index].share.job == nil && room.count == 0
                        && !room.isTenantFull
                    guard released < room.count || waitsOnlyForOwnShare else { break }
                    if !waitsOnlyForOwnShare { released += 1 }
                    hold(item, for: worker(of: slot))
                }
                _ = shareWaits.queues[index].items.popFirst()
            }
        }
        shareWaits.queues.removeAll(where: \.items.isEmpty)
    }

    /// The job of `item`; `nil` if the item no longer waits.
    func waitingJob(of item: ReadyItem) -> JobSlot? {
        switch item.subject {
        case .job(let slot, let key): jobs.holds(slot, key, in: .ready) ? slot : nil
        case .pendingStart(let id):
            pendingStarts.entries[id].flatMap { jobs.slot(of: $0.pendingStart.key.job) }
        }
    }
}
