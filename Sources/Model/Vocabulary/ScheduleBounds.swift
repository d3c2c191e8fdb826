// The first and the last day of a schedule.

/// When a schedule begins and ends; both bounds are included, and go by times before jitter.
package struct ScheduleBounds: Hashable, Sendable {
    /// One end.
    package enum Bound: Hashable, Sendable, CustomStringConvertible {
        /// All of it, in the schedule's zone.
        case day(CivilDate)
        /// Only its whole seconds count.
        case instant(Instant)

        package static let form = "a date such as 2027-03-01, or a time as in 2027-03-01T09:00:00Z"

        /// Reads a date or a time of RFC 3339, from 1970 on; `nil` for anything else.
        package init?(_ text: String) {
            if let midnight = Instant(rfc3339: text + "T00:00:00Z"), midnight >= .epoch {
                self = .day(CivilDate(daysSinceEpoch: midnight.unixSeconds / 86_400))
            } else if let instant = Instant(rfc3339: text), instant >= .epoch {
                self = .instant(Instant(unixSeconds: instant.unixSeconds))
            } else {
                return nil
            }
        }

        package var description: String {
            switch self {
            case .day(let date): date.description
            case .instant(let instant): instant.description
            }
        }
    }

    package var first: Bound?
    package var last: Bound?

    package init() {}

    package var isOpen: Bool { first == nil && last == nil }
}
