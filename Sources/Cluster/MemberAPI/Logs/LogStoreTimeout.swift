internal import LogSink
internal import Platform
internal import Vocabulary

/// Runs a `read` of the shared log store, and stops waiting after `timeout` or on cancellation.
///
/// A query blocks its reader's thread and cannot be cancelled, so a task group would wait for it.
func withLogStoreTimeout<Answer: Sendable>(
    _ timeout: Duration,
    _ read: @escaping @Sendable () async throws -> Answer
) async throws(LogError) -> Answer {
    let (results, continuation) = AsyncStream.makeStream(of: Result<Answer, LogError>.self)
    let reading = Task<Void, Never> {
        do {
            let answer = try await read()
            continuation.yield(.success(answer))
        } catch {
            continuation.yield(.failure((error as? LogError) ?? .unavailable("\(error)")))
        }
    }
    let timer = Task<Void, Never> {
        await Task.pause(for: timeout)
        continuation.finish()
    }
    defer {
        reading.cancel()
        timer.cancel()
    }
    for await result in results { return try result.get() }
    throw .unavailable("the log store did not respond within \(timeout.milliseconds) ms")
}
