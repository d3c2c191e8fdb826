// Measures wall clock skew with every answered probe, without acting on it.

internal import Vocabulary

/// How far the others' clocks are ahead of ours, and whether ours jumped.
///
/// - SeeAlso: RFC 5905, section 8, for the offset; our clocks count whole milliseconds.
struct ClockSkew: Sendable {
    /// The number of probe responses whose median is a member's clock offset.
    static let samplesPerMember = 5
    private static let sampleLimit = 15
    private static let minSamples = 3
    /// The threshold for a clock step; less is slewing, or the delay between two readings.
    private static let stepTolerance = Duration.milliseconds(20)

    private var samples: [Duration] = []
    private var lastReading: (monotonic: MonotonicInstant, wall: Instant)?

    var median: Duration? {
        samples.count < Self.minSamples ? nil : Self.median(of: samples)
    }

    mutating func add(_ offset: Duration) {
        samples.append(offset)
        if samples.count > Self.sampleLimit { samples.removeFirst() }
    }

    /// Takes a reading of both our clocks, and returns by how much the wall clock jumped.
    mutating func read(_ wall: Instant, at now: MonotonicInstant) -> Duration? {
        defer { lastReading = (now, wall) }
        guard let last = lastReading else { return nil }
        let step = last.wall.duration(to: wall) - last.monotonic.duration(to: now)
        guard step > Self.stepTolerance || step < .zero - Self.stepTolerance else { return nil }
        samples = samples.map { $0 - step }
        return step
    }

    static func median(of offsets: [Duration]) -> Duration? {
        offsets.isEmpty ? nil : offsets.sorted()[offsets.count / 2]
    }
}

extension GossipMachine {
    mutating func detectClockStep(to wallClock: Instant?, at now: MonotonicInstant) {
        self.wallClock = wallClock
        guard let wallClock, let step = skew.read(wallClock, at: now) else { return }
        roster.shiftClocks(by: step)
        // The in-flight probe's timestamp predates the step.
        prober.probe?.wallClock = nil
        outbox.append(.report(.clockStepped(step)))
    }

    /// Records the round-trip time to a member, and its clock offset at the midpoint.
    mutating func measure(
        _ probe: Prober.Probe,
        answeredBy sender: Sender,
        at now: MonotonicInstant
    ) {
        let roundTrip = max(.zero, probe.sent.duration(to: now))
        prober.recordRoundTrip(roundTrip)
        guard let sentAt = probe.wallClock, let repliedAt = sender.health.wallClock else {
            return roster.recordProbe(sender.name, roundTrip: roundTrip, clockOffset: nil)
        }
        let offset = sentAt.duration(to: repliedAt) - roundTrip / 2
        skew.add(offset)
        roster.recordProbe(sender.name, roundTrip: roundTrip, clockOffset: offset)
    }
}
