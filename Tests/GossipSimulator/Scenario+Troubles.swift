// What each kind of fault does, and how all of them end.

internal import Gossip
internal import Vocabulary

extension Scenario {
    /// Injects the faults that are present from the start.
    func prepare() {
        for node in cluster.nodes {
            if faults.contains(.versions), happens(oneIn: 3) {
                node.isNewer = true
                node.criticalEvery = happens(oneIn: 2) ? 20 : 0
            }
        }
        if faults.contains(.links) { cluster.conditions.badLinks = 0.1 }
        if faults.contains(.clock), let wrong = cluster.nodes.randomElement(using: &chance) {
            wrong.clockOffset = .milliseconds(draw(-900...900))
            wrong.drift = draw(-100...100)
        }
        if faults.contains(.delay) { cluster.conditions.spread = 20_000 }
    }

    func cause(_ fault: Fault) {
        switch fault {
        case .loss, .delay, .duplication, .small, .streams: changeConditions(fault)
        case .oneway, .cut, .partition: injectPartition(fault)
        case .crash, .disk, .move, .leave: stopProcess(fault)
        case .stall, .starve: slow(fault)
        case .clock:
            // Only the node that `prepare` gave a wrong clock has a drift.
            guard happens(oneIn: 8), let node = cluster.nodes.first(where: { $0.drift != 0 })
            else { return }
            node.clockOffset = .milliseconds(draw(-900...900))
        case .clone: clone()
        case .rollback:
            guard happens(oneIn: 12), cluster.isStoreUp else { return }
            cluster.loseTailOfStore(draw(1...5))
            cluster.commitSilently()
        case .storeless: if happens(oneIn: 6) { cluster.isStoreUp.toggle() }
        case .kills: kill()
        case .words: changeMetadata()
        case .links, .versions, .burst: break
        }
    }

    private func changeConditions(_ fault: Fault) {
        switch fault {
        case .loss:
            let loss = [0, 0.01, 0.05, 0.1, 0.3][draw(0...4)]
            // A loss above 5% turns off the check that no live member is declared failed.
            if loss > 0.05 { isLossHigh = true }
            cluster.conditions.loss = loss
        case .delay:
            cluster.conditions.latency = happens(oneIn: 3) ? 1_000...120_000 : 100...900
        case .duplication: cluster.conditions.duplication = happens(oneIn: 2) ? 0.2 : 0
        case .small: cluster.conditions.longest = happens(oneIn: 3) ? 600 : .max
        case .streams: cluster.conditions.isStreamLost = happens(oneIn: 3)
        default: break
        }
    }

    private func injectPartition(_ fault: Fault) {
        guard happens(oneIn: 5), cluster.nodes.count > 1 else { return }
        let nodes = cluster.nodes.indices.shuffled(using: &chance)
        let end = round + draw(1...12)
        switch fault {
        case .oneway:
            let link = Link(from: nodes[0], to: nodes[1])
            cluster.cuts.insert(link)
            scheduledRepairs[end, default: []].append { [cluster] in cluster.cuts.remove(link) }
        case .cut:
            // Unlike the other two, this fault has no scheduled repair, and lasts until `heal()`.
            cluster.cut(nodes[0], nodes[1])
        case .partition:
            for index in nodes.prefix(draw(1...nodes.count - 1)) {
                cluster.nodes[index].partitionID = 1
            }
            scheduledRepairs[end, default: []].append { [cluster] in
                for node in cluster.nodes { node.partitionID = 0 }
            }
        default: break
        }
    }

    private func stopProcess(_ fault: Fault) {
        guard happens(oneIn: 4), let node = anyLive() else { return }
        // Nodes 0 and 1 are everybody's contacts, so they never move. Clones are never stopped.
        guard fault != .move || node.index > 1, node.index < originalCount else { return }
        if fault == .leave {
            cluster.sendEvent(.leave, on: node.index)
        } else {
            cluster.crash(node.index)
        }
        // One node in four gets no scheduled restart.
        guard !happens(oneIn: 4) else { return }
        let address = PeerAddress("10.0.1.\(draw(0...9_999)):7946")
        let isFree = cluster.place(at: address) == nil
        scheduledRepairs[round + draw(1...8), default: []].append { [cluster, originalCount] in
            guard !node.isUp else { return }
            cluster.restart(
                node.index,
                keepsList: fault != .disk,
                contacts: cluster.nodes.prefix(min(2, originalCount)).map(\.address),
                at: fault == .move && isFree ? address : nil
            )
        }
    }

    private func slow(_ fault: Fault) {
        guard let node = anyLive() else { return }
        let time = cluster.time
        switch fault {
        case .stall:
            guard happens(oneIn: 5) else { return }
            let duration = Duration.milliseconds(draw(100...12_000))
            cluster.freeze(node.index, for: duration)
            node.troubledUntil = time.advanced(by: duration + .seconds(15))
        case .starve:
            // A third of them, by index, so that it is always the same ones.
            for node in cluster.live where node.index % 3 == 1 {
                node.serviceTime = .milliseconds(draw(1...150))
            }
        default: break
        }
    }

    /// Starts, at most once, a second process with a live node's name and a nearby boot epoch.
    private func clone() {
        guard cluster.nodes.count == originalCount, happens(oneIn: 6), let node = anyLive() else {
            return
        }
        let address = PeerAddress("10.0.2.1:7946")
        let epoch = Int(node.bootEpoch) + draw(-1...1)
        cluster.add(node.name, at: address, bootEpoch: UInt64(epoch))
        cluster.start(cluster.nodes.count - 1)
    }

    /// Sends a kill order from one live node to another that it knows, and records it for checks.
    private func kill() {
        guard happens(oneIn: 2), let sender = anyLive(), let target = anyLive(),
            sender.index != target.index, target.index < originalCount,
            cluster.member(target.index, seenBy: sender.index) != nil
        else { return }
        let order = KillOrder(
            run: RunID("run-\(kills.count)"),
            author: "ada",
            grace: nil,
            requestedAt: .epoch
        )
        kills.append(
            Kill(
                order: order,
                sender: sender.index,
                senderLife: sender.life,
                target: target.index,
                targetLife: target.life
            )
        )
        cluster.sendEvent(.sendSignal(.kill(order), to: target.name), on: sender.index)
    }

    private func changeMetadata() {
        guard happens(oneIn: 2), let node = anyLive() else { return }
        let load = MemberLoad(running: UInt32(draw(0...9)), slots: 10)
        cluster.sendEvent(.load(load), on: node.index)
        guard happens(oneIn: 4) else { return }
        cluster.sendEvent(.flags(happens(oneIn: 2) ? .draining : []), on: node.index)
        cluster.sendEvent(.zoneData("2026\(happens(oneIn: 2) ? "a" : "b")"), on: node.index)
    }

    /// Ends all faults, and restarts most of the nodes that are down.
    func heal() {
        cluster.conditions = NetworkConditions()
        cluster.cuts = []
        cluster.isStoreUp = true
        for node in cluster.nodes {
            node.partitionID = 0
            node.frozenUntil = nil
            node.serviceTime = .zero
            node.criticalEvery = 0
        }
        // An operator who finds two processes with one name ends one of them.
        for index in originalCount..<max(originalCount, cluster.nodes.count) {
            cluster.crash(index)
        }
        for index in 0..<originalCount where !cluster.nodes[index].isUp {
            // The two contacts always restart, and any other node in two cases of three.
            guard index < 2 || !happens(oneIn: 3) else { continue }
            cluster.restart(
                index,
                keepsList: true,
                contacts: cluster.nodes.prefix(min(2, originalCount)).map(\.address)
            )
        }
        cluster.commitSilently()
    }
}
