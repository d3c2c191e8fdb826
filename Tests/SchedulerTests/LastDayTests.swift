import CronEval
import Testing
import Vocabulary

@testable import Scheduler

@Suite struct `A job that is past its last day` {
    @Test func `is no longer due, and its last success meets no later precondition`() throws {
        var bounds = ScheduleBounds()
        bounds.last = .init("1970-01-02")
        let daily = try Schedule(parsing: "@daily", in: ZoneCatalog { _ in nil }).within(bounds)
        let timeline = Timeline(
            periods: [.init(schedule: daily, isPaused: false, through: .endOfTime)],
            lastEraEnd: nil
        )
        // Time counts from 1970-01-01, so the last run is at 86,400 s and this is 8 days later.
        let later = Instant(unixSeconds: 9 * 86_400)
        #expect(timeline.next(after: Instant(unixSeconds: 86_400)) == nil)
        // It returns the time that was asked about, not the last day on which the job ran.
        #expect(timeline.newest(dueBeforeJitterBy: later, createdAt: nil) == later)
    }
}
