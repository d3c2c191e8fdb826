// A job's pause history, reconstructed from its versions; pure.

internal import API
internal import Fields
internal import Vocabulary

/// When and why a job was paused, which decides what a maintenance window must catch up.
struct PauseHistory {
    private var periods: [(part: Pause.Part, from: Instant, until: Instant)] = []
    private var lastNumber: Int64 = 0
    /// The time from which the version history is complete.
    ///
    /// Only the latest versions are retained, and none from a very large edit.
    private var completeSince = Instant.startOfTime

    /// Adds the pauses in the job's next version, as ``EditTrail/version(of:)`` writes it.
    mutating func add(_ version: Value) {
        let tick = Duration.milliseconds(1)  // A pause is `(since, until]`, unlike a `Range`.
        let head = ObjectHead(lenient: version)
        let start = head.updated
        if head.version > lastNumber + 1 { completeSince = start }  // Versions are missing.
        lastNumber = head.version
        for index in periods.indices { periods[index].until = min(periods[index].until, start) }
        let planned = version[Job.name(of: \.plannedPauses)]?.array ?? []
        let present = version[Job.name(of: \.pause)].map { [Pause(lenient: $0)] } ?? []
        for pause in present + planned.map({ Pause(lenient: $0).activated }) {
            let from = max(start, pause.since + tick)
            periods += pause.parts.map { ($0, from, $0.until?.advanced(by: tick) ?? .endOfTime) }
        }
    }

    /// The periods of the pauses whose skipped runs are not to be made up later, ordered by start.
    var skippedSpans: [Range<Instant>] {
        periods.filter { $0.from < $0.until && !$0.part.catchesUp }
            .map { $0.from..<$0.until }
            .sorted { $0.lowerBound < $1.lowerBound }
    }

    /// The part of `window` for which the history is missing; usually empty.
    func gap(in window: MaintenanceWindow) -> Range<Instant> {
        (Instant.startOfTime..<completeSince).clamped(to: window.span)
    }

    /// The ranges that `window` must catch up, in order: its span minus ``skippedSpans``.
    ///
    /// The result is empty if the window never paused the job.
    func spans(owedBy window: MaintenanceWindow) -> [Range<Instant>] {
        guard periods.contains(where: { $0.part.owner == window.owner }) else { return [] }
        let end = window.span.upperBound
        var spans: [Range<Instant>] = []
        var start = gap(in: window).upperBound
        for other in skippedSpans {
            spans.append(start..<max(start, min(other.lowerBound, end)))
            start = max(start, other.upperBound)
        }
        return (spans + [start..<max(start, end)]).filter { !$0.isEmpty }
    }
}

extension JobTimeline {
    /// The backfill for the scheduled times that pauses skipped in `span`; `nil` if there are none.
    func backfill(ofPausedIn span: Range<Instant>) -> BackfillOptions? {
        let limit = BackfillOptions.maximumLimit
        let due = scheduledTimes(from: span.lowerBound, through: span.upperBound, limit: limit + 1)
        let taken = due.filter { span.contains($0) && self.span(at: $0)?.period.isPaused == true }
        guard let first = taken.first, let last = taken.last else { return nil }
        // If truncated, cover the whole span, so that the backfill reports omitted times.
        let isTruncated = due.count > limit && due.last == last
        let end = isTruncated ? span.upperBound - .milliseconds(1) : last
        return BackfillOptions(from: first, to: end, limit: limit)
    }
}
