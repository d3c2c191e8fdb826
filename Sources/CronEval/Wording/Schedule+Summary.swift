// A schedule in plain words, for tables and previews.

internal import Vocabulary

extension Schedule {
    /// A description of the fire times, such as `every 5 minutes` or `at 03:00 every day`.
    ///
    /// It is derived from the schedule's meaning, not its spelling. For the zone and the effects of
    /// calendars, jitter and clock changes, see ``explanation(at:in:)``.
    package var summary: String { summary(in: .english) }

    /// Describes the fire times in `language`, including the job's `cooldown` if given.
    package func summary(in language: Language, cooldown: Duration? = nil) -> String {
        let phrases = language.phrases
        let text = addingBounds(to: summary(by: phrases), by: phrases)
        guard let length = cooldown?.milliseconds else { return text }
        return phrases.cooledDown.filled(text, phrases.duration(milliseconds: length))
    }

    func addingBounds(to summary: String, by phrases: Phrases) -> String {
        let bounds = restriction?.value.bounds
        let text = bounds?.first.map { phrases.fromDay.filled(summary, "\($0)") } ?? summary
        return bounds?.last.map { phrases.throughDay.filled(text, "\($0)") } ?? text
    }

    func summary(by phrases: Phrases) -> String {
        guard alternatives.isEmpty else {
            let parts = alternatives.map { $0.summary(by: phrases) }
            return phrases.scheduleSeparator.map { parts.joined(separator: $0) }
                ?? phrases.list(parts)
        }
        switch timing {
        case .fields(let pattern):
            let summary = PatternDescription(pattern: pattern, phrases: phrases).sentence
            return neverFires ? phrases.never.filled(summary) : summary
        case .every(let grid): return phrases.every(milliseconds: grid.period)
        case .at(let instant): return phrases.once.filled("\(instant)")
        }
    }
}
