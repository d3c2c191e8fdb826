import CronEval
import Platform
import TestSupport
import Testing
import Vocabulary

@Suite struct `A schedule with a first and a last day` {
    private let zones = ZoneCatalog(load: ZoneInfoFiles.bytes(named:))

    private func schedule(
        _ text: String,
        _ first: String,
        _ last: String,
        jitter: Duration = .zero
    ) throws -> Schedule {
        var rules = ScheduleRules()
        rules.bounds.first = .init(first)
        rules.bounds.last = .init(last)
        rules.jitter = jitter
        return try Schedule(
            parsing: text,
            zone: "Europe/Berlin",
            in: zones,
            seed: "a",
            rules: rules
        )
    }

    private func fires(of schedule: Schedule) -> [Instant] {
        Array(sequence(first: .epoch, next: schedule.next(after:)).dropFirst().prefix(100))
    }

    @Test(arguments: [
        // Each row has a schedule, its first and last bound, both inclusive, and its fire count.
        // Berlin's clocks change on these two days, which have 23 and 25 hours.
        ("0 * * * *", "2027-03-28", "2027-03-28", 23),
        ("@every 1h", "2027-10-31", "2027-10-31", 25),
        ("0 0 * * *", "2027-01-01", "2027-01-03", 3),
        ("59 59 23 * * *", "2027-01-01", "2027-01-01", 1),
        // These bounds are 09:00 and 11:00 in UTC.
        ("0 * * * *", "2027-01-01T09:00:00Z", "2027-01-01T12:00:00+01:00", 3),
        // Schedules end with 2199. An empty string means no bound, and `@at` is in 2030.
        ("0 0 * * *", "2027-01-02", "2027-01-01", 0), ("@yearly", "2198-01-01", "9999-12-31", 2),
        ("@at 1893456000", "2031-01-01", "", 0), ("0 12 * * *", "", "1970-01-02", 2),
    ])
    func `has the same fires forwards, backwards and counted`(
        text: String,
        first: String,
        last: String,
        count: Int
    ) throws {
        let schedule = try schedule(text, first, last)
        let backwards = sequence(first: .endOfTime, next: schedule.previous(before:)).dropFirst()
        #expect(fires(of: schedule).count == count)
        #expect(Array(backwards.prefix(100)).reversed() == fires(of: schedule))
        #expect(schedule.count(in: .epoch ..< .endOfTime) == count)
    }

    @Test func `keeps a fire that its jitter moves beyond the last day`() throws {
        let late = try schedule("59 23 * * *", "2027-01-01", "2027-01-01", jitter: .seconds(86_400))
        // A delay of over a minute moves 23:59 into the next day.
        try #require(late.delay > .seconds(60))
        let named = try #require(Instant(rfc3339: "2027-01-01T23:59:00+01:00"))
        #expect(fires(of: late) == [named.advanced(by: late.delay)])
        // Adding the jitter afterwards gives the same schedule as parsing with it.
        let shared = try schedule("59 23 * * *", "2027-01-01", "2027-01-01")
        #expect(shared.delayed(upTo: .seconds(86_400), seed: "a") == late)
    }

    @Test func `mentions the bounds in its description`() throws {
        let schedule = try schedule("0 3 * * *", "2027-01-01", "2027-02-01")
        #expect(schedule.summary == "at 03:00 every day, from 2027-01-01, through 2027-02-01")
        #expect(schedule.explanation(at: .epoch, in: .chinese).sentence.hasSuffix("2027-02-01 止"))
    }

    /// A bound is a date that exists, from 1970 on, or a time with an offset.
    @Test(arguments: ["", "2027-02-30", "1969-12-31", "2027-01-01T09:00", "tomorrow"])
    func `accepts only dates as days`(text: String) {
        #expect(ScheduleBounds.Bound(text) == nil)
    }
}
