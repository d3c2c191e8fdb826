package import Vocabulary

/// The leftmost error in a schedule that could not be parsed.
package struct ScheduleError: Error, Equatable, Sendable {
    /// The kind of error; the raw value is its code in the API.
    package enum Code: String, CaseIterable, Hashable, Sendable {
        case empty
        case tooLong
        case invalidCharacter
        case fieldCount
        case emptyElement
        case outOfRange
        case invalidRange
        case invalidStep
        case unknownName
        /// `?` outside a day field or combined with something, `H` in the year.
        case unsupportedHere
        case hashSeedRequired
        case unknownMacro
        case unsupportedMacro
        case invalidDuration
        case invalidInstant
        case unknownTimeZone
    }

    package let code: Code
    /// The invalid field, or `nil` if the error concerns the whole text.
    package let field: ScheduleField?
    /// The 1-based byte position of the error, or 1 if it is not in the text.
    package let column: Int
    /// The number of offending bytes, or 0 if something is missing at ``column``.
    package let length: Int
    /// The problem, the offending value and a suggested fix, without the position.
    package let detail: Reason

    init(_ code: Code, in field: ScheduleField? = nil, at range: Range<Int>, _ detail: Reason) {
        self.code = code
        self.field = field
        column = range.lowerBound + 1
        length = range.count
        self.detail = detail
    }

    package var message: String { detail.text }

    /// The full message: position, problem and suggested fix.
    package var reason: Reason { Self.errors.inSchedule(field?.displayName, column, detail) }

    static var errors: ScheduleErrorReasons { Reasons.scheduleErrors }
}

extension ScheduleError: CustomStringConvertible {
    package var description: String { reason.text }
}
