// Decides when clock skew is logged, and when it stops a node from claiming runs.

/// Detects when this member's clock has drifted from the others.
///
/// Beyond ``limit`` the skew is reported, once until it recovers. Beyond ``bound`` the node stops
/// competing for runs until its clock is well within range. If no majority of clocks agrees, every
/// node flags its own clock, and the scheduler then ignores the flags.
package struct ClockWatch: Sendable {
    /// A change in clock status to report.
    package enum Update: Equatable, Sendable {
        /// The clock is off by this much, but the node still competes for runs.
        case off(Duration)
        /// The node stops competing for runs.
        case out(Duration)
        /// The node stops competing for runs, because no majority of clocks agrees.
        case split(Duration)
        /// The node competes for runs again.
        case back(Duration)
    }

    /// The offset beyond which skew is reported.
    package static let limit = Duration.milliseconds(250)
    /// The offset beyond which runs would start too early or too late.
    package static let bound = Duration.milliseconds(500)
    /// The offset within which a node rejoins; lower than `bound` to prevent flapping.
    package static let returnBound = Duration.milliseconds(400)

    /// Whether the node should not compete for runs.
    package private(set) var isExcluded = false
    /// Whether no majority of clocks agrees, so that none can be trusted.
    package private(set) var isSplit = false
    private var isOff = false

    package init() {}

    /// How far the median of all clocks, ours included, is ahead of ours; `nil` without others.
    ///
    /// `others`: How far each other clock is ahead of ours.
    package static func offset(among others: [Duration]) -> Duration? {
        guard !others.isEmpty else { return nil }
        let all = (others + [.zero]).sorted()
        let middle = all.count / 2
        return all.count % 2 == 1 ? all[middle] : (all[middle - 1] + all[middle]) / 2
    }

    /// Whether more than half of all clocks, ours included, are within `bound` of their median.
    ///
    /// Otherwise the median is just one arbitrary clock, and may be the worst of all.
    static func agree(_ others: [Duration], within bound: Duration) -> Bool {
        guard let median = offset(among: others) else { return true }
        let all = others + [.zero]
        return 2 * all.count { ($0 - median).magnitude <= bound } > all.count
    }

    /// How far most clocks are ahead of ours; zero if no majority agrees.
    package static func correction(among others: [Duration]) -> Duration {
        let median = offset(among: others) ?? .zero
        // Two clocks that are each within the bound may be twice as far apart.
        return agree(others, within: median.magnitude > bound * 2 ? bound * 2 : bound)
            ? median : .zero
    }

    /// Updates the status from how far each other clock is ahead; a lone node counts as correct.
    package mutating func update(among others: [Duration]) -> Update? {
        let offset = Self.offset(among: others) ?? .zero
        let (wasOff, wasOut) = (isOff, isExcluded)
        let bound = wasOut ? Self.returnBound : Self.bound
        isOff = offset.magnitude > Self.limit
        isSplit = !Self.agree(others, within: bound)
        isExcluded = isSplit || offset.magnitude > bound
        switch (wasOut, isExcluded) {
        case (false, true): return isSplit ? .split(offset) : .out(offset)
        case (true, false): return .back(offset)
        case (false, false), (true, true): return isOff && !wasOff ? .off(offset) : nil
        }
    }
}

extension Duration {
    package var magnitude: Duration { self < .zero ? .zero - self : self }
}
