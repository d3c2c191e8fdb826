// A log store that is unavailable when a test says so.

import LogFixtures
import LogSink
import Synchronization
import Vocabulary

/// Keeps logs in memory, and refuses what it is told to refuse.
final class FlakySink: LogSink {
    enum Availability: Sendable {
        case working
        /// Every write is refused.
        case unavailable
        /// Output is stored but the response is lost; facts and closing are refused.
        case losingResponses
        /// Closing a log is refused, and so is storing one whole.
        case refusingToClose
    }

    let logs = InMemoryLogSink()
    let isShared: Bool
    private let state: Mutex<Availability>
    private let appends = Mutex(0)
    private let batches = Mutex<[Int]>([])
    private let notes = Mutex(0)

    init(_ availability: Availability = .working, isShared: Bool = false) {
        self.isShared = isShared
        state = Mutex(availability)
    }

    var availability: Availability {
        get { state.withLock { $0 } }
        set { state.withLock { $0 = newValue } }
    }

    /// The number of calls of `append`, including refused ones.
    var tries: Int { appends.withLock { $0 } }

    /// The number of calls of `record`, including refused ones.
    var noteTries: Int { notes.withLock { $0 } }

    /// The number of logs in each call of `add`, including refused ones.
    var batchSizes: [Int] { batches.withLock { $0 } }

    func add(_ whole: [WholeLog]) async throws(LogError) {
        batches.withLock { $0.append(whole.count) }
        try refuse(when: .unavailable, .refusingToClose)
        try await logs.add(whole)
        try refuse(when: .losingResponses)
    }

    private func refuse(when states: Availability...) throws(LogError) {
        if states.contains(availability) { throw .unavailable("test") }
    }

    func open(_ run: RunID, job: UID, keep: Retention) async throws(LogError) {
        try refuse(when: .unavailable)
        try await logs.open(run, job: job, keep: keep)
    }

    func append(
        _ batch: LogBatch,
        to run: RunID,
        at offset: Int64?
    ) async throws(LogError) -> Int64 {
        appends.withLock { $0 += 1 }
        try refuse(when: .unavailable)
        let end = try await logs.append(batch, to: run, at: offset)
        try refuse(when: .losingResponses)
        return end
    }

    func record(_ facts: RunFacts, of run: RunID) async throws(LogError) {
        notes.withLock { $0 += 1 }
        try refuse(when: .unavailable, .losingResponses)
        try await logs.record(facts, of: run)
    }

    func close(_ run: RunID, hasFailed: Bool) async throws(LogError) {
        try refuse(when: .unavailable, .refusingToClose, .losingResponses)
        try await logs.close(run, hasFailed: hasFailed)
    }

    func read(
        _ run: RunID,
        from offset: Int64,
        limit: Int
    ) async throws(LogError) -> LogPage { try await logs.read(run, from: offset, limit: limit) }

    func facts(of run: RunID) async throws(LogError) -> RunFacts {
        try await logs.facts(of: run)
    }

    func wait(for run: RunID, beyond offset: Int64, timeout: Duration) async {
        await logs.wait(for: run, beyond: offset, timeout: timeout)
    }

    func prune(_ policy: LogRetention) async throws(LogError) -> PrunedLogs {
        try await logs.prune(policy)
    }
}
