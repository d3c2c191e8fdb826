import Testing

@testable import RotaWorker

@Suite struct `A handler that returns` {
    @Test(arguments: [(false, "succeeded"), (true, "cancelled")])
    func `has succeeded only if it was not cancelled`(isCancelled: Bool, state: String) async throws
    {
        let (pages, feed) = AsyncStream.makeStream(of: Int.self)
        let worker = Worker("billing") {
            On("close") { run in for await page in pages { run.progress(page) } }
        }
        let offer = Offer(
            run: "A",
            fence: 1,
            job: "close",
            handler: "close",
            instant: "2026-12-01T01:00:00Z",
            attempt: 1,
            shard: "1/1",
            key: "key",
            payload: nil
        )
        let run = Run(offer)
        let task = Task { await WorkLoop.end(of: run, in: worker) }
        if isCancelled { task.cancel() } else { feed.finish() }
        #expect(await task.value["state"] == .text(state))
        feed.finish()
    }
}
