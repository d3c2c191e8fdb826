// Serial chains, which run one scheduled time at a time.

internal import Vocabulary

/// The time ranges for which a job's backfill may run several scheduled times at once.
private struct ParallelRanges {
    private static let limit = 100

    private var all: [ClosedRange<Instant>]

    static func key(_ job: UID) -> String { FlowStep.prefix(of: job) + "parallel" }

    init(_ bytes: [UInt8]?) {
        var reader = ByteReader(bytes ?? [])
        let pairs = ifValid { try reader.list { (try $0.instant(), try $0.instant()) } }
        all = (pairs ?? []).filter { from, to in from <= to }.map { from, to in from...to }
    }

    var bytes: [UInt8]? {
        guard !all.isEmpty else { return nil }
        var writer = ByteWriter()
        writer.put(each: all) { writer, range in
            for time in [range.lowerBound, range.upperBound] { writer.put(time) }
        }
        return writer.bytes
    }

    func contains(_ time: Instant) -> Bool { all.contains { $0.contains(time) } }

    /// Marks `range` parallel or serial; ranges evicted by `limit` become serial, which is safe.
    mutating func set(_ range: ClosedRange<Instant>, isParallel: Bool) {
        let before = range.lowerBound - .milliseconds(1)
        let after = range.upperBound + .milliseconds(1)
        var kept: [ClosedRange<Instant>] = []
        for old in all {
            if old.lowerBound <= before {
                kept.append(old.lowerBound...min(old.upperBound, before))
            }
            if after <= old.upperBound { kept.append(max(old.lowerBound, after)...old.upperBound) }
        }
        if isParallel { kept.append(range) }
        all = kept.suffix(Self.limit)
    }
}

extension StoreModel {
    /// Records whether the backfill of `times` may run in parallel in the chain of `job`.
    ///
    /// Times in between that another backfill queued keep that backfill's setting.
    mutating func recordBackfill(of job: JobCursor, _ times: [Instant], isParallel: Bool) {
        guard leadsChain(job) else { return }
        let queued = pending.values.map(\.pendingStart).filter {
            $0.key.job == job.uid && $0.cause.isBackfill
        }
        var ranges = ParallelRanges(value(ParallelRanges.key(job.uid)))
        let others = Set(queued.map(\.key.scheduledTime)).subtracting(times)
            .filter { ranges.contains($0) != isParallel }
        // Split `times` into ranges at the queued times that have the opposite setting.
        for own in others.union(times).sorted().split(whereSeparator: others.contains) {
            ranges.set(own[own.startIndex]...own[own.endIndex - 1], isParallel: isParallel)
        }
        ledger[ParallelRanges.key(job.uid)] = ranges.bytes
    }

    /// Whether `job` has a downstream job without a schedule of its own.
    mutating func leadsChain(_ job: JobCursor) -> Bool {
        // `map` visits every follower, so that all missing ones are requested at once.
        job.flow.followers.map { self.job($0)?.flow.isFollower == true }.contains(true)
    }

    /// Whether the backfill of `time` must wait until the chain of `job` is done with other times.
    mutating func isSerialBackfill(of job: JobCursor, _ time: Instant) -> Bool {
        leadsChain(job)
            && !ParallelRanges(value(ParallelRanges.key(job.uid))).contains(time)
    }

    /// The other scheduled time for which the pending start must wait in its serial chain, if any.
    ///
    /// If the chain is free, this stores the list of its jobs, for later calls to load at once.
    mutating func awaitedChainTime(_ start: PendingStart, of job: JobCursor) -> Instant? {
        guard !job.flow.isFollower, !start.cause.isFurtherAttempt else { return nil }
        let time = start.key.scheduledTime
        // A chain is serial by its own setting, or for a time that belongs to a serial backfill.
        var isSerial = job.flow.isSerial
        if start.cause == .after {
            let step = step(job.uid, time)
            // If the step has not begun, the pending start is its timeout and starts nothing.
            guard step.phase == .begun else { return nil }
            isSerial = isSerial || step.isSerial
        } else if start.cause.isBackfill {
            isSerial = isSerial || isSerialBackfill(of: job, time)
        } else if case .manual = start.cause, start.key.attempt > 1 {
            isSerial = isSerial || step(job.uid, time).isSerial
        }
        guard isSerial else { return nil }
        let rival = busyTime(inChainOf: job, besides: time, regularThrough: start.notBefore)
        guard rival == nil else { return rival }
        var writer = ByteWriter()
        writer.put(each: chain(from: job.uid)) { $0.put($1.uid.text) }
        ledger[Self.membersKey(job.uid)] = writer.bytes
        return nil
    }

    /// The oldest scheduled time that is running or about to continue in the chain of `first`.
    ///
    /// This is derived from runs and pending starts, not from a counter, so nothing can leak.
    /// A chain that is not serial may never be idle, so its times after `regularThrough` count only
    /// if they belong to a serial backfill.
    mutating func busyTime(
        inChainOf first: JobCursor,
        besides own: Instant? = nil,
        regularThrough: Instant = .endOfTime
    ) -> Instant? {
        // Prefetch the chain's last known jobs, or each level would cost a round trip.
        var reader = ByteReader(value(Self.membersKey(first.uid)) ?? [])
        for uid in ifValid({ try reader.texts() }) ?? [] { require(.work(UID(uid))) }
        let members = Set(chain(from: first.uid).map(\.uid))
        let continuing = pending.values.lazy.map(\.pendingStart).filter { start in
            guard start.key.job == first.uid else { return members.contains(start.key.job) }
            return start.cause.isShard || start.cause.isFurtherAttempt
        }
        let running = open { members.contains($0.key.job) }.map(\.record.key)
        let others = (running + continuing.map(\.key)).filter { $0.scheduledTime != own }
        guard let oldest = others.map(\.scheduledTime).min() else { return nil }
        if first.flow.isSerial || oldest <= regularThrough { return oldest }
        return others.filter { step($0.job, $0.scheduledTime).isSerial }.map(\.scheduledTime).min()
    }

    private static func membersKey(_ job: UID) -> String { FlowStep.prefix(of: job) + "members" }

    /// The other scheduled time, if any, that forbids a rerun of `step` in its serial chain.
    ///
    /// A new attempt of the chain's first job waits for its turn instead, unless it resumes shards.
    mutating func timeBlockingRerun(
        of step: FlowStep,
        _ job: JobCursor,
        _ time: Instant
    ) -> Instant? {
        job.flow.isFollower || step.shards.count > 0 ? blockingTime(of: job, time) : nil
    }

    /// The scheduled time other than `time`, if any, that occupies the serial chain of `job`.
    mutating func blockingTime(of job: JobCursor, _ time: Instant) -> Instant? {
        guard let path = path(to: job, at: time), let first = path.last,
            path.contains(where: { $0.flow.isSerial || step($0.uid, time).isSerial })
        else { return nil }
        return busyTime(inChainOf: first, besides: time, regularThrough: .startOfTime)
    }

    /// The last scheduled time that entered the serial chain of `step` after `time`, if any.
    ///
    /// A first job is exempt because it regenerates its data, unless it keeps some successful
    /// shards or is only marked as done manually (`isMark`).
    mutating func overtakingTime(
        of step: FlowStep,
        _ job: JobCursor,
        _ time: Instant,
        isMark: Bool = false
    ) -> Instant? {
        let keepsSuccessfulShards = step.shards.ended > step.shards.failed.count
        guard isMark || job.flow.isFollower || keepsSuccessfulShards,
            let first = path(to: job, at: time)?.last, first.flow.isSerial
        else { return nil }
        if let last = index(of: first.uid)?.lastBegun, self.step(first.uid, time).attempt > 0 {
            return last == time ? nil : last
        }
        // Otherwise use the order of completion, taking the newest time that had an attempt.
        let later = (index(of: first.uid)?.finished ?? []).reversed().prefix { $0 != time }
        return later.first { self.step(first.uid, $0).attempt > 0 }
    }

    /// Records the scheduled time that last entered a serial chain, and so wrote its shared data.
    ///
    /// Completion order cannot show this, since a cancelled start changes it too.
    mutating func recordBegun(_ time: Instant, of job: JobCursor) {
        let last = job.flow.isSerial ? time : nil
        guard var index = index(of: job.uid), index.lastBegun != last else { return }
        index.lastBegun = last
        ledger[StepIndex.key(job.uid)] = index.bytes
    }

    /// The jobs from `job` up to its chain's first; `nil` if `time` was started mid-chain.
    private mutating func path(to job: JobCursor, at time: Instant) -> [JobCursor]? {
        var path = [job]
        while let last = path.last {
            guard !step(last.uid, time).isStandalone else { return nil }
            guard last.flow.isFollower, let before = self.job(last.flow.needs[0].job) else { break }
            path.append(before)
        }
        return path
    }
}
