internal import Vocabulary

/// A time zone, with the policy for wall times that a clock change skips or repeats.
///
/// A segment is a period in which the zone's UTC offset is constant. It begins with a gap if clocks
/// went forward, and with an overlap if they went back.
struct WallClock: Equatable, Sendable {
    let zone: TimeZoneRules
    private let firesAfterGap: Bool
    /// Which occurrence of a repeated wall time fires.
    let overlap: ClockChangePolicy.Overlap

    /// Whether the schedule follows the real clock: skipped times never fire, repeated ones twice.
    var followsChanges: Bool { !firesAfterGap && overlap == .both }

    init(_ zone: TimeZoneRules, _ policy: ClockChangePolicy, for timing: Timing) {
        let isInterval = if case .fields(let pattern) = timing { pattern.isInterval } else { false }
        self.init(zone, policy, isInterval: isInterval)
    }

    /// Creates a clock, using `isInterval` to choose defaults where `policy` is unset.
    @inline(__always)
    init(_ zone: consuming TimeZoneRules, _ policy: ClockChangePolicy, isInterval: Bool) {
        self.zone = zone
        firesAfterGap = policy.gap.map { $0 == .next } ?? !isInterval
        overlap = policy.overlap ?? (isInterval ? .both : .first)
    }

    /// Whether the wall times skipped at the start of `segment` fire after the gap.
    func catchesUp(_ segment: TimeZoneRules.Segment) -> Bool {
        firesAfterGap && segment.beginsWithGap
    }

    /// The UTC second from which the segment's wall times can fire.
    func start(of segment: TimeZoneRules.Segment) -> Int64 {
        overlap == .first ? segment.overlapEnd : segment.start
    }

    /// The UTC second from which the segment's wall times can no longer fire.
    func end(of segment: TimeZoneRules.Segment) -> Int64 {
        overlap == .last ? segment.nextOverlapStart : segment.end
    }
}
