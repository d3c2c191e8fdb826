// Ranges of scheduled times, and times that a wrong clock has written.

/// The times after `after`, up to and including `through`.
package struct TimeRange: Hashable, Sendable {
    package var after: Instant
    package var through: Instant

    package init(after: Instant, through: Instant) { (self.after, self.through) = (after, through) }

    package func contains(_ time: Instant) -> Bool { after < time && time <= through }

    /// The parts of this range that are in none of `others`, oldest first.
    package func without(_ others: [Self]) -> [Self] {
        others.reduce([self]) { parts, other in
            parts.flatMap {
                [
                    Self(after: $0.after, through: min($0.through, other.after)),
                    Self(after: max($0.after, other.through), through: $0.through),
                ]
            }.filter { $0.after < $0.through }
        }
    }
}

extension Instant {
    /// How far a stored time may be after the present, because clocks differ.
    package static let aheadTolerance = Duration.seconds(60)

    /// Whether this record of something past is too far after `now` for clocks that merely differ.
    package func isAhead(of now: Instant) -> Bool { self > now + Self.aheadTolerance }
}
