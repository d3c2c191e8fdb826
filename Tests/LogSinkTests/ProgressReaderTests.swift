// Which lines set progress or a result, and which are plain output.

import LogFixtures
import LogSink
import Testing
import Vocabulary

@Suite struct ProgressReaderTests {
    @Test(arguments: [
        ("::progress 40 dumping", ProgressLine.progress(percent: 40, text: "dumping")),
        ("::progress 0", .progress(percent: 0, text: "")),
        ("::progress 100 done, at last\r", .progress(percent: 100, text: "done, at last")),
        // A number with a point is a fraction of 1, and is rounded down to a whole percentage.
        ("::progress 0.40 dumping", .progress(percent: 40, text: "dumping")),
        ("::progress 0.29", .progress(percent: 29, text: "")),
        ("::progress 0.999", .progress(percent: 99, text: "")),
        ("::progress 0.5", .progress(percent: 50, text: "")),
        ("::progress 1.0", .progress(percent: 100, text: "")),
        ("::set rows=12", .result(name: "rows", value: "12")),
        ("::set a.b-c_9=x = y ", .result(name: "a.b-c_9", value: "x = y ")),
        ("::set empty=", .result(name: "empty", value: "")),
    ])
    func `a well-formed line sets progress or a result`(_ line: String, _ expected: ProgressLine) {
        #expect(ProgressLine(Array(line.utf8)) == expected)
    }

    @Test(arguments: [
        "", ":", "::", "::progress", "::progress ", "::progress 101", "::progress -1",
        "::progress 1.5", "::progress 4,0", "::progress .5", "::progress 5.", "::progress 1.01",
        "::progress 0.4.0", "::progress forty", "::progress 0000000000040", " ::progress 40",
        "::progress  40", "::set", "::set =1", "::set rows", "::set Rows=1", "::set a b=1",
        // A name may have at most 64 bytes, and a value or a text 1,024.
        "::set ü=1", "::group x", "::set \(String(repeating: "n", count: 65))=1",
        "::set v=\(String(repeating: "v", count: 1_025))",
        "::progress 1 \(String(repeating: "t", count: 1_025))",
    ])
    func `anything else is plain output`(_ line: String) {
        #expect(ProgressLine(Array(line.utf8)) == nil)
        #expect(ProgressLine(Array("::set a=".utf8) + [0xFF]) == nil)
    }

    @Test func `names and values may have the maximum length`() {
        let name = String(repeating: "n", count: 64)
        let value = String(repeating: "v", count: 1_024)
        #expect(
            ProgressLine(Array("::set \(name)=\(value)".utf8)) == .result(name: name, value: value)
        )
    }

    @Test func `the last value of each name in a batch wins`() {
        var reader = ProgressReader()
        let batch = LogBatch(
            [
                .out("::progress 1 a"), .out("::set x=1"), .out("plain ::set x=9"),
                LogLine(stream: .err, at: .epoch, text: Array("::set y=2".utf8)),
                LogLine(stream: .note, at: .epoch, text: Array("::set z=3".utf8)),
                .out("::set x=4"), .out("::progress 2 b"), .out("::progress x"),
            ]
        )
        // A note is not task output, so `z` is not set. Progress comes first, and then the results
        // in the order in which they were last set.
        #expect(
            reader.read(batch) == [
                .progress(percent: 2, text: "b"), .result(name: "y", value: "2"),
                .result(name: "x", value: "4"),
            ]
        )
        #expect(reader.read(LogBatch([.out("nothing")])).isEmpty)
    }

    @Test func `a run has a limited number of result names`() {
        var reader = ProgressReader()
        // The limit is 64 names; those of the first batch can be set again.
        let first = reader.read(LogBatch((0..<50).map { .out("::set n\($0)=1") }))
        let second = reader.read(LogBatch((0..<100).map { .out("::set n\($0)=2") }))
        #expect(first.count == 50)
        #expect(second == (0..<64).map { .result(name: "n\($0)", value: "2") })
    }

    @Test func `a rejected result is reported with its cause, until a valid one follows`() {
        var reader = ProgressReader()
        let long = String(repeating: "v", count: 3_000)
        let lines = [
            "::set Row-Count=4", "::set a=1", "::set a=\(long)", "::set b=\(long)", "::set b=2",
        ]
        _ = reader.read(LogBatch(lines.map { .out($0) }))
        // `a` ends with a value that is too long, whereas `b` gets a valid one afterwards.
        #expect(reader.dropped == ["Row-Count": .name, "a": .length])
        _ = reader.read(LogBatch((0..<63).map { .out("::set n\($0)=1") }))
        // A run has at most 64 names, and a and b have taken two.
        #expect(reader.dropped["n62"] == .count && reader.dropped["n61"] == nil)
    }
}
