// Wall-clock time, tick by tick: the core of the slow reference.

internal import Vocabulary

/// A period, as the wall-clock time at each of its ticks.
struct WallHistory {
    /// Seconds per tick: 60, or 1 where clocks change within a minute.
    let unit: Int
    /// UTC, in ticks since 1970.
    let ticks: Range<Int>
    /// What the wall shows at each tick, in ticks since 1970.
    let walls: [Int]
    private let lowest: Int
    /// The ticks that show each wall time from `lowest` on: none in a gap, several in an overlap.
    private let passes: [[Int]]

    init(of ticks: Range<Int>, unit: Int, offsetInSeconds: (Int) -> Int) {
        self.unit = unit
        self.ticks = ticks
        walls = ticks.map { $0 + offsetInSeconds($0 * unit) / unit }
        let (lowest, highest) = (walls.min() ?? 0, walls.max() ?? 0)
        var passes = [[Int]](repeating: [], count: highest - lowest + 1)
        for (tick, wall) in zip(ticks, walls) { passes[wall - lowest].append(tick) }
        self.lowest = lowest
        self.passes = passes
    }

    /// The ticks at which the wall shows `wall`.
    func passes(of wall: Int) -> [Int] {
        let place = wall - lowest
        return passes.indices.contains(place) ? passes[place] : []
    }

    /// When something that is scheduled for `wall` fires, as the dialect specifies.
    func fires(at wall: Int, by policy: ReferenceShiftPolicy) -> [Int] {
        let shown = passes(of: wall)
        // A shift of more than three hours corrects the calendar: it is neither gap nor overlap.
        let longestShift = 3 * 3_600 / unit
        switch policy.overlap {
        case _ where shown.isEmpty:
            return policy.makesUp ? madeUp(wall, unlessLongerThan: longestShift) : []
        case .both:
            return shown
        case .first:
            // Passes more than `longestShift` apart are not repetitions, so each of them fires.
            return shown.indices.filter { $0 == 0 || shown[$0] - shown[$0 - 1] > longestShift }
                .map { shown[$0] }
        case .last:
            return shown.indices.filter {
                $0 == shown.count - 1 || shown[$0 + 1] - shown[$0] > longestShift
            }
            .map { shown[$0] }
        }
    }

    /// The tick at which the skipped time `wall` is made up, or none if the gap is too long.
    ///
    /// That is the first existing wall time that lies a whole number of minutes after `wall`.
    private func madeUp(_ wall: Int, unlessLongerThan longestShift: Int) -> [Int] {
        guard wall > lowest, wall < lowest + passes.count else { return [] }
        // Widen `start..<end` to the whole gap around `wall`.
        var (start, end) = (wall, wall)
        while passes(of: start - 1).isEmpty { start -= 1 }
        while passes(of: end).isEmpty { end += 1 }
        guard end - start <= longestShift else { return [] }
        var later = wall
        while passes(of: later).isEmpty { later += 60 / unit }
        return passes(of: later).prefix(1).map(\.self)
    }

    /// The wall times that can fire at one of `ticks`.
    ///
    /// These are the times shown, and the three hours before, which may be made up after a gap.
    func wallsThatMatter(for ticks: Range<Int>) -> ClosedRange<Int> {
        let seen = walls[(ticks.lowerBound - self.ticks.lowerBound)...].prefix(ticks.count)
        return (seen.min() ?? 0) - 3 * 3_600 / unit...(seen.max() ?? 0)
    }
}

/// What a schedule does when clocks change.
struct ReferenceShiftPolicy {
    enum Overlap { case first, last, both }

    var makesUp: Bool
    var overlap: Overlap

    /// Fills in the defaults: an interval skips a gap and fires in both passes of an overlap, while
    /// any other schedule makes up for a gap and fires in the first pass.
    init(_ policy: ClockChangePolicy, isInterval: Bool) {
        makesUp =
            switch policy.gap {
            case .next: true
            case .skip: false
            case nil: !isInterval
            }
        overlap =
            switch policy.overlap {
            case .first: .first
            case .last: .last
            case .both: .both
            case nil: isInterval ? .both : .first
            }
    }
}

/// Wall times of single moments.
struct WallMoments {
    let offsetInSeconds: (Int) -> Int

    /// When the wall first shows `wall`, or else the fewest whole minutes after it.
    ///
    /// An instant shows `wall` if it equals `wall` minus the offset in force at that instant.
    /// Only the offsets within 52 hours of `wall` are tried.
    func second(showing wall: Int) -> Int {
        var wall = wall
        while true {
            let offsets = Set((-52...52).map { offsetInSeconds(wall + $0 * 3_600) })
            let shown = offsets.map { wall - $0 }.filter { $0 + offsetInSeconds($0) == wall }
            if let first = shown.min() { return first }
            wall += 60
        }
    }
}

extension Int {
    /// Divided, and rounded towards the past.
    func floored(by divisor: Int) -> Int { Int(Int64(self).floorDivided(by: Int64(divisor))) }

    var date: CivilDate { CivilDate(daysSinceEpoch: Int64(self)) }
}
