// Cooldowns: the minimum delay between the end of a job's run and its next start.

package import Vocabulary

/// A job's cooldown state, kept in the ledger.
package struct Cooldown: StoreEncodable {
    /// How far ``lastEnd`` may lie ahead, beyond the cooldown's length, and still be believed.
    private static let clockTolerance = Duration.seconds(60)

    fileprivate var lastEnd: Instant
    /// The latest time to which a start was deferred; an edit may since have shortened the wait.
    fileprivate var heldUntil: Instant
    /// Whether the job's latest start was a backfill.
    fileprivate var wasBackfill: Bool

    package static func key(_ job: UID) -> String { FlowStep.prefix(of: job) + "cooldown" }

    /// Decodes the stored state; `nil` means that no run has finished yet.
    package init(_ bytes: [UInt8]?) {
        var reader = ByteReader(bytes ?? [])
        lastEnd = ifValid { try reader.instant() } ?? .epoch
        heldUntil = ifValid { try reader.instant() } ?? .epoch
        wasBackfill = ifValid { try reader.flag() } ?? false
    }

    package func write(to writer: inout ByteWriter) {
        writer.put(lastEnd)
        writer.put(heldUntil)
        writer.put(wasBackfill)
    }

    /// When a cooldown of `length` ends or ended; `.epoch` if no run is known to have ended.
    package func end(of length: Duration, at now: Instant) -> Instant {
        // A time written by a clock that was far ahead must not block the job until then.
        let isImplausible = now.duration(to: lastEnd) > length + Self.clockTolerance
        return isImplausible || lastEnd == .epoch ? .epoch : lastEnd + length
    }
}

extension StoreModel {
    /// Starts the cooldown of the job of `run`, if it has one.
    mutating func beginCooldown(after run: RunRecord) {
        guard let job = liveJob(run.key.job), job.policy.flow?.cooldown != nil else { return }
        updateCooldown(of: job) { [now] in $0.lastEnd = now }
    }

    /// Records and returns the end of the current cooldown of `job`; `nil` if there is none.
    mutating func deferToCooldownEnd(_ job: JobCursor) -> Instant? {
        guard let end = cooldownEnd(of: job) else { return nil }
        updateCooldown(of: job) { $0.heldUntil = max($0.heldUntil, end) }
        return end
    }

    /// Refuses a pending start during the cooldown of its job.
    mutating func checkCooldown(for start: PendingStart, of job: JobCursor) throws(ClaimRefusal) {
        guard job.flow.cooldown != nil else { return }
        if case .manual = start.cause { return }
        if let end = cooldownEnd(of: job) { throw .cooldown(until: end) }
        // Backfills are older and would starve the schedule, so they alternate with other starts.
        guard start.cause.isBackfill, cooldown(of: job).wasBackfill else { return }
        let otherStarts = pendingStarts(of: job.uid).filter { !$0.cause.isBackfill }
        if otherStarts.contains(where: { $0.notBefore <= now }) { throw .othersFirst }
    }

    /// Moves a start that was refused to the end of the cooldown; returns whether it did.
    mutating func postponeForCooldown(_ start: PendingStart, of job: JobCursor) -> Bool {
        // Never move backfills or catch-ups: there may be thousands, ordered by their times.
        guard let end = cooldownEnd(of: job), start.notBefore < end, !start.cause.isBackfill,
            start.cause != .catchUp
        else { return false }
        move(start, to: deferToCooldownEnd(job) ?? end)
        return true
    }

    /// Records whether the latest start was a backfill, so that other starts get their turn.
    mutating func recordStartKind(of cause: Cause, _ job: JobCursor) {
        guard job.policy.flow?.cooldown != nil, !cause.isShard else { return }
        updateCooldown(of: job) { $0.wasBackfill = cause.isBackfill }
    }

    /// Moves up starts that were deferred by a longer cooldown than `job` has now.
    mutating func shortenCooldown(of job: JobCursor) {
        guard job.policy.flow?.defersStart == true else { return }
        let end = cooldownEnd(of: job) ?? now
        let later = pendingStarts(of: job.uid).filter {
            $0.notBefore > end && $0.cause != .after && !$0.cause.isShard
        }
        // Without a cooldown or a start to move, the ledger need not be read.
        guard !later.isEmpty || job.flow.cooldown != nil else { return }
        let heldUntil = cooldown(of: job).heldUntil
        guard heldUntil > end else { return }  // No start was deferred beyond the new end.
        for start in later where start.notBefore <= heldUntil { move(start, to: end) }
        updateCooldown(of: job) { $0.heldUntil = end }
    }

    /// The scheduled time of upstream job `uid` that a dependent job waits for, normally `due`.
    ///
    /// A job with a cooldown may have skipped `due`. The result is then the latest of its times in
    /// progress and of `begun`, the times that it is known to have started.
    mutating func awaitedTime(for due: Instant, of uid: UID, begun: [Instant]) -> Instant {
        guard let job = job(uid), job.flow.cooldown != nil else { return due }
        let running = activeTimes(of: uid) { !$0.isBackfill }.filter { $0 <= due }
        let mayHaveSkipped = !running.isEmpty || due <= min(job.at, cooldown(of: job).lastEnd)
        guard mayHaveSkipped else { return due }
        return (running + begun).max() ?? due
    }

    mutating func cooldown(of job: JobCursor) -> Cooldown {
        Cooldown(value(Cooldown.key(job.uid)))
    }

    private mutating func updateCooldown(of job: JobCursor, _ change: (inout Cooldown) -> Void) {
        ledger[Cooldown.key(job.uid)] = modified(cooldown(of: job), change).bytes
    }

    private mutating func cooldownEnd(of job: JobCursor) -> Instant? {
        guard let length = job.policy.flow?.cooldown else { return nil }
        let end = cooldown(of: job).end(of: length, at: now)
        return end > now ? end : nil
    }

    /// Reschedules `start` by replacing it, since back ends index pending starts by time.
    mutating func move(_ start: PendingStart, to time: Instant) {
        guard let lineage = pending.removeValue(forKey: start.id)?.lineage else { return }
        add(start.key, of: start.name, start.cause, lineage, notBefore: time)
    }
}
