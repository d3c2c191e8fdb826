import API
import HTTPService
import LockLease
import MemberAPI
import TestSupport
import Testing
import Vocabulary

@testable import JobIndex
@testable import Master

@Suite struct `A substring search` {
    @Test func `gives the same result as a naive search`() {
        var chance = SeededGenerator(seed: 7)
        for _ in 0..<2_000 {
            /// Random text of only `a` and `b`, so that partial matches are frequent.
            func text(_ length: ClosedRange<Int>) -> [UInt8] {
                (0..<Int.random(in: length, using: &chance)).map { _ in
                    .random(in: 0x61...0x62, using: &chance)
                }
            }
            let (needle, hay) = (text(0...6), text(0...24))
            let isThere = (0...hay.count).contains { hay[$0...].starts(with: needle) }
            #expect(Needle(needle).isIn(hay) == isThere, "\(needle) in \(hay)")
        }
    }

    @Test func `takes at most two hundred bytes`() throws {
        _ = try JobFilter(String(repeating: "a", count: 200))
        #expect(throws: Problem.self) { try JobFilter(String(repeating: "a", count: 201)) }
        // Each `é` takes two bytes.
        #expect(throws: Problem.self) { try JobFilter(String(repeating: "é", count: 101)) }
    }
}

@Suite struct `A filter for runs` {
    private func question(_ query: [(String, String)]) throws -> RunFilter {
        try RunFilter(RunFilterQuery(query: query), in: "t")
    }

    @Test func `accepts a time range and any number of states`() throws {
        let filter = try question([
            ("from", "2026-01-01T00:00:00Z"), ("to", "2026-01-02T00:00:00Z"), ("state", "failed"),
            ("state", "lost,running"),
        ])
        #expect(filter.from == Instant(rfc3339: "2026-01-01T00:00:00Z"))
        #expect(filter.through == Instant(rfc3339: "2026-01-02T00:00:00Z"))
        #expect(filter.states == [.failed, .lost, .open])
        #expect(filter.tenant == "t")
    }

    @Test(
        arguments: [
            [("cursor", "garbage")], [("state", "faild")], [("from", "yesterday")],
            [("from", "2026-01-02T00:00:00Z"), ("to", "2026-01-01T00:00:00Z")],
            // One exact time cannot be combined with a range.
            [("instant", "2026-01-02T00:00:00Z"), ("to", "2026-01-03T00:00:00Z")],
        ]
    )
    func `is refused where it makes no sense`(query: [(String, String)]) {
        let problem = #expect(throws: Problem.self) { try question(query) }
        #expect(problem?.kind == .badRequest)
    }
}
