internal import Synchronization

/// Takes items from any thread, and hands them to one reader in order.
///
/// An `AsyncStream` takes its reader to the cooperative pool and back for every item, which wakes
/// several threads. This one wakes only the reader's, and none if the item comes from that thread.
/// It has no bound. Reading ends once it is closed and empty; cancelling the reader closes it.
package final class Mailbox<Item: Sendable>: AsyncSequence, Sendable {
    private struct State {
        /// The recently posted items, newest last.
        var items: [Item] = []
        /// The items posted before those in `items`, oldest last.
        var earlier: [Item] = []
        var reader: CheckedContinuation<Item?, Never>?
        var isClosed = false

        mutating func takeItem() -> Item? {
            if earlier.isEmpty {
                guard items.count > 1 else { return items.popLast() }
                earlier = exchange(&items, with: []).reversed()
            }
            return earlier.popLast()
        }
    }

    private let state = Mutex(State())

    package init() {}

    /// Adds `item`, unless the mailbox is closed.
    package func post(_ item: Item) {
        let reader = state.withLock { state in
            // A waiting reader gets the item directly.
            if state.reader == nil, !state.isClosed { state.items.append(item) }
            return state.reader.take()
        }
        reader?.resume(returning: item)
    }

    package func close() {
        let reader = state.withLock { state in
            state.isClosed = true
            return state.reader.take()
        }
        reader?.resume(returning: nil)
    }

    package func makeAsyncIterator() -> Reader { Reader(mailbox: self) }

    package struct Reader: AsyncIteratorProtocol {
        fileprivate let mailbox: Mailbox

        package func next(isolation: isolated (any Actor)?) async -> Item? {
            if !Task.isCancelled, let item = mailbox.state.withLock({ $0.takeItem() }) {
                return item
            }
            // A continuation resumes outside any actor, and would otherwise run on the shared pool.
            return await withTaskExecutorPreference(EventLoop.current?.tasks) {
                await wait(isolation: isolation)
            }
        }

        private func wait(isolation: isolated (any Actor)?) async -> Item? {
            await withTaskCancellationHandler {
                // The closure runs on the actor only if it captures `isolation`.
                _ = isolation
                return await withCheckedContinuation { mailbox.deliver(to: $0) }
            } onCancel: {
                mailbox.close()
            }
        }
    }

    private func deliver(to reader: CheckedContinuation<Item?, Never>) {
        let (item, mustWait): (Item?, Bool) = state.withLock { state in
            precondition(state.reader == nil, "a mailbox can have only one reader")
            let item = state.takeItem()
            let mustWait = item == nil && !state.isClosed
            if mustWait { state.reader = reader }
            return (item, mustWait)
        }
        if !mustWait { reader.resume(returning: item) }
    }
}
