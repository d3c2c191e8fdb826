// Warnings about valid schedules that may surprise their author.

package import Vocabulary

/// Something about a valid schedule that its author may not have meant.
package enum ScheduleWarning: Hashable, Sendable {
    /// The step is larger than the field, so that only the low end is selected: `*/90 * * * *`.
    case stepExceedsField(ScheduleField)
    /// Both day fields are set and one begins with `*`: a day must satisfy both, not either.
    case starStepDay
    /// No date satisfies it: `0 0 30 2 *`.
    case neverFires
    /// Some of its months lack every day it names: `0 0 31 * *`.
    case skipsMonths
}

extension ScheduleWarning: CustomStringConvertible {
    /// A message that explains the behavior and how to write the alternative.
    package var reason: Reason {
        switch self {
        case .stepExceedsField(let field): Reasons.schedules.stepExceedsField(field.displayName)
        case .starStepDay: Reasons.schedules.starStepDay()
        case .neverFires: Reasons.schedules.neverFires()
        case .skipsMonths: Reasons.schedules.skipsMonths()
        }
    }

    package var description: String { reason.text }
}

/// A schedule's warnings as a two-byte set, with the bits in reporting order.
struct WarningSet: OptionSet, Sendable {
    let rawValue: UInt16

    static let starStepDay = Self(rawValue: 1 << 7)
    static let neverFires = Self(rawValue: 1 << 8)
    static let skipsMonths = Self(rawValue: 1 << 9)

    /// The lowest seven bits, in the order of `ScheduleField.allCases`.
    static func stepExceedsField(at index: Int) -> Self { Self(rawValue: 1 << UInt16(index)) }

    init(rawValue: UInt16) {
        self.rawValue = rawValue
    }

    /// Derives the warnings that depend only on the date fields.
    init(of dates: DatePattern) {
        // Fast path: nearly every schedule selects a day that exists in every month.
        if dates.selectsSomeDayOfEveryMonth {
            self = []
        } else if dates.isEmpty {
            self = .neverFires
        } else {
            self = dates.skipsMonths ? .skipsMonths : []
        }
    }

    var all: [ScheduleWarning] {
        var warnings: [ScheduleWarning] = ScheduleField.allCases.enumerated()
            .filter { contains(.stepExceedsField(at: $0.offset)) }
            .map { .stepExceedsField($0.element) }
        if contains(.starStepDay) { warnings.append(.starStepDay) }
        if contains(.neverFires) { warnings.append(.neverFires) }
        if contains(.skipsMonths) { warnings.append(.skipsMonths) }
        return warnings
    }
}
