// The words that people bring from other programs.

import CommandTable
import CronEval
import Testing
import Vocabulary

@testable import RotaCLI

@Suite struct `An everyday word` {
    @Test(arguments: [
        ("logs etl", "rota run logs"), ("job logs etl", "rota run logs"), ("job delete etl", "rm"),
        ("job disable etl", "pause"), ("run etl", "rota job run etl"),
        ("import", "rota job import"),
        ("run stop etl", "kill"), ("job add a --cron x", "--schedule"),
        ("job add a --timezone x", "--tz"), ("job lsit", "list"),
    ])
    func `suggests the right word`(line: String, meant: String) {
        let error = #expect(throws: UsageError.self) {
            try RotaTable.table.parse(line.split(separator: " ").map(String.init))
        }
        #expect(error?.description.contains("Did you mean \"\(meant)\"?") == true)
    }

    @Test(
        arguments: [
            ("9am", "05T09:00"), ("12 pm", "04T12:00"), ("monday", "11T00:00"),
            ("mon 5:30pm", "04T17:30"),
            ("9am tomorrow", "05T09:00"), ("saturday at noon", "09T12:00"), ("1w", "11T10:00"),
            ("13pm", nil), ("next monday", nil),
        ] as [(String, String?)]
    )
    func `is parsed as a time relative to now`(text: String, expected: String?) throws {
        // This is a Monday. Each expected value is a day and a time in the same month.
        let now = try #require(Instant(rfc3339: "2027-01-04T10:00:00Z"))
        let reader = TimeReader(now: now, zone: "UTC", zones: ZoneCatalog { _ in nil })
        #expect(
            reader.parse(text, looking: .forward)?.description
                == expected.map { "2027-01-\($0):00Z" }
        )
    }

    @Test(arguments: [
        ("copy a b", "add NEW -f -"), ("restore a", "job rollback"), ("skip a", "--until"),
        ("set a --schedule x", "schedule=VALUE"), ("set a --first-day=x", "first_day=VALUE"),
        ("set a --tz x", "time_zone=ZONE"), ("add a --notify x", "policy add"),
        ("add a --calendar x", "calendar.except="),
    ])
    func `suggests the command line that does it`(line: String, advice: String) {
        let error = #expect(throws: UsageError.self) {
            try RotaTable.table.parse(["job"] + line.split(separator: " ").map(String.init))
        }
        #expect(error?.description.contains(advice) == true)
    }

    @Test(arguments: [
        // Each row has a command line, a hint, and whether the hint is printed. The job is
        // paused, and the local time zone is not UTC.
        ("run list etl", "rota run list --job JOB", true),
        ("run list --state failed", "use --failed", true),
        ("run list --failed", "use --failed", false),
        ("job next etl", "skips the listed times until it is resumed", true),
        ("job pause etl --until 06:00", "pause with --zone UTC", true),
        ("job pause etl --for 2h", "pause with --zone", false),
    ])
    func `gets a hint where it may mislead`(line: String, hint: String, isGiven: Bool) async {
        let pause = #""paused":{"since":"2026-11-20T00:00:00Z"}"#
        let job = Canned.job("etl").replacing(#""paused":null"#, with: pause)
        // Every request gets the job with an added empty `items`, which also reads as a list.
        let answer = Canned.json(#"{"items":[],"# + job.dropFirst())
        let fake = FakeSystem(environment: ["TZ": "Asia/Shanghai"], answer: { _ in answer })
        await fake.rota(line: line)
        #expect(fake.transcript.contains(hint) == isGiven, "\(fake.transcript)")
    }
}
