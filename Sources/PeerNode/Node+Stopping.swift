// What a node finishes before it leaves.

internal import MemberAPI
internal import Membership
internal import Platform
internal import Synchronization
internal import Vocabulary

extension NodeParts {
    /// For each step that waits for the store or a neighbour.
    private static let stepLimit = Duration.seconds(5)

    /// Gives all that is claimed `grace` to end, and hands on the ends, logs and mail.
    func stop(grace: Duration) async {
        let end = SystemClock.monotonic.advanced(by: grace)
        log.info("node.stopping")
        ServiceManager.reportStopping(within: grace + .seconds(75))
        await dispatcher.drain(true)
        await tellStanding()
        await wait(atMost: min(grace, Self.stepLimit)) { await !dispatcher.isClaiming }
        await runner.stop(grace: max(.zero, SystemClock.monotonic.duration(to: end)))
        await wait(atMost: Self.stepLimit) { await dispatcher.status.openRuns == 0 }
        async let copying: Void? = copier?.finish(within: Self.stepLimit)
        await wait(atMost: Self.stepLimit) {
            await completions.count == 0 && mailings.outputs.load(ordering: .relaxed) == 0
        }
        await sessions.close()
        await runner.close()
        await copying
        await gossip.leave()
        await spans?.waitForLast()
        newsQueue.close()
    }

    private func wait(atMost limit: Duration, until isDone: () async -> Bool) async {
        let deadline = SystemClock.monotonic.advanced(by: limit)
        while await !isDone(), SystemClock.monotonic < deadline {
            try? await Task.sleep(for: .milliseconds(20))
        }
    }
}
