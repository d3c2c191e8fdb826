/// Why and until when a job is paused: the union of its ``parts``, which end independently.
package struct Pause: Hashable, Sendable {
    /// The reasons of all parts, for people and for members of earlier releases.
    package var reason: String
    package var since: Instant
    /// The end of the pause; `nil` if it lasts until the job is resumed.
    package var until: Instant?
    /// The parts as they are stored; read ``parts`` instead, which also covers pauses without them.
    package var storedParts: [Part] = []

    package init(reason: String, since: Instant, until: Instant? = nil) {
        self.reason = reason
        self.since = since
        self.until = until
    }

    /// Combines `parts`, which must not be empty, into one pause.
    package init(_ parts: [Part], since: Instant) {
        let ends = parts.compactMap(\.until)
        self.init(
            reason: LegacyPauseText.text(of: parts),
            since: since,
            until: ends.count == parts.count ? ends.max() : nil
        )
        // A single user's pause that `reason` fully encodes needs no list, so any release reads it.
        if parts.map(\.owner) != [.user] || self.parts != parts { storedParts = parts }
    }

    /// The individual pauses, oldest first; never empty.
    package var parts: [Part] {
        storedParts.isEmpty ? LegacyPauseText.parts(of: reason, until: until) : storedParts
    }

    /// The reasons of all parts in one line.
    package var summary: String {
        let parts = parts
        return parts.count == 1
            ? parts[0].reason : parts.map(LegacyPauseText.line).joined(separator: "; ")
    }

    package func isHeld(by owner: Owner) -> Bool { parts.contains { $0.owner == owner } }

    /// Returns the longest pause in force at `time`; `present`, the job's current pause, applies
    /// even before its `since`.
    package static func inForce(_ present: Self?, planned: [Self], at time: Instant) -> Self? {
        var longest = present.flatMap { time <= $0.end ? $0 : nil }
        for pause in planned.map(\.activated) where pause.since < time && time <= pause.end {
            if longest.map({ $0.end < pause.end }) ?? true { longest = pause }
        }
        return longest
    }

    /// This planned pause as an active one: a millisecond earlier, since a planned pause covers
    /// `[since, until)` and an active one `(since, until]`.
    ///
    /// A run due at the beginning of planned maintenance must not start, and one due at its end
    /// must.
    package var activated: Self {
        let step = Duration.milliseconds(-1)
        var pause = self
        pause.since = since + step
        pause.until = until?.advanced(by: step)
        for (index, part) in storedParts.enumerated() {
            pause.storedParts[index].until = part.until?.advanced(by: step)
        }
        return pause
    }

    /// The last instant of the pause.
    package var end: Instant { until ?? .endOfTime }
}
