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
        /// Whether this is the log of a timer's run that succeeded and printed something.
        var isSuccessfulTimer = false
    }

    /// The maximum number of tracked runs; further ones wait for the next ``LogRepair``.
    static let limit = 20_000
    /// The lower limit for successful timers, so that a burst leaves room for all other runs.
    static let successfulTimerLimit = 15_000
    /// The number of rounds after a run's end before its incomplete log is abandoned.
    static let roundLimit = 60

    var copies: [RunID: Copy] = [:]
    private var neighbour: NodeName?
    /// Whether the copy loop is active.
    var isAwake = false
    /// The number of logs that found no room, since that was last reported.
    var refused = 0

    /// Updates `isAwake`, and returns whether there is work for another round.
    mutating func staysAwake() -> Bool {
        isAwake = !copies.isEmpty
        return isAwake
    }

    /// Tracks `run`, unless it is tracked already or there is no room for it.
    mutating func add(_ copy: Copy, of run: RunID) {
        let limit = copy.isSuccessfulTimer ? Self.successfulTimerLimit : Self.limit
        guard copies[run] == nil else { return }
        if copies.count < limit { copies[run] = copy } else { refused += 1 }
    }

    /// Starts a round and returns the logs to copy; for a new neighbour, all restart from offset 0.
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

    /// Forgets the logs of successful timers that have more successors than their job keeps.
    ///
    /// Retention is about to delete these logs, so copying them would be wasted work.
    private mutating func dropSurplus() {
        var byJob: [UID: [RunID]] = [:]
        for (run, copy) in copies where copy.isSuccessfulTimer && copy.offset == 0 {
            byJob[copy.job, default: []].append(run)
        }
        for runs in byJob.values {
            let newestFirst = runs.sorted(by: >)
            // As in retention, the newest run's setting applies to all.
            guard let keep = copies[newestFirst[0]]?.keep else { continue }
            for run in newestFirst.dropFirst(max(0, keep.runs)) { copies[run] = nil }
        }
    }
}
