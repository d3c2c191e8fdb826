// Words from a list that a later release may add to.

package import Fields
internal import Vocabulary

/// An enum whose cases are words of the API.
package protocol Worded: CaseIterable, Equatable, Sendable {
    /// The cases that the API has words for.
    static var spoken: [Self] { get }
    var word: String { get }
    /// Another word that requests may say for it, and that descriptions do not offer.
    var synonym: String? { get }
}

extension Worded {
    /// All of them.
    package static var spoken: [Self] { Array(allCases) }
    /// None.
    package var synonym: String? { nil }
}

extension Worded where Self: RawRepresentable<String> {
    /// Its raw value.
    package var word: String { rawValue }
}

/// One of the words of `Known`, or one that only a later release knows.
///
/// A master refuses an unknown word. A client keeps it, and so can show it.
package struct Word<Known: Worded>: WireValue {
    package let text: String

    package init(_ known: Known) { text = known.word }

    /// Any word, such as one that somebody has typed.
    package init(text: String) { self.text = text }

    /// `nil`: this release does not know it.
    package var known: Known? { Known.spoken.first { $0.word == text } }

    package static var wireFormat: Format<Self> { format(among: Known.spoken) }

    /// The format that takes only some of the words; `advice` is what a fault offers in their
    /// place.
    package static func format(among cases: [Known], advice: String? = nil) -> Format<Self> {
        let words = cases.map(\.word)
        let advice = advice ?? "one of \(words.joined(separator: ", "))"
        return Format(.word(words)) { value, place in
            let meant = value.string.flatMap { text in cases.first { $0.synonym == text } }
            if let meant { return Self(meant) }
            let isKnown = value.string.map(words.contains) ?? false
            guard place.demand(isKnown, of: value, write: advice) else { return nil }
            return value.string.map(Self.init(text:))
        } write: {
            .string($0.text)
        }
    }

    /// Whether `word` is that of `known`.
    package static func == (word: Self, known: Known) -> Bool { word.text == known.word }

    /// Whether `word` is any but that of `known`.
    package static func != (word: Self, known: Known) -> Bool { word.text != known.word }
}
