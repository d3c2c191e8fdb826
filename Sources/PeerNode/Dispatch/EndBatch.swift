// How long the end of a run waits for others.

internal import Runner

/// Gathers ends while a node has a backlog: slots that come free one by one cost two commits each.
struct EndBatch {
    static let patience = Duration.milliseconds(40)

    private var reports: [RunReport] = []
    private var isDue = false
    /// Names the present batch.
    private(set) var round = 0

    /// Answers after how long the batch is to be taken; `nil`: as was said before.
    ///
    /// `waiting`: How many runs wait for one of the node's `slots`.
    mutating func add(_ report: RunReport, waiting: Int, slots: Int) -> Duration? {
        reports.append(report)
        guard !isDue else { return nil }
        isDue = waiting < slots || reports.count >= slots / 3
        return isDue ? .zero : reports.count == 1 ? Self.patience : nil
    }

    /// `nil` if that batch has been taken already.
    mutating func take(_ round: Int) -> [RunReport]? {
        guard round == self.round else { return nil }
        self.round += 1
        isDue = false
        return exchange(&reports, with: [])
    }
}
