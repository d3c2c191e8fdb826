// A time in which a job does not start.

/// Why and until when a job is paused: the sum of its ``parts``, which end one by one.
package struct Pause: Hashable, Sendable {
    /// The reasons of all parts, for people and for members of earlier releases.
    package var reason: String
    package var since: Instant
    /// `nil`: until somebody resumes it.
    package var until: Instant?
    /// The parts as they are stored; read ``parts`` instead, which also covers pauses without them.
    package var storedParts: [Part] = []

    package init(reason: String, since: Instant, until: Instant? = nil) {
        self.reason = reason
        self.since = since
        self.until = until
    }

    /// The pause that `parts` make together; there must be at least one.
    package init(_ parts: [Part], since: Instant) {
        let ends = parts.compactMap(\.until)
        self.init(
            reason: LegacyPauseText.text(of: parts),
            since: since,
            until: ends.count == parts.count ? ends.max() : nil
        )
        // One ordinary pause needs no list, and so stays readable for every release.
        if parts.map(\.owner) != [.user] || self.parts != parts { storedParts = parts }
    }

    /// Oldest first, and never empty.
    package var parts: [Part] {
        storedParts.isEmpty ? LegacyPauseText.parts(of: reason, until: until) : storedParts
    }

    /// The reasons of all parts in one line.
    package var summary: String {
        let parts = parts
        return parts.count == 1
            ? parts[0].reason : parts.map(LegacyPauseText.line).joined(separator: "; ")
    }

    /// Whether one of the parts belongs to `owner`.
    package func isHeld(by owner: Owner) -> Bool { parts.contains { $0.owner == owner } }

    /// The longest of those that hold at `instant`; one that is `present` has begun by any clock.
    package static func inForce(_ present: Self?, planned: [Self], at instant: Instant) -> Self? {
        var longest = present.flatMap { instant <= $0.end ? $0 : nil }
        for pause in planned.map(\.begun) where pause.since < instant && instant <= pause.end {
            if longest.map({ $0.end < pause.end }) ?? true { longest = pause }
        }
        return longest
    }

    /// A planned pause as one in force, which holds after `since` and through `until`.
    ///
    /// What is due at the beginning of planned maintenance must not start, and what is due at its
    /// end has to.
    package var begun: Self {
        let step = Duration.milliseconds(-1)
        var pause = self
        pause.since = since.advanced(by: step)
        pause.until = until?.advanced(by: step)
        for (index, part) in storedParts.enumerated() {
            pause.storedParts[index].until = part.until?.advanced(by: step)
        }
        return pause
    }

    /// Its last instant.
    package var end: Instant { until ?? .endOfTime }
}
