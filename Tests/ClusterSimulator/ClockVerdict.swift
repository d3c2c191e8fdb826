// Decides from the true clocks whether a node must stop claiming because of clock skew.

/// An independent version of the rule in design/scheduler.md, so that a node which stops claiming
/// without need is not excused.
///
/// There is no margin. A node counts an offset only as far as it exceeds half the round trip, so a
/// measured offset is never larger than the true one. Here round trips take no time, so both are
/// equal.
struct ClockVerdict {
    /// A node stops claiming when its clock is further than this from the median, in milliseconds.
    private static let limit: Int64 = 500
    /// It resumes once its clock is within this.
    private static let returnLimit: Int64 = 400

    /// The clock is far off, and most others agree: its node is not expected to be on time.
    private(set) var isDoubtful = false
    /// Whether the node has stopped claiming, also for want of a majority of clocks that agree.
    private var isFarOff = false

    /// `others`: how far each clock that the node sees is ahead of its own, in milliseconds.
    mutating func judge(among others: [Int64]) {
        let all = (others + [0]).sorted()
        let limit = 2 * (isFarOff ? Self.returnLimit : Self.limit)
        // `middle` is twice the median and `limit` is doubled too, which avoids fractions.
        let middle = all[(all.count - 1) / 2] + all[all.count / 2]
        // The clocks agree if more than half of them are within the limit of the median.
        let isAgreed = 2 * all.count { abs(2 * $0 - middle) <= limit } > all.count
        isDoubtful = isAgreed && abs(middle) > limit
        isFarOff = !isAgreed || isDoubtful
    }
}
