import API
import Fields
import LogSink
import Testing
import Vocabulary

/// Members write lines by hand, for speed; the payloads have to say the same.
@Suite struct `The description of a log` {
    @Test(arguments: [LogStream.out, .err, .note])
    func `has every field of a line`(stream: LogStream) throws {
        let time = Instant(unixMilliseconds: 1_795_000_000_250)
        let written = LogLine(stream: stream, at: time, text: [0x61, 0xFF], isOpen: true)
            .value(at: 7)
        let line = try LogLineView(checking: written)
        #expect(line.value == written)
        #expect(line.offset == 7 && line.time == time && line.isOpen && line.base64 == "Yf8=")
    }

    @Test func `distinguishes line, segment and end records`() {
        // `o` is the offset, `s` the stream, `l` a line's text, and `n` a segment's length.
        let documents: [Value] = [
            ["o": 0, "s": "out", "l": "a"], ["o": 2, "s": "out", "n": 9],
            ["next": 11, "end": 40, "missing": [3, 5]], ["next": 11, "end": true], "noise",
        ]
        let read = documents.map { document in
            switch LogEntry(document) {
            case .line(let line): "line \(line.text)"
            case .segment(let size): "stretch \(size)"
            case .end(let closing): "\(closing.end) \(closing.missing?.count ?? 0)"
            case nil: "nothing"
            }
        }
        #expect(read == ["line a", "stretch 9", "offset(40) 2", "reached(true) 0", "nothing"])
    }

    @Test(arguments: [[5, 3], [3], [-1, 3], [1, 2, 3]] as [Value])
    func `ignores a missing field that is not a valid range`(bounds: Value) {
        let missing = LogEndView(lenient: ["next": 0, "missing": bounds]).missing
        #expect(missing == nil)
    }
}
