// A feed that ends when its reader may no longer read it.

internal import HTTPService
internal import Platform
internal import Synchronization
internal import Vocabulary

/// Asks again who the reader is before it sends more, at most once a second.
final class GuardedFeed: HTTPBodyStream {
    private let feed: any HTTPBodyStream
    private let isAllowed: @Sendable () async -> Bool
    private let checked = Mutex(SystemClock.monotonic)

    init(_ feed: any HTTPBodyStream, isAllowed: @escaping @Sendable () async -> Bool) {
        self.feed = feed
        self.isAllowed = isAllowed
    }

    var isEndless: Bool { true }

    func next() async throws -> [UInt8]? {
        let chunk = try await feed.next()
        guard checked.withLock({ $0.duration(to: SystemClock.monotonic) }) > .seconds(1) else {
            return chunk
        }
        guard await isAllowed() else {
            feed.cancel()
            return nil
        }
        checked.withLock { $0 = SystemClock.monotonic }
        return chunk
    }

    func cancel() { feed.cancel() }
}
