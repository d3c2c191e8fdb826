internal import Notifier
internal import Gossip
internal import JobList
internal import MemberAPI
internal import Scheduler
internal import Synchronization
internal import Vocabulary

/// The node's Prometheus metrics, in the text format 0.0.4.
enum NodeMetrics {
    static func text(of node: NodeContext) async -> String {
        let isStoreUp = await node.storeProbe.isUp(node.store)
        let status = await node.dispatcher.status
        let position = await node.replica.position()
        var page = MetricsPage()
        page.add(.buildInfo, 1, "node", rotaVersion)
        page.add(.slots, count: status.slots)
        page.add(.usedSlots, count: await node.dispatcher.takenSlots)
        page.add(.activeRuns, count: status.openRuns)
        page.add(.jobs, count: status.jobs)
        page.add(.draining, while: status.isDraining)
        page.add(.revision, count: position.revision.sequence)
        page.add(.storeUp, while: isStoreUp)
        page.addFailures(of: node.monitor)
        page.add(.sessionLost, while: await !node.dispatcher.isTrusted)
        page.add(.notifierWakes, count: node.notifierWakeUp.wakes)
        await addClaimMetrics(node, to: &page)
        page.add(.waitingCompletions, count: await node.completions.count)
        page.add(.endsLate, while: await node.areCompletionsLate)
        let members = Dictionary(node.members.map { ("\($0.state)", 1) }, uniquingKeysWith: +)
        for (state, count) in members.sorted(by: <) { page.add(.members, count: count, state) }
        let ended = node.counters.byState.withLock(\.self)
        for state in RunState.allCases where !state.isOpen {
            page.add(.endedRuns, count: ended[state] ?? 0, state.rawValue)
        }
        let spans = node.spans?.counts ?? SpanExporter.Counts()
        page.add(.spans, count: spans.sent, "sent")
        page.add(.spans, count: spans.dropped, "dropped")
        page.add(.waitingSpans, count: spans.waiting)
        return page.text
    }

    private static func addClaimMetrics(_ node: NodeContext, to page: inout MetricsPage) async {
        let scheduling = await node.dispatcher.scheduling
        let counts = await node.dispatcher.claimCounts
        let conditions = node.health.conditions
        page.add(.claims, count: counts.sent)
        page.add(.claimItems, count: counts.items)
        page.add(.lostClaims, count: counts.lost)
        page.add(.due, count: scheduling.due)
        page.add(.catchingUp, count: scheduling.catchingUp)
        page.add(.stagger, scheduling.stagger.inSeconds)
        page.add(.clockOff, while: conditions.isClockSkewed)
        page.add(.diskFull, while: conditions.isDiskFull)
        page.add(.stale, while: conditions.isStale)
    }
}
