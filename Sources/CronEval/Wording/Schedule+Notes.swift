// Classic cron mistakes: valid schedules that rarely mean what their authors think.

package import Vocabulary

extension Schedule {
    /// The schedule's ``warnings`` and other likely mistakes, without duplicates.
    package var notes: [Reason] {
        let bounds = restriction?.value.bounds ?? ScheduleBounds()
        let likelyMistakes = (alternatives.nonEmpty ?? [self]).flatMap {
            $0.likelyMistakes(within: bounds)
        }
        return (warnings.map(\.reason) + likelyMistakes).withoutDuplicates
    }

    /// The likely mistakes in a single schedule, whose first and last day are `bounds`.
    private func likelyMistakes(within bounds: ScheduleBounds) -> [Reason] {
        let texts = Reasons.schedules
        // An interval is counted from 1970 unless it is anchored to the schedule's first day.
        var anchorNotes = bounds.anchor == nil ? [texts.notAnchored()] : []
        if bounds.first == nil { anchorNotes = [texts.countsFromEpoch()] }
        switch timing {
        case .at: return []
        case .every(let grid):
            if grid.period.isMultiple(of: 86_400_000) {
                return [texts.ignoresWallClock()] + anchorNotes
            }
            return bounds.first == nil ? [] : anchorNotes
        case .fields(let pattern):
            return likelyMistakes(of: pattern) + (pattern.cycle == nil ? [] : anchorNotes)
        }
    }

    private func likelyMistakes(of pattern: FieldPattern) -> [Reason] {
        let (texts, times, days) = (Reasons.schedules, pattern.times, pattern.dates.days)
        var found: [Reason] = []
        let hasMinuteRange = times.minutes & (times.minutes << 1) != 0  // Adjacent bits are set.
        let hasHourRange = times.hours & (times.hours << 1) != 0
        // A range of hours, as in `* 9-17`, is usually intentional.
        let seemsIntended =
            hasHourRange && days.selectsEveryDate && days.weekdays.nonzeroBitCount > 1
        if times.seconds.nonzeroBitCount == 60, !hasMinuteRange {
            found.append(texts.everySecond())
        } else if times.seconds == 1, times.minutes.nonzeroBitCount == 60, !seemsIntended {
            found.append(texts.everyMinute(times.count))
        }
        if !days.needsBoth { found.append(texts.eitherDay()) }
        return found + unevenSteps
    }

    /// Warnings for steps that fire unevenly by restarting each minute, hour, day, month or year.
    private var unevenSteps: [Reason] {
        // The fields follow any `TZ=…` and end at `every`; five of them have no seconds.
        let texts = text.split(whereSeparator: \.isWhitespace).drop { $0.contains("=") }.prefix {
            $0 != "every"
        }
        let sizes = zip(ScheduleField.allCases, [60, 60, 24, 31, 12])
        return zip(texts, sizes.dropFirst(texts.count == 5 ? 1 : 0)).compactMap { text, sized in
            let (field, size) = sized
            guard text.hasPrefix("*/") || text.hasPrefix("0/"), let step = Int(text.dropFirst(2)),
                step < size, !size.isMultiple(of: step)
            else { return nil }
            return Reasons.schedules.unevenStep(step, field.displayName)
        }
    }
}
