package import Vocabulary

/// The readers that wait for logs to grow, without a thread each; confined to a back end's actor.
package struct LogWaiters {
    private struct Waiter {
        let number: UInt64
        let offset: Int64
        let continuation: CheckedContinuation<Void, Never>
    }

    private var waiters: [RunID: [Waiter]] = [:]
    /// The number given to the newest waiter; it never decreases.
    private var count: UInt64 = 0

    package init() {}

    var isEmpty: Bool { waiters.isEmpty }
    /// The runs whose logs have waiting readers.
    var runs: [RunID] { Array(waiters.keys) }

    /// Adds a reader that waits for output beyond `offset`; returns its number.
    package mutating func add(
        _ continuation: CheckedContinuation<Void, Never>,
        for run: RunID,
        beyond offset: Int64
    ) -> UInt64 {
        count += 1
        waiters[run, default: []].append(
            Waiter(number: count, offset: offset, continuation: continuation)
        )
        return count
    }

    /// Resumes the readers of `run` whose offset is less than `end`; all of them if it is `nil`.
    package mutating func grew(_ run: RunID, to end: Int64?) {
        guard let end else { return ended(run) }
        release(run) { $0.offset < end }
    }

    /// Resumes all readers waiting for `run`.
    package mutating func ended(_ run: RunID) {
        release(run) { _ in true }
    }

    /// Resumes one reader whose timeout has expired.
    package mutating func expire(_ number: UInt64, of run: RunID) {
        release(run) { $0.number == number }
    }

    private mutating func release(_ run: RunID, where isReady: (Waiter) -> Bool) {
        guard let waiting = waiters[run] else { return }
        let rest = waiting.filter { !isReady($0) }
        waiters[run] = rest.isEmpty ? nil : rest
        for waiter in waiting where isReady(waiter) { waiter.continuation.resume() }
    }
}
