// One instant of a whole chain at a time.

internal import Vocabulary

/// The stretches of a job's past whose backfills may run side by side in its chain.
private struct ParallelStretches {
    private static let limit = 100

    private var all: [ClosedRange<Instant>]

    static func key(_ job: UID) -> String { FlowStep.prefix(of: job) + "parallel" }

    init(_ bytes: [UInt8]?) {
        var reader = CompactReader(bytes ?? [])
        let pairs = try? reader.list { reader throws(UnreadableValue) in
            (try reader.instant(), try reader.instant())
        }
        all = (pairs ?? []).filter { $0 <= $1 }.map { $0...$1 }
    }

    var bytes: [UInt8]? {
        guard !all.isEmpty else { return nil }
        var writer = CompactWriter()
        writer.put(each: all) { writer, stretch in
            for instant in [stretch.lowerBound, stretch.upperBound] { writer.put(instant) }
        }
        return writer.bytes
    }

    func contains(_ instant: Instant) -> Bool { all.contains { $0.contains(instant) } }

    /// What is forgotten for it goes one instant at a time, which is never wrong.
    mutating func set(_ stretch: ClosedRange<Instant>, isParallel: Bool) {
        all = (all.filter { !$0.overlaps(stretch) } + (isParallel ? [stretch] : [])).suffix(
            Self.limit
        )
    }
}

extension StoreModel {
    /// Notes whether the backfill of `stretch` may have several instants in the chain of `job`.
    mutating func noteBackfill(of job: JobCursor, _ stretch: ClosedRange<Instant>, isParallel: Bool)
    {
        guard leadsChain(job) else { return }
        var stretches = ParallelStretches(value(ParallelStretches.key(job.uid)))
        stretches.set(stretch, isParallel: isParallel)
        ledger[ParallelStretches.key(job.uid)] = stretches.bytes
    }

    /// Whether any job follows it that has no schedule of its own.
    mutating func leadsChain(_ job: JobCursor) -> Bool {
        job.flow.followers.map { self.job($0)?.flow.isFollower == true }.contains(true)
    }

    mutating func isSerialBackfill(of job: JobCursor, _ instant: Instant) -> Bool {
        leadsChain(job)
            && !ParallelStretches(value(ParallelStretches.key(job.uid))).contains(instant)
    }

    /// Whether `trigger` would bring a second instant into a chain that is to have one.
    mutating func awaitsChain(_ trigger: Trigger, of job: JobCursor) -> Bool {
        guard !job.flow.isFollower, !trigger.cause.isFurtherAttempt else { return false }
        let instant = trigger.key.instant
        var isSerial = job.flow.isSerial
        if trigger.cause == .after {
            let step = step(job.uid, instant)
            // Its time is up, and it starts nothing.
            guard step.phase == .begun else { return false }
            isSerial = isSerial || step.isSerial
        } else if trigger.cause.isBackfill {
            isSerial = isSerial || isSerialBackfill(of: job, instant)
        }
        guard isSerial else { return false }
        guard busyInstant(inChainOf: job, besides: instant) == nil else { return true }
        var writer = CompactWriter()
        writer.put(each: chain(from: job.uid)) { $0.put($1.uid.text) }
        ledger[Self.membersKey(job.uid)] = writer.bytes
        return false
    }

    /// The oldest instant of which anything runs in the chain of `first`, or is about to go on.
    ///
    /// Nothing is counted up and down, so nothing can leak: the runs and triggers are the count.
    mutating func busyInstant(inChainOf first: JobCursor, besides own: Instant? = nil) -> Instant? {
        // The jobs of last time, all at once; else each step down the chain is a round trip.
        var reader = CompactReader(value(Self.membersKey(first.uid)) ?? [])
        for uid in (try? reader.texts()) ?? [] { has(.work(UID(uid))) }
        let members = Set(chain(from: first.uid).map(\.uid))
        let waiting = pending.values.lazy.map(\.trigger).filter { trigger in
            trigger.key.job == first.uid
                ? trigger.cause.isPart || trigger.cause.isFurtherAttempt
                : members.contains(trigger.key.job)
        }
        let running = open { members.contains($0.key.job) }.map(\.record.key.instant)
        return (running + waiting.map(\.key.instant)).filter { $0 != own }.min()
    }

    private static func membersKey(_ job: UID) -> String { FlowStep.prefix(of: job) + "members" }
}
