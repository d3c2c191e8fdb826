// Claims in flight to the store, the slots they reserve, and whether more may be sent.

internal import LockLease
internal import Vocabulary

/// A random wait that grows with every failure in a row.
///
/// - SeeAlso: Brooker, "Exponential Backoff and Jitter", 2015 (full jitter).
struct Backoff: Sendable {
    private var failures = 0
    private(set) var until: MonotonicInstant?

    func isOver(at now: MonotonicInstant) -> Bool {
        until.map { $0 <= now } ?? true
    }

    mutating func fail(
        at now: MonotonicInstant,
        _ settings: SchedulerSettings,
        _ random: inout SeededGenerator
    ) {
        let bound = min(settings.backoffLimit, settings.backoff * (1 << min(failures, 20)))
        failures += 1
        until = now + .milliseconds(Int64.random(in: 1...bound.milliseconds, using: &random))
    }

    mutating func succeed() {
        failures = 0
        until = nil
    }
}

/// A claim that was sent and has no final response yet.
struct ClaimRequest: Sendable {
    enum Subject: Sendable {
        case job(JobSlot, JobKey, to: Instant, catchUpRuns: Int?)
        case trigger(TriggerID)
    }

    let id: RequestID
    var items: [ClaimItem]
    /// What each item is about, in the items' order.
    var subjects: [Subject]
    /// The number of run slots that the request reserves.
    var runs: Int
    let sentAt: Moment
    /// The number of the request's runs that need each kind of worker.
    var workers: [WorkerRequirement: Int] = [:]
    /// Set while the outcome is unknown and the request waits to be sent again.
    var isUnknown = false
    /// Whether an earlier attempt may have committed, regardless of a retry's outcome.
    ///
    /// The duration of such a request does not measure the store's latency.
    var mayHaveCommitted = false
    /// The tenant whose lane (a separate queue to the store) carries the request, if any.
    var lane: String?

    var isInLane: Bool { lane != nil }
}

/// This node's unanswered claims, which are requests to the store for the right to start runs.
struct PendingClaims: Sendable {
    private(set) var requests: [ClaimRequest] = []
    /// Until when this node may rely on its session in the store, and so may send claims.
    var trustedUntil: MonotonicInstant?
    /// The node's last reported capacity for more runs, minus the runs started since.
    var free = 0
    var backoff = Backoff()
    /// Whether the first claim of the current burst has been sent.
    var isInBurst = false

    /// How many more runs may be planned; negative if there are fewer slots than reservations.
    var available: Int { free - requests.reduce(0) { $0 + $1.runs } }

    /// The number of requests that count against ``SchedulerSettings/requestLimit``.
    var count: Int { requests.count { !$0.isInLane } }

    func reserved(byLaneOf tenant: String) -> Int {
        requests.reduce(0) { $0 + ($1.lane == tenant ? $1.runs : 0) }
    }

    var workers: [WorkerRequirement: Int] {
        requests.reduce([:]) { $0.merging($1.workers, uniquingKeysWith: +) }
    }

    func isTrusted(at now: MonotonicInstant) -> Bool {
        trustedUntil.map { now < $0 } ?? false
    }

    mutating func send(_ request: ClaimRequest) {
        requests.append(request)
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
        var request = requests[index]
        var withdrawn: [(ClaimRequest.Subject, ClaimItem)] = []
        let pairs = zip(request.subjects, request.items)
        (request.items, request.subjects) = ([], [])
        for (subject, item) in pairs {
            if jobs.contains(item.job) {
                withdrawn.append((subject, item))
                request.runs -= item.runCount
            } else {
                request.items.append(item)
                request.subjects.append(subject)
            }
        }
        if request.items.isEmpty { requests.remove(at: index) } else { requests[index] = request }
        return withdrawn
    }

    /// Moves the items of `jobs` from a request to the end of `target`, which is made if need be.
    ///
    /// - Returns: Whether there was anything to move.
    mutating func moveToLane(
        _ jobs: Set<UID>,
        of tenant: String,
        from id: RequestID,
        to target: RequestID,
        needing workers: [UID: WorkerRequirement]
    ) -> Bool {
        guard let sentAt = requests.first(where: { $0.id == id })?.sentAt else { return false }
        let moved = withdraw(jobs, from: id)
        var laneRequest =
            finish(target)
            ?? ClaimRequest(id: target, items: [], subjects: [], runs: 0, sentAt: sentAt)
        laneRequest.lane = tenant
        let source = requests.firstIndex { $0.id == id }
        for (subject, item) in moved {
            laneRequest.items.append(item)
            laneRequest.subjects.append(subject)
            laneRequest.runs += item.runCount
            guard let worker = workers[item.job] else { continue }
            laneRequest.workers[worker, default: 0] += item.runCount
            if let source { requests[source].workers[worker]? -= item.runCount }
        }
        if !laneRequest.items.isEmpty { send(laneRequest) }
        return !moved.isEmpty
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

    mutating func dropAll() -> [ClaimRequest] {
        defer { requests = [] }
        return requests
    }
}

extension ClaimItem {
    var runCount: Int {
        switch subject {
        case .scheduledTimes(_, _, let runs, _): runs.count
        case .trigger: 1
        }
    }
}
