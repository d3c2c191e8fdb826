/// Handles one request at a time in the background, keeping only the newest of those that wait.
///
/// A slow store therefore blocks nothing else and is queried no faster than it responds, and
/// responses stay in order.
struct CoalescingTask<Request: Sendable>: Sendable {
    private let requests = AsyncStream<Request>.makeStream(bufferingPolicy: .bufferingNewest(1))

    func request(_ request: Request) {
        requests.continuation.yield(request)
    }

    /// Makes ``run(_:)`` return once the pending request has been handled.
    func end() {
        requests.continuation.finish()
    }

    /// Handles requests until ``end()`` is called or the surrounding task is cancelled.
    func run(_ work: (Request) async -> Void) async {
        for await request in requests.stream { await work(request) }
    }
}
