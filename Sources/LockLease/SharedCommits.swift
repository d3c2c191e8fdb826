internal import Synchronization

/// Lets concurrent callers share commits, with a ``CommitQueue`` for each `Key`.
package final class SharedCommits<Key: Hashable & Sendable, Request: Sendable, Answer: Sendable>:
    Sendable
{
    private typealias Queue = CommitQueue<(Request, CheckedContinuation<Answer, Never>)>

    private let queues = Mutex<[Key: Queue]>([:])

    package init() {}

    /// Returns the answer to `request`, once a commit has included it.
    ///
    /// - Parameters:
    ///   - request: What to commit.
    ///   - share: How much of a commit it takes.
    ///   - key: Only requests with the same key share a commit.
    ///   - commitLimit: How many commits of that key may be in flight now.
    ///   - commit: Returns an answer for each request, or `nil` for one that it leaves to its next
    ///     call. Any caller's closure may serve the others.
    ///   - isolation: What the caller's actor has queued by now may still join the first commit.
    /// - Returns: The answer, even if the caller is cancelled meanwhile.
    package func submit(
        _ request: Request,
        taking share: CommitShare,
        for key: Key,
        commitLimit: @escaping @Sendable () -> Int = { 1 },
        commit: @escaping @Sendable ([Request]) async -> [Answer?],
        isolation: isolated (any Actor)? = #isolation
    ) async -> Answer {
        await withCheckedContinuation { waiter in
            let limit = commitLimit()
            let hasRoom = queues.withLock { queues in
                queues[key, default: Queue()].add((request, waiter), share)
                return (queues[key]?.sentCommits ?? 0) < limit
            }
            guard hasRoom else { return }
            // In a task of its own, one caller's cancellation cannot abort the shared commit.
            Task {
                // Capturing the caller's actor makes the task start on it.
                _ = isolation
                guard let first = nextBatch(of: key, limit: limit, after: { _ in }) else { return }
                await send(from: first, of: key, commitLimit: commitLimit, commit: commit)
            }
        }
    }

    /// Commits `first`, and then what has arrived meanwhile, until nothing is left.
    @concurrent private func send(
        from first: Queue.Batch,
        of key: Key,
        commitLimit: @Sendable () -> Int,
        commit: @Sendable ([Request]) async -> [Answer?]
    ) async {
        var next: Queue.Batch? = first
        while let batch = next {
            var rest = batch.requests
            while !rest.isEmpty {
                let answers = await commit(rest.map { request, _ in request })
                rest = zip(rest, answers).compactMap { entry, answer in
                    guard let answer else { return entry }
                    let (_, waiter) = entry
                    waiter.resume(returning: answer)
                    return nil
                }
            }
            next = nextBatch(of: key, limit: commitLimit()) { $0.finish(batch) }
        }
    }

    private func nextBatch(
        of key: Key,
        limit: Int,
        after change: (inout Queue) -> Void
    ) -> Queue.Batch? {
        queues.withLock { queues in
            var queue = queues.removeValue(forKey: key) ?? Queue()
            change(&queue)
            let batch = queue.next(commitLimit: limit)
            if !queue.isIdle { queues[key] = queue }
            return batch
        }
    }
}
