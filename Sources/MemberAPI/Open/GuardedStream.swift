// A streamed body that ends when its reader may no longer read it.

internal import HTTPService
internal import Synchronization

/// Asks again who the reader is before the first chunk.
///
/// So the one chunk of a poll never goes to a token that is known to be revoked. From then on it is
/// the ``AccessWatch`` that asks, and no chunk waits for a store that is slow.
final class GuardedStream: HTTPBodyStream {
    /// Cuts the connection: what was sent must not look whole.
    private struct Revoked: Error {}

    private let stream: any HTTPBodyStream
    private let answer: OpenAnswer
    private let hasBegun = Atomic(false)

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
        if chunk != nil, !hasBegun.exchange(true, ordering: .relaxed) {
            answer.review(by: await answer.standing())
        }
        guard answer.isRevoked else { return chunk }
        guard isEndless else { throw Revoked() }
        return nil
    }

    func cancel() {
        answer.close()
        stream.cancel()
    }
}
