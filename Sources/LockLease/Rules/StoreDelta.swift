// The changes made by one call, for a back end to persist.

package import Vocabulary

/// The difference that a call made to a slice, the part of the store that was loaded for it.
///
/// Everything is in key order, so that two callers that write the same rows take their locks in the
/// same order.
package struct StoreDelta: Equatable {
    /// A range of scheduled times that a job skipped.
    package struct Skip: Equatable {
        package let job: UID
        package let skip: StoredSkip
    }

    package struct Request: Equatable {
        package let id: RequestID
        package let outcome: StoreModel.RequestOutcome
    }

    package let sessions: Changes<SessionID, StoreModel.Session>
    package let objects: Changes<ObjectKey, ObjectRecord>
    /// Commits that were added, oldest first.
    package let batches: [ChangeBatch]
    /// The jobs' scheduling state.
    package let cursors: Changes<UID, JobCursor>
    /// Skips that were added or written anew.
    package let skips: [Skip]
    /// Ranges of scheduled times; every skip of the job that ends within one was removed.
    package let removedSkips: [Reopening.Removal]
    package let runs: Changes<RunID, StoredRun>
    package let pendingStarts: Changes<PendingStartID, StoredStart>
    package let timers: Changes<TimerID, TimerRecord>
    package let groupTurns: Changes<TimerID, Instant>
    /// The run events that were added, in order.
    package let events: [RunEvent]
    /// Request outcomes to store, so that a retry gets the same response.
    package let requests: [Request]
    package let ledger: Changes<String, [UInt8]>
    /// The position of the newest commit to the job list.
    package let head: Change<Position>
    package let counters: Change<StoreCounters>

    /// Compares two states of the same slice, of which `after` came from `before` by calls.
    ///
    /// - Complexity: O(things in the slice).
    package init(from before: StoreModel, to after: StoreModel) {
        sessions = Changes(from: before.sessions, to: after.sessions)
        objects = Changes(from: before.objects, to: after.objects)
        batches = Array(after.batches.dropFirst(before.batches.count))
        cursors = Changes(from: before.jobs, to: after.jobs) { $0.cursor }
        skips = Self.skips(from: before.jobs, to: after.jobs)
        removedSkips = Array(after.reopened.dropFirst(before.reopened.count))
        runs = Changes(from: before.runs, to: after.runs)
        pendingStarts = Changes(from: before.pending, to: after.pending)
        timers = Changes(from: before.timers, to: after.timers)
        groupTurns = Changes(from: before.groupTurns, to: after.groupTurns)
        events = after.events.dropFirst(before.events.count).flatMap(\.events)
        requests = Changes(from: before.requests, to: after.requests).put
            .map { Request(id: $0.key, outcome: $0.value) }
        ledger = Changes(from: before.ledger, to: after.ledger)
        head = Change(before: before.head, after: after.head)
        counters = Change(before: before.counters, after: after.counters)
    }

    /// Whether nothing need be written; any change would have advanced the `writes` counter.
    package var isEmpty: Bool { !counters.isChanged }

    /// The change in the number of timers, by job and state, in that order.
    ///
    /// `before` is the delta's original slice.
    package func timerCounts(
        from before: StoreModel
    ) -> [(job: UID, state: TimerState, change: Int64)] {
        // Each job's counts are indexed by state code, since hashing a state would hash its name.
        let zeros = [Int64](repeating: 0, count: TimerState.allCases.count)
        var counts: [UID: [Int64]] = [:]
        for entry in timers.put {
            counts[entry.key.job, default: zeros][Int(entry.value.state.code)] += 1
        }
        for id in timers.put.map(\.key) + timers.removed {
            guard let state = before.timers[id]?.state else { continue }
            counts[id.job, default: zeros][Int(state.code)] -= 1  // It leaves its former state.
        }
        return counts.sorted { $0.key < $1.key }.flatMap { job, changes in
            TimerState.allCases.map { (job, $0, changes[Int($0.code)]) }.filter { $2 != 0 }
        }
    }

    private static func skips(
        from before: [UID: StoreModel.Job],
        to after: [UID: StoreModel.Job]
    ) -> [Skip] {
        var skips: [Skip] = []
        for (uid, job) in after where !job.skips.isEmpty {
            let known = before[uid]?.skips ?? [:]
            skips += job.skips.values.filter { known[$0.range.through] != $0 }
                .map { Skip(job: uid, skip: $0) }
        }
        return skips.sorted { ($0.job, $0.skip.range.through) < ($1.job, $1.skip.range.through) }
    }
}

/// One value before and after.
package struct Change<Value: Equatable>: Equatable {
    package let before: Value
    package let after: Value

    package var isChanged: Bool { before != after }
}

/// The entries written to and removed from a table, in key order.
package struct Changes<Key: Hashable & Comparable, Value: Equatable>: Equatable {
    package struct Entry: Equatable {
        package let key: Key
        package let value: Value
        /// Whether the key was not there before.
        package let isNew: Bool
    }

    /// New or changed values.
    package let put: [Entry]
    package let removed: [Key]

    init(from before: [Key: Value], to after: [Key: Value]) {
        self.init(from: before, to: after) { $0 }
    }

    /// Compares only `part` of each entry.
    init<Whole>(from before: [Key: Whole], to after: [Key: Whole], _ part: (Whole) -> Value) {
        guard !before.isEmpty || !after.isEmpty else {
            (put, removed) = ([], [])
            return
        }
        // Hash each key and copy each value only once, since keys are long and values large.
        var changed: [(key: Key, place: [Key: Whole].Index, isNew: Bool)] = []
        changed.reserveCapacity(after.count)
        for position in after.indices {
            let key = after.keys[position]
            let old = before.index(forKey: key)
            if let old, part(before.values[old]) == part(after.values[position]) { continue }
            changed.append((key, position, old == nil))
        }
        changed.sort { $0.key < $1.key }
        put = changed.map {
            Entry(key: $0.key, value: part(after.values[$0.place]), isNew: $0.isNew)
        }
        // Nearly every call only adds entries, and can skip the search for removed keys.
        let addedCount = put.count { $0.isNew }
        let hasKeptAllKeys = after.count == before.count + addedCount
        removed = hasKeptAllKeys ? [] : before.keys.filter { after[$0] == nil }.sorted()
    }
}
