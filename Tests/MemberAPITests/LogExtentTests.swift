// Where in a log the bytes are that GET sends.

import LogSink
import Testing

@testable import MemberAPI

@Suite struct `Ranges of a log` {
    private func page(
        _ end: Int64,
        missing: Range<Int64> = 0..<0,
        isComplete: Bool = true
    ) -> LogPage {
        LogPage(lines: [], next: end, end: end, isComplete: isComplete, missing: missing)
    }

    @Test func `count what is there and not what was dropped`() throws {
        let extent = try #require(LogExtent(page(1_000, missing: 300..<900), isCopy: false))
        // Bytes 0..<300 of the response are the head of the log, and 300..<400 are its tail.
        #expect(extent.length == 400)
        #expect(extent.offsets(of: 0..<400) == [0..<300, 900..<1_000])
        #expect(extent.offsets(of: 299..<301) == [299..<300, 900..<901])
        #expect(extent.offsets(of: 300..<400) == [900..<1_000])
        #expect(extent.offsets(of: 0..<10) == [0..<10])
        let whole = try #require(LogExtent(page(1_000), isCopy: true))
        #expect(whole.length == 1_000 && whole.offsets(of: 5..<7) == [5..<7])
    }

    @Test func `mean nothing while the middle of a log still moves`() {
        #expect(LogExtent(page(9, isComplete: false), isCopy: false)?.length == 9)
        #expect(LogExtent(page(9, missing: 3..<5, isComplete: false), isCopy: false) == nil)
        // An incomplete copy ends with a note about its missing end, so its bytes may change.
        #expect(LogExtent(page(9, isComplete: false), isCopy: true) == nil)
    }
}
