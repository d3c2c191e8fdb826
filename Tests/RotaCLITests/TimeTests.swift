import CommandTable
import CronEval
import Platform
import Testing
import Vocabulary

@testable import RotaCLI

@Suite struct `A typed time` {
    private func read(
        _ text: String,
        _ direction: TimeReader.Direction,
        at now: String = "2026-11-20T23:30:00Z",
        from start: String? = nil
    ) throws -> String? {
        let reader = TimeReader(
            now: try #require(Instant(rfc3339: now)),
            zone: "Europe/Berlin",
            zones: ZoneCatalog { ZoneInfoFiles.bytes(named: $0) }
        )
        let start = start.flatMap { Instant(rfc3339: $0) }
        return reader.parse(text, looking: direction, from: start)?.description
    }

    /// Each row has a text, and its time looking back and forward from 00:30 on the 21st in Berlin.
    @Test(arguments: [
        ("06:00", "2026-11-20T05:00:00Z", "2026-11-21T05:00:00Z"),
        ("0:10:30", "2026-11-20T23:10:30Z", "2026-11-21T23:10:30Z"),
        ("00:30", "2026-11-20T23:30:00Z", "2026-11-21T23:30:00Z"),
        ("1h30m", "2026-11-20T22:00:00Z", "2026-11-21T01:00:00Z"),
        // Looking back stops at 1970.
        ("30000d", "1970-01-01T00:00:00Z", "2109-01-09T23:30:00Z"),
    ])
    func `is resolved forwards or backwards, as its option requires`(
        text: String,
        back: String,
        forward: String
    ) throws {
        #expect(try read(text, .back) == back)
        #expect(try read(text, .forward) == forward)
    }

    @Test(arguments: [
        ("now", "2026-11-20T23:30:00Z"), ("today", "2026-11-20T23:00:00Z"),
        ("Tomorrow", "2026-11-21T23:00:00Z"), ("yesterday", "2026-11-19T23:00:00Z"),
        ("tomorrow 06:00", "2026-11-22T05:00:00Z"), ("yesterday at 6:00", "2026-11-20T05:00:00Z"),
        ("in 2h", "2026-11-21T01:30:00Z"), ("2h ago", "2026-11-20T21:30:00Z"),
        ("2026-07-01", "2026-06-30T22:00:00Z"), ("2026-07-01 06:00", "2026-07-01T04:00:00Z"),
        ("2026-07-01T06:00", "2026-07-01T04:00:00Z"), ("2026-07-01 06:00Z", "2026-07-01T06:00:00Z"),
        ("2026-07-01 06:00 +08:00", "2026-06-30T22:00:00Z"),
        ("2026-07-01T06:00:00.250Z", "2026-07-01T06:00:00.250Z"),
    ])
    func `that names its day means the same in both directions`(
        text: String,
        instant: String
    ) throws {
        #expect(try read(text, .back) == instant)
        #expect(try read(text, .forward) == instant)
    }

    @Test(arguments: [
        "", " ", "6", "24:00", "06:60", "6:0", "soon", "tomorrow 6", "06:00 07:00", "in", "-2h",
        "in 2h ago", "2026-02-30", "tomorrow 06:00 sharp", "2026-07-01T", "１２:００",
    ])
    func `is refused rather than guessed`(text: String) throws {
        #expect(try read(text, .forward) == nil)
    }

    @Test func `follows the wall clock when it skips an hour`() throws {
        // Berlin skips from 02:00 to 03:00 (01:00 UTC) on the 29th, so 02:30 is read as 03:00.
        let eve = "2026-03-28T11:00:00Z"
        #expect(try read("tomorrow 12:00", .forward, at: eve) == "2026-03-29T10:00:00Z")
        #expect(try read("02:30", .forward, at: eve) == "2026-03-29T01:00:00Z")
        #expect(try read("1d", .forward, at: eve) == "2026-03-29T11:00:00Z")
        // The day before has 23 hours, so 24 hours ago was the day before that.
        #expect(try read("yesterday", .back, at: "2026-03-29T22:30:00Z") == "2026-03-28T23:00:00Z")
    }

    @Test func `is the nearer one if the wall clock shows it twice`() throws {
        // Berlin repeats the hour from 02:00 on this day, so both of these are 02:30 there.
        let first = "2026-10-25T00:30:00Z"
        let second = "2026-10-25T01:30:00Z"
        #expect(try read("02:30", .forward, at: "2026-10-25T00:00:00Z") == first)
        #expect(try read("02:30", .forward, at: "2026-10-25T01:00:00Z") == second)
        #expect(try read("02:30", .back, at: "2026-10-25T01:00:00Z") == first)
        #expect(try read("02:30", .back, at: "2026-10-25T02:00:00Z") == second)
        // With an explicit day, the first occurrence is taken.
        #expect(try read("today 02:30", .back, at: "2026-10-25T02:00:00Z") == first)
    }

    @Test func `ends a range on the first such time after its beginning`() throws {
        let start = "2026-11-01T21:00:00Z"
        #expect(try read("06:00", .back, from: start) == "2026-11-02T05:00:00Z")
        // A duration still counts from now, not from the beginning of the range.
        #expect(try read("1h", .back, from: start) == "2026-11-20T22:30:00Z")
    }

    @Test func `is what every option for a time takes`() {
        let names = ["since", "until", "at", "from", "to", "deadline", "before"]
        for command in RotaTable.table.commands {
            // The options for a sender or a recipient (WHO), such as --to, are not times.
            for option in command.options where option.valueName != "WHO" {
                let isTime = names.contains(option.name) || option.valueName == "TIME"
                #expect(isTime == (option.source == TimeOption.source), "\(command.path) \(option)")
            }
        }
    }

    /// Each row has a command and a part of its request, at 12:00 UTC (20:00 in Shanghai).
    @Test(arguments: [
        ("next --until 06:00", "until=2026-11-20T22%3A00%3A00Z"),
        ("next etl --until tomorrow", "to=2026-11-20T16%3A00%3A00Z"),
        ("why etl --at 06:00", "at=2026-11-19T22%3A00%3A00Z"),
        ("job graph etl --at 06:00", "at=2026-11-19T22%3A00%3A00Z"),
        ("audit list --since today", "from=2026-11-19T16%3A00%3A00Z"),
        ("run list --from 08:00 --to 22:00", "to=2026-11-20T14%3A00%3A00Z"),
        ("job backfill etl --from 08:00 --plan", #""from":"2026-11-20T00:00:00Z""#),
        ("policy simulate --since 06:00", "since=14h"),
        ("job pause etl --for 2h", #""until":"2026-11-20T14:00:00Z""#),
        ("job pause etl --until 06:00", #""until":"2026-11-20T22:00:00Z""#),
        ("silence add * --until 06:00", #""for":"10h""#),
        ("node drain n2 --deadline 21:00 --yes", #""deadline":"1h""#),
        ("job add a --shell true --at 06:00", "@at 2026-11-20T22:00:00Z"),
        ("job add a --shell true --at 06:00 --tz Europe/Berlin", "@at 2026-11-21T05:00:00Z"),
        ("job add a --shell true --at 2030-01-31T09:00", #""@at 2030-01-31T09:00""#),
    ])
    func `reaches the master in the reader's zone`(line: String, sent: String) async {
        let fake = FakeSystem(
            environment: ["TZ": "Asia/Shanghai"],
            answer: { _ in Canned.json("{}", revision: "1.1") }
        )
        await fake.rota(line: line)
        #expect(fake.transcript.contains(sent), "\(fake.transcript)")
    }

    @Test(arguments: [
        "job pause etl --for 1h --until 06:00", "silence add etl --for 1h --until 06:00",
        "silence add etl --until yesterday", "incident ack etl --until today",
    ])
    func `is refused as an end time if it is past or combined with --for`(line: String) async {
        let fake = FakeSystem()
        #expect(await fake.rota(line: line) == .usage)
        #expect(fake.calls.isEmpty)
    }

    @Test func `may be the day that a calendar is asked about`() async {
        // At noon UTC on the 20th, it is already the 21st in Auckland.
        let days = Canned.json(Canned.calendar("days"))
        let fake = FakeSystem(environment: ["TZ": "Pacific/Auckland"], answer: { _ in days })
        await fake.rota(line: "calendar test days yesterday today")
        #expect(fake.output == "2026-11-20  in\n2026-11-21  out\n")
    }
}
