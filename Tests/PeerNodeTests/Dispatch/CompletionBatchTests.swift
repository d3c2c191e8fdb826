import LockLease
import Runner
import RunnerFixtures
import Testing
import Vocabulary

@testable import PeerNode

@Suite struct `The end of a run` {
    private let report = RunReport(RunOrder.shell("true").grant, .succeeded, nil, .unexplained)

    /// A backlog is at least as many waiting runs as slots; below six slots, one end fills a batch.
    @Test(arguments: [(0, 64), (63, 64), (999, 1), (999, 5)])
    func `does not wait without a backlog, or with few slots`(waiting: Int, slots: Int) {
        var ends = CompletionBatch()
        // A delay of zero means to flush now, and `nil` that the earlier delay still applies.
        let waits = (1...2).map { _ in ends.add(report, waiting: waiting, slots: slots) }
        #expect(waits == [.zero, nil])
    }

    @Test func `waits for a third of the slots, and is taken once`() {
        var ends = CompletionBatch()
        for round in 0...1 {
            let waits = (1...4).map { _ in ends.add(report, waiting: 9, slots: 9) }
            // The first end starts the delay, and the third of nine slots flushes the batch.
            #expect(waits == [CompletionBatch.maxDelay, nil, .zero, nil])
            // The previous batch is gone, and the current one can be taken only once.
            let taken = [round - 1, round, round].map { ends.take($0)?.count }
            #expect(taken == [nil, 4, nil])
        }
    }
}
