// The first and the last day of a schedule.

/// When a schedule begins and ends; both bounds are inclusive, and apply to times before jitter.
package struct ScheduleBounds: Hashable, Sendable {
    package enum Bound: Hashable, Sendable, CustomStringConvertible {
        /// A whole day in the schedule's time zone.
        case day(CivilDate)
        /// A point in time, truncated to whole seconds.
        case instant(Instant)

        /// The description of the accepted syntax, for error messages.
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

    /// The origin from which `@every 14d` and `every 2 weeks` are counted.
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

    package var isUnbounded: Bool { first == nil && last == nil }
}

/// The words of cron text for an interval, which is counted from a ``ScheduleBounds/Anchor``.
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

    /// Whether the schedule has a cycle or an anchor, which releases before 0.4.0 cannot parse.
    package var hasCycleOrAnchor: Bool { rules.bounds.anchor != nil || intervals.contains(.cycle) }

    /// Makes an interval count from the first day by default, unless the `former` spec has the same
    /// schedule and counts it from 1970.
    package mutating func chooseAnchor(replacing former: Self?) {
        guard canBeAnchored else { return }
        if let former, former.lacksAnchor, former.schedule == schedule {
            // It already counts from the epoch, so an export that says so must change nothing.
            if rules.bounds.anchor == .epoch { rules.bounds.anchor = nil }
        } else {
            rules.bounds.anchor = rules.bounds.anchor ?? former?.rules.bounds.anchor ?? .firstDay
        }
    }

    /// Whether the schedule counts from 1970 only because it was saved before anchors existed.
    package var lacksAnchor: Bool { canBeAnchored && rules.bounds.anchor == nil }

    /// Whether the schedule has an interval, and a first day from which it could be counted.
    package var canBeAnchored: Bool { rules.bounds.first != nil && !intervals.isEmpty }
}
