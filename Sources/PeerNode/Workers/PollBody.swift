// The answer to a poll.

internal import Documents
internal import HTTPService
internal import Synchronization
internal import Vocabulary

/// One document, sent as a stream: only so the server notices a worker that dies while it waits.
final class PollBody: HTTPBodyStream {
    private let offers: Mutex<AsyncStream<[Value]>?>
    private let hangUp: @Sendable () -> Void

    init(_ offers: AsyncStream<[Value]>, hangUp: @escaping @Sendable () -> Void) {
        self.offers = Mutex(offers)
        self.hangUp = hangUp
    }

    func next() async -> [UInt8]? {
        guard var iterator = offers.withLock({ $0.take() })?.makeAsyncIterator() else { return nil }
        return JSON.bytes(["runs": .array(await iterator.next(isolation: #isolation) ?? [])]) + [
            0x0A
        ]
    }

    func cancel() { hangUp() }
}
