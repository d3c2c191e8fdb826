internal import Runner

/// Batches runs that end on a busy node: one commit records them, one claim refills their slots.
struct CompletionBatch {
    static let maxDelay = Duration.milliseconds(40)

    private var reports: [RunReport] = []
    /// Whether the caller has already been told to flush the current batch immediately.
    private var isDue = false
    /// The sequence number of the current batch.
    private(set) var round = 0

    /// Adds `report`, and returns the delay before flushing; `nil` if the earlier one applies.
    ///
    /// `waiting` is the number of runs that are waiting for one of the node's `slots`.
    mutating func add(_ report: RunReport, waiting: Int, slots: Int) -> Duration? {
        reports.append(report)
        guard !isDue else { return nil }
        // Wait only while the backlog could fill every slot, and until a third of them are free.
        isDue = waiting < slots || reports.count >= slots / 3
        if isDue { return .zero }
        return reports.count == 1 ? Self.maxDelay : nil
    }

    /// Removes and returns the batch `round`; `nil` if it has already been taken.
    mutating func take(_ round: Int) -> [RunReport]? {
        guard round == self.round else { return nil }
        self.round += 1
        isDue = false
        return exchange(&reports, with: [])
    }
}
