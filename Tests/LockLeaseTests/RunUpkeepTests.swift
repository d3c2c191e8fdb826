import Testing
import Vocabulary

@testable import LockLease

@Suite struct RunUpkeepTests {
    private func slice(after last: String, of jobs: [String]) -> [String] {
        Array(jobs.filter { $0 > last }.prefix(RunUpkeep.slice))
    }

    @Test func `all jobs have their turn, and those that ran have it every time`() {
        let jobs = (0..<5_000).map { "job-\($0 + 10_000)" }
        var upkeep = RunUpkeep()
        var seen: Set<String> = []
        for turn in 0..<3 {
            let steps = upkeep.advance(
                over: slice(after: upkeep.last, of: jobs),
                active: ["job-14999"]
            )
            #expect(steps.allSatisfy { $0.count <= RunUpkeep.step && !$0.isEmpty })
            let all = steps.flatMap(\.self)
            #expect(Set(all).count == all.count && all.contains("job-14999"), "turn \(turn)")
            seen.formUnion(all)
        }
        #expect(seen.count == jobs.count)
        #expect(upkeep.last.isEmpty, "the next turn begins with the first job")
    }

    @Test func `runs are new since the last look`() {
        var upkeep = RunUpkeep()
        let start = Instant(unixSeconds: 1_000_000)
        #expect(upkeep.begin(at: start) == Instant(unixSeconds: 996_400))
        #expect(upkeep.begin(at: start.advanced(by: .seconds(60))) == start)
    }
}
