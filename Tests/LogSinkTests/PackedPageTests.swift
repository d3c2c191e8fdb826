import Testing
import Vocabulary

@testable import LogSink

@Suite struct `A packed page` {
    private let page = LogPage(
        lines: [
            (0, LogLine(stream: .out, at: .epoch, text: [0xFF, 0x00])),
            (9, LogLine(stream: .err, at: .epoch, text: [0x61], isOpen: true)),
        ],
        next: 10,
        end: 10,
        isComplete: true,
        missing: 3..<9
    )

    @Test func `round-trips with binary data, a gap and an unterminated line`() {
        #expect(LogPage(packed: page.packed) == page)
    }

    @Test func `is refused if it is cut anywhere, is too long, or lies beyond its log`() {
        for count in page.packed.indices {
            #expect(LogPage(packed: Array(page.packed[..<count])) == nil)
        }
        #expect(LogPage(packed: page.packed + [0x61]) == nil)
        let beyond = LogPage(
            segments: page.segments,
            next: 9,
            end: 9,
            isComplete: true,
            missing: 0..<0
        )
        #expect(LogPage(packed: beyond.packed) == nil)
    }
}
