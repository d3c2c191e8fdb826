// The encoding of plain Swift values in requests and responses.

package import Fields
package import Vocabulary

/// A type with the same encoding everywhere in the API.
package protocol WireValue: Equatable, Sendable {
    static var wireFormat: Format<Self> { get }
    /// The example that the API description shows for a field without its own.
    static var wireExample: Value? { get }
    /// Whether a field of this type takes `null` as a value, and not as left out.
    static var readsNull: Bool { get }
}

extension WireValue {
    package static var wireExample: Value? { nil }
    package static var readsNull: Bool { false }
}

extension String: WireValue {
    /// Accepts any string; the code that uses it must enforce any limits.
    package static var wireFormat: Format<Self> {
        .parsed(.text(bytes: .max), advice: "a string, in quotes") {
            $0
        } text: {
            $0
        }
    }
}

extension Bool: WireValue {
    package static var wireFormat: Format<Self> { .flag }
}

extension Int: WireValue {
    package static var wireFormat: Format<Self> {
        Int64.wireFormat.converted({ number, _ in Int(number) }, back: Int64.init(_:))
    }
}

extension Int64: WireValue {
    package static var wireFormat: Format<Self> {
        Format(.integer(.min ... .max)) { value, location in
            if value.integer == nil { location.reportInvalid(value, write: "a whole number") }
            return value.integer
        } write: {
            .integer($0)
        }
    }
}

extension Double: WireValue {
    package static var wireFormat: Format<Self> {
        Format(.number) { value, location in
            if let number = value.fraction { return number }
            if value.integer == nil { location.reportInvalid(value, write: "a number") }
            return value.integer.map { Double($0) }
        } write: {
            .number($0)
        }
    }
}

extension Instant: WireValue {
    package static var wireFormat: Format<Self> {
        .parsed(.instant, advice: #"a time with its zone, such as "2026-11-21T05:00:00Z""#) {
            Instant(iso8601: $0)
        }
    }
}

extension Duration: WireValue {
    package static var wireFormat: Format<Self> { format(DurationText.parseAllowingISO8601) }
    /// The format of the time until something is due, in which a negative duration means now.
    static var delayFormat: Format<Self> { format(DurationText.parseDelay) }
    /// The format of how long a token is valid, which is at most ten years.
    static let tokenLifetimeFormat = Format.duration(in: .seconds(1) ... .seconds(3_650 * 86_400))

    private static func format(_ parse: @escaping @Sendable (String) -> Self?) -> Format<Self> {
        .parsed(
            .duration(.zero ... .milliseconds(Int64.max)),
            advice: #"a duration such as "30s""#,
            parse: parse,
            text: DurationText.format
        )
    }
}

extension CivilDate: WireValue {
    package static var wireFormat: Format<Self> {
        let shape = Shape.phrase(forms: ["2026-12-01"], pattern: #"^\d{4}-\d\d-\d\d$"#)
        return .parsed(shape, advice: "a day such as 2026-12-01") { text in
            Instant(rfc3339: text + "T00:00:00Z").map {
                CivilDate(daysSinceEpoch: $0.unixSeconds.floorDivided(by: 86_400))
            }
        } text: {
            $0.description
        }
    }
}

extension RunID: WireValue {
    package static var wireFormat: Format<Self> { .text(Self.init, \.text) }
    package static var wireExample: Value? { "01JD8ZQ4V0R6T3N5K7M9P2XWYB" }
}

extension UID: WireValue {
    package static var wireFormat: Format<Self> { .text(Self.init, \.text) }
    package static var wireExample: Value? { "5f0c9a7e3b1d4c62a8e07d915b34c6f2" }
}

extension NodeName: WireValue {
    package static var wireFormat: Format<Self> { .text(Self.init, \.text) }
    package static var wireExample: Value? { "web1" }
}

extension Revision: WireValue {
    package static var wireFormat: Format<Self> {
        .parsed(.text(bytes: .max), advice: #"a revision such as "1.4172""#) {
            Revision($0)
        } text: {
            $0.description
        }
    }

    package static var wireExample: Value? { "1.4172" }
}

extension Value: WireValue {
    package static var wireFormat: Format<Self> { .data }
}

extension Optional: WireValue where Wrapped: WireValue {
    /// The wrapped type's format, with `nil` encoded as `null`.
    package static var wireFormat: Format<Self> { Wrapped.wireFormat.orNull }

    package static var wireExample: Value? { Wrapped.wireExample }
    package static var readsNull: Bool { true }
}

extension Array: WireValue where Element: WireValue {
    package static var wireFormat: Format<Self> { .list(of: Element.wireFormat, count: .max) }
    package static var wireExample: Value? { Element.wireExample.map { [$0] } }
}

extension Dictionary: WireValue where Key == String, Value: WireValue {
    package static var wireFormat: Format<Self> { .map(of: Value.wireFormat, count: .max) }
}

extension Format {
    /// The nullable version of this format, which maps `null` to `nil`.
    package var orNull: Format<Content?> {
        Format<Content?>(shape.orNull) { value, location in
            // `.some(nil)` is a valid `null`, whereas a plain `nil` means that reading failed.
            value == .null ? .some(nil) : read(value, location).map(Optional.some)
        } write: {
            $0.map(write) ?? .null
        }
    }

    /// Returns the format of a type that wraps any string.
    package static func text(
        _ wrap: @escaping @Sendable (String) -> Content,
        _ unwrap: @escaping @Sendable (Content) -> String
    ) -> Self {
        String.wireFormat.converted({ text, _ in wrap(text) }, back: unwrap)
    }
}
