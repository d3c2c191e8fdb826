// Enforces `misfire: all(N)`: after an outage, at most N of a job's missed times are run.

package import Vocabulary

/// Limits catch-up runs, even if nodes claim one outage's missed times in several batches.
package struct CatchUpLimit: Equatable, Sendable {
    /// The count carried from one batch to the next.
    package struct Progress: Equatable, Sendable {
        /// The number of catch-up runs allowed so far.
        let runs: Int
        /// The end of the outage; times missed after it start a new count.
        let through: Instant
    }

    private let limit: Int
    private let continuesThrough: Instant?

    /// Creates a limit; `continuesThrough` is the current time if more batches follow, else `nil`.
    package init(_ limit: Int, continuesThrough: Instant?) {
        self.limit = limit
        self.continuesThrough = continuesThrough
    }

    /// Removes the catch-up runs beyond the limit and returns them as skips; updates `progress`.
    package func apply(to runs: inout [PlannedRun], _ progress: inout Progress?) -> [SkipRange] {
        let missed = runs.filter { $0.cause == .catchUp }.map(\.scheduledTime)
        var used = 0
        let firstMissed = missed.first ?? .startOfTime
        if let progress, firstMissed <= progress.through { used = progress.runs }
        let surplus = missed.dropFirst(max(0, limit - used))
        if let first = surplus.first {
            runs.removeAll { $0.cause == .catchUp && $0.scheduledTime >= first }
        }
        progress = continuesThrough.map {
            Progress(runs: used + missed.count - surplus.count, through: $0)
        }
        return surplus.map { .single($0, because: .limit) }
    }
}

extension StoreModel {
    /// The progress of an unfinished catch-up of `job`, or `nil` if there is none.
    mutating func catchUpProgress(of job: UID) -> CatchUpLimit.Progress? {
        var reader = ByteReader(value(Self.catchUpKey(job)) ?? [])
        return ifValid {
            try CatchUpLimit.Progress(runs: Int(reader.number()), through: reader.instant())
        }
    }

    mutating func save(_ progress: CatchUpLimit.Progress?, of job: UID) {
        ledger[Self.catchUpKey(job)] = progress.map { progress in
            var writer = ByteWriter()
            writer.put(Int64(progress.runs))
            writer.put(progress.through)
            return writer.bytes
        }
    }

    private static func catchUpKey(_ job: UID) -> String { FlowStep.prefix(of: job) + "catch-up" }
}
