// Errors in a single field of a cron expression.

internal import Vocabulary

extension ScheduleError {
    /// The `H` equivalent of what other crons write as `~` or `0~30`.
    private static func spread(meantBy item: ArraySlice<UInt8>) -> String {
        let ends = item.split(separator: UInt8(ascii: "~"), omittingEmptySubsequences: false)
        let isRange = ends.count == 2 && ends.allSatisfy { !$0.isEmpty && $0.allSatisfy(\.isDigit) }
        guard isRange else { return "H" }
        let words = ends.map { String(decoding: $0, as: UTF8.self) }
        return "H(\(words.joined(separator: "-")))"
    }

    private static func text(_ bytes: [UInt8], _ range: Range<Int>) -> String {
        String(decoding: bytes[range], as: UTF8.self).quotable
    }

    private static func text(_ bounds: ClosedRange<Int>) -> String {
        "\(bounds.lowerBound)-\(bounds.upperBound)"
    }

    static func emptyElement(in field: ScheduleField, at index: Int) -> Self {
        Self(.emptyElement, in: field, at: index..<index, errors.cronValueMissing(field.bounds))
    }

    /// A required number is missing after `L-`, `#` or `H(`.
    static func missingNumber(
        in field: ScheduleField,
        at index: Int,
        bounds: ClosedRange<Int>
    ) -> Self {
        Self(.emptyElement, in: field, at: index..<index, errors.cronNumberMissing(text(bounds)))
    }

    static func misplacedQuestionMark(in field: ScheduleField, at index: Int) -> Self {
        let reason = errors.cronQuestionMarkMisplaced(field.isDay ? nil : field.displayName)
        return Self(.unsupportedHere, in: field, at: index..<index + 1, reason)
    }

    static func hashInYear(at index: Int) -> Self {
        let reason = errors.cronHashInYear(ScheduleField.year.bounds)
        return Self(.unsupportedHere, in: .year, at: index..<index + 1, reason)
    }

    static func unexpectedCharacter(
        in field: ScheduleField,
        bytes: [UInt8],
        item: Range<Int>,
        at index: Int
    ) -> Self {
        let byte = bytes[index]
        let advice =
            switch byte {
            case UInt8(ascii: "h"): errors.writeCapitalHash()
            case UInt8(ascii: "~"): errors.writeHash(spread(meantBy: bytes[item]))
            case UInt8(ascii: "\""), UInt8(ascii: "'"): errors.writeNoQuotes()
            case UInt8(ascii: "L"), UInt8(ascii: "W"), UInt8(ascii: "l"), UInt8(ascii: "w"):
                field == .dayOfMonth ? errors.writeLastDay() : errors.writeNoLastDay(field.bounds)
            case _ where byte.isLetter && !field.hasNames: errors.writeNoNames(field.bounds)
            default: errors.writeCronValues(field.bounds)
            }
        let reason = errors.cronUnexpectedCharacter(
            String(Unicode.Scalar(byte)),
            text(bytes, item),
            advice
        )
        return Self(.invalidCharacter, in: field, at: index..<index + 1, reason)
    }

    static func unknownName(in field: ScheduleField, bytes: [UInt8], at range: Range<Int>) -> Self {
        let first = bytes[range.lowerBound] & 0xDF
        let isLast = field == .dayOfWeek && range.count == 1 && first == UInt8(ascii: "L")
        let reason =
            field == .month
            ? errors.cronInvalidMonth(text(bytes, range), field.bounds)
            : errors.cronInvalidWeekday(text(bytes, range), isLast ? nil : field.bounds)
        return Self(.unknownName, in: field, at: range, reason)
    }

    static func outOfRange(
        in field: ScheduleField,
        bytes: [UInt8],
        at range: Range<Int>,
        bounds: ClosedRange<Int>
    ) -> Self {
        let isMidnight = field == .hour && bytes[range].elementsEqual("24".utf8)
        let reason = errors.cronOutOfRange(text(bytes, range), text(bounds), isMidnight)
        return Self(.outOfRange, in: field, at: range, reason)
    }

    static func twoHyphens(in field: ScheduleField, at index: Int) -> Self {
        Self(.invalidRange, in: field, at: index..<index + 1, errors.cronTwoHyphens())
    }

    static func backwardYears(_ first: Int, _ last: Int, at range: Range<Int>) -> Self {
        Self(.invalidRange, in: .year, at: range, errors.cronYearsBackward(first, last))
    }

    static func backwardHash(
        in field: ScheduleField,
        _ low: Int,
        _ high: Int,
        at range: Range<Int>
    ) -> Self {
        Self(.invalidRange, in: field, at: range, errors.cronHashBackward(low, high))
    }

    static func invalidStep(in field: ScheduleField, bytes: [UInt8], at range: Range<Int>) -> Self {
        let reason =
            if range.isEmpty {
                errors.cronStepMissing()
            } else if bytes[range].contains(UInt8(ascii: "/")) {
                errors.cronTwoSteps()
            } else if bytes[range].allSatisfy({ $0 == UInt8(ascii: "0") }) {
                errors.cronStepZero()
            } else {
                errors.cronInvalidStep(text(bytes, range))
            }
        return Self(.invalidStep, in: field, at: range, errors.cronStepWrong(reason))
    }

    static func wideHashStep(
        in field: ScheduleField,
        bounds: ClosedRange<Int>,
        at range: Range<Int>
    ) -> Self {
        Self(.invalidStep, in: field, at: range, errors.cronHashStepWide(bounds.count))
    }

    /// `L`, `W`, `#` or `H` inside a range or with a step.
    static func special(
        _ code: Code,
        in field: ScheduleField,
        bytes: [UInt8],
        at range: Range<Int>
    ) -> Self {
        let example = field == .dayOfWeek ? "MON#1,TUE#1" : "1W,15W"
        let reason = errors.cronSpecialNotAlone(text(bytes, range), code == .invalidStep, example)
        return Self(code, in: field, at: range, reason)
    }

    static func hashSeedRequired(in field: ScheduleField, at range: Range<Int>) -> Self {
        Self(.hashSeedRequired, in: field, at: range, errors.cronHashWithoutJob())
    }
}
