// What a copy of a log needs: its holder, validated pages, and a record of gaps.

import Documents
import LogFixtures
import Testing
import Vocabulary

@testable import LogSink

@Suite struct CopyTests {
    let run = RunID("01RUN0000000000000000000A")
    let nodes = (1...20).map { NodeName("n\($0)") }

    @Test func `the neighbour is another node, and few change theirs when a node leaves`() {
        var moved = 0
        var chosen: Set<NodeName> = []
        for node in nodes {
            let ranked = LogCopyPlacement.ranked(nodes, for: node)
            #expect(ranked.count == 19 && !ranked.contains(node))
            #expect(LogCopyPlacement.ranked(nodes.reversed(), for: node) == ranked)
            chosen.insert(ranked[0])
            let left = LogCopyPlacement.ranked(nodes.filter { $0 != NodeName("n7") }, for: node)
            if left[0] != ranked[0] { moved += 1 }
            #expect(left == ranked.filter { $0 != NodeName("n7") })
        }
        // These are loose bounds: about one node is expected to move, and 13 to be chosen.
        #expect(moved < 6)
        #expect(chosen.count > 8)
        #expect(LogCopyPlacement.ranked([NodeName("n1")], for: NodeName("n1")).isEmpty)
    }

    /// Makes a page from offsets and texts; each line takes a byte more than its text.
    private func page(_ lines: [(Int64, String)], next: Int64, end: Int64) -> LogPage {
        LogPage(
            lines: lines.map { (offset: $0.0, line: .out($0.1)) },
            next: next,
            end: end,
            isComplete: false,
            missing: 0..<0
        )
    }

    @Test func `a page is split at gaps, and invalid input is refused`() {
        let good = page([(4, "a"), (6, "b"), (20, "c")], next: 22, end: 30)
        #expect(good.pieces?.map(\.start) == [4, 20])
        #expect(good.pieces?.map(\.batch.size) == [4, 2])
        #expect(page([], next: 9, end: 9).pieces?.isEmpty == true)
        // These lines overlap, are out of order, or have a negative offset.
        #expect(page([(4, "a"), (5, "b")], next: 7, end: 7).pieces == nil)
        #expect(page([(9, "a"), (4, "b")], next: 12, end: 12).pieces == nil)
        #expect(page([(-1, "a")], next: 1, end: 1).pieces == nil)
        // A line has an offset (o), time (t), stream (s) and text (l), which allows no newline.
        let line: Value = ["o": 0, "t": 0, "s": "out", "l": "a\nb"]
        #expect(LogPage(["lines": [line], "next": 4, "end": 4, "complete": false]) == nil)
        // A line ends after `next`, `next` is after `end`, or the offsets are too large.
        #expect(page([(0, "abc")], next: 2, end: 9).pieces == nil)
        #expect(page([(0, "abc")], next: 9, end: 4).pieces == nil)
        #expect(page([], next: .max, end: .max).pieces == nil)
        #expect(page([(.max, "a")], next: .max, end: .max).pieces == nil)
    }

    @Test func `a page with impossible numbers is refused`() async throws {
        let good: Value = [
            "lines": [["o": 4, "t": 1_700_000_000_000, "s": "out", "l": "abc"]],
            "next": 8, "end": 20, "complete": false, "missing": [10, 12],
        ]
        #expect(LogPage(good)?.lines.first?.offset == 4)
        func isRefused(_ member: String, _ value: Value) -> Bool {
            var members = good.object ?? [:]
            members[member] = value
            return LogPage(.object(members)) == nil
        }
        func line(_ offset: Int64, _ time: Int64, _ text: String = "abc") -> Value {
            [
                [
                    "o": .integer(offset), "t": .integer(time), "s": "out", "l": .string(text),
                ]
            ]
        }
        for bad in [-1, Int64.max, .min, Int64.max - 3] {
            #expect(isRefused("lines", line(bad, 0)), "\(bad)")
            #expect(isRefused("next", .integer(bad)))
            #expect(isRefused("end", .integer(bad)))
            #expect(isRefused("missing", [.integer(bad), 20]))
        }
        #expect(isRefused("lines", line(4, .max)) && isRefused("lines", line(4, .min)))
        #expect(isRefused("lines", line(4, 0, "a\nb")))
        // This line would end at 9, after `next`; the gap would end at 21, after `end`.
        #expect(isRefused("lines", line(5, 0)))
        #expect(isRefused("missing", [10, 21]))
    }

    @Test func `the positions of many logs are returned in one call`() async throws {
        let folder = try TemporaryFolder()
        let path = folder.path + "/logs.db"
        let sink = try SQLiteLogSink(path: path)
        let runs = (0..<1_200).map { RunID("01RUN\($0)") }
        // Every third run has no log, which leaves 800. Each log holds its index and a newline,
        // and those with an even index are closed.
        for (index, run) in runs.enumerated() where !index.isMultiple(of: 3) {
            try await sink.open(run, job: UID("a1"), keep: .of(bytes: 1_000))
            _ = try await sink.append([.out("\(index)")], to: run)
            if index.isMultiple(of: 2) { try await sink.close(run) }
        }
        for reader: any LogReader in [sink, SQLiteLogReader(path: path)] {
            let lengths = try await reader.lengths(of: runs)
            #expect(lengths.count == 800)
            #expect(lengths[runs[0]] == nil)
            #expect(lengths[runs[10]] == LogLength(end: 3, isComplete: true))
            #expect(lengths[runs[1_199]] == LogLength(end: 5, isComplete: false))
        }
        let none = SQLiteLogReader(path: folder.path + "/none.db")
        #expect(try await none.lengths(of: runs).isEmpty)
    }

    @Test func `a skipped range is a gap, also after the file is reopened`() async throws {
        let folder = try TemporaryFolder()
        let path = folder.path + "/copies.db"
        let sink = try SQLiteLogSink(path: path)
        try await sink.open(run, job: UID("a1"), keep: .of(bytes: 10_000))
        _ = try await sink.append([.out("head")], to: run)
        try await sink.skip(run, to: 3)  // This has no effect, since the log already ends at 5.
        try await sink.skip(run, to: 100)
        #expect(try await sink.append(LogBatch([.out("first tail")]), to: run, at: 100) == 111)
        try await sink.skip(run, to: 1 << 40)
        _ = try await sink.append([.out("last")], to: run)
        let again = try SQLiteLogSink(path: path)
        for reader: any LogReader in [sink, again, SQLiteLogReader(path: path)] {
            let page = try await reader.read(run, from: 0, limit: 1_000)
            // The second skip has made "first tail" part of the gap as well.
            #expect(page.missing == 5..<(1 << 40))
            #expect(page.lines.map(\.offset) == [0, 1 << 40])
            #expect(page.lines.map(\.line.string) == ["head", "last"])
        }
        #expect(try await again.append([.out("more")], to: run) == (1 << 40) + 10)
        try await again.close(openedBefore: Instant(unixMilliseconds: .max))
        await #expect(throws: LogError.closed(run)) { try await again.skip(run, to: 1 << 41) }
    }
}
