// Pools, which limit concurrent runs across several jobs.
//
// Each run takes one slot. A free slot is briefly reserved for the pending start that is next in
// line, so that priority and age decide rather than which node asks first.

package import Vocabulary

/// A pool's name as used in keys of the ledger.
struct PoolName {
    let text: String

    init(text: String) { self.text = text }
    init(_ pool: ObjectKey) { text = "\(pool.tenant):\(pool.name)" }

    /// The name without the tenant.
    var name: String { String(text.drop { $0 != ":" }.dropFirst()) }

    fileprivate var limitKey: String { "pool/" + text }
    fileprivate var rateKey: String { "pool-rate/" + text }
    fileprivate var usageKey: String { "local/pool/" + text }
    var limiterKey: String { "local/pool-pace/" + text }
    fileprivate var editKey: String { "local/pool-edit/" + text }
}

/// Writes a pool's limit and rate to the ledger keys that claims read.
package enum PoolLimit {
    /// The write that sets the limit of `pool`, or with `nil` removes it.
    package static func write(_ limit: Int?, for pool: ObjectKey) -> LedgerWrite {
        write(limit?.description, to: PoolName(pool).limitKey)
    }

    /// The write that sets or removes the time of the pool's last edit, which may have freed slots.
    package static func write(editedAt time: Instant?, for pool: ObjectKey) -> LedgerWrite {
        write(time?.description, to: PoolName(pool).editKey)
    }

    /// The write that sets the rate of `pool`, or with `nil` removes it.
    package static func write(rate: StartRate?, for pool: ObjectKey) -> LedgerWrite {
        write(rate?.description, to: PoolName(pool).rateKey)
    }

    private static func write(_ value: String?, to key: String) -> LedgerWrite {
        value.map { .put(key, Array($0.utf8)) } ?? .remove(key)
    }
}

extension LeaseStore {
    /// The runs that the store counts against the limit of `pool`, oldest first.
    package func runs(inPool pool: ObjectKey) async throws(StoreError) -> [RunRecord] {
        let holders = try await dryRunClaims(ClaimQuery(pools: [pool])).pools[pool]?.holders ?? []
        var runs = try await openRuns { $0.tenant = pool.tenant }
            .filter { holders.contains($0.key.job) }
        let key = TimerUsage.key(pool: pool)
        for (uid, timers) in try await timerSummary().jobs where timers.counts[.running] != nil {
            guard timers.name == nil || timers.name?.tenant == pool.tenant else { continue }
            try await scanTimers(of: uid, .running) { timer in
                if let run = timer.run, run.ledgerKeys.contains(key) {
                    runs.append(timer.record(of: run))
                }
                return true
            }
        }
        return runs.sorted { $0.id < $1.id }
    }
}

/// The jobs that may be using a pool.
///
/// Slot usage is derived from the jobs' open runs rather than from a counter, so none can leak.
private struct PoolUsage: StoreEncodable {
    /// How long a free slot is reserved for the next start in line, in case no node claims it.
    static let reservationTime = Duration.seconds(2)

    /// How long a job gets no reservations after letting one expire.
    static let lapsePenalty = Duration.seconds(30)

    var jobs: [UID] = []
    /// When a slot was last freed, from which the reservation for the next start is timed.
    var freedAt = Instant.epoch
    /// When each job last let a reservation expire, by uid string.
    var lapsed: [String: Instant] = [:]
    /// When timers began leaving a slot free for each job, by uid string.
    var offered: [String: Instant] = [:]
    /// The uids of the jobs that have used such a reservation since a timer last started.
    var served: Set<String> = []

    /// Decodes the usage, without the times that a clock wrote while it was ahead of `now`.
    init(_ bytes: [UInt8]?, at now: Instant) {
        var reader = ByteReader(bytes ?? [])
        jobs = (ifValid { try reader.texts() } ?? []).map { UID($0) }
        freedAt = ifValid { try reader.instant() } ?? .epoch
        lapsed = ifValid { try reader.named { try $0.instant() } } ?? [:]
        offered = ifValid { try reader.named { try $0.instant() } } ?? [:]
        served = Set(ifValid { try reader.texts() } ?? [])
        if freedAt.isAhead(of: now) { freedAt = .epoch }
        lapsed = lapsed.filter { !$1.isAhead(of: now) }
        offered = offered.filter { !$1.isAhead(of: now) }
    }

    func write(to writer: inout ByteWriter) {
        writer.put(each: jobs) { $0.put($1.text) }
        writer.put(freedAt)
        writer.put(named: lapsed) { $0.put($1) }
        guard !offered.isEmpty || !served.isEmpty else { return }
        writer.put(named: offered) { $0.put($1) }
        writer.put(each: served.sorted()) { $0.put($1) }
    }

    /// Returns how many of the starts `ahead` still have an unexpired reservation.
    ///
    /// If `ahead` would fill all `free` slots, the jobs with expired ones are recorded in `lapsed`.
    mutating func countReservations(
        _ ahead: [PendingStart],
        among free: Int,
        at now: Instant
    ) -> Int {
        let late = ahead.filter {
            max($0.notBefore, freedAt).duration(to: now) >= Self.reservationTime
        }
        if ahead.count >= free {
            for rival in late { lapsed[rival.key.job.text] = now }
        }
        return ahead.count - late.count
    }

    /// Makes timers leave one slot for each job in `ahead` (oldest first); returns how many.
    ///
    /// A job that does not use it in time loses its turn. `freedAt` cannot measure this, because
    /// timers free slots constantly.
    mutating func offer(to ahead: [PendingStart], at now: Instant) -> Int {
        let due = Dictionary(ahead.map { ($0.key.job.text, $0.notBefore) }) { first, _ in first }
        var kept = 0
        for (job, time) in due {
            let since = max(offered[job] ?? now, time)
            if since.duration(to: now) < Self.reservationTime {
                offered[job] = since
                kept += 1
            } else {
                offered[job] = nil
                lapsed[job] = now
            }
        }
        return kept
    }
}

extension StoreModel {
    /// Records that `job` waits for or holds a slot in its pool, or that it has just freed one.
    mutating func usePool(of job: UID, hasFreedSlot: Bool = false) {
        guard let cursor = jobs[job]?.cursor, enterFlow(of: cursor), let key = cursor.pool?.usageKey
        else { return }
        var use = PoolUsage(value(key), at: now)
        if !use.jobs.contains(job) { use.jobs.append(job) }
        if hasFreedSlot { use.freedAt = now }
        ledger[key] = use.bytes
    }

    /// Records that a timer freed a slot, and returns whether any job may be waiting for it.
    mutating func free(slotIn pool: PoolName) -> Bool {
        var use = PoolUsage(value(pool.usageKey), at: now)
        guard !use.jobs.isEmpty else { return false }
        use.freedAt = now
        ledger[pool.usageKey] = use.bytes
        return true
    }

    /// Refuses the claim of the pending start `start` unless its pool allows it to start now.
    ///
    /// It needs a free slot that is not reserved for a start ahead of it, and room under the rate
    /// limit, against which an admitted start is counted.
    mutating func admitToPool(_ start: PendingStart, of job: JobCursor) throws(ClaimRefusal) {
        guard let pool = job.pool else { return }
        if let refusal = fullPools[pool.text] { throw refusal }
        var (free, ahead, use) = slots(in: pool, for: job) { rival, priority in
            guard rival.key.job != job.uid else { return false }
            guard priority == job.flow.priority else { return priority > job.flow.priority }
            return isOlder(rival, start)
        }
        guard free > 0 else {
            let refusal = ClaimRefusal.fullPool(pool.name, limit: limit(of: pool))
            // Cache the refusal: counting visits every job of the pool, too slow to do for each.
            if use.jobs.contains(job.uid) { fullPools[pool.text] = refusal }
            throw refusal
        }
        if ahead.count >= free, let bytes = value(pool.editKey),
            let edited = Instant(rfc3339: String(decoding: bytes, as: UTF8.self)),
            now.duration(to: edited) < PoolUsage.reservationTime
        {
            // An edit may have freed slots. A master wrote its time, which is ignored if far ahead.
            use.freedAt = max(use.freedAt, edited)
        }
        guard free > use.countReservations(ahead, among: free, at: now) else {
            throw .reservedPool(pool.name, limit: limit(of: pool))
        }
        let limiter = rateLimiter(of: pool)
        if let limiter, limiter.available <= 0 {
            throw .poolRate(pool.name, limiter.rate, until: limiter.halfFullAt)
        }
        // A start that the quota is going to refuse must not use up its turn.
        if let (count, refusal) = remainingQuota(of: job.name.tenant), count < 1 { throw refusal }
        if var limiter {
            limiter.consume(1)
            ledger[pool.limiterKey] = limiter.bytes
        }
        use.lapsed[job.uid.text] = nil
        if use.offered.removeValue(forKey: job.uid.text) != nil { use.served.insert(job.uid.text) }
        ledger[pool.usageKey] = use.bytes
    }

    /// The free slots of `pool`, and how many the timers of `job` must keep free for other jobs.
    ///
    /// One is left for each job of equal or higher priority with a due start. If there are too few,
    /// timers alternate with jobs of equal priority. The rate limit now allows `starts` starts.
    mutating func poolCapacity(
        forTimersOf job: JobCursor,
        in pool: PoolName,
        starts: Int,
        _ call: inout TimerCall
    ) -> (free: Int, kept: Int) {
        var (free, ahead, use) = slots(in: pool, for: job) { $1 >= job.flow.priority }
        if free <= 0 { use.offered = [:] }
        let available = min(free, starts)
        // If no slot would remain for timers, jobs of equal priority that had their turn wait.
        if Set(ahead.map(\.key.job)).count >= available {
            ahead.removeAll { rival in
                use.served.contains(rival.key.job.text)
                    && jobs[rival.key.job]?.cursor.flow.priority == job.flow.priority
            }
        }
        let kept = starts > 0 ? use.offer(to: ahead, at: now) : 0
        if available > kept { use.served = [] }  // A timer can start, so all jobs get a new turn.
        if let old = ledger[pool.usageKey], old != use.bytes {
            ledger[pool.usageKey] = use.bytes
            call.outcome.hasChanged = true
        }
        return (free, kept)
    }

    /// The pool's rate limiter, or `nil` if it has no rate.
    mutating func rateLimiter(of pool: PoolName) -> StartRateLimiter? {
        let rate = value(pool.rateKey).flatMap { StartRate(String(decoding: $0, as: UTF8.self)) }
        return rate.map { StartRateLimiter($0, value(pool.limiterKey), at: now) }
    }

    /// The free slots, the starts ahead of `job`, and the usage to store if `job` takes a slot.
    ///
    /// `goesFirst` decides whether a due start of a job with the given priority has precedence.
    private mutating func slots(
        in pool: PoolName,
        for job: JobCursor,
        goesFirst: (PendingStart, _ priority: Int) -> Bool
    ) -> (free: Int, ahead: [PendingStart], use: PoolUsage) {
        var use = PoolUsage(value(pool.usageKey), at: now)
        // Request these in the same round trip as the rest.
        require(.ledger(pool.rateKey))
        require(.ledger(pool.editKey))
        let members = members(of: pool, among: use.jobs, and: job.uid)
        let free = limit(of: pool) - usedSlots(in: pool, by: members)
        guard free > 0 else { return (free, [], use) }
        use.lapsed = use.lapsed.filter { $1.duration(to: now) < PoolUsage.lapsePenalty }
        let ahead = dueStarts(perJob: .max, at: now).filter { rival in
            members.contains(rival.key.job) && use.lapsed[rival.key.job.text] == nil
                && goesFirst(rival, jobs[rival.key.job]?.cursor.flow.priority ?? 0)
        }
        let waiting = Set(pending.values.map(\.pendingStart.key.job))
        use.jobs = members.filter { waiting.contains($0) || jobs[$0]?.cursor.open != 0 }.sorted()
        use.offered = use.offered.filter { waiting.contains(UID($0.key)) }
        use.served = use.served.filter { waiting.contains(UID($0)) }
        return (free, ahead, use)
    }

    /// The slots of `pool`, counted as for a claim.
    mutating func use(of pool: PoolName) -> ClaimDryRun.Pool {
        let members = members(of: pool, among: PoolUsage(value(pool.usageKey), at: now).jobs)
        return ClaimDryRun.Pool(
            limit: limit(of: pool),
            used: usedSlots(in: pool, by: members),
            holders: members.filter { jobs[$0]?.cursor.open != 0 }
        )
    }

    mutating func limit(of pool: PoolName) -> Int {
        value(pool.limitKey).flatMap { Int(String(decoding: $0, as: UTF8.self)) } ?? 0
    }

    /// Those of the `listed` jobs and the `claimant` that are in `pool`, even if they are deleted.
    private mutating func members(
        of pool: PoolName,
        among listed: [UID],
        and claimant: UID? = nil
    ) -> Set<UID> {
        for uid in listed { require(.work(uid)) }
        return Set(listed + [claimant].compactMap(\.self)).filter {
            jobs[$0]?.cursor.pool?.text == pool.text
        }
    }

    private mutating func usedSlots(in pool: PoolName, by members: Set<UID>) -> Int {
        let timers = TimerUsage.count(value(TimerUsage.key(pool)))
        return members.reduce(timers) { $0 + (jobs[$1]?.cursor.open ?? 0) }
    }
}

extension JobCursor {
    package var isInPool: Bool { pool != nil }
    package var hasFollowers: Bool { policy.flow?.followers.isEmpty == false }

    var pool: PoolName? {
        policy.flow?.pool.map { PoolName(ObjectKey(tenant: name.tenant, kind: .pool, name: $0)) }
    }
}
