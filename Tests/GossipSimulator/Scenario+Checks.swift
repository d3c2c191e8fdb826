// What must hold in a scenario.

internal import Gossip
internal import Vocabulary

extension Scenario {
    /// The most stream requests that a node may have in progress.
    private static let exchangeLimit = 64

    /// During faults: queues are short, and nothing moves backwards.
    func checkBounds() {
        for node in cluster.live {
            let gauges = node.machine.gauges
            // At most one update is queued for each member, and one for the node itself.
            if gauges.broadcasts > gauges.members + 1 { report("\(node.name): \(gauges)") }
            if gauges.exchanges > Self.exchangeLimit { report("\(node.name): \(gauges)") }
            if gauges.members > 2 * cluster.nodes.count { report("\(node.name): \(gauges)") }
        }
        if !cluster.areListsPrefixes { report("a copy of the list is of no store") }
    }

    /// After faults: nothing changes any more, and there is little traffic.
    func checkQuiet() {
        // Let the cluster settle, and then measure for eight seconds. A node may average up to 4.5
        // packets and 500 bytes a second, including what encryption adds.
        cluster.run(for: .seconds(5))
        let (packets, bytes) = (cluster.packets, cluster.bytes)
        let versions = cluster.live.map { $0.machine.members.map(\.version) }
        cluster.run(for: .seconds(8))
        let nodeSeconds = Double(cluster.live.count) * 8
        let rate = Double(cluster.packets - packets) / nodeSeconds
        if rate > 4.5 { report("\(rate) packets a second from each while nothing happens") }
        let sealed = cluster.bytes - bytes + (cluster.packets - packets) * SimulatorBench.sealBytes
        if Double(sealed) / nodeSeconds > 500 {
            report("\(Double(sealed) / nodeSeconds) bytes a second from each while nothing happens")
        }
        let after = cluster.live.map { $0.machine.members.map(\.version) }
        if after != versions {
            report("standings change though nothing happens: \(versions), then \(after)")
        }
        if !cluster.areViewsEqual || !cluster.areListsEqual { report("agreement did not last") }
        for node in cluster.live {
            let gauges = node.machine.gauges
            if gauges.broadcasts + gauges.newcomers + gauges.suspects > 0 || gauges.exchanges > 4 {
                report("\(node.name) when all is quiet: \(gauges)")
            }
        }
        checkClocks()
    }

    /// Checks that each node has measured the error of its own clock to within 30 ms.
    private func checkClocks() {
        // Skip scenarios that disturb probes or their timing. For example, a node that was starved
        // of CPU probes less often for a while.
        guard faults.contains(.clock), cluster.live.count >= 5,
            Set([.starve, .stall, .delay]).isDisjoint(with: faults)
        else { return }
        for node in cluster.live {
            // The offset from the node's clock to the true time. The constant is the wall time at
            // which every simulation starts; see `SimulatedNode.wallClock(at:)`.
            let expected = node.wallClock(at: cluster.time).duration(
                to: Instant(unixMilliseconds: 1_763_702_400_000)
                    .advanced(by: cluster.time.sinceBoot)
            )
            guard let measured = node.machine.clockOffset else {
                report("\(node.name) has not measured its clock")
                continue
            }
            let error = (measured - expected).milliseconds
            if abs(error) > 30 { report("\(node.name) is wrong about its clock by \(error) ms") }
        }
    }

    /// A kill arrives once, or its sender reports that it may not have.
    func checkKills() {
        for kill in kills {
            let target = cluster.nodes[kill.target]
            let sender = cluster.nodes[kill.sender]
            let count = target.delivered.count { $0 == .kill(kill.order) }
            // `life` changes with a restart, and a node that has restarted is not checked.
            if count > 1, target.life == kill.targetLife {
                report("\(kill.order.run) was delivered \(count) times")
            }
            guard sender.life == kill.senderLife, count == 0 else { continue }
            let isReported = sender.notes.contains { note in
                if case .killUnacknowledged(kill.order.run, _) = note { true } else { false }
            }
            let isDeliveredElsewhere = cluster.nodes.contains {
                $0.delivered.contains(.kill(kill.order))
            }
            if !isReported, !isDeliveredElsewhere {
                report("\(kill.order.run) was lost without a word")
            }
        }
    }

    /// Where nothing cut nodes off, no healthy one was called failed.
    func checkFalseFailures() {
        guard Fault.cutting.isDisjoint(with: faults), !isLossHigh, cluster.falseFailures > 0
        else { return }
        report("healthy members were held to have failed, \(cluster.falseFailures) times")
    }

    /// A readable description of each node's view.
    var disagreement: String {
        let live = cluster.live
        guard !cluster.areViewsEqual else {
            let behind = live.filter { $0.list.position != cluster.store.position }
            return behind.map { "\($0.name) is at \($0.list.position)" }.joined(separator: ", ")
                + ", the store at \(cluster.store.position)"
        }
        return live.map { node in
            let seen = node.machine.members.map { "\($0.name) \($0.version)" }
            return "\(node.name): " + seen.joined(separator: ", ")
        }.joined(separator: "; ")
    }
}
