// Parts, streams and gaps of a log as a response.

import API
import Foundation
import LogFixtures
import LogSink
import MemberAPI
import Synchronization
import Testing
import Vocabulary

@Suite struct LogBodyTests {
    let sink = InMemoryLogSink()
    let run = RunID("01RUN0000000000000000000A")

    private func text(
        _ format: LogFormat,
        streams: LogStreams = .both,
        offset: Int64 = 0,
        limit: Int = .max
    ) async throws -> String {
        let body = LogBody(
            reader: sink,
            run: run,
            format: format,
            streams: streams,
            offset: offset,
            limit: limit,
            follows: false
        )
        var bytes: [UInt8] = []
        while let piece = try await body.next() { bytes += piece }
        return String(decoding: bytes, as: UTF8.self)
    }

    private func writeLog(_ lines: [LogLine], bytes: Int = 1_000_000) async throws {
        try await sink.open(run, job: UID("a1"), keep: .of(bytes: bytes))
        for line in lines { _ = try await sink.append([line], to: run) }
        try await sink.close(run)
    }

    @Test func `each segment is a header line with its length, then the raw bytes`() async throws {
        let lines: [(LogStream, [UInt8])] = [
            (.out, [0x61]), (.out, [0x62]), (.note, [0x63]), (.err, [0x64]),
        ]
        try await writeLog(lines.map { LogLine(stream: $0, at: .epoch, text: $1) })
        // `n` is a segment's length, `o` its offset, `s` its stream, and `l` the text of a note.
        let time = #""t":"1970-01-01T00:00:00Z""#
        #expect(
            try await text(.segments) == """
                {"n":4,"o":0,"s":"out",\(time)}
                a
                b
                {"l":"c","o":4,"s":"note",\(time)}
                {"n":2,"o":6,"s":"err",\(time)}
                d
                {"complete":true,"end":8,"next":8}

                """
        )
        // For segments the limit counts both streams, so "a\nb\n" uses it up and nothing is sent.
        #expect(
            try await text(.segments, streams: .err, limit: 4).hasPrefix(
                #"{"complete":true,"end":8,"next":4}"#
            )
        )
    }

    @Test func `one stream comes without the other and without notes`() async throws {
        try await writeLog(
            (0..<10_000).map { number in
                LogLine(
                    stream: number == 5_000 ? .err : number == 7_000 ? .note : .out,
                    at: .epoch,
                    text: Array("number \(number)".utf8)
                )
            }
        )
        #expect(try await text(.plain, streams: .err) == "number 5000\n")
        let lines = try await text(.plain, streams: .out).split(separator: "\n")
        #expect(lines.count == 9_998)
        #expect(try await text(.plain).split(separator: "\n").count == 10_000)
    }

    @Test func `looking for one stream reads whole pages, and stops at its limit`() async throws {
        try await writeLog(
            (0..<10_000).map { number in
                LogLine(
                    stream: number.isMultiple(of: 1_000) ? .err : .out,
                    at: .epoch,
                    text: Array("number \(number)".utf8)
                )
            }
        )
        let reader = FailingReader(sink)
        let body = LogBody(
            reader: reader,
            run: run,
            format: .lines,
            streams: .err,
            offset: 0,
            limit: 30,
            follows: false
        )
        var bytes: [UInt8] = []
        while let piece = try await body.next() { bytes += piece }
        let lines = String(decoding: bytes, as: UTF8.self).split(separator: "\n")
        // Two lines of standard error (9 and 12 bytes) fit the limit of 30, but a third does not.
        // The last line is the record that ends the response.
        #expect(lines.count == 3)
        #expect(lines[1].contains("number 1000"))
        // A reader that continues at the `next` offset misses nothing.
        let next = lines[2].split(separator: "\"next\":").last.flatMap {
            Int64($0.prefix(while: \.isNumber))
        }
        let rest = try await text(.plain, streams: .err, offset: next ?? -1)
        #expect(rest.hasPrefix("number 2000\n"))
        #expect(reader.count <= 2)
    }

    @Test(arguments: [LogFormat.plain, .lines, .events])
    func `a read error aborts the body instead of ending it`(_ format: LogFormat) async throws {
        try await writeLog((0..<10_000).map { .out("number \($0)") })
        let reader = FailingReader(sink, after: 2)
        let body = LogBody(
            reader: reader,
            run: run,
            format: format,
            offset: 0,
            limit: .max,
            follows: false
        )
        #expect(try await body.next()?.isEmpty == false)
        #expect(try await body.next()?.isEmpty == false)
        await #expect(throws: LogError.self) { try await body.next() }
        let bytes = LogBytes(reader: FailingReader(sink, after: 1), run: run, ranges: [0..<100_000])
        #expect(try await bytes.next()?.isEmpty == false)
        await #expect(throws: LogError.self) { try await bytes.next() }
    }

    @Test func `plain text is the very bytes that were printed`() async throws {
        // "café" in Latin-1, which is not valid UTF-8. An open line has no newline.
        let latin = LogLine(stream: .out, at: .epoch, text: [0x63, 0x61, 0x66, 0xE9])
        let last = LogLine(stream: .out, at: .epoch, text: Array("end".utf8), isOpen: true)
        try await writeLog([latin, last])
        let body = LogBytes(reader: sink, run: run, ranges: [0..<8])
        #expect(try await body.next() == [0x63, 0x61, 0x66, 0xE9, 0x0A] + Array("end".utf8))
        #expect(try await text(.plain).hasSuffix("\nend"))
        let lines = try await text(.lines).split(separator: "\n")
        // `b` has the bytes in Base64, and is present only if the text is not UTF-8.
        #expect(lines[0].contains(#""b":"Y2Fm6Q==""#) && !lines[0].contains("open"))
        #expect(lines[1].contains(#""open":true"#) && !lines[1].contains(#""b":"#))
    }

    /// Reads pages as release 0.1.0 does, which assumes that a newline follows every line.
    ///
    /// `l` is a line's text and `o` its offset. With that extra byte, no lines may overlap.
    @Test func `members of the first release can read lines without a newline`() async throws {
        func piece(_ text: String) -> LogLine {
            LogLine(stream: .out, at: .epoch, text: Array(text.utf8), isOpen: true)
        }
        try await writeLog([piece("long "), .out("line"), piece("done")])
        for limit in [1, 6, 1_000] {
            var offset: Int64 = 0
            var texts: [String] = []
            while true {
                let page = try await sink.read(run, from: offset, limit: limit).value
                let (next, end) = (page["next"]?.integer ?? -1, page["end"]?.integer ?? -1)
                var reached: Int64 = 0
                for line in page["lines"]?.array ?? [] {
                    let text = line["l"]?.string ?? ""
                    #expect((line["o"]?.integer ?? -1) >= reached)
                    reached = (line["o"]?.integer ?? 0) + Int64(text.utf8.count) + 1
                    texts.append(text)
                }
                #expect(reached <= next && next <= end)
                guard next > offset, next < end else { break }
                offset = next
            }
            // The trailing space of "long " stands in for the newline that such a reader assumes.
            #expect(texts == ["long", "line", "done"])
        }
    }

    @Test func `a search finds what stands across the pieces of a line, and counts it once`()
        async throws
    {
        func piece(_ text: String, _ stream: LogStream = .out) -> LogLine {
            LogLine(stream: stream, at: .epoch, text: Array(text.utf8), isOpen: true)
        }
        // Standard output has one line, "a needle, a needle needle", in three pieces. The hit is
        // the piece in which the first match ends.
        try await writeLog([
            piece("a need"), piece("x", .err), piece("le, a needle"), .out(" needle"),
        ])
        let hits = try await sink.search(run, for: LogNeedle(Array("needle".utf8)), limit: 9)
        #expect(hits.count == 1 && hits.lines.first?.line.string == "le, a needle")
    }

    @Test func `a negative offset counts from the end`() async throws {
        try await writeLog(["one", "two", "three"].map { .out($0) })
        #expect(try await text(.plain, offset: -6) == "three\n")
        // Inside a line, from its beginning.
        #expect(try await text(.plain, offset: -7) == "two\nthree\n")
        #expect(try await text(.plain, offset: -1_000) == "one\ntwo\nthree\n")
        #expect(try await text(.plain, offset: .min) == "one\ntwo\nthree\n")
    }

    @Test func `events tell of what the limit dropped before the reader came`() async throws {
        try await writeLog((0..<1_000).map { .out("line \($0)") }, bytes: 2_000)
        let missing = try await sink.read(run, from: 0, limit: 1).missing
        let events = try await text(.events)
        let bounds = "[\(missing.lowerBound),\(missing.upperBound)]"
        let gap = "event: truncated\nid: \(missing.upperBound)\ndata: {\"missing\":\(bounds)}\n\n"
        // The gap is reported exactly once.
        #expect(events.components(separatedBy: gap).count == 2)
        #expect(try await !text(.events, offset: -100).contains("truncated"))
        let inGap = try await text(.events, offset: missing.upperBound - 8)
        #expect(inGap.contains("\"missing\":[\(missing.upperBound - 8),\(missing.upperBound)]"))
        #expect(try await !text(.plain).contains("truncated"))
    }
}

/// Counts reads, and fails all of them after the first `limit`.
private final class FailingReader: LogReader {
    private let reader: any LogReader
    private let limit: Int
    private let reads = Mutex(0)

    var count: Int { reads.withLock { $0 } }

    init(_ reader: any LogReader, after limit: Int = .max) {
        self.reader = reader
        self.limit = limit
    }

    func read(
        _ run: RunID,
        from offset: Int64,
        limit bytes: Int
    ) async throws(LogError) -> LogPage {
        let count = reads.withLock { reads in
            reads += 1
            return reads
        }
        guard count <= limit else { throw .unavailable("test") }
        return try await reader.read(run, from: offset, limit: bytes)
    }

    func facts(of run: RunID) async throws(LogError) -> RunFacts { try await reader.facts(of: run) }

    func wait(for run: RunID, beyond offset: Int64, timeout: Duration) async {}
}
