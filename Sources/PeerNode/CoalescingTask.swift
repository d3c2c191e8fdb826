// Work that may take long, and that nobody waits for.

/// Does one thing at a time, and of what is wished for meanwhile only the newest.
///
/// So a slow store holds up nothing else, is asked no oftener than it answers, and no answer
/// overtakes a later one.
struct CoalescingTask<Request: Sendable>: Sendable {
    private let options: AsyncStream<Request>
    private let queue: AsyncStream<Request>.Continuation

    init() {
        (options, queue) = AsyncStream.makeStream(bufferingPolicy: .bufferingNewest(1))
    }

    func request(_ request: Request) {
        queue.yield(request)
    }

    /// Lets ``run(_:)`` return once what was wished for is done.
    func end() {
        queue.finish()
    }

    /// Does what is wished for until ``end()``, or until the surrounding task is cancelled.
    func run(_ work: (Request) async -> Void) async {
        for await request in options { await work(request) }
    }
}
