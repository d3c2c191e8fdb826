import API
import Testing
import Vocabulary
@testable import LockLease
@testable import Master

private func day(_ number: Int) -> Instant { Instant(unixSeconds: Int64(20_000 + number) * 86_400) }

private func run(_ state: RunState, on number: Int, seconds: Int = 1) -> RunRecord {
    RunRecord(
        id: RunID("R\(number)"),
        key: RunKey(job: UID("a"), scheduledTime: day(number)),
        name: ObjectKey(tenant: "acme", kind: .job, name: "a"),
        cause: .schedule,
        fence: FencingToken(1),
        revision: .zero,
        node: NodeName("n1"),
        session: SessionID(1),
        state: state,
        claimedAt: day(number),
        finishedAt: day(number).advanced(by: .seconds(seconds))
    )
}

@Suite struct `The durations of a job` {
    /// The trend of a job with one run a day, as "PERCENT since VERSION".
    ///
    /// A stretch is a number of days and the duration of their runs in milliseconds. The edits on
    /// `days` make the versions 2, 3 and so on.
    private func trend(_ stretches: [(Int, Int64)], editedOn days: [Int] = []) -> String {
        let times = stretches.flatMap { repeatElement($1, count: $0) }
        let history = DurationHistory(
            times.enumerated().map { .init(time: day($0), milliseconds: $1) }
        )
        let edits = days.enumerated().map { index, number in
            JobStatsView.Edit { edit in
                edit.version = Int64(index + 2)
                edit.at = day(number)
            }
        }
        let trend = history.trend(over: edits, from: day(0), at: day(times.count))
        return trend.map { "\($0.percent) since \($0.version?.description ?? "a week")" } ?? "none"
    }

    @Test func `blame the edit at which they changed, and no later one`() {
        #expect(trend([(15, 10_000), (15, 14_000)], editedOn: [6, 15, 18]) == "40 since 3")
        #expect(trend([(15, 10_000), (7, 5_000)], editedOn: [15]) == "-50 since 2")
    }

    @Test func `compare the last week where no edit explains a change`() {
        #expect(trend([(23, 10_000), (7, 20_000)], editedOn: [18]) == "100 since a week")
    }

    @Test func `show no trend for few runs, a small change, an outlier or a reverted change`() {
        // A trend needs five runs on each side, a change of at least 20% and 500 ms, and the last
        // three runs nearer to the new duration than to the old one.
        #expect(trend([]) == "none")
        #expect(trend([(15, 10_000), (4, 20_000)], editedOn: [15]) == "none")
        #expect(trend([(15, 10_000), (15, 11_000)], editedOn: [15]) == "none")
        #expect(trend([(15, 10), (15, 40)], editedOn: [15]) == "none")
        #expect(trend([(29, 10_000), (1, 900_000)], editedOn: [15]) == "none")
        #expect(trend([(10, 10_000), (15, 20_000), (3, 10_000)], editedOn: [10, 25]) == "none")
    }

    @Test func `are usually the median of the last good runs`() {
        // A run that was only marked as successful has no real duration, and does not count.
        var mark = run(.succeeded, on: 50, seconds: 0)
        mark.values.isMarkedOutcome = true
        let others = [mark, run(.failed, on: 51)]
        #expect(DurationHistory(runs: others).usual == nil)
        let good = (1...30).map { run(.succeeded, on: $0, seconds: $0) }
        // The last ten took 21 to 30 seconds, and the upper of the middle two counts.
        #expect(DurationHistory(runs: others + good.reversed()).usual == 26_000)
    }

    @Test func `of a day are those of its good runs`() {
        // Each call adds a run to the same day, and returns the mean of the day's successes.
        var totals = RunTotals(nil)
        func usual(after state: RunState, seconds: Int) -> Int64? {
            totals.add(.ended(run(state, on: 0, seconds: seconds), .finished(state)))
            let stored = RunTotals(totals.bytes)
            return DurationHistory(days: [(CivilDate(daysSinceEpoch: 20_000), stored)]).usual
        }
        #expect(usual(after: .skipped, seconds: 1) == nil)
        #expect(usual(after: .succeeded, seconds: 6) == 6_000)
        #expect(usual(after: .failed, seconds: 90) == 6_000)
        #expect(usual(after: .succeeded, seconds: 8) == 7_000)
    }
}

@Suite struct `Two runs` {
    @Test(arguments: [
        // Numbers, times and ids are ignored, and a blank line is never new. "bad" and "dead" are
        // words, although they consist of hexadecimal digits.
        ("loaded 9 rows in 3s", "loaded 1,200 rows in 10.25s", false),
        ("2026-12-01T06:00:00Z start", "2027-01-12T16:30:09.120Z start", false),
        ("Mon Nov 30 06:00:00 UTC 2026", "Tue Dec  1 06:00:01 UTC 2026", false),
        ("commit 9f3c1a", "commit ab07de", false),
        ("01JD8ZQ4V0R6T3N5K7M9P2XWYB", "01JE0000V0R6T3N5K7M9P2XAAA", false),
        ("done", " ", false), ("9 rows", "9 errors", true), ("bad", "dead", true),
        ("read orders1.csv", "read users1.csv", true), ("完成 3", "失败 3", true),
    ])
    func `differ in a line by more than numbers`(old: String, new: String, differs: Bool) {
        let places = RunDifference.newLines(
            [Array(old.utf8), Array(new.utf8)],
            beside: [Array(old.utf8)]
        )
        #expect(places == (differs ? [1] : []))
    }

    @Test(
        arguments: [
            // A change is notable if one duration is at least twice the other and 10 s longer.
            (10, 9_000, nil), (60_000, 119_000, nil), (60_000, 120_000, "2m"), (30_000, 40, "40ms"),
        ] as [(Int64, Int64, String?)]
    )
    func `differ in duration only notably`(before: Int64, after: Int64, shown: String?) {
        var old = RunView(run(.succeeded, on: 0))
        var new = old
        old.durationMilliseconds = before
        new.durationMilliseconds = after
        #expect(RunDifference.duration(from: old, to: new)?.after == shown)
        // A timeout makes any difference notable, but equal durations and lost runs never are.
        new.state = RunView(run(.timedOut, on: 0)).state
        #expect(RunDifference.duration(from: old, to: new) != nil)
        #expect(RunDifference.duration(from: new, to: new) == nil)
        new.isLost = true
        #expect(RunDifference.duration(from: old, to: new) == nil)
    }

    @Test func `differ in values that are missing from one or have changed`() {
        var old = RunView(run(.succeeded, on: 0))
        old.parameters = ["day": "mon", "same": "1"]
        var new = old
        #expect(RunDifference.changes(from: old, to: new).isEmpty)
        old.results = ["rows": "3"]
        (new.node, new.shard) = (NodeName("n2"), "2/4")
        new.parameters["day"] = "tue"
        new.givenResults = ["load.file": "a"]
        #expect(
            RunDifference.changes(from: old, to: new) == [
                .init(.shard, from: "1/1", to: "2/4"), .init(.node, from: "n1", to: "n2"),
                .init(.parameter, "day", from: "mon", to: "tue"),
                .init(.given, "load.file", from: nil, to: "a"),
                .init(.result, "rows", from: "3", to: nil),
            ]
        )
    }
}

@Suite struct `A log search` {
    @Test func `leaves the runs after a full page for the next page`() {
        var tally = SearchTally(limit: 2)
        // The number of matching lines of each run; `nil` stands for an unreadable log.
        for (number, count) in [1, nil, 0, 4, nil, 1].enumerated() {
            tally.add(
                run(.failed, on: number),
                count.map { count in LogHitsView { $0.count = count } }
            )
        }
        // R3 is the second run with a match and fills the page, so R4 and R5 are not searched.
        #expect(tally.found.map(\.run.id.text) == ["R0", "R3"])
        #expect(tally.searched == 4 && tally.unread == 1 && tally.last?.id.text == "R3")
    }

    @Test func `fills a page by bytes before it reaches the run limit`() {
        var tally = SearchTally(limit: 50)
        var lines = LogHitsView { $0.count = 1 }
        lines.hits = [
            Encoded(LogLineView { $0.text = String(repeating: "x", count: PageLimits.bytes / 4) })
        ]
        for number in 0..<5 { tally.add(run(.failed, on: number), lines) }
        // A page is full at half of `PageLimits.bytes`, and each run's hits take a quarter.
        #expect(tally.searched == 2)
    }
}
