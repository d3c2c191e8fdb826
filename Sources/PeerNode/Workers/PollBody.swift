internal import Documents
internal import HTTPService
internal import Synchronization
internal import Vocabulary

/// The runs offered to a polling worker, streamed so that the server notices if it disconnects.
final class PollBody: HTTPBodyStream {
    private let offers: Mutex<AsyncStream<[Value]>?>
    /// Tells the broker that the worker has disconnected.
    private let hangUp: @Sendable () -> Void

    init(_ offers: AsyncStream<[Value]>, hangUp: @escaping @Sendable () -> Void) {
        self.offers = Mutex(offers)
        self.hangUp = hangUp
    }

    /// Waits for the offers and returns them as the only chunk; later calls return `nil`.
    func next() async -> [UInt8]? {
        await takeOffers().map { JSON.bytes(["runs": .array($0)]) + [0x0A] }
    }

    /// Waits for the offers; later calls return `nil`.
    func takeOffers() async -> [Value]? {
        guard var iterator = offers.withLock({ $0.take() })?.makeAsyncIterator() else { return nil }
        return await iterator.next(isolation: #isolation) ?? []
    }

    func cancel() { hangUp() }
}
