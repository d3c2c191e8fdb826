// The full human-readable explanation of a schedule.

package import Vocabulary

/// A plain-language description of a schedule, with notes on possible surprises.
package struct Explanation: Equatable, Sendable {
    /// Describes the fire times, the time zone, and the effect of calendars and jitter.
    package let sentence: String
    /// Possible mistakes, and each clock change in the coming year that affects the schedule.
    package let notes: [String]
}

extension Schedule {
    /// Explains the schedule as of `now`.
    ///
    /// - Complexity: About as much as a few dozen searches; it is meant for display.
    package func explanation(at now: Instant, in language: Language = .english) -> Explanation {
        let phrases = language.phrases
        let changes = comingClockChanges(at: now).map { $0.sentence(in: phrases) }
        return Explanation(sentence: sentence(in: phrases), notes: notes.map(\.text) + changes)
    }

    /// Whether the explanation would have notes, which is cheaper to check than building it.
    package func hasNotes(at now: Instant) -> Bool {
        !notes.isEmpty || !comingClockChanges(at: now).isEmpty
    }

    private func comingClockChanges(at now: Instant) -> [ClockChangeEffect] {
        neverFires ? [] : clockChanges(in: now..<(now + .seconds(366 * 86_400)))
    }

    private func sentence(in phrases: Phrases) -> String {
        var text = summary(by: phrases)
        if case .fields = timing { text = phrases.inZone.filled(text, zoneName) }
        guard let restriction else { return text }
        text = addingBounds(to: text, by: phrases)
        if let calendar = restriction.value.calendar {
            let phrase =
                switch calendar.shift {
                case nil: phrases.allowedDays
                case .next: phrases.movedToNext
                case .previous: phrases.movedToPrevious
                }
            text = phrase.filled(text)
        }
        guard delay != .zero else { return text }
        return phrases.delayed.filled(text, phrases.duration(milliseconds: delay.milliseconds))
    }
}
