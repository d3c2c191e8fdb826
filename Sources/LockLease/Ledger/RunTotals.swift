// Sums of runs for each job and day, added up from the feed of events.

package import Vocabulary

/// The totals of the runs that finished or were skipped on one UTC day.
package struct RunTotals: Equatable, Sendable, StoreEncodable {
    /// The count, sum and maximum of a set of durations, in milliseconds.
    package struct Times: Equatable, Sendable {
        package fileprivate(set) var count: Int64 = 0
        package fileprivate(set) var sum: Int64 = 0
        package fileprivate(set) var longest: Int64 = 0

        fileprivate mutating func add(_ time: Duration) {
            let time = max(0, time.milliseconds)
            (count, sum, longest) = (count &+ 1, sum &+ time, max(longest, time))
        }

        fileprivate mutating func add(_ other: Self) {
            count &+= other.count
            sum &+= other.sum
            longest = max(longest, other.longest)
        }
    }

    /// Runs that failed, took too long or were lost.
    package private(set) var failures: Int64 = 0
    package private(set) var skipped: Int64 = 0
    /// The time from claim to completion, over all runs.
    package private(set) var duration = Times()
    /// The delay from scheduled time to claim, over the runs that a schedule started.
    package private(set) var lateness = Times()
    /// The duration of successful runs; reset if a release before 0.3.0 rewrites these totals.
    package private(set) var successes = Times()

    private static var fields: [WritableKeyPath<Self, Int64>] {
        [
            \.failures, \.skipped, \.duration.count, \.duration.sum, \.duration.longest,
            \.lateness.count, \.lateness.sum, \.lateness.longest, \.successes.count,
            \.successes.sum, \.successes.longest,
        ]
    }

    /// Decodes a ledger value; a missing value means that all totals are zero.
    package init(_ bytes: [UInt8]?) {
        var reader = ByteReader(bytes ?? [])
        for field in Self.fields { self[keyPath: field] = ifValid { try reader.number() } ?? 0 }
    }

    /// The key of a tenant's or a job's totals; the key for job "" is the prefix of all job keys.
    package static func key(on day: CivilDate, tenant: String, job: String? = nil) -> String {
        "totals/\(day)/\(tenant)" + (job.map { ":\($0)" } ?? "")
    }

    package static func day(of moment: Instant) -> CivilDate {
        CivilDate(daysSinceEpoch: moment.unixSeconds.floorDivided(by: 86_400))
    }

    package func write(to writer: inout ByteWriter) {
        for field in Self.fields { writer.put(self[keyPath: field]) }
    }

    package mutating func merge(_ other: Self) {
        failures &+= other.failures
        skipped &+= other.skipped
        duration.add(other.duration)
        lateness.add(other.lateness)
        successes.add(other.successes)
    }

    mutating func add(_ event: RunEvent) {
        switch event {
        case .claimed: break
        case .skipped(_, _, let range): skipped &+= Int64(range.count)
        case .ended(let run, _):
            // Ignore runs that a user marked as done manually; they have no node name.
            guard !run.node.text.isEmpty else { return }
            let length = run.claimedAt.duration(to: run.finishedAt ?? run.claimedAt)
            if run.state == .succeeded { successes.add(length) }
            if RunState.failures.contains(run.state) { failures &+= 1 }
            guard !run.ending.replacesLoss else {
                // Undo the failure that was counted when the run was lost, possibly on another day.
                failures = max(0, failures - 1)
                return
            }
            // A run given back before it started is counted through its next attempt.
            if run.hasBegun { duration.add(length) }
            if run.cause.isOfSchedule {
                lateness.add(run.key.scheduledTime.duration(to: run.claimedAt))
            }
        }
    }
}

/// The position in the feed of run events up to which the totals are complete.
private struct TotalsCheckpoint: Equatable, StoreEncodable {
    static let key = "local/totals"

    /// The position after the last event that was added.
    var added: EventPosition
    /// The newest event position at the last update, used if the events at `added` were pruned.
    var head: EventPosition

    init(_ bytes: [UInt8]?, epoch: UInt32) {
        var reader = ByteReader(bytes ?? [])
        func position() -> EventPosition {
            ifValid {
                try EventPosition(epoch: UInt32(clamping: reader.number()), commit: reader.number())
            }
                ?? EventPosition(epoch: epoch, commit: 0)
        }
        (added, head) = (position(), position())
    }

    func write(to writer: inout ByteWriter) {
        for position in [added, head] {
            writer.put(Int64(position.epoch))
            writer.put(position.commit)
        }
    }
}

extension LedgerFeedReader {
    /// The reader that adds up ``RunTotals``.
    package static let totals = LedgerFeedReader(
        key: TotalsCheckpoint.key,
        position: { TotalsCheckpoint($0, epoch: $1).added },
        moved: { _, position in
            var checkpoint = TotalsCheckpoint(nil, epoch: position.epoch)
            (checkpoint.added, checkpoint.head) = (position, position)
            return checkpoint.bytes
        }
    )
}

extension LeaseStore {
    /// The number of keys at which a pass stops taking batches.
    private static var keysPerPass: Int { 500 }

    /// Adds new events to the totals exactly once, even if several members call this.
    ///
    /// Call it more often than events are pruned. The totals add no cost to claims and finishes.
    package func addUpRuns() async throws(StoreError) {
        let head = try await eventHead()
        do throws(StoreError) {
            while try await addUpPage(towards: head) {}
        } catch {
            // A conflict only means that another member is doing the same work.
            guard case .ledgerChanged = error else { throw error }
        }
    }

    /// The default retention, extended so that pruning keeps the events that are still unread.
    ///
    /// Those are the events not yet added to the totals, and those after `position`, which is how
    /// far another reader has got.
    package func retention(
        sparing position: EventPosition?,
        at now: Instant
    ) async throws(StoreError) -> StoreRetention {
        var retention = StoreRetention()
        let stored = try await ledger(TotalsCheckpoint.key)
        let summed = TotalsCheckpoint(stored, epoch: try await eventHead().epoch).added
        var oldest = now
        for reader in [summed, position].compactMap(\.self) {
            oldest = min(oldest, try await events(after: reader, limit: 1)?.first?.at ?? now)
        }
        retention.events += oldest.duration(to: now)
        return retention
    }

    /// Removes the sums of days beyond ``Retention/daysOfTotals``.
    package func pruneTotals(at now: Instant) async throws(StoreError) {
        var range = LedgerRange(under: "totals/")
        let oldest = now + .seconds(-86_400 * Retention.daysOfTotals)
        range.before = RunTotals.key(on: RunTotals.day(of: oldest), tenant: "")
        try await clear(range)
    }

    /// Adds one page of events to the totals, and returns whether there may be more.
    private func addUpPage(towards head: EventPosition) async throws(StoreError) -> Bool {
        let stored = try await ledger(TotalsCheckpoint.key)
        var checkpoint = TotalsCheckpoint(stored, epoch: head.epoch)
        let batches = try await events(after: checkpoint.added, limit: 500)
        let werePruned = batches == nil
        if werePruned {
            // Continue from the previous pass's head, or else from the present one.
            checkpoint.added = checkpoint.added < checkpoint.head ? checkpoint.head : head
        }
        checkpoint.head = head
        var eventsByKey: [String: [RunEvent]] = [:]
        for batch in batches ?? [] where eventsByKey.count < Self.keysPerPass {
            checkpoint.added = batch.position
            let day = RunTotals.day(of: batch.at)
            for event in batch.events {
                if case .claimed = event { continue }
                // Each event counts for its job and, with `nil`, for its tenant.
                for job in [nil, event.name.name] {
                    let key = RunTotals.key(on: day, tenant: event.name.tenant, job: job)
                    eventsByKey[key, default: []].append(event)
                }
            }
        }
        guard checkpoint.bytes != stored else { return false }
        let known = try await ledger(keys: Array(eventsByKey.keys))
        let sums = eventsByKey.map { key, events in
            LedgerWrite.put(key, events.reduce(into: RunTotals(known[key])) { $0.add($1) }.bytes)
        }
        try await post(
            [.expect(TotalsCheckpoint.key, stored), .put(TotalsCheckpoint.key, checkpoint.bytes)]
                + sums
        )
        let isFeedExhausted = batches == []
        return !isFeedExhausted && checkpoint.added < head
    }
}
