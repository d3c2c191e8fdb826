// RFC 3339 text of instants, without Foundation.

extension Instant: CustomStringConvertible {
    /// RFC 3339 in UTC with milliseconds only where there are any: `2026-11-21T05:00:00Z`.
    package var description: String {
        let date = CivilDate(daysSinceEpoch: unixSeconds.floorDivided(by: 86_400))
        let second = Int(unixSeconds.floorRemainder(dividingBy: 86_400))
        let fraction = Int(unixMilliseconds.floorRemainder(dividingBy: 1_000))
        var text: [UInt8] = []
        text.reserveCapacity(24)
        func append(digit: Int) { text.append(UInt8(ascii: "0") + UInt8(digit)) }
        func append(_ separator: Unicode.Scalar, twoDigits number: Int) {
            text.append(UInt8(ascii: separator))
            append(digit: number / 10)
            append(digit: number % 10)
        }
        text += date.year.padded(to: 4).utf8
        append("-", twoDigits: date.month)
        append("-", twoDigits: date.day)
        append("T", twoDigits: second / 3_600)
        append(":", twoDigits: second / 60 % 60)
        append(":", twoDigits: second % 60)
        if fraction != 0 {
            append(".", twoDigits: fraction / 10)
            append(digit: fraction % 10)
        }
        text.append(UInt8(ascii: "Z"))
        return String(decoding: text, as: UTF8.self)
    }

    /// Reads RFC 3339 text: `2026-11-21T05:00:00Z`, with an optional fraction and any offset.
    ///
    /// - Returns: `nil` for anything else, a leap second included. Digits of the fraction beyond
    ///   the third are dropped.
    package init?(rfc3339 text: String) {
        var scanner = DigitScanner(text)
        guard let year = scanner.number(digits: 4), scanner.accept("-"),
            let month = scanner.number(digits: 2), scanner.accept("-"),
            let day = scanner.number(digits: 2), scanner.accept("T") || scanner.accept(" "),
            let hour = scanner.number(digits: 2), hour < 24, scanner.accept(":"),
            let minute = scanner.number(digits: 2), minute < 60, scanner.accept(":"),
            let second = scanner.number(digits: 2), second < 60,
            let date = CivilDate(year: year, month: month, day: day),
            let fraction = scanner.fractionInMilliseconds(), let offset = scanner.offset(),
            scanner.isAtEnd
        else { return nil }
        let clock = Int64(hour * 3_600 + minute * 60 + second - offset)
        self.init(
            unixMilliseconds: (date.daysSinceEpoch * 86_400 + clock) * 1_000 + Int64(fraction)
        )
    }
}

/// Reads fixed-width numbers from ASCII text.
private struct DigitScanner {
    private var rest: Substring.UTF8View

    init(_ text: String) {
        rest = text[...].utf8
    }

    var isAtEnd: Bool { rest.isEmpty }

    /// Consumes `character`, in either case, if it comes next, and returns whether it did.
    mutating func accept(_ character: Unicode.Scalar) -> Bool {
        // Setting the bit 0x20 turns an ASCII letter into lower case.
        let caseBit: UInt8 = character.properties.isAlphabetic ? 0x20 : 0
        guard let first = rest.first, first | caseBit == UInt8(ascii: character) | caseBit else {
            return false
        }
        rest.removeFirst()
        return true
    }

    mutating func number(digits: Int) -> Int? {
        var value = 0
        for _ in 0..<digits {
            guard let digit = rest.first, digit.isDigit else { return nil }
            value = value * 10 + Int(digit - 0x30)
            rest.removeFirst()
        }
        return value
    }

    mutating func fractionInMilliseconds() -> Int? {
        guard accept(".") else { return 0 }
        guard var value = number(digits: 1) else { return nil }
        for _ in 0..<2 { value = value * 10 + (number(digits: 1) ?? 0) }
        rest = rest.drop(while: \.isDigit)
        return value
    }

    /// The offset from UTC in seconds; `Z` is 0.
    mutating func offset() -> Int? {
        if accept("Z") { return 0 }
        let sign: Int
        if accept("+") { sign = 1 } else if accept("-") { sign = -1 } else { return nil }
        guard let hour = number(digits: 2), hour < 24, accept(":"),
            let minute = number(digits: 2), minute < 60
        else { return nil }
        return sign * (hour * 3_600 + minute * 60)
    }
}

extension BinaryInteger {
    /// The upper-case digits in base `radix`, with leading zeros up to `width`.
    package func padded(to width: Int, radix: Int = 10) -> String {
        let digits = String(self, radix: radix, uppercase: true)
        let padding = width - digits.utf8.count
        return padding > 0 ? String(repeating: "0", count: padding) + digits : digits
    }
}

extension Int64 {
    /// The quotient rounded towards negative infinity.
    package func floorDivided(by divisor: Int64) -> Int64 {
        let (quotient, remainder) = quotientAndRemainder(dividingBy: divisor)
        return remainder < 0 ? quotient - 1 : quotient
    }

    /// The remainder of ``floorDivided(by:)``; never negative for a positive divisor.
    package func floorRemainder(dividingBy divisor: Int64) -> Int64 {
        let remainder = self % divisor
        return remainder < 0 ? remainder + divisor : remainder
    }
}
