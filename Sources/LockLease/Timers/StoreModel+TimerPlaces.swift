// Pool and quota accounting for timer runs.

package import Vocabulary

/// The ledger keys that count open timer runs, which job cursors do not count.
///
/// Each run records the keys that count it, and the commit that ends it decrements them. So editing
/// a job or a quota cannot leak a slot.
package enum TimerUse {
    private static let poolPrefix = "local/pool-timers/"

    package static func key(tenant: String) -> String { "local/running-timers/" + tenant }
    static func key(_ pool: PoolName) -> String { poolPrefix + pool.text }

    package static func key(pool: ObjectKey) -> String { key(PoolName(pool)) }

    /// Returns the share of a tenant's `running` quota, or of a node's slots, that timer runs may
    /// use: three quarters, and at least one.
    ///
    /// Timers can wait, whereas a scheduled start that finds no free slot is eventually skipped.
    package static func share(of whole: Int) -> Int { max(1, whole - (whole - 1) / 4 - 1) }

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
    var places: [String] = []
    /// The limit that blocks the remaining timers; `retry` is when to ask again.
    var obstacle: TimerOutcome.Obstacle?
    var retry: Instant?

    fileprivate mutating func limit(
        to room: Int,
        by obstacle: TimerOutcome.Obstacle,
        until: Instant
    ) {
        guard room < count else { return }
        count = max(0, room)
        self.obstacle = obstacle
        retry = until
    }
}

extension StoreModel {
    /// The polling intervals, needed because a node is not notified when other nodes free slots.
    private static let poolPollInterval = Duration.milliseconds(200)
    private static let quotaPollInterval = Duration.seconds(1)

    /// Reserves slots and starts for as many of the `wanted` timers as pool and quota allow.
    mutating func admit(
        timers wanted: Int,
        of job: JobCursor,
        _ call: inout TimerCall
    ) -> TimerAdmission {
        let now = call.now
        var admission = TimerAdmission(count: wanted)
        guard wanted > 0 else { return admission }
        let tenant = job.name.tenant
        if let room = quotaRoom(of: tenant, at: now) {
            let key = TimerUse.key(tenant: tenant)
            let share = runQuota(of: tenant)?.running.map(TimerUse.share) ?? .max
            let own = share - TimerUse.count(value(key))
            admission.places.append(key)
            admission.limit(
                to: min(room, own),
                by: .quota,
                until: now.advanced(by: Self.quotaPollInterval)
            )
        }
        if let pool = job.pool {
            admission.places.append(TimerUse.key(pool))
            let pace = pace(of: pool, at: now)
            let (free, kept) = poolRoom(
                forTimersOf: job,
                in: pool,
                starts: pace?.room ?? .max,
                &call
            )
            let look = now.advanced(by: Self.poolPollInterval)
            admission.limit(to: free - kept, by: .pool, until: look)
            if var pace {
                let room = max(0, pace.room - kept)
                pace.take(min(room, admission.count))
                // The bucket may be full, with all its tokens reserved for other jobs.
                admission.limit(to: room, by: .rate, until: pace.refill > now ? pace.refill : look)
                if admission.count > 0 { save(pace, of: pool) }
            }
        }
        guard admission.count > 0 else { return admission }
        _ = admit(admission.count, of: tenant, at: now)
        for key in admission.places { add(admission.count, to: key) }
        return admission
    }

    /// Decrements the count under `key`; returns whether other jobs may be waiting for the slot.
    mutating func leave(_ key: String, at now: Instant) -> Bool {
        add(-1, to: key)
        return TimerUse.pool(of: key).map { free(placeIn: $0, at: now) } ?? false
    }

    private mutating func add(_ number: Int, to key: String) {
        let count = TimerUse.count(value(key)) + number
        ledger[key] = count > 0 ? Array("\(count)".utf8) : nil
    }
}
