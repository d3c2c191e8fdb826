// The logs that still have to be copied, and the progress of each.

internal import Vocabulary

/// The runs of a node whose output is not yet fully copied to its neighbour.
struct PendingCopies: Equatable, Sendable {
    struct Copy: Equatable, Sendable {
        let job: UID
        /// The job's log retention settings.
        let keep: Retention
        /// The offset up to which the neighbour has the log.
        var offset: Int64 = 0
        /// The number of copy rounds since the run ended; `nil` while it is running.
        var roundsSinceEnd: Int?
        /// Whether the run is known to have succeeded, and to have a log that is not empty.
        var succeededWithOutput = false
    }

    /// The maximum number of tracked runs; further ones are not copied.
    static let limit = 20_000
    /// The number of rounds after a run's end before its incomplete log is abandoned.
    static let roundLimit = 60

    var copies: [RunID: Copy] = [:]
    private var neighbour: NodeName?
    /// The number of runs that have been added since ``dropSurplus()`` was last called.
    private var newCount = 0
    /// Whether the copy loop is active.
    var isAwake = false

    /// Updates `isAwake`, and returns whether there is work for another round.
    mutating func staysAwake() -> Bool {
        isAwake = !copies.isEmpty
        return isAwake
    }

    mutating func add(_ run: RunID, job: UID, keep: Retention) {
        newCount += 1
        // The next round may be many seconds away if the neighbour is slow.
        if newCount >= Self.limit / 2 { dropSurplus() }
        guard copies.count < Self.limit, copies[run] == nil else { return }
        copies[run] = Copy(job: job, keep: keep)
    }

    mutating func recordEnd(of run: RunID, succeededWithOutput: Bool) {
        guard let index = copies.index(forKey: run) else { return }
        copies.values[index].roundsSinceEnd = 0
        copies.values[index].succeededWithOutput = succeededWithOutput
    }

    /// Starts a round and returns the logs to copy; if the neighbour has changed, all restart from
    /// 0.
    mutating func beginRound(to neighbour: NodeName) -> [RunID: Copy] {
        dropSurplus()
        for (run, copy) in copies {
            if neighbour != self.neighbour { copies[run]?.offset = 0 }
            guard let rounds = copy.roundsSinceEnd else { continue }
            copies[run]?.roundsSinceEnd = rounds + 1
            if rounds >= Self.roundLimit { copies[run] = nil }
        }
        self.neighbour = neighbour
        return copies
    }

    /// Forgets the logs of successful runs that have more successors than a neighbour keeps.
    ///
    /// Retention is about to delete these logs, and they would take the room of other logs within
    /// ``limit``.
    private mutating func dropSurplus() {
        newCount = 0
        guard copies.count > LogCopies.spareRuns else { return }
        var byJob: [UID: [RunID]] = [:]
        for (run, copy) in copies where copy.succeededWithOutput && copy.offset == 0 {
            byJob[copy.job, default: []].append(run)
        }
        for runs in byJob.values where runs.count > LogCopies.spareRuns {
            let newestFirst = runs.sorted(by: >)
            // As in retention, the newest run's setting applies to all.
            guard let keep = copies[newestFirst[0]]?.keep else { continue }
            for run in newestFirst.dropFirst(LogCopies.clamped(keep).runs) { copies[run] = nil }
        }
    }
}
