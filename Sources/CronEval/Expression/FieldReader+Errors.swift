// Errors in a single field of a cron expression.

internal import Vocabulary

extension FieldReader {
    var reasons: ScheduleErrorReasons { Reasons.scheduleErrors }

    func error(_ code: ScheduleError.Code, at range: Range<Int>, _ why: Reason) -> ScheduleError {
        ScheduleError(code, in: field, at: range, why)
    }

    /// The `H` or `H(0-30)` to suggest for `~` or `0~30`, which other crons use for a random value.
    private func hashForm(of item: ArraySlice<UInt8>) -> String {
        let ends = item.split(separator: UInt8(ascii: "~"), omittingEmptySubsequences: false)
        let isRange = ends.count == 2 && ends.allSatisfy { !$0.isEmpty && $0.allSatisfy(\.isDigit) }
        guard isRange else { return "H" }
        let words = ends.map { String(decoding: $0, as: UTF8.self) }
        return "H(\(words.joined(separator: "-")))"
    }

    private func text(_ range: Range<Int>) -> String {
        String(decoding: bytes[range], as: UTF8.self).quotable
    }

    func text(_ bounds: ClosedRange<Int>) -> String {
        "\(bounds.lowerBound)-\(bounds.upperBound)"
    }

    var missingValue: ScheduleError {
        error(.emptyElement, at: position..<position, reasons.cronValueMissing(field.bounds))
    }

    var unexpectedCharacter: ScheduleError {
        let byte = bytes[position]
        let advice =
            switch byte {
            case UInt8(ascii: "h"): reasons.writeCapitalHash()
            case UInt8(ascii: "~"): reasons.writeHash(hashForm(of: bytes[item]))
            case UInt8(ascii: "\""), UInt8(ascii: "'"): reasons.writeNoQuotes()
            case UInt8(ascii: "L"), UInt8(ascii: "W"), UInt8(ascii: "l"), UInt8(ascii: "w"):
                field == .dayOfMonth ? reasons.writeLastDay() : reasons.writeNoLastDay(field.bounds)
            case _ where byte.isLetter && !field.hasNames: reasons.writeNoNames(field.bounds)
            default: reasons.writeCronValues(field.bounds)
            }
        let character = String(Unicode.Scalar(byte))
        let reason = reasons.cronUnexpectedCharacter(character, text(item), advice)
        return error(.invalidCharacter, at: position..<position + 1, reason)
    }

    func unknownName(at range: Range<Int>) -> ScheduleError {
        let first = bytes[range.lowerBound] & 0xDF  // The mask converts a letter to upper case.
        let isLast = field == .dayOfWeek && range.count == 1 && first == UInt8(ascii: "L")
        let reason =
            field == .month
            ? reasons.cronInvalidMonth(text(range), field.bounds)
            : reasons.cronInvalidWeekday(text(range), isLast ? nil : field.bounds)
        return error(.unknownName, at: range, reason)
    }

    func outOfRange(at range: Range<Int>, bounds: ClosedRange<Int>) -> ScheduleError {
        let isMidnight = field == .hour && bytes[range].elementsEqual("24".utf8)
        let reason = reasons.cronOutOfRange(text(range), text(bounds), isMidnight)
        return error(.outOfRange, at: range, reason)
    }

    func invalidStep(at range: Range<Int>) -> ScheduleError {
        let reason =
            if range.isEmpty {
                reasons.cronStepMissing()
            } else if bytes[range].contains(UInt8(ascii: "/")) {
                reasons.cronTwoSteps()
            } else if bytes[range].allSatisfy({ $0 == UInt8(ascii: "0") }) {
                reasons.cronStepZero()
            } else {
                reasons.cronInvalidStep(text(range))
            }
        return error(.invalidStep, at: range, reasons.cronStepWrong(reason))
    }

    /// The error for `L`, `W`, `#` or `H` in a range, or for `L`, `W` or `#` with a step.
    func misplacedSpecial(_ code: ScheduleError.Code) -> ScheduleError {
        let example = field == .dayOfWeek ? "MON#1,TUE#1" : "1W,15W"
        let reason = reasons.cronSpecialNotAlone(text(item), code == .invalidStep, example)
        return error(code, at: item, reason)
    }
}
