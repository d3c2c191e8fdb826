// Calls and log writes that may block for any length of time.

import Glibc
import Platform
import TestSupport
import Testing

@Suite final class `A call that may block for ever` {
    private let (reading, writing): (Int32, Int32)

    init() throws {
        var ends: [Int32] = [-1, -1]
        try #require(unsafe pipe(&ends) == 0)
        (reading, writing) = (ends[0], ends[1])
    }

    deinit {
        close(writing)
        close(reading)
    }

    @Test func `is abandoned at its timeout, and delays no other call`() async throws {
        let reading = reading
        await #expect(throws: BlockingCalls.Timeout.self) {
            try await BlockingCalls.read("a pipe", within: .milliseconds(10)) {
                var byte: UInt8 = 0
                return unsafe read(reading, &byte, 1)
            }
        }
        #expect(try await BlockingCalls.read("a number", within: .deadline) { 7 } == 7)
    }

    @Test func `loses log lines, which are counted and reported once`() async throws {
        let queue = LogQueue(descriptor: writing)
        let line = Array(repeating: UInt8(ascii: "x"), count: 1_024)
        // Nobody reads the pipe yet. `add` returns 0, except for the first line accepted after a
        // gap, when it returns the number of lines in that gap.
        #expect((0..<2_000).map { _ in queue.add(line) }.allSatisfy { $0 == 0 })
        let dropped = queue.dropped
        // The queue holds 1,024 of these lines (1 MiB), and the pipe a few more.
        #expect((800..<1_000).contains(dropped))
        try await readLines(2_000 - dropped)
        #expect([queue.add(line), queue.add(line)] == [dropped, 0])
        try await readLines(2)
    }

    private func readLines(_ count: Int) async throws {
        try await BlockingCalls.read("the log", within: .deadline) { [reading] in
            var buffer = [UInt8](repeating: 0, count: 1_024)
            for _ in 0..<count { _ = unsafe read(reading, &buffer, 1_024) }
        }
    }
}
