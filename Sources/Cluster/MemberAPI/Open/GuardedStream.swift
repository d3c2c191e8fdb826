internal import HTTPService
internal import Platform
internal import Synchronization
internal import Vocabulary

/// A streamed body that ends when its reader may no longer read it.
///
/// It reauthenticates the reader before the first chunk, then before chunks at most once a second.
/// A poll's only chunk therefore never goes to a token that is known to be revoked. While the
/// stream is idle, ``AccessWatch`` ends it instead.
final class GuardedStream: HTTPBodyStream {
    /// Thrown to abort the connection, so that a partial body does not look complete.
    private struct Revoked: Error {}

    /// The delay after an inconclusive check, so that not every chunk waits for a hung store.
    private static let pauseAfterUnknown = Duration.seconds(30)

    private let stream: any HTTPBodyStream
    private let response: OpenResponse
    private let nextReview = Mutex(SystemClock.monotonic)

    init(_ stream: any HTTPBodyStream, of response: OpenResponse) {
        self.stream = stream
        self.response = response
    }

    deinit { response.close() }

    var isEndless: Bool { stream.isEndless }

    func next() async throws -> [UInt8]? {
        let read: @Sendable () async -> Result<[UInt8]?, any Error> = { [stream] in
            do { return .success(try await stream.next()) } catch { return .failure(error) }
        }
        let chunk = try await response.unlessRevoked(read) { _ in }?.get()
        if chunk != nil, nextReview.withLock(\.self) <= SystemClock.monotonic { await review() }
        guard response.isRevoked else { return chunk }
        guard isEndless else { throw Revoked() }  // An endless stream can just end.
        return nil
    }

    func cancel() {
        response.close()
        stream.cancel()
    }

    private func review() async {
        let authState = await response.authState()
        response.review(by: authState)
        let pause =
            if case .unknown = authState { Self.pauseAfterUnknown } else { AccessWatch.interval }
        nextReview.withLock { $0 = SystemClock.monotonic + pause }
    }
}
