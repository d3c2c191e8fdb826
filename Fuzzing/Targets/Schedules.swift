// Any text as a schedule: parser, search in both directions, words.

internal import CronEval
internal import Vocabulary

/// By which rules the schedule is kept, besides its text.
private let calendars: [CalendarRule?] = [
    nil,
    CalendarRule(only: DayCalendar(weekdays: DayCalendar.workweek)),
    CalendarRule(except: [DayCalendar(weekdays: 0b100_0001)], shift: .next),
]

func fuzzSchedules(_ bytes: [UInt8]) {
    let text = String(decoding: bytes, as: UTF8.self)
    let digest = bytes.digest
    do throws(ScheduleError) {
        let schedule = try Schedule(
            parsing: text,
            zone: "America/New_York",
            in: SystemZones.catalog,
            seed: "seed",
            calendar: calendars[Int(digest % 3)],
            jitter: digest % 5 == 0 ? .seconds(90) : .zero
        )
        ScheduleChecks.run(schedule, chance: digest)
    } catch {
        let end = error.column - 1 + error.length
        check(error.column >= 1 && end <= text.utf8.count, "\(error)")
    }
    _ = (try? CalendarDays(parsing: text), try? CalendarPeriod(parsing: text))
}
