import Testing

@testable import RotaWorker

@Suite struct `A handler that is cancelled` {
    @Test(arguments: [(false, "succeeded"), (true, "cancelled")])
    func `has succeeded if it returns, and not if it throws`(checks: Bool, state: String) async {
        let (pages, feed) = AsyncStream.makeStream(of: Int.self)
        let worker = Worker("billing") {
            On("close") { run in
                for await page in pages { run.progress(page) }
                if checks { try Task.checkCancellation() }
            }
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
        task.cancel()
        #expect(await task.value["state"] == .text(state))
        feed.finish()
    }
}
