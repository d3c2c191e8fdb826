import LogFixtures
import LogSink
import Testing
import Vocabulary

@testable import PeerNode

@Suite struct `The retention of a node` {
    @Test func `keeps as many logs as the job says, for as long as it says`() async throws {
        let sink = InMemoryLogSink(clock: { .epoch })
        var keep = Retention()
        keep.runs = 110
        keep.age = .seconds(365 * 86_400)
        for run in (100..<220).map({ RunID("run-\($0)") }) {
            try await sink.open(run, job: UID("audit"), keep: keep)
            try await sink.close(run)
        }
        // Of the 120 logs, 10 exceed `keep.runs`; the other 110 expire after 365 days.
        for (day, removed) in [(Int64(364), 10), (366, 110)] {
            let policy = NodeRetention().policy(at: Instant(unixSeconds: day * 86_400))
            #expect(try await sink.prune(policy).count == removed)
        }
    }
}
