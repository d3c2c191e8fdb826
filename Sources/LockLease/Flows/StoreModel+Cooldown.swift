// A delay that counts from the end of a job's last run.

package import Vocabulary

/// The last end of a job that has a cooldown, as the ledger keeps it.
package enum Cooldown {
    package static func key(_ job: UID) -> String { FlowStep.prefix(of: job) + "last-end" }

    /// When a cooldown of `length` is over, by the entry at ``key(_:)``; `nil` if it is by `now`.
    package static func end(of length: Duration, by entry: [UInt8]?, at now: Instant) -> Instant? {
        var reader = CompactReader(entry ?? [])
        // What a clock has written that was far ahead must not hold the job up for as long.
        guard let last = try? reader.instant(), now.duration(to: last) < length + .seconds(60)
        else { return nil }
        let end = last.advanced(by: length)
        return end > now ? end : nil
    }
}

extension StoreModel {
    /// Starts the cooldown of `job`, if it has one.
    mutating func beginCooldown(of job: UID, at now: Instant) {
        guard let cursor = jobs[job]?.cursor, !cursor.isDeleted, cursor.gate.flow?.cooldown != nil
        else { return }
        has(.ledger(Cooldown.key(job)))
        var writer = CompactWriter()
        writer.put(now)
        ledger[Cooldown.key(job)] = writer.bytes
    }

    /// `nil` unless `job` is cooling down.
    mutating func cooldownEnd(of job: JobCursor, at now: Instant) -> Instant? {
        guard let length = job.gate.flow?.cooldown else { return nil }
        return Cooldown.end(of: length, by: value(Cooldown.key(job.uid)), at: now)
    }

    /// What the claim of `trigger` comes to while its job cools down; `nil`: it may go on.
    mutating func cooldownRefusal(
        of trigger: Trigger,
        _ job: JobCursor,
        at now: Instant
    ) -> ClaimOutcome? {
        if case .manual = trigger.cause { return nil }
        guard let end = cooldownEnd(of: job, at: now) else { return nil }
        // Of these there may be thousands, which keep their order by their times.
        guard trigger.notBefore < end, !trigger.cause.isBackfill, trigger.cause != .catchUp else {
            return .early(clock: trigger.notBefore.advanced(by: end.duration(to: now)))
        }
        move(trigger, to: end)
        return .won([])
    }

    /// Brings forward what still waits for a longer cooldown than `job` has now.
    mutating func shortenCooldown(of job: JobCursor, at now: Instant) {
        guard job.gate.flow?.cooldown != nil else { return }
        let end = cooldownEnd(of: job, at: now) ?? now
        for trigger in triggers(of: job.uid)
        where trigger.cause.isOfSchedule && trigger.notBefore > end {
            move(trigger, to: end)
        }
    }

    /// As a new one, since back ends index a trigger by its time.
    private mutating func move(_ trigger: Trigger, to time: Instant) {
        guard let lineage = pending.removeValue(forKey: trigger.id)?.lineage else { return }
        _ = add(trigger.key, of: trigger.name, trigger.cause, lineage, notBefore: time)
    }
}
