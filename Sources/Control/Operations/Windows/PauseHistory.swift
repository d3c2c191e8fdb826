// Which pauses have held a job when, by its versions; pure.

internal import API
internal import Fields
internal import Manifests
internal import Vocabulary

/// The reasons for which a job was paused, which its eras do not keep.
struct PauseHistory {
    private struct Hold {
        let reason: String
        let from: Instant
        var until: Instant
    }

    private var holds: [Hold] = []

    /// Adds the next version, as ``EditTrail/version(of:)`` writes it.
    mutating func add(_ version: Value) {
        let tick = Duration.milliseconds(1)
        let start = ObjectHead(lenient: version).updated
        for index in holds.indices { holds[index].until = min(holds[index].until, start) }
        let planned = version[Job.name(of: \.plannedPauses)]?.array ?? []
        let present = version[Job.name(of: \.pause)].map { [Pause(lenient: $0)] } ?? []
        for pause in present + planned.map({ Pause(lenient: $0).begun }) {
            holds += PauseParts(pause).all.map { part in
                Hold(
                    reason: part.reason,
                    from: max(start, pause.since.advanced(by: tick)),
                    until: part.until?.advanced(by: tick) ?? .endOfTime
                )
            }
        }
    }

    /// The times of `window` in which no pause that skips has held the job too, in order.
    ///
    /// None if the job has never been in it.
    func spans(owedBy window: MaintenanceWindow) -> [Range<Instant>] {
        guard holds.contains(where: { $0.reason == window.pause.reason }) else { return [] }
        let end = window.span.upperBound
        let others = holds.filter {
            $0.from < $0.until && !MaintenanceWindow.catchesUp(pausedFor: $0.reason)
        }
        var spans: [Range<Instant>] = []
        var start = window.span.lowerBound
        for other in others.sorted(by: { $0.from < $1.from }) {
            spans.append(start..<max(start, min(other.from, end)))
            start = max(start, other.until)
        }
        return (spans + [start..<max(start, end)]).filter { !$0.isEmpty }
    }
}

extension JobTimeline {
    /// What runs the instants that pauses have taken out of `span`; `nil` if there were none.
    func backfill(ofPausedIn span: Range<Instant>) -> BackfillWish? {
        let taken = instants(
            from: span.lowerBound,
            through: span.upperBound,
            limit: BackfillWish.most
        )
        .filter { span.contains($0) && self.span(at: $0)?.stretch.isPaused == true }
        guard let first = taken.first, let last = taken.last else { return nil }
        return BackfillWish(from: first, to: last, limit: BackfillWish.most)
    }
}
