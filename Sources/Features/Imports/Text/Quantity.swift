internal import Vocabulary

/// Converts Go and systemd durations and sizes to Rota's notation; zero and `infinity` become null.
enum Quantity {
    private typealias Units = [(names: [String], factor: Double)]

    private static let milliseconds: Units = [
        (["ns"], 1e-6), (["us", "usec", "µs", "μs"], 1e-3), (["ms", "msec"], 1),
        (["", "s", "sec", "second", "seconds"], 1e3), (["m", "min", "minute", "minutes"], 60e3),
        (["h", "hr", "hour", "hours"], 3_600e3), (["d", "day", "days"], 86_400e3),
        (["w", "week", "weeks"], 604_800e3), (["M", "month", "months"], 2_629_800e3),
        (["y", "year", "years"], 31_557_600e3),
    ]
    private static let bytes: Units = ["", "k", "m", "g", "t"].enumerated().map { power, letter in
        ([letter, letter + "b", letter + "ib"], Double(1 << (10 * power)))
    }

    /// Converts a duration such as `1h 30min`.
    ///
    /// - SeeAlso: systemd.time(7), and Go's `time.ParseDuration`.
    static func duration(_ value: Value) throws(Untranslatable) -> Value {
        guard let total = value.scalar.flatMap({ sum(of: $0, milliseconds) }) else {
            throw Untranslatable(value, write: "a duration such as 90s or 1.5h")
        }
        return total == 0 ? .null : .string(DurationText.format(.milliseconds(total)))
    }

    static func size(_ value: Value) throws(Untranslatable) -> Value {
        guard let total = value.scalar.flatMap({ sum(of: $0.lowercased(), bytes) }) else {
            throw Untranslatable(value, write: "a size such as 512M or 1.5G")
        }
        return total == 0 ? .null : .string(SizeText.format(total))
    }

    /// Sums terms such as `1h 30min` in milliseconds or bytes; `nil` if invalid or at least 2^50.
    private static func sum(of text: String, _ units: Units) -> Int? {
        guard text != "infinity" else { return 0 }
        var rest = text.trimmed
        var total = 0.0
        while !rest.isEmpty {
            let digits = rest.prefix { "0123456789.".contains($0) }
            let name = rest[digits.endIndex...].drop { $0 == " " }.prefix(while: \.isLetter)
            guard let count = Double(digits),
                let unit = units.first(where: { $0.names.contains(String(name)) })
            else { return nil }
            total += count * unit.factor
            rest = rest[name.endIndex...].drop { $0 == " " }
        }
        // A positive amount is never rounded to zero, which would turn the setting off.
        return total < 0x1p50 ? max(Int(total.rounded()), total > 0 ? 1 : 0) : nil
    }
}
