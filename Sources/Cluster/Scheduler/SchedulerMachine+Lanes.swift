// Keeps the slower claims of chains, shards and pools from delaying others or taking all run slots.

internal import LockLease
package import Vocabulary

/// The state of the lanes, which are per-tenant queues for slow claims.
///
/// Claims take the store longer if a job depends on others, is split into shards, or shares a
/// concurrency pool.
struct Lanes: Sendable {
    /// The jobs whose last claim went to a lane, which the index does not record.
    var jobs: Set<JobSlot> = []
    /// Each tenant's due items that are held back because its lane has reserved its share of slots.
    var waiting: [String: BinaryHeap<ReadyItem>] = [:]
    var latency = ClaimLatency()
    /// The delay between successive nodes' attempts, derived from the claim latency in lanes.
    var stagger = Duration.zero
    /// The backoff for the items of a refused claim.
    var backoff = Backoff()

    var waitingCount: Int { waiting.values.reduce(0) { $0 + $1.count } }

    mutating func hold(_ item: ReadyItem) {
        waiting[item.tenant, default: BinaryHeap()].insert(item)
    }

    mutating func removeAllWaiting() -> [ReadyItem] {
        exchange(&waiting, with: [:]).sorted { $0.key < $1.key }.flatMap(\.value.all)
    }
}

extension SchedulerMachine {
    /// Moves the items of `uids` from an unsent claim into a lane claim, which blocks no other.
    ///
    /// The items keep their order. They are appended to `other` if it is given, which must be an
    /// unsent lane claim. The caller reports the new claim's outcome like any other.
    ///
    /// - Returns: The claim that now has the items; `nil` if `id` has none of them.
    package mutating func moveToLane(
        _ uids: Set<UID>,
        of tenant: String,
        from id: RequestID,
        joining other: RequestID?
    ) -> RequestID? {
        let target = other ?? makeRequestID()  // `finish` below takes `other` out, to extend it.
        lanes.jobs.formUnion(uids.compactMap { jobs.slot(of: $0) })
        guard let sentAt = pendingClaims.requests.first(where: { $0.id == id })?.sentAt else {
            return nil
        }
        let moved = pendingClaims.withdraw(uids, from: id)
        var request = pendingClaims.finish(target) ?? ClaimRequest(id: target, sentAt: sentAt)
        request.lane = tenant
        for (subject, item) in moved {
            request.add(item, of: tenant, about: subject, for: workerRequirement(of: item.job))
        }
        if !request.items.isEmpty { pendingClaims.requests.append(request) }
        return moved.isEmpty ? nil : target
    }

    /// Whether `item` is expected to reserve slots in a tenant's lane, as its last claim did.
    func isForLane(_ item: ReadyItem) -> Bool {
        guard !lanes.jobs.isEmpty else { return false }
        let slot =
            switch item.subject {
            case .job(let slot, _): slot
            case .pendingStart(let id):
                pendingStarts.entries[id].flatMap { jobs.slot(of: $0.pendingStart.key.job) }
            }
        return slot.map { lanes.jobs.contains($0) && worker(of: $0) == nil } ?? false
    }

    /// How many more run slots a tenant's lane may reserve.
    func laneCapacity(of tenant: String, free: Int, planned: [String: Int] = [:]) -> Int {
        let reserved = pendingClaims.reserved(byLaneOf: tenant) + planned[tenant, default: 0]
        return FairShare.forLane(holding: reserved, free: free)
    }

    /// Retries the items that waited for their lane, as far as the lane has room.
    mutating func retryLaneWaits(at now: Moment) {
        guard !lanes.waiting.isEmpty else { return }
        for tenant in lanes.waiting.keys.sorted() {
            var capacity = laneCapacity(of: tenant, free: pendingClaims.available)
            while capacity > 0, let item = lanes.waiting[tenant]?.popFirst() {
                // An item that another node has claimed meanwhile uses no room.
                let before = ready.count + pendingReads.count
                retry(item, at: now)
                capacity -= ready.count + pendingReads.count - before
            }
            if lanes.waiting[tenant]?.isEmpty == true { lanes.waiting[tenant] = nil }
        }
    }

    /// The delay between successive nodes' attempts to claim the job in `slot`.
    func stagger(for slot: JobSlot) -> Duration {
        !lanes.jobs.isEmpty && lanes.jobs.contains(slot) ? max(stagger, lanes.stagger) : stagger
    }
}
