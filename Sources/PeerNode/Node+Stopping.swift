// A node's graceful shutdown.

internal import Gossip
internal import MemberAPI
internal import Membership
internal import Notifier
internal import Operations
internal import Platform
internal import Synchronization
internal import Vocabulary

extension NodeContext {
    /// The timeout for each step that waits for the store or a neighbour.
    private static let stepLimit = Duration.seconds(5)
    private static let handOverLimit = Duration.seconds(30)

    /// Gives claimed runs `grace` to end, and then flushes their completions, logs and mail.
    func stop(grace: Duration) async {
        let end = SystemClock.monotonic + grace
        var rest: Duration { max(.zero, SystemClock.monotonic.duration(to: end)) }
        log.info("node.stopping")
        ServiceManager.reportStopping(within: grace + .seconds(75))
        await dispatcher.handle(.stopping)
        await publishStatus()
        await wait(atMost: rest) { await !dispatcher.isClaiming }
        await runner.stop(grace: rest)
        await wait(atMost: Self.stepLimit) { await dispatcher.status.openRuns == 0 }
        notifierWakeUp.stop()
        async let copying: Void = handOverLogs()
        await wait(atMost: rest) { await !dispatcher.hasUnconfirmedClaims }
        await wait(atMost: Self.stepLimit) { await !hasWorkForStore }
        // Use the rest of the grace only while there is work and the session is still trusted.
        await wait(atMost: rest) { await hasWorkForStore ? !dispatcher.isTrusted : true }
        let unmailed = mailings.mailCount
        if unmailed > 0 {
            log.error("message.not-sent", ["runs": "\(unmailed)", "why": "the node is stopping"])
        }
        await sessions.close()
        await runner.close()
        await copying
        await gossip.leave()
        await spans?.waitForLast()
        eventQueue.close()
    }

    /// Copies this node's run logs to nodes that keep running, and reports if that fails.
    private func handOverLogs() async {
        await copier?.finish(within: Self.stepLimit)
        let keepsDisk = Member.Transience(tags: settings.tags) != .ephemeral
        guard let why = await logRepair.handOver(within: Self.handOverLimit, keepsDisk: keepsDisk)
        else { return }
        log.warning("copies.not-handed-over", ["why": why])
        // Nobody will read the log of a host that is deleted, so the cluster has to report this.
        guard !keepsDisk else { return }
        let failure = FailedCheck.handOver(by: name, Reasons.checks.logsNotHandedOver(why))
        do { try await store.report([failure], by: name, at: SystemClock.wall) } catch {
            log.error("copies.not-reported", ["why": "\(error)"])
        }
    }

    /// Whether run results, output mails or the state of sent alerts still have to be stored.
    private var hasWorkForStore: Bool {
        get async {
            await completions.count > 0 || mailings.mailCount > 0 || !notifierWakeUp.hasStopped
        }
    }

    private func wait(atMost limit: Duration, until isDone: () async -> Bool) async {
        let deadline = SystemClock.monotonic + limit
        while await !isDone(), SystemClock.monotonic < deadline {
            await Task.pause(for: .milliseconds(20))
        }
    }
}
