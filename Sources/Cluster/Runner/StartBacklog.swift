// What a runner does first while many runs wait for their start.

internal import Vocabulary

/// The orders that wait for their turn, and the reports that wait behind them.
///
/// A report by itself wakes the node and costs a commit, on the cores that the starts need.
struct StartBacklog {
    /// Trust and kills wait for one turn of starts.
    static let turnLength = Duration.microseconds(500)
    /// With fewer orders than this, the node should hear of free slots at once.
    static let least = 32
    static let patience = Duration.milliseconds(200)

    /// The oldest first.
    var orders: ArraySlice<RunOrder> = []
    private var reports: [RunReport] = []
    private var due: MonotonicInstant?

    /// Answers the reports that are to be made now.
    mutating func add(_ report: RunReport, at now: MonotonicInstant) -> [RunReport] {
        reports.append(report)
        due = due ?? now.advanced(by: Self.patience)
        return takeReports(dueAt: now)
    }

    /// To be asked after each turn.
    mutating func takeReports(dueAt now: MonotonicInstant) -> [RunReport] {
        guard let due, due <= now || orders.count < Self.least else { return [] }
        return takeReports()
    }

    mutating func takeReports() -> [RunReport] {
        due = nil
        return exchange(&reports, with: [])
    }
}
