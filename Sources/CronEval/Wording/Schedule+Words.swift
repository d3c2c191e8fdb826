// A schedule in plain words, for tables and previews.

internal import Vocabulary

extension Schedule {
    /// When it fires, in words: `every 5 minutes`, `at 03:00 every day`.
    ///
    /// Made from what the text means, not from how it is written. Neither the zone nor what a
    /// calendar, jitter or clock changes make of it is mentioned: that is ``explanation(at:)``.
    package var words: String { words(in: .english) }

    /// The same in another language, and with the `cooldown` of its job.
    package func words(in language: Language, cooldown: Duration? = nil) -> String {
        let phrases = language.phrases
        let text = addingBounds(to: words(by: phrases), by: phrases)
        guard let length = cooldown?.milliseconds else { return text }
        return Phrases.fill(phrases.cooledDown, text, phrases.duration(milliseconds: length))
    }

    func addingBounds(to words: String, by phrases: Phrases) -> String {
        let bounds = restriction?.bounds
        let text = bounds?.first.map { Phrases.fill(phrases.fromDay, words, "\($0)") } ?? words
        return bounds?.last.map { Phrases.fill(phrases.throughDay, text, "\($0)") } ?? text
    }

    func words(by phrases: Phrases) -> String {
        guard alternatives.isEmpty else {
            let parts = alternatives.map { $0.words(by: phrases) }
            return phrases.scheduleSeparator.map { parts.joined(separator: $0) }
                ?? phrases.list(parts)
        }
        switch timing {
        case .fields(let pattern):
            let words = PatternWords(pattern: pattern, phrases: phrases).sentence
            return neverFires ? Phrases.fill(phrases.never, words) : words
        case .every(let grid): return phrases.every(milliseconds: grid.period)
        case .at(let instant): return Phrases.fill(phrases.once, "\(instant)")
        }
    }
}
