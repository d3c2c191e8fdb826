/// The handling of wall times that a clock change skips or repeats.
///
/// Unset options default from the schedule's text: if its second, minute or hour field begins with
/// `*`, it follows the clock (`gap: skip`, `overlap: both`); otherwise it fires once for each wall
/// time (`gap: next`, `overlap: first`).
package struct ClockChangePolicy: Hashable, Sendable {
    /// The handling of a wall time that is skipped when clocks go forward.
    package enum Gap: String, CaseIterable, Hashable, Sendable {
        /// The job fires at the first minute after the gap.
        case next
        /// The job does not fire.
        case skip
    }

    /// The handling of a wall time that is repeated when clocks go back.
    package enum Overlap: String, CaseIterable, Hashable, Sendable {
        /// The job fires at the first occurrence.
        case first
        /// The job fires at the last occurrence.
        case last
        /// The job fires at both occurrences.
        case both
    }

    package var gap: Gap?
    package var overlap: Overlap?

    /// The policy that derives both options from the schedule's text.
    package static let standard = Self()

    package init(gap: Gap? = nil, overlap: Overlap? = nil) {
        self.gap = gap
        self.overlap = overlap
    }
}
