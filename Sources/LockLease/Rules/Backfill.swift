// Backfills of past scheduled times: the request, and the verdict for each time.

package import Vocabulary

/// A request to run a job for past scheduled times.
package struct BackfillOrder: Equatable, Sendable {
    /// The maximum number of scheduled times per order; larger backfills use several orders.
    package static let limit = 500

    package let job: ObjectKey
    /// The scheduled times to run, in ascending order.
    package let scheduledTimes: [Instant]
    /// Whether to rerun scheduled times that have already run, or may have.
    package let isRerun: Bool
    /// Whether this is a dry run, which returns the verdicts without writing anything.
    package let isDryRun: Bool
    /// Whether the job's chain may run several of the scheduled times at once.
    package var isParallel = false
    /// The id of the backfill that this order belongs to, or `nil` if it is not to be listed.
    package var id: String?
    /// The ranges in which an earlier backfill may have had runs whose records are gone.
    package var uncertainRanges: [ClosedRange<Instant>] = []

    package init(
        job: ObjectKey,
        scheduledTimes: [Instant],
        isRerun: Bool = false,
        isDryRun: Bool = false
    ) {
        self.job = job
        self.scheduledTimes = scheduledTimes
        self.isRerun = isRerun
        self.isDryRun = isDryRun
    }

    /// Traps if the scheduled times exceed `limit` or are out of order.
    package func check() {
        precondition(
            scheduledTimes.count <= Self.limit
                && zip(scheduledTimes, scheduledTimes.dropFirst()).allSatisfy(<),
            """
            a backfill of \(job) has too many scheduled times (\(scheduledTimes.count)), or they \
            are out of order
            """
        )
    }
}

/// The decision for one scheduled time of a backfill.
package enum BackfillVerdict: Int64, CaseIterable, Hashable, Sendable {
    /// The scheduled time never ran, and gets a trigger (a pending start).
    case starts
    /// The scheduled time ran or may have run, but gets a trigger anyway.
    case startsAgain
    /// Left out because it has already run.
    case hasRun
    /// Left out because a run for it is in progress or waiting to start.
    case isInProgress
    /// Left out because the nodes have not yet run or skipped it.
    case isUpcoming
    /// Left out because it may have run: neither a run nor a skip is on record.
    case isUnknown

    /// Whether the scheduled time gets a trigger.
    package var isStart: Bool { self == .starts || self == .startsAgain }
}

/// Decides each scheduled time of a backfill from its recorded runs and skips.
struct BackfillPlan: Equatable {
    private(set) var verdicts: [BackfillVerdict] = []
    /// The attempt number that each scheduled time's trigger would have.
    private(set) var attempts: [Int] = []

    private struct Record {
        var isInProgress = false
        var lastAttempt = 0
    }

    /// Computes the verdicts from records that must cover all of the order's scheduled times.
    ///
    /// `skips` are oldest first. Times before `createdAt` can only have been run by a backfill.
    /// `inChain` lists the times that downstream jobs are still running.
    init(
        _ order: BackfillOrder,
        cursor: Instant,
        createdAt: Instant,
        runs: [RunRecord],
        waiting: [Trigger],
        skips: [SkipRange],
        inChain: [Instant] = []
    ) {
        var records: [Instant: Record] = [:]
        for run in runs {
            var record = records[run.key.scheduledTime] ?? Record()
            record.isInProgress = record.isInProgress || run.state.isOpen
            record.lastAttempt = max(record.lastAttempt, run.key.attempt)
            records[run.key.scheduledTime] = record
        }
        for time in waiting.map(\.key.scheduledTime) + inChain {
            records[time, default: Record()].isInProgress = true
        }
        // A `history` skip proves nothing, since the time may have run before the restore.
        var proofs = skips.filter { $0.reason != .history }[...]
        for time in order.scheduledTimes {
            while let skip = proofs.first, skip.through < time { proofs.removeFirst() }
            let isSkipped = proofs.first.map { $0.from < time } ?? false
            attempts.append((records[time]?.lastAttempt ?? 0) + 1)
            if let record = records[time] {
                verdicts.append(
                    record.isInProgress ? .isInProgress : order.isRerun ? .startsAgain : .hasRun
                )
            } else if time > cursor {
                verdicts.append(.isUpcoming)
            } else if isSkipped || time <= createdAt,
                !order.uncertainRanges.contains(where: { $0.contains(time) })
            {
                verdicts.append(.starts)
            } else {
                verdicts.append(order.isRerun ? .startsAgain : .isUnknown)
            }
        }
    }

    /// The triggers to write, oldest first.
    func triggers(_ order: BackfillOrder, of job: UID) -> [RunKey] {
        guard !order.isDryRun else { return [] }
        return order.scheduledTimes.indices.filter { verdicts[$0].isStart }
            .map {
                RunKey(job: job, scheduledTime: order.scheduledTimes[$0], attempt: attempts[$0])
            }
    }
}

extension PackedReader {
    /// Decodes the verdicts of a repeated backfill; `nil` if the bytes are from another request.
    package mutating func backfill(of order: BackfillOrder) -> [BackfillVerdict]? {
        var verdicts: [BackfillVerdict] = []
        while !isAtEnd {
            guard let verdict = number().flatMap(BackfillVerdict.init) else { return nil }
            verdicts.append(verdict)
        }
        return verdicts.count == order.scheduledTimes.count ? verdicts : nil
    }
}
