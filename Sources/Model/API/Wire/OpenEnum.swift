// Open string enums, to which a later release may add values.

package import Fields
internal import Vocabulary

/// An enum whose cases appear as strings in the API.
package protocol WireEnum: CaseIterable, Equatable, Sendable {
    /// The cases that the API exposes.
    static var exposedCases: [Self] { get }
    /// The case's string in the API.
    var word: String { get }
    /// An alias that requests may use, and that the API description does not list.
    var synonym: String? { get }
}

extension WireEnum {
    package static var exposedCases: [Self] { Array(allCases) }
    package var synonym: String? { nil }
}

extension WireEnum where Self: RawRepresentable<String> {
    /// The case's string in the API, which is its raw value.
    package var word: String { rawValue }
}

/// The string for a case of `Known`, or an unknown value from a later release.
///
/// A master rejects an unknown value. A client keeps it, and so can show it.
package struct OpenEnum<Known: WireEnum>: WireValue {
    package let text: String

    package init(_ known: Known) { text = known.word }

    /// Wraps any string, such as user input, without validating it.
    package init(text: String) { self.text = text }

    /// The matching case, or `nil` if this release has none.
    package var known: Known? { Known.exposedCases.first { $0.word == text } }

    package static var wireFormat: Format<Self> { format(among: Known.exposedCases) }

    /// Returns a format that accepts only `cases`; `advice` replaces their list in error messages.
    package static func format(among cases: [Known], advice: String? = nil) -> Format<Self> {
        let words = cases.map(\.word)
        let advice = advice ?? "one of \(words.joined(separator: ", "))"
        return Format(.word(words)) { value, location in
            let aliased = value.string.flatMap { text in cases.first { $0.synonym == text } }
            if let aliased { return Self(aliased) }
            let isKnown = value.string.map(words.contains) ?? false
            guard location.require(isKnown, of: value, write: advice) else { return nil }
            return value.string.map(Self.init(text:))
        } write: {
            .string($0.text)
        }
    }

    /// Whether `word` represents the case `known`.
    package static func == (word: Self, known: Known) -> Bool { word.text == known.word }

    package static func != (word: Self, known: Known) -> Bool { word.text != known.word }
}
