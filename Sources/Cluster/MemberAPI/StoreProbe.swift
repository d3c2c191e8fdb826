// Questions of a scrape to a store that may hang.

package import LockLease
internal import Synchronization
internal import Vocabulary

/// Asks the store on behalf of scrapes, and gives up waiting after a while.
///
/// A store's calls cannot be cancelled, so a question that was given up goes on by itself. Later
/// scrapes wait for the same one, and nothing piles up before a store that hangs.
package final class StoreProbe<Answer: Sendable>: Sendable {
    private typealias Listener = AsyncStream<Answer?>.Continuation

    private let patience: Duration
    /// Who waits, for each question that is under way.
    private let listeners = Mutex<[String?: [Int: Listener]]>([:])
    private let tickets = Atomic(0)

    /// The usual `patience` lets a scrape end within three seconds.
    package init(patience: Duration = .milliseconds(2500)) {
        self.patience = patience
    }

    /// What `question` answers; `nil` if it fails or is late.
    ///
    /// It is not asked while another about the same `tenant` is under way, whose answer is taken.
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
