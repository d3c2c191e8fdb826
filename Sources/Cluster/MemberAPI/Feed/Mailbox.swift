internal import Synchronization

/// A one-item channel with one consumer: producers wait until the previous item has been received.
final class Mailbox<Item: Sendable>: Sendable {
    private struct State {
        var item: Item?
        var receiver: CheckedContinuation<Item?, Never>?
        var senders: [CheckedContinuation<Void, Never>] = []
        var isClosed = false
    }

    private let state = Mutex(State())

    /// Sends an item, and returns `false` if the mailbox is closed.
    func put(_ item: Item) async -> Bool {
        while true {
            // `isSent` is `nil` while the mailbox is full.
            let (isSent, receiver) = state.withLock {
                state -> (Bool?, CheckedContinuation<Item?, Never>?) in
                if state.isClosed { return (false, nil) }
                if let receiver = state.receiver.take() { return (true, receiver) }
                guard state.item == nil else { return (nil, nil) }
                state.item = item
                return (true, nil)
            }
            receiver?.resume(returning: item)
            if let isSent { return isSent }
            await withCheckedContinuation { continuation in
                let isFree = state.withLock { state in
                    let isFree = state.isClosed || state.item == nil
                    if !isFree { state.senders.append(continuation) }
                    return isFree
                }
                if isFree { continuation.resume() }
            }
        }
    }

    /// The next item; `nil` once this is closed.
    func receive() async -> Item? {
        await withCheckedContinuation { continuation in
            // Take the item and wake all senders, or else leave the continuation for `put`.
            let (item, isOver, senders) = state.withLock { state in
                defer {
                    if state.item != nil || state.isClosed {
                        (state.item, state.senders) = (nil, [])
                    } else {
                        state.receiver = continuation
                    }
                }
                return (state.item, state.isClosed, state.item != nil ? state.senders : [])
            }
            for sender in senders { sender.resume() }
            if item != nil || isOver { continuation.resume(returning: item) }
        }
    }

    func close() {
        let (receiver, senders) = state.withLock { state in
            defer { (state.receiver, state.senders, state.isClosed) = (nil, [], true) }
            return (state.receiver, state.senders)
        }
        receiver?.resume(returning: nil)
        for sender in senders { sender.resume() }
    }
}
