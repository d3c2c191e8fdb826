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
    /// The scheduled time never ran, and gets a pending start.
    case starts
    /// The scheduled time ran or may have run, but gets a pending start anyway.
    case startsAgain
    /// Left out because it has already run.
    case hasRun
    /// Left out because a run for it is in progress or waiting to start.
    case isInProgress
    /// Left out because the nodes have not yet run or skipped it.
    case isUpcoming
    /// Left out because it may have run: neither a run nor a skip is on record.
    case isUnknown

    /// Whether the scheduled time gets a pending start.
    package var isStart: Bool { self == .starts || self == .startsAgain }
}

extension StoreModel {
    /// Decides each scheduled time of a backfill from the job's recorded runs and skips.
    ///
    /// Times before `createdAt` can only have been run by a backfill. `starts` is oldest first.
    mutating func plan(
        _ order: BackfillOrder,
        of job: Job,
        createdAt: Instant
    ) -> (verdicts: [BackfillVerdict], starts: [RunKey]) {
        let uid = job.cursor.uid
        // In a rerun of a chain's first job, a time is in progress while any follower has it.
        let followers = order.isRerun && leadsChain(job.cursor) ? chain(from: uid).dropFirst() : []
        var inProgress = Set(followers.flatMap { activeTimes(of: $0.uid) { _ in true } })
        let own = runs.values.map(\.record).filter { $0.key.job == uid }
        let waiting = pending.values.map(\.pendingStart.key).filter { $0.job == uid }
        inProgress.formUnion((own.filter(\.state.isOpen).map(\.key) + waiting).map(\.scheduledTime))
        let attempts = own.map { ($0.key.scheduledTime, $0.key.attempt) }
        let lastAttempt = Dictionary(attempts, uniquingKeysWith: { max($0, $1) })
        let begun = Set(own.filter(\.hasBegun).map(\.key.scheduledTime))
        let skips = job.skips.values.map(\.range).sorted { $0.through < $1.through }
        var verdicts: [BackfillVerdict] = []
        // A `history` skip proves nothing, since the time may have run before the restore.
        var proofs = skips.filter { $0.reason != .history }[...]
        for time in order.scheduledTimes {
            while let skip = proofs.first, skip.through < time { proofs.removeFirst() }
            let isSkipped = proofs.first.map { $0.from < time } ?? false  // `from` is exclusive.
            // Even a run that never began counts as having run, unless a skip covers its time.
            let hasRecordWithoutSkip = lastAttempt[time] != nil && !isSkipped
            if inProgress.contains(time) {
                verdicts.append(.isInProgress)
            } else if begun.contains(time) || hasRecordWithoutSkip {
                verdicts.append(order.isRerun ? .startsAgain : .hasRun)
            } else if time > job.cursor.at {
                verdicts.append(.isUpcoming)
            } else if isSkipped || time <= createdAt,
                !order.uncertainRanges.contains(where: { $0.contains(time) })
            {
                verdicts.append(.starts)
            } else {
                verdicts.append(order.isRerun ? .startsAgain : .isUnknown)
            }
        }
        let starts = zip(order.scheduledTimes, verdicts).filter { $1.isStart }.map { time, _ in
            RunKey(job: uid, scheduledTime: time, attempt: (lastAttempt[time] ?? 0) + 1)
        }
        return (verdicts, starts)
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
