// Pools: so many runs at once over several jobs.

package import Vocabulary

/// A pool's limit, where claims find it.
package enum PoolLimit {
    static func key(_ tenant: String, _ name: String) -> String { "pool/\(tenant):\(name)" }

    /// The write that sets the limit of `pool`, or with `nil` removes it.
    package static func write(_ limit: Int?, for pool: ObjectKey) -> LedgerWrite {
        let key = key(pool.tenant, pool.name)
        return limit.map { .put(key, Array("\($0)".utf8)) } ?? .remove(key)
    }
}

/// Who may be using a pool.
///
/// Places are not counted up and down: the jobs' open runs are the count, so none can leak.
private struct PoolUse {
    /// How long a free place is kept for the start whose turn it is; no node may want that one.
    static let precedence = Duration.seconds(2)

    /// For so long no place is kept again for a job that has let one go by.
    static let lapse = Duration.seconds(30)

    var jobs: [UID] = []
    var freedAt = Instant.epoch
    /// When each job has last let a place go by, by the text of its uid.
    var lapsed: [String: Instant] = [:]

    init(_ bytes: [UInt8]?) {
        var reader = CompactReader(bytes ?? [])
        jobs = ((try? reader.texts()) ?? []).map { UID($0) }
        freedAt = (try? reader.instant()) ?? .epoch
        let times = try? reader.named { reader throws(UnreadableValue) in try reader.instant() }
        lapsed = times ?? [:]
    }

    var bytes: [UInt8] {
        var writer = CompactWriter()
        writer.put(each: jobs) { $0.put($1.text) }
        writer.put(freedAt)
        writer.put(named: lapsed) { $0.put($1) }
        return writer.bytes
    }
}

extension StoreModel {
    /// Notes that `job` waits for its pool or has a place in it, or that it has freed one `at`.
    mutating func usePool(of job: UID, freeingAt now: Instant? = nil) {
        guard let cursor = jobs[job]?.cursor, enterFlow(of: cursor),
            let key = cursor.poolKey.map({ "local/" + $0 })
        else { return }
        var use = PoolUse(value(key))
        if !use.jobs.contains(job) { use.jobs.append(job) }
        use.freedAt = now ?? use.freedAt
        ledger[key] = use.bytes
    }

    /// Why the pool of `job` has no place for `trigger`; `nil` if it has one.
    mutating func poolRefusal(
        of trigger: Trigger,
        _ job: JobCursor,
        at now: Instant
    ) -> ClaimOutcome? {
        guard let key = job.poolKey else { return nil }
        var use = PoolUse(value("local/" + key))
        let limit = value(key).flatMap { Int(String(decoding: $0, as: UTF8.self)) } ?? 0
        for uid in use.jobs { has(.work(uid)) }
        let members = Set(use.jobs + [job.uid]).filter { jobs[$0]?.cursor.poolKey == key }
        let free = members.reduce(limit) { $0 - (jobs[$1]?.cursor.open ?? 0) }
        guard free > 0 else { return .taken(cursor: job.at) }
        use.lapsed = use.lapsed.filter { $1.duration(to: now) < PoolUse.lapse }
        use.lapsed[job.uid.text] = nil
        let ahead = dueTriggers(limit: .max, at: now).filter { rival in
            guard rival.key.job != job.uid, members.contains(rival.key.job),
                use.lapsed[rival.key.job.text] == nil
            else { return false }
            let priority = jobs[rival.key.job]?.cursor.flow.priority ?? 0
            guard priority == job.flow.priority else { return priority > job.flow.priority }
            return (rival.notBefore, rival.id) < (trigger.notBefore, trigger.id)
        }
        let lapsed = ahead.filter {
            max($0.notBefore, use.freedAt).duration(to: now) >= PoolUse.precedence
        }
        guard ahead.count - lapsed.count < free else { return .early(clock: now) }
        if ahead.count >= free {
            for rival in lapsed { use.lapsed[rival.key.job.text] = now }
        }
        let waiting = Set(pending.values.map(\.trigger.key.job))
        use.jobs = members.filter { waiting.contains($0) || jobs[$0]?.cursor.open != 0 }.sorted()
        ledger["local/" + key] = use.bytes
        return nil
    }
}

extension JobCursor {
    fileprivate var poolKey: String? { gate.flow?.pool.map { PoolLimit.key(name.tenant, $0) } }
}
