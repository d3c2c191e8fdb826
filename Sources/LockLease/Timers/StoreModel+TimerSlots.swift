// Counts the runs of timers against their tenant's quota and their job's pool.

package import Vocabulary

/// The ledger keys that count open timer runs by pool and tenant.
///
/// Each run records the keys that count it, and the commit that ends it decrements them. So editing
/// a job or a quota cannot leak a slot.
package enum TimerUsage {
    private static let poolPrefix = "local/pool-timers/"

    package static func key(tenant: String) -> String { "local/running-timers/" + tenant }
    static func key(_ pool: PoolName) -> String { poolPrefix + pool.text }

    package static func key(pool: ObjectKey) -> String { key(PoolName(pool)) }

    /// Parses the count stored under one of these keys.
    package static func count(_ bytes: [UInt8]?) -> Int {
        bytes.flatMap { Int(String(decoding: $0, as: UTF8.self)) } ?? 0
    }

    fileprivate static func pool(of key: String) -> PoolName? {
        key.hasPrefix(poolPrefix) ? PoolName(text: String(key.dropFirst(poolPrefix.count))) : nil
    }
}

/// How many timers may start now.
struct TimerAdmission {
    var count: Int
    /// The ledger keys under which the admitted timers were counted.
    var usageKeys: [String] = []
    /// The limit that blocks the remaining timers; `retry` is when to ask again.
    var refusal: ClaimRefusal?
    var retry: Instant?

    /// ``refusal`` as a node needs to know it.
    var obstacle: TimerOutcome.Obstacle? {
        switch refusal {
        case nil: nil
        case .fullPool, .reservedPool: .pool
        case .poolRate: .rate
        default: .quota
        }
    }

    fileprivate mutating func limit(to available: Int, by refusal: ClaimRefusal, until: Instant) {
        guard available < count else { return }
        count = max(0, available)
        self.refusal = refusal
        retry = until
    }
}

extension StoreModel {
    /// The polling intervals, needed because a node is not notified when other nodes free slots.
    private static let poolPollInterval = Duration.milliseconds(200)
    private static let quotaPollInterval = Duration.seconds(1)

    /// Reserves slots and starts for as many of the `wanted` timers as pool and quota allow.
    ///
    /// The limits apply in turn: the timers' share of the quota, the quota, pool slots, pool rate.
    mutating func admit(
        timers wanted: Int,
        of job: JobCursor,
        _ call: inout TimerCall
    ) -> TimerAdmission {
        var admission = TimerAdmission(count: wanted)
        guard wanted > 0 else { return admission }
        let tenant = job.name.tenant
        if let (available, refusal) = remainingQuota(of: tenant) {
            let (key, nextPoll) = (TimerUsage.key(tenant: tenant), now + Self.quotaPollInterval)
            let used = TimerUsage.count(value(key))
            admission.usageKeys.append(key)
            if let limit = runQuota(of: tenant)?.running {
                let share = FairShare.forTimers(of: limit)
                let overShare = ClaimRefusal.timerShare(share, limit: limit)
                admission.limit(to: share - used, by: overShare, until: nextPoll)
            }
            admission.limit(to: available, by: refusal, until: nextPoll)
        }
        if let pool = job.pool {
            admission.usageKeys.append(TimerUsage.key(pool))
            let limiter = rateLimiter(of: pool)
            let starts = limiter?.available ?? .max
            let (free, reserved) = poolCapacity(forTimersOf: job, in: pool, starts: starts, &call)
            let nextPoll = now + Self.poolPollInterval
            let size = limit(of: pool)
            let noSlot: ClaimRefusal =
                free > 0 ? .reservedPool(pool.name, limit: size) : .fullPool(pool.name, limit: size)
            admission.limit(to: free - reserved, by: noSlot, until: nextPoll)
            if var limiter {
                let available = max(0, limiter.available - reserved)
                limiter.consume(min(available, admission.count))
                // The bucket may be full, with all its tokens reserved for other jobs.
                let retry = limiter.halfFullAt > now ? limiter.halfFullAt : nextPoll
                let refusal = ClaimRefusal.poolRate(pool.name, limiter.rate, until: retry)
                admission.limit(to: available, by: refusal, until: retry)
                if admission.count > 0 { ledger[pool.limiterKey] = limiter.bytes }
            }
        }
        guard admission.count > 0 else { return admission }
        if runQuota(of: tenant) != nil { countStarts(admission.count, of: tenant) }
        for key in admission.usageKeys { add(admission.count, to: key) }
        return admission
    }

    /// Decrements the count under `key`; returns whether other jobs may be waiting for the slot.
    mutating func releaseSlot(_ key: String) -> Bool {
        add(-1, to: key)
        return TimerUsage.pool(of: key).map { free(slotIn: $0) } ?? false
    }

    private mutating func add(_ number: Int, to key: String) {
        let count = TimerUsage.count(value(key)) + number
        ledger[key] = count > 0 ? Array("\(count)".utf8) : nil
    }
}
