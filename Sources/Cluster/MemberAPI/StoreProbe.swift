package import LockLease
internal import Synchronization
internal import Vocabulary

/// Queries the store on behalf of scrapes of the metrics, with a timeout.
///
/// Store calls cannot be cancelled, so a query continues after its timeout. Later scrapes wait for
/// the same query, so calls do not pile up on a hung store.
package final class StoreProbe<Output: Sendable>: Sendable {
    private typealias Listener = AsyncStream<Output?>.Continuation

    private let timeout: Duration
    /// The waiters of each query in flight.
    private let listeners = Mutex<[String?: [Int: Listener]]>([:])
    private let tickets = Atomic(0)

    /// Creates a probe; the default timeout lets a scrape finish within three seconds.
    package init(timeout: Duration = .milliseconds(2500)) {
        self.timeout = timeout
    }

    /// Returns the result of `query`; `nil` if it fails or times out.
    ///
    /// If a query for the same `tenant` is already in flight, its result is used instead.
    package func result(
        about tenant: String? = nil,
        _ query: @escaping @Sendable () async throws -> Output
    ) async -> Output? {
        let (results, listener) = AsyncStream.makeStream(of: Output?.self)
        let ticket = tickets.add(1, ordering: .relaxed).newValue
        let isFirst = listeners.withLock { listeners in
            defer { listeners[tenant, default: [:]][ticket] = listener }
            return listeners[tenant] == nil  // Evaluated before `defer` adds the listener.
        }
        if isFirst { Task { publish(await ifSuccessful { try await query() }, about: tenant) } }
        let timer = Task { [timeout] in
            try await Task.sleep(for: timeout)
            listener.finish()
        }
        defer {
            timer.cancel()
            listeners.withLock { $0[tenant]?[ticket] = nil }
        }
        for await result in results { return result }
        return nil
    }

    private func publish(_ result: Output?, about tenant: String?) {
        let waiting = listeners.withLock { $0.removeValue(forKey: tenant) } ?? [:]
        for listener in waiting.values { listener.yield(result) }
    }
}

extension StoreProbe<StorePulse> {
    /// Whether `store` answers a read in time.
    package func isUp(_ store: any LeaseStore) async -> Bool {
        await result { try await store.pulse() } != nil
    }
}
