// Time-limited store queries for metrics scrapes.

package import LockLease
internal import Synchronization
internal import Vocabulary

/// Queries the store on behalf of scrapes, with a timeout.
///
/// Store calls cannot be cancelled, so a query continues after its timeout. Later scrapes wait for
/// the same query, so calls do not pile up on a hung store.
package final class StoreProbe<Answer: Sendable>: Sendable {
    private typealias Listener = AsyncStream<Answer?>.Continuation

    private let patience: Duration
    /// The waiters of each query in flight.
    private let listeners = Mutex<[String?: [Int: Listener]]>([:])
    private let tickets = Atomic(0)

    /// Creates a probe; the default timeout lets a scrape finish within three seconds.
    package init(patience: Duration = .milliseconds(2500)) {
        self.patience = patience
    }

    /// Returns the result of `question`; `nil` if it fails or times out.
    ///
    /// If a query for the same `tenant` is already in flight, its result is used instead.
    package func answer(
        about tenant: String? = nil,
        _ question: @escaping @Sendable () async throws -> Answer
    ) async -> Answer? {
        let (answers, listener) = AsyncStream.makeStream(of: Answer?.self)
        let ticket = tickets.add(1, ordering: .relaxed).newValue
        let isFirst = listeners.withLock { listeners in
            defer { listeners[tenant, default: [:]][ticket] = listener }
            return listeners[tenant] == nil
        }
        if isFirst { Task { tell(await ifSuccessful { try await question() }, about: tenant) } }
        let timer = Task { [patience] in
            try await Task.sleep(for: patience)
            listener.finish()
        }
        defer {
            timer.cancel()
            listeners.withLock { $0[tenant]?[ticket] = nil }
        }
        for await answer in answers { return answer }
        return nil
    }

    private func tell(_ answer: Answer?, about tenant: String?) {
        let waiting = listeners.withLock { $0.removeValue(forKey: tenant) } ?? [:]
        for listener in waiting.values { listener.yield(answer) }
    }
}

extension StoreProbe<StorePulse> {
    /// Whether `store` answers a read in time.
    package func isUp(_ store: any LeaseStore) async -> Bool {
        await answer { try await store.pulse() } != nil
    }
}
