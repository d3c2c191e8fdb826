// What runs of timers take of pools and quotas.

package import Vocabulary

/// The keys of the ledger that count open runs of timers, which no job's cursor does.
///
/// A run names the keys that count it, and its end counts them down in the same commit. So no edit
/// of a job or a quota lets a place leak.
package enum TimerUse {
    private static let poolPrefix = "local/pool-timers/"

    package static func key(tenant: String) -> String { "local/running-timers/" + tenant }
    static func key(_ pool: PoolName) -> String { poolPrefix + pool.text }

    package static func key(pool: ObjectKey) -> String { key(PoolName(pool)) }

    /// How many runs of timers a tenant may have under the quota `running`, or a node in its
    /// slots: three quarters, and at least one.
    ///
    /// Timers can wait, and a scheduled start that finds no room is skipped in the end.
    package static func share(of whole: Int) -> Int { max(1, whole - (whole - 1) / 4 - 1) }

    /// What such a key says.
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
    /// The keys under which they have been counted.
    var places: [String] = []
    /// What keeps the others back, and when to ask again.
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
    /// Nothing tells a node of the places that others free, so it asks again after these.
    private static let poolLook = Duration.milliseconds(200)
    private static let quotaLook = Duration.seconds(1)

    /// Takes places and starts for as many of `wanted` timers as pool and quota allow.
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
            admission.limit(to: min(room, own), by: .quota, until: now.advanced(by: Self.quotaLook))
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
            let look = now.advanced(by: Self.poolLook)
            admission.limit(to: free - kept, by: .pool, until: look)
            if var pace {
                let room = max(0, pace.room - kept)
                pace.take(min(room, admission.count))
                // The bucket may be full of what is kept for others.
                admission.limit(to: room, by: .rate, until: pace.refill > now ? pace.refill : look)
                if admission.count > 0 { save(pace, of: pool) }
            }
        }
        guard admission.count > 0 else { return admission }
        _ = admit(admission.count, of: tenant, at: now)
        for key in admission.places { add(admission.count, to: key) }
        return admission
    }

    /// Counts one run out of `key`; answers whether other jobs may have waited for that.
    mutating func leave(_ key: String, at now: Instant) -> Bool {
        add(-1, to: key)
        return TimerUse.pool(of: key).map { free(placeIn: $0, at: now) } ?? false
    }

    private mutating func add(_ number: Int, to key: String) {
        let count = TimerUse.count(value(key)) + number
        ledger[key] = count > 0 ? Array("\(count)".utf8) : nil
    }
}
