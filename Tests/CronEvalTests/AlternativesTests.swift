import CronEval
import Testing
import Vocabulary

@Suite struct `A list of schedules` {
    @Test(arguments: [Duration.zero, .seconds(50)])
    func `yields each instant once, from the first schedule that has it`(jitter: Duration) throws {
        let list = try Schedule(
            parsing: "*/20 * * * * | @every 15m",
            in: ZoneCatalog(release: "") { _ in nil },
            seed: "a",
            jitter: jitter
        )
        // These are minutes; 60 and 120 are times of both schedules.
        let fires = [60, 75, 80, 90, 100, 105, 120].map {
            Instant(unixSeconds: $0 * 60).advanced(by: list.delay)
        }
        #expect(fires.dropLast().map(list.next) == Array(fires.dropFirst()))
        #expect(fires.dropFirst().map(list.previous) == Array(fires.dropLast()))
        #expect(list.count(in: fires[0]..<fires[6]) == 6)
        // 0 is the cron expression, and 1 is `@every 15m`.
        #expect(fires.map(list.alternative) == [0, 1, 0, 1, 0, 1, 0])
    }
}
