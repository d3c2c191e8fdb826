// Claims of jobs with a flow: set aside by the shell, and kept from taking all slots.

internal import LockLease
package import Vocabulary

/// What is known of the lanes in which the shell claims each tenant's chains, parts and pools.
struct Lanes: Sendable {
    /// The jobs that were set aside when they were last claimed; the index does not tell.
    var jobs: Set<JobSlot> = []
    /// By tenant: what may be claimed once its lane has reserved fewer slots; none is empty.
    var waiting: [String: BinaryHeap<ReadyItem>] = [:]
    var latency = ClaimLatency()
    /// As ``SchedulerMachine/stagger``, by the time that claims take in lanes.
    var stagger = Duration.zero
    /// How long the items of a refused claim rest.
    var backoff = Backoff()

    var waitingCount: Int { waiting.values.reduce(0) { $0 + $1.count } }

    mutating func hold(_ item: ReadyItem) {
        waiting[item.tenant, default: BinaryHeap()].insert(item)
    }

    mutating func removeAllWaiting() -> [ReadyItem] {
        defer { waiting = [:] }
        return waiting.sorted { $0.key < $1.key }.flatMap(\.value.all)
    }
}

extension SchedulerMachine {
    /// Takes the items of `uids` out of a claim that is not sent yet, into one that holds up no
    /// other.
    ///
    /// They keep their order, behind those of `other` if that is given: a claim that was set aside
    /// and is not sent yet either. The shell answers the new claim as any other.
    ///
    /// - Returns: The claim that has them now; `nil` if `id` has none of them.
    package mutating func setAside(
        _ uids: Set<UID>,
        of tenant: String,
        from id: RequestID,
        joining other: RequestID?
    ) -> RequestID? {
        let target = other ?? RequestID(Self.name(using: &random))
        var workers: [UID: WorkerNeed] = [:]
        for uid in uids {
            guard let slot = jobs.slot(of: uid) else { continue }
            workers[uid] = worker(of: slot)
            lanes.jobs.insert(slot)
        }
        let hasMoved = pendingClaims.setAside(
            uids,
            of: tenant,
            from: id,
            to: target,
            needing: workers
        )
        return hasMoved ? target : nil
    }

    /// Whether the shell will set `item` aside, as far as is known.
    func isForLane(_ item: ReadyItem) -> Bool {
        guard !lanes.jobs.isEmpty else { return false }
        let slot =
            switch item.subject {
            case .job(let slot, _): slot
            case .trigger(let id):
                triggers.entries[id].flatMap { jobs.slot(of: $0.trigger.key.job) }
            }
        return slot.map(lanes.jobs.contains) ?? false
    }

    /// How many more slots a tenant's lane may reserve: it leaves as many as it holds.
    ///
    /// Or a lane that is slow would hold all slots, with its older items, and run nothing in them.
    func laneRoom(of tenant: String, free: Int, planned: Int = 0) -> Int {
        (free - pendingClaims.reserved(byLaneOf: tenant) - planned + 1) / 2
    }

    /// Gives what waited for its lane another try, as far as that has room.
    mutating func feedLanes(at now: Moment) {
        guard !lanes.waiting.isEmpty else { return }
        for tenant in lanes.waiting.keys.sorted() {
            var room = laneRoom(of: tenant, free: pendingClaims.available)
            while room > 0, let item = lanes.waiting[tenant]?.popFirst() {
                // What others have taken meanwhile leaves its place to the next.
                let before = ready.count + pendingReads.count
                retry(item, at: now)
                room -= ready.count + pendingReads.count - before
            }
            if lanes.waiting[tenant]?.isEmpty == true { lanes.waiting[tenant] = nil }
        }
    }

    /// How much later each next node tries the job in `slot`.
    func stagger(for slot: JobSlot) -> Duration {
        !lanes.jobs.isEmpty && lanes.jobs.contains(slot) ? max(stagger, lanes.stagger) : stagger
    }
}
