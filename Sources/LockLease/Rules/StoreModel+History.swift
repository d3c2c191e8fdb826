// The model's history: the store's identity, and accepting a restored store.

package import Vocabulary

extension StoreModel {
    package func identity(at now: Instant) -> StoreIdentity {
        StoreIdentity(id: storeID, schema: 1, head: head, writes: counters.writes, clock: now)
    }

    /// Makes a restored store authoritative by starting a new epoch after `past`, ending all
    /// sessions and runs, and skipping times that may already have run.
    package mutating func acceptHistory(beyond past: UInt32 = 0, at now: Instant) -> StoreIdentity {
        self.now = now
        epoch = max(epoch, head.revision.epoch, past) + 1
        compactedThrough = head.revision.sequence
        head = Position(
            revision: Revision(epoch: epoch, sequence: compactedThrough),
            digest: head.digest
        )
        for (id, session) in sessions where session.view.isLive { end(id) }
        for run in open(where: { _ in true }) {
            loseWithoutRetry(run, because: StoreHistory.reason)
        }
        for waiting in pending.values where waiting.pendingStart.cause.isOfSchedule {
            let skip = SkipRange.single(waiting.pendingStart.key.scheduledTime, because: .history)
            put(skip, of: waiting.pendingStart.key.job)
        }
        pending = [:]
        for (uid, job) in jobs where !job.cursor.isDeleted && job.cursor.at < now {
            put(StoreHistory.unknown(from: job.cursor.at, through: now), of: uid)
            jobs[uid]?.cursor.at = now
        }
        let numbers = StoreHistory.firstNumber(ofEpoch: epoch)
        for (uid, job) in jobs {
            jobs[uid]?.cursor.fence = max(job.cursor.fence, FencingToken(numbers))
        }
        counters.minimumFence = max(counters.minimumFence, FencingToken(numbers))
        counters.sessions = max(counters.sessions, numbers)
        counters.pendingStarts = max(counters.pendingStarts, numbers)
        ledger[HistoryAcceptance.key] = HistoryAcceptance(ofEpoch: epoch, at: now).bytes
        countWrite(pendingStarts: true, kills: true)
        // Readers of the event feed have to list the runs again.
        events = []
        eventsPrunedThrough = EventPosition(epoch: epoch, commit: counters.writes)
        return identity(at: now)
    }
}

/// The values recorded when a restored store is accepted.
package enum StoreHistory {
    /// The reason recorded for every run that was open.
    package static let reason = Reasons.endings.storeAccepted()

    /// The number at which an epoch's fencing tokens, session ids and pending start ids begin.
    ///
    /// Numbers issued in the lost history must not be reused, or a stale holder would be mistaken
    /// for the new one.
    package static func firstNumber(ofEpoch epoch: UInt32) -> Int64 {
        Int64(epoch) * 1_000_000_000_000
    }

    /// Returns a skip for the scheduled times whose outcome is unknown.
    package static func unknown(from cursor: Instant, through now: Instant) -> SkipRange {
        SkipRange(from: cursor, through: now, count: 0, reason: .history)
    }
}

extension Cause {
    /// Whether this is the first attempt at a time from the job's own schedule.
    package var isOfSchedule: Bool {
        switch self {
        case .schedule, .catchUp, .queued, .replacement: true
        case .manual, .retry, .nodeLoss, .backfill, .after, .shard, .timer, .webhook: false
        }
    }
}
