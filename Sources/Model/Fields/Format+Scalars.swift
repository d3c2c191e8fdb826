// The formats of strings, enums, numbers and times.

package import Vocabulary

extension Format<String> {
    /// A string of at most `limit` bytes, without NUL.
    package static func text(bytes limit: Int) -> Self {
        Self(.text(bytes: limit)) { value, location in
            guard let text = value.string else {
                location.reportInvalid(value, write: "a string, quoted if necessary")
                return nil
            }
            let bytes = text.utf8.count
            guard location.require(bytes <= limit, Reasons.fields.tooManyBytes(bytes, limit)),
                location.require(!text.utf8.contains(0), Reasons.fields.textHasNUL())
            else { return nil }
            return text
        } write: {
            .string($0)
        }
    }

    /// A string for a password or key, which error messages never quote.
    package static func secretText(bytes limit: Int) -> Self {
        let text = text(bytes: limit)
        return text.reading { value, location in
            // `text` would quote a value that is not a string, so that case is reported here.
            guard value.string == nil else { return text.read(value, location) }
            location.report(Reasons.fields.textNeeded())
            return nil
        }
    }

    /// Like ``text(bytes:)``, but also accepts values such as `8080` and `true` as strings.
    package static func looseText(bytes limit: Int) -> Self {
        let text = text(bytes: limit)
        return text.described(as: .scalar(bytes: limit)).reading { value, location in
            let isLikeText = value.integer != nil || value.bool != nil
            return text.read(isLikeText ? .of(value.scalarText) : value, location)
        }
    }
}

extension Format {
    /// Text that `parse` understands; anything else is refused with "write `advice`".
    package static func parsed(
        _ shape: Shape,
        advice: String,
        parse: @escaping @Sendable (String) -> Content?,
        text: @escaping @Sendable (Content) -> String
    ) -> Self {
        Self(
            shape,
            advice: advice,
            parse: { $0.string.flatMap(parse) },
            write: { .string(text($0)) }
        )
    }
}

extension Format where Content: CustomStringConvertible & SendableMetatype {
    /// Like ``parsed(_:advice:parse:text:)``, for a type that is written as its description.
    package static func parsed(
        _ shape: Shape,
        advice: String,
        parse: @escaping @Sendable (String) -> Content?
    ) -> Self {
        parsed(shape, advice: advice, parse: parse, text: { $0.description })
    }
}

extension Format where Content: CaseIterable & RawRepresentable<String> & SendableMetatype {
    /// One of the enum's raw values; errors list them as "a, b or c".
    package static var enumeration: Self {
        enumeration { "\($0.dropLast().joined(separator: ", ")) or \($0.last ?? "")" }
    }

    /// One of the enum's raw values; errors list them as "one of a, b, c".
    package static var oneOfCases: Self { enumeration { "one of \($0.joined(separator: ", "))" } }

    /// One of the enum's raw values; `advice` builds an error's suggestion from them.
    package static func enumeration(advice: ([String]) -> String) -> Self {
        let names = Content.allCases.map(\.rawValue)
        let parse: @Sendable (String) -> Content? = { Content(rawValue: $0) }
        return parsed(.word(names), advice: advice(names), parse: parse, text: { $0.rawValue })
    }
}

extension Format<Bool> {
    package static var flag: Self {
        Self(.flag, advice: "true or false", parse: \.bool, write: Value.bool)
    }
}

extension Format<Int> {
    package static func integer(in range: ClosedRange<Int>) -> Self {
        bounded(.integer(range), in: range) {
            $0.integer.flatMap(Int.init(exactly:))
        } advice: { _ in
            "a whole number from \(range.lowerBound) to \(range.upperBound)"
        } write: {
            .of($0)
        }
    }

    /// A size in bytes, as a number or with a unit; errors suggest `example`.
    package static func size(in range: ClosedRange<Int>, suchAs example: String = "1GB") -> Self {
        bounded(.size(range), in: range) {
            $0.integer.flatMap(Int.init(exactly:)) ?? $0.string.flatMap(SizeText.parse)
        } advice: { _ in
            let minimum = SizeText.format(range.lowerBound)
            let maximum = SizeText.format(range.upperBound)
            return #"a size such as "\#(example)", from \#(minimum) to \#(maximum)"#
        } write: {
            .string(SizeText.format($0))
        }
    }
}

extension Format<Duration> {
    /// Text such as `1h30m`.
    package static func duration(in range: ClosedRange<Duration>) -> Self {
        bounded(.duration(range), in: range) {
            $0.string.flatMap(DurationText.parse)
        } advice: { duration in
            guard duration != nil else { return #"a duration such as "90s", "15m" or "1h30m""# }
            let minimum = DurationText.format(range.lowerBound)
            return "a duration from \(minimum) to \(DurationText.format(range.upperBound))"
        } write: {
            .string(DurationText.format($0))
        }
    }
}

extension Format<Instant> {
    /// A timestamp in RFC 3339 format.
    package static var instant: Format<Instant> {
        parsed(.instant, advice: #"a time such as "2026-11-21T05:00:00Z""#) {
            Instant(rfc3339: $0)
        }
    }
}

extension Format<Value> {
    /// Any value, passed through unchanged.
    package static var data: Format<Value> {
        Self(.data, read: { value, _ in value }, write: { $0 })
    }
}

extension Format where Content: Comparable & Sendable {
    /// A value within `range`; `advice` receives the result of `parse` for an invalid value.
    private static func bounded(
        _ shape: Shape,
        in range: ClosedRange<Content>,
        parse: @escaping @Sendable (Value) -> Content?,
        advice: @escaping @Sendable (Content?) -> String,
        write: @escaping @Sendable (Content) -> Value
    ) -> Self {
        Self(
            shape,
            read: { value, location in
                let content = parse(value)
                let isWithin = content.map(range.contains) ?? false
                return location.require(isWithin, of: value, write: advice(content)) ? content : nil
            },
            write: write
        )
    }
}
