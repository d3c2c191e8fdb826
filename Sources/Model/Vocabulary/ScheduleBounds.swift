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

    /// From when `@every 14d` and `every 2 weeks` are counted.
    package enum Anchor: String, CaseIterable, Sendable {
        case firstDay = "first-day"
        /// The beginning of 1970.
        case epoch
    }

    package var first: Bound?
    package var last: Bound?
    /// `nil` counts as the epoch, as it did for all jobs until release 0.3.0.
    package var anchor: Anchor?

    package init() {}

    package var isOpen: Bool { first == nil && last == nil }
}

/// The words of cron text that make a schedule count from an anchor.
package enum IntervalKeyword: String, Sendable {
    /// As in `@every 5m`.
    case elapsed = "@every"
    /// As in `0 9 * * MON every 2 weeks`.
    case cycle = "every"
}

extension JobSpec {
    private var intervals: [IntervalKeyword] {
        (schedule ?? "").split(whereSeparator: \.isWhitespace)
            .compactMap { IntervalKeyword(rawValue: String($0)) }
    }

    /// Whether its schedule says what releases before 0.4.0 cannot read.
    package var hasCycleOrAnchor: Bool { rules.bounds.anchor != nil || intervals.contains(.cycle) }

    /// Has an interval begin at the first day, unless that would move the times of the `former`
    /// spec.
    package mutating func chooseAnchor(replacing former: Self?) {
        guard canBeAnchored else { return }
        if let former, former.lacksAnchor, former.schedule == schedule {
            // It counts from the epoch already, so an export that says so changes nothing.
            if rules.bounds.anchor == .epoch { rules.bounds.anchor = nil }
        } else {
            rules.bounds.anchor = rules.bounds.anchor ?? former?.rules.bounds.anchor ?? .firstDay
        }
    }

    /// Whether it counts from 1970 only because it was saved before there were anchors.
    package var lacksAnchor: Bool { canBeAnchored && rules.bounds.anchor == nil }

    package var canBeAnchored: Bool { rules.bounds.first != nil && !intervals.isEmpty }
}
