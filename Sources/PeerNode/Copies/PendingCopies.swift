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
    }

    /// The maximum number of tracked runs; further ones are not copied.
    static let limit = 20_000
    /// The number of rounds after a run's end before its incomplete log is abandoned.
    static let roundLimit = 60

    var copies: [RunID: Copy] = [:]
    private var neighbour: NodeName?
    /// Whether the copy loop is active.
    var isAwake = false

    /// Updates `isAwake`, and returns whether there is work for another round.
    mutating func staysAwake() -> Bool {
        isAwake = !copies.isEmpty
        return isAwake
    }

    mutating func add(_ run: RunID, job: UID, keep: Retention) {
        guard copies.count < Self.limit, copies[run] == nil else { return }
        copies[run] = Copy(job: job, keep: keep)
    }

    /// Starts a round and returns the logs to copy; if the neighbour has changed, all restart from
    /// 0.
    mutating func beginRound(to neighbour: NodeName) -> [RunID: Copy] {
        for (run, copy) in copies {
            if neighbour != self.neighbour { copies[run]?.offset = 0 }
            guard let rounds = copy.roundsSinceEnd else { continue }
            copies[run]?.roundsSinceEnd = rounds + 1
            if rounds >= Self.roundLimit { copies[run] = nil }
        }
        self.neighbour = neighbour
        return copies
    }
}
