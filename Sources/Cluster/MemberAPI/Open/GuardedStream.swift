// A streamed body that ends when its reader may no longer read it.

internal import HTTPService
internal import Platform
internal import Synchronization
internal import Vocabulary

/// Asks again who the reader is before the first chunk, and before any that comes a second later.
///
/// So the one chunk of a poll never goes to a token that is known to be revoked. While nothing
/// comes, the ``AccessWatch`` ends the stream.
final class GuardedStream: HTTPBodyStream {
    /// Cuts the connection: what was sent must not look whole.
    private struct Revoked: Error {}

    /// After a question that got no answer, so that not every chunk waits for a store that hangs.
    private static let pauseAfterDoubt = Duration.seconds(30)

    private let stream: any HTTPBodyStream
    private let answer: OpenAnswer
    private let nextReview = Mutex(SystemClock.monotonic)

    init(_ stream: any HTTPBodyStream, of answer: OpenAnswer) {
        self.stream = stream
        self.answer = answer
    }

    deinit { answer.close() }

    var isEndless: Bool { stream.isEndless }

    func next() async throws -> [UInt8]? {
        let read: @Sendable () async -> Result<[UInt8]?, any Error> = { [stream] in
            do { return .success(try await stream.next()) } catch { return .failure(error) }
        }
        let chunk = try await answer.unlessRevoked(read) { _ in }?.get()
        if chunk != nil, nextReview.withLock(\.self) <= SystemClock.monotonic { await review() }
        guard answer.isRevoked else { return chunk }
        guard isEndless else { throw Revoked() }
        return nil
    }

    func cancel() {
        answer.close()
        stream.cancel()
    }

    private func review() async {
        let standing = await answer.standing()
        answer.review(by: standing)
        let pause =
            if case .unknown = standing { Self.pauseAfterDoubt } else { AccessWatch.interval }
        nextReview.withLock { $0 = SystemClock.monotonic.advanced(by: pause) }
    }
}
