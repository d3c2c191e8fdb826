// Claims in flight to the store, the slots they reserve, and whether more may be sent.

internal import LockLease
internal import Vocabulary

/// A random wait that grows with every failure in a row.
///
/// - SeeAlso: Brooker, "Exponential Backoff and Jitter", 2015 (full jitter).
struct Backoff: Sendable {
    private var failures = 0
    private(set) var until: MonotonicInstant?

    func isOver(at now: MonotonicInstant) -> Bool { until.isNil(orAtMost: now) }

    mutating func fail(
        at now: MonotonicInstant,
        _ settings: SchedulerSettings,
        _ random: inout SeededGenerator
    ) {
        let bound = min(settings.backoffLimit, settings.backoff * (1 << min(failures, 20)))
        failures += 1
        until = now + .milliseconds(Int64.random(in: 1...bound.milliseconds, using: &random))
    }

    mutating func succeed() { self = Self() }
}

/// A claim that was sent and has no final response yet.
struct ClaimRequest: Sendable {
    enum Subject: Sendable {
        /// A job's scheduled times up to `to`.
        ///
        /// If more due times remain for a later claim, `caughtUp` counts the catch-up runs so far.
        case job(JobSlot, JobKey, to: Instant, caughtUp: Int?)
        /// A stored request to start a run outside the schedule, such as a manual start or a retry.
        case pendingStart(PendingStartID)
    }

    /// Assigned when the request is complete, so that an empty one uses no random numbers.
    var id = RequestID("")
    var items: [ClaimItem] = []
    /// What each item is about, in the items' order.
    var subjects: [Subject] = []
    /// The worker that each item needs, if any, in the items' order.
    var needs: [WorkerRequirement?] = []
    /// The job of each item with its tenant, in the items' order.
    var holders: [Occupancy.Holder] = []
    /// The slots that the request reserves.
    var slots = HeldSlots()
    let sentAt: Moment
    /// The number of the request's runs that need each kind of worker.
    var workers: [WorkerRequirement: Int] = [:]
    /// Set while the outcome is unknown and the request waits to be sent again.
    var isUnknown = false
    /// Whether an earlier attempt may have committed, regardless of a retry's outcome.
    ///
    /// The duration of such a request does not measure the store's latency.
    var mayHaveCommitted = false
    /// The tenant whose lane (its own queue for slow claims) carries the request, if any.
    var lane: String?

    var isInLane: Bool { lane != nil }

    /// The number of the node's slots that the request reserves; runs in workers take none.
    var runs: Int { slots.ofNode.total }

    mutating func add(
        _ item: ClaimItem,
        of tenant: String,
        about subject: Subject,
        for worker: WorkerRequirement?
    ) {
        let holder = Occupancy.Holder(item.job, of: tenant)
        if let worker { workers[worker, default: 0] += item.runCount }
        slots.add(item.runCount, worker == nil ? .ofNode : .ofWorker, for: holder)
        items.append(item)
        subjects.append(subject)
        needs.append(worker)
        holders.append(holder)
    }

    /// Removes and returns the items of `jobs`, with their reservations.
    mutating func remove(_ jobs: Set<UID>) -> [(Subject, ClaimItem)] {
        let old = self
        (subjects, items, needs, holders, workers, slots) = ([], [], [], [], [:], HeldSlots())
        for (index, item) in old.items.enumerated() where !jobs.contains(item.job) {
            let tenant = old.holders[index].tenant
            add(item, of: tenant, about: old.subjects[index], for: old.needs[index])
        }
        return zip(old.subjects, old.items).filter { _, item in jobs.contains(item.job) }
    }
}

/// This node's unanswered claims.
struct PendingClaims: Sendable {
    var requests: [ClaimRequest] = []
    /// Until when this node may rely on its session in the store, and so may send claims.
    var trustedUntil: MonotonicInstant?
    /// The node's last reported capacity for more runs, minus the runs started since.
    var free = 0
    var backoff = Backoff()
    /// Whether the last claim left ready work behind, so that the next may be a full-size batch.
    var isInBurst = false

    /// How many more runs may be planned; negative if there are fewer slots than reservations.
    var available: Int { free - requests.reduce(0) { $0 + $1.runs } }

    /// The number of requests that count against ``SchedulerSettings/requestLimit``.
    var count: Int { requests.count { !$0.isInLane } }

    func reserved(byLaneOf tenant: String) -> Int {
        requests.reduce(0) { $0 + ($1.lane == tenant ? $1.runs : 0) }
    }

    /// The number of runs in all requests that need each kind of worker.
    var workers: [WorkerRequirement: Int] {
        requests.reduce([:]) { $0.merging($1.workers, uniquingKeysWith: +) }
    }

    func isTrusted(at now: MonotonicInstant) -> Bool {
        trustedUntil.map { now < $0 } ?? false
    }

    /// Removes and returns a completed request; `nil` if it was already dropped.
    mutating func finish(_ id: RequestID) -> ClaimRequest? {
        guard let index = requests.firstIndex(where: { $0.id == id }) else { return nil }
        return requests.remove(at: index)
    }

    /// Marks a request's outcome as unknown, and returns whether the request exists.
    mutating func markUnknown(_ id: RequestID) -> Bool {
        guard let index = requests.firstIndex(where: { $0.id == id }) else { return false }
        requests[index].isUnknown = true
        requests[index].mayHaveCommitted = true
        return true
    }

    /// Removes the items of `jobs` from a request, and drops the request if it becomes empty.
    mutating func withdraw(
        _ jobs: Set<UID>,
        from id: RequestID
    ) -> [(ClaimRequest.Subject, ClaimItem)] {
        guard let index = requests.firstIndex(where: { $0.id == id }) else { return [] }
        let withdrawn = requests[index].remove(jobs)
        if requests[index].items.isEmpty { requests.remove(at: index) }
        return withdrawn
    }

    func mayHaveCommitted(_ id: RequestID) -> Bool {
        requests.contains { $0.id == id && $0.mayHaveCommitted }
    }

    /// Returns the oldest request whose outcome is unknown, and marks it as resent.
    mutating func takeUnknown() -> ClaimRequest? {
        guard let index = requests.firstIndex(where: \.isUnknown) else { return nil }
        requests[index].isUnknown = false
        return requests[index]
    }
}

extension ClaimItem {
    var runCount: Int {
        switch subject {
        case .scheduledTimes(_, _, let runs, _): runs.count
        case .pendingStart: 1
        }
    }
}
