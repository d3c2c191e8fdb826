// A channel with many producers, one consumer and backpressure.

internal import Synchronization

/// A one-item channel: a producer waits until the previous item has been received.
final class Mailbox<Item: Sendable>: Sendable {
    private struct State {
        var item: Item?
        var taker: CheckedContinuation<Item?, Never>?
        var bringers: [CheckedContinuation<Void, Never>] = []
        var isClosed = false
    }

    private let state = Mutex(State())

    /// Sends an item, and returns `false` if the mailbox is closed.
    func put(_ item: Item) async -> Bool {
        while true {
            let (isDone, taker) = state.withLock {
                state -> (Bool?, CheckedContinuation<Item?, Never>?) in
                if state.isClosed { return (false, nil) }
                if let taker = state.taker {
                    state.taker = nil
                    return (true, taker)
                }
                guard state.item == nil else { return (nil, nil) }
                state.item = item
                return (true, nil)
            }
            taker?.resume(returning: item)
            if let isDone { return isDone }
            await withCheckedContinuation { continuation in
                let isFree = state.withLock { state in
                    let isFree = state.isClosed || state.item == nil
                    if !isFree { state.bringers.append(continuation) }
                    return isFree
                }
                if isFree { continuation.resume() }
            }
        }
    }

    /// The next item; `nil` once this is closed.
    func receive() async -> Item? {
        await withCheckedContinuation { continuation in
            let (item, isOver, bringers) = state.withLock { state in
                defer {
                    if state.item != nil || state.isClosed {
                        (state.item, state.bringers) = (nil, [])
                    } else {
                        state.taker = continuation
                    }
                }
                return (state.item, state.isClosed, state.item != nil ? state.bringers : [])
            }
            for bringer in bringers { bringer.resume() }
            if item != nil || isOver { continuation.resume(returning: item) }
        }
    }

    func close() {
        let (taker, bringers) = state.withLock { state in
            defer { (state.taker, state.bringers, state.isClosed) = (nil, [], true) }
            return (state.taker, state.bringers)
        }
        taker?.resume(returning: nil)
        for bringer in bringers { bringer.resume() }
    }
}
