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

    static func emptyElement(in field: ScheduleField, at place: Int) -> Self {
        Self(.emptyElement, in: field, at: place..<place, faults.cronValueMissing(field.bounds))
    }

    /// A required number is missing after `L-`, `#` or `H(`.
    static func missingNumber(
        in field: ScheduleField,
        at place: Int,
        bounds: ClosedRange<Int>
    ) -> Self {
        Self(.emptyElement, in: field, at: place..<place, faults.cronNumberMissing(text(bounds)))
    }

    static func misplacedMark(in field: ScheduleField, at place: Int) -> Self {
        let fault = faults.cronMarkMisplaced(field.isDay ? nil : field.words)
        return Self(.unsupportedHere, in: field, at: place..<place + 1, fault)
    }

    static func hashInYear(at place: Int) -> Self {
        let fault = faults.cronHashInYear(ScheduleField.year.bounds)
        return Self(.unsupportedHere, in: .year, at: place..<place + 1, fault)
    }

    static func strangeCharacter(
        in field: ScheduleField,
        bytes: [UInt8],
        item: Range<Int>,
        at place: Int
    ) -> Self {
        let byte = bytes[place]
        let advice =
            switch byte {
            case UInt8(ascii: "h"): faults.writeCapitalHash()
            case UInt8(ascii: "~"): faults.writeHash(spread(meantBy: bytes[item]))
            case UInt8(ascii: "\""), UInt8(ascii: "'"): faults.writeNoQuotes()
            case UInt8(ascii: "L"), UInt8(ascii: "W"), UInt8(ascii: "l"), UInt8(ascii: "w"):
                field == .dayOfMonth ? faults.writeLastDay() : faults.writeNoLastDay(field.bounds)
            case _ where byte.isLetter && !field.hasNames: faults.writeNoNames(field.bounds)
            case _: faults.writeCronValues(field.bounds)
            }
        let fault = faults.cronStrangeSign(String(Unicode.Scalar(byte)), text(bytes, item), advice)
        return Self(.invalidCharacter, in: field, at: place..<place + 1, fault)
    }

    static func unknownName(in field: ScheduleField, bytes: [UInt8], at range: Range<Int>) -> Self {
        let first = bytes[range.lowerBound] & 0xDF
        let isLast = field == .dayOfWeek && range.count == 1 && first == UInt8(ascii: "L")
        let fault =
            field == .month
            ? faults.cronNoMonth(text(bytes, range), field.bounds)
            : faults.cronNoWeekday(text(bytes, range), isLast ? nil : field.bounds)
        return Self(.unknownName, in: field, at: range, fault)
    }

    static func outOfRange(
        in field: ScheduleField,
        bytes: [UInt8],
        at range: Range<Int>,
        bounds: ClosedRange<Int>
    ) -> Self {
        let isMidnight = field == .hour && bytes[range].elementsEqual("24".utf8)
        let fault = faults.cronOutOfRange(text(bytes, range), text(bounds), isMidnight)
        return Self(.outOfRange, in: field, at: range, fault)
    }

    static func twoHyphens(in field: ScheduleField, at place: Int) -> Self {
        Self(.invalidRange, in: field, at: place..<place + 1, faults.cronTwoHyphens())
    }

    static func backwardYears(_ first: Int, _ last: Int, at range: Range<Int>) -> Self {
        Self(.invalidRange, in: .year, at: range, faults.cronYearsBackward(first, last))
    }

    static func backwardHash(
        in field: ScheduleField,
        _ low: Int,
        _ high: Int,
        at range: Range<Int>
    ) -> Self {
        Self(.invalidRange, in: field, at: range, faults.cronHashBackward(low, high))
    }

    static func invalidStep(in field: ScheduleField, bytes: [UInt8], at range: Range<Int>) -> Self {
        let fault =
            if range.isEmpty {
                faults.cronStepMissing()
            } else if bytes[range].contains(UInt8(ascii: "/")) {
                faults.cronTwoSteps()
            } else if bytes[range].allSatisfy({ $0 == UInt8(ascii: "0") }) {
                faults.cronStepZero()
            } else {
                faults.cronNoStep(text(bytes, range))
            }
        return Self(.invalidStep, in: field, at: range, faults.cronStepWrong(fault))
    }

    static func wideHashStep(
        in field: ScheduleField,
        bounds: ClosedRange<Int>,
        at range: Range<Int>
    ) -> Self {
        Self(.invalidStep, in: field, at: range, faults.cronHashStepWide(bounds.count))
    }

    /// `L`, `W`, `#` or `H` inside a range or with a step.
    static func special(
        _ code: Code,
        in field: ScheduleField,
        bytes: [UInt8],
        at range: Range<Int>
    ) -> Self {
        let example = field == .dayOfWeek ? "MON#1,TUE#1" : "1W,15W"
        let fault = faults.cronSpecialNotAlone(text(bytes, range), code == .invalidStep, example)
        return Self(code, in: field, at: range, fault)
    }

    static func hashSeedRequired(in field: ScheduleField, at range: Range<Int>) -> Self {
        Self(.hashSeedRequired, in: field, at: range, faults.cronHashWithoutJob())
    }
}
