// Injects the faults that a seed has drawn, and ends them all.

internal import StoreFixtures
internal import LockLease
internal import PeerNode
internal import Vocabulary

/// Injects a temporary fault every few minutes.
final class FaultInjector {
    unowned let world: World
    private let end: Int64
    /// Until when the cluster recovers from the last of the `outages`.
    private var outageEnd: Int64 = 0
    /// How long after a fault no node is expected to be on time.
    private var recovery: Int64 { world.setup.term * 3 + 5_000 }

    init(_ world: World, until end: Int64) {
        self.world = world
        self.end = end
        for trouble in world.setup.troubles { prepare(trouble) }
        for trouble in world.setup.troubles { plan(trouble) }
    }

    /// Sets up the part of a fault that lasts from the beginning.
    private func prepare(_ trouble: Trouble) {
        switch trouble {
        case .calls:
            world.store.refusedPercent = world.pick([0, 1, 5])
            world.store.lostRequestPercent = world.pick([0, 1, 5])
            world.store.lostAnswerPercent = world.pick([1, 3, 10])
            world.evidence.trouble(nil, from: 0, to: end + recovery)
        case .slowStore:
            world.store.latency = 1...world.pick([50, 400])
            world.evidence.trouble(nil, from: 0, to: end + recovery)
        case .loss: world.network.loss = world.pick([5, 30, 100])
        case .delay:
            world.network.noteDelay = world.pick([500, 20_000, 300_000])
            world.network.duplication = 20
        case .clock:
            for node in world.nodes {
                node.clock.setWall(error: world.draw(-400...400), drift: 0, at: 0)
            }
        case .rate:
            for node in world.nodes {
                node.clock.setRate(Double(world.draw(85...118)) / 100, at: 0)
            }
            world.evidence.trouble(nil, from: 0, to: end + recovery)
        case .narrow: world.evidence.trouble(nil, from: 0, to: .max)
        default: break
        }
    }

    /// Each kind of fault has its own schedule.
    private func plan(_ trouble: Trouble) {
        let gap: ClosedRange<Int64> =
            switch trouble {
            case .blackout: end / 3...end
            case .rollback: end / 4...end
            default: .minutes(1)...Int64.minutes(20)
            }
        world.after(world.draw(gap), "nemesis") { [unowned self] in
            guard world.now < end else { return }
            cause(trouble)
            if trouble != .blackout, trouble != .rollback { plan(trouble) }
        }
    }

    private var anyNode: SimulatedNode { world.pick(world.nodes) }

    /// Draws the length of a fault: below a session's term, around it, or up to six times as long.
    private func drawLength() -> Int64 {
        let term = world.setup.term
        return world.pick([
            world.draw(100...term / 2), world.draw(term / 2...term * 2),
            world.draw(term...term * 6),
        ])
    }

    /// Tells the checks that `node`, or every node if it is `nil`, may be late for `length` and its
    /// recovery.
    private func recordFault(_ node: SimulatedNode?, _ length: Int64) {
        world.evidence.trouble(node?.index, from: world.now, to: world.now + length + recovery)
    }

    private func cause(_ trouble: Trouble) {
        switch trouble {
        case .crash, .power, .disk: kill(trouble)
        case .pause, .suspend:
            let (node, length) = (anyNode, drawLength())
            recordFault(node, length)
            node.freeze(for: length, withTasks: trouble == .suspend)
        case .leave:
            let (node, length) = (anyNode, drawLength())
            recordFault(node, length + 30_000)
            node.leave()
            world.after(length + 31_000, "return") { node.start() }
        case .cutStore: cut(\.cutFromStore, excusesLateness: true)
        case .outages: causeOutage()
        case .cutPeers: cut(\.cutFromPeers, excusesLateness: false)
        case .clock: setClock(anyNode, error: world.draw(-400...400))
        case .wildClock:
            let (node, length) = (anyNode, drawLength())
            let error: Int64 = world.pick([.seconds(2), .minutes(5), .hours(1), .hours(30)])
            setClock(node, error: world.draw(0...1) == 0 ? error : -error)
            world.after(length * 2, "set") { [unowned self] in setClock(node, error: 0) }
            recordFault(node, length * 2)
        case .flows, .quickRetries, .alerts, .repairs, .timers, .settings: break
        case .masterClock:
            let length = drawLength() * 2
            let error: Int64 = world.pick([.seconds(2), .seconds(8), .hours(1), .hours(30)])
            setMasterClock(error: world.draw(0...1) == 0 ? error : -error)
            world.after(length, "set") { [unowned self] in setMasterClock(error: 0) }
        case .storeClock: setStoreClock()
        case .forgery: forge()
        case .prune:
            world.send(.prune(StoreRetention()), from: World.masterIndex) { _ in }
        case .blackout: blackOut()
        case .calls, .slowStore, .storeAway, .storeRestart, .failover, .rollback:
            injectStoreFault(trouble)
        case .loss, .delay, .rate, .members, .points, .narrow, .edits, .kills: break
        }
    }

    private func kill(_ trouble: Trouble) {
        let (node, length) = (anyNode, drawLength())
        recordFault(node, length)
        if trouble == .power { node.losePower() } else { node.crash() }
        if trouble == .disk { node.disk = SimulatedNode.Disk() }
        world.after(length, "restart") { node.start() }
    }

    private func cut(_ cutNodes: WritableKeyPath<Network, Set<Int>>, excusesLateness: Bool) {
        let (node, length) = (anyNode, drawLength())
        if excusesLateness { recordFault(node, length) }
        world.logLine("\(node.name) is cut off")
        world.network[keyPath: cutNodes].insert(node.index)
        world.announceMembers()
        world.after(length, "mend") { [unowned self] in
            world.logLine("\(node.name) is not cut off any more")
            world.network[keyPath: cutNodes].remove(node.index)
            world.announceMembers()
            world.pulse()
        }
    }

    private func setClock(_ node: SimulatedNode, error: Int64) {
        world.logLine("\(node.name)'s clock is off by \(error) ms")
        node.clock.setWall(error: error, drift: world.draw(-200...200), at: world.now)
        node.clockWasSet()
    }

    private func setMasterClock(error: Int64) {
        world.logLine("the master's clock is off by \(error) ms")
        world.master?.clock.setWall(error: error, drift: 0, at: world.now)
    }

    private func setStoreClock() {
        world.store.clockError = world.draw(-2_000...2_000)
        recordFault(nil, 0)
        world.evidence.trouble(nil, from: world.now, to: end + recovery)
    }

    private func forge() {
        guard let master = world.master, let name = master.names.randomElement(using: &world.chance)
        else { return }
        let node = anyNode
        recordFault(node, .minutes(2))
        node.forge(master.key(name))
        world.after(world.draw(.seconds(1)...Int64.minutes(2)), "mend") { [unowned self] in
            if let record = world.store.model.object(master.key(name)) { node.fix(record) }
        }
    }

    /// Everything is down, for as long as a long night.
    private func blackOut() {
        let length = world.draw(.minutes(30)...Int64.hours(26))
        world.logLine("everything is down for \(length / 60_000) minutes")
        recordFault(nil, length)
        world.evidence.blackout += length
        world.master?.isIdle = true
        for node in world.nodes { node.losePower() }
        world.after(length, "morning") { [unowned self] in
            world.master?.isIdle = false
            for node in world.nodes { node.start() }
        }
    }

    // MARK: The store

    /// The store is unavailable to all nodes, or to all but one, which may be new to the others.
    private func causeOutage() {
        guard world.now >= outageEnd else { return }
        let (term, spared) = (world.setup.term, anyNode)
        let length = world.draw(term...world.pick([term * 4, .minutes(4), .minutes(8)]))
        outageEnd = world.now + term * 4 + length + .minutes(7) + recovery
        world.evidence.trouble(nil, from: world.now, to: outageEnd)
        func cutOthers() {
            world.logLine("all but \(spared.name) are cut off for \(length) ms")
            let others = Set(world.nodes.map(\.index)).subtracting([spared.index])
            world.network.cutFromStore.formUnion(others)
            world.after(length, "mend") { [unowned world] in
                world.network.cutFromStore.subtract(others)
                world.pulse()
            }
        }
        switch world.draw(0...2) {
        case 0:
            world.logLine("the store is away for \(length) ms")
            // If nothing else can go wrong, tasks must survive this outage (invariant I26).
            if Set(world.setup.troubles).isSubset(of: [.outages, .settings]),
                !world.setup.isOnOneHost, length < .minutes(4)
            {
                world.plainFailover = world.now..<world.now + length + term
            }
            world.restartStore(for: length)
        case 1: cutOthers()
        default:
            // The spared node loses its disk, and returns as a newcomer when the others are cut.
            spared.losePower()
            spared.disk = SimulatedNode.Disk()
            world.after(term * 4, "newcomer") { [unowned self] in
                guard !world.evidence.isHealing else { return }
                cutOthers()
                spared.start()
            }
        }
    }

    private func injectStoreFault(_ trouble: Trouble) {
        let length = drawLength()
        switch trouble {
        case .slowStore:
            world.store.stalledUntil = world.now + length / 2
            recordFault(nil, length)
        case .storeAway, .storeRestart:
            let brief: Int64 = world.draw(200...5_000)
            let time = trouble == .storeAway ? length : brief
            recordFault(nil, time)
            world.logLine("the store is away for \(time) ms")
            world.restartStore(for: time)
        case .failover: failOver()
        case .rollback: rollBack()
        default: break
        }
    }

    /// Acknowledgements are delayed for a while; then unacknowledged writes may be lost.
    private func failOver() {
        guard world.store.durableState == nil else { return }
        world.store.durableState = (world.store.model, world.now)
        let pruned = world.evidence.archived.count
        let length: Int64 = world.draw(50...4_000)
        recordFault(nil, length + 2_000)
        world.after(length, "failover") { [unowned self] in
            guard let certain = world.store.durableState else { return }
            world.store.durableState = nil
            // In one case of three, the delayed writes survive.
            guard world.draw(0...2) > 0 else { return }
            world.logLine("the store fails over and loses what it had not acknowledged")
            world.store.model = certain.model
            world.evidence.unarchive(downTo: pruned)
            world.inspector.rolledBack(to: certain.at, isSilent: true, world)
            world.restartStore(for: world.draw(100...2_000))
        }
    }

    /// A backup is restored; an operator accepts it once a node has refused it.
    private func rollBack() {
        guard world.store.durableState == nil else { return }
        let kept = (model: world.store.model, at: world.now)
        let pruned = world.evidence.archived.count
        world.after(world.draw(.seconds(5)...Int64.minutes(10)), "restore") { [unowned self] in
            guard world.store.durableState == nil, !world.evidence.isHealing else { return }
            let away: Int64 = world.draw(500...8_000)
            // What was decided since then is open once more.
            let end = world.now + away + .minutes(3) + recovery
            world.evidence.trouble(nil, from: kept.at, to: end)
            world.logLine("the store is restored as it was \((world.now - kept.at) / 1_000) s ago")
            world.store.model = kept.model
            world.evidence.unarchive(downTo: pruned)
            world.master?.isIdle = true
            world.inspector.rolledBack(to: kept.at, isSilent: false, world)
            world.restartStore(for: away)
            world.after(away + world.draw(.seconds(20)...Int64.minutes(2)), "accept") {
                [unowned self] in
                world.master?.isIdle = false
                acceptIfRefused(since: world.now)
            }
        }
    }

    /// Paused nodes refuse it only when they resume, so the operator checks again.
    private func acceptIfRefused(since lastCheck: Int64, checksLeft: Int = 10) {
        guard world.nodes.contains(where: \.refusesStore) else {
            guard checksLeft > 0, !world.evidence.isHealing else { return }
            return world.after(.minutes(1), "accept") { [unowned self, now = world.now] in
                acceptIfRefused(since: now, checksLeft: checksLeft - 1)
            }
        }
        world.logLine("the restored store is accepted")
        world.evidence.trouble(nil, from: lastCheck, to: world.now + recovery)
        accept()
    }

    private func accept() {
        world.send(.accept, from: World.masterIndex) { [unowned self] reply in
            if case .failed = reply { world.after(1_000, "accept") { [unowned self] in accept() } }
        }
    }

    // MARK: The end

    /// Ends all faults permanently.
    func heal() {
        world.logLine("all troubles end")
        world.evidence.isHealing = true
        world.evidence.healedAt = world.now
        world.evidence.trouble(nil, from: world.now, to: world.now + recovery)
        world.network = Network()
        world.store.isAway = false
        world.store.stalledUntil = 0
        world.store.latency = 1...12
        (
            world.store.refusedPercent, world.store.lostRequestPercent,
            world.store.lostAnswerPercent
        ) = (0, 0, 0)
        world.store.durableState = nil
        world.store.clockError = 0
        world.setup.slots = 50
        for node in world.nodes {
            node.clock.setWall(error: world.draw(-20...20), drift: 0, at: world.now)
            node.clockWasSet()
            if node.isFrozen {
                node.frozenUntil = world.now
                world.drainInbox(of: node)
            }
            if node.isUp { node.handle(.began) }
            node.start()
        }
        if let master = world.master {
            master.clock.setWall(error: 0, drift: 0, at: world.now)
            for name in master.names {
                guard let record = world.store.model.object(master.key(name)) else { continue }
                for node in world.nodes { node.fix(record) }
            }
        }
        acceptIfRefused(since: world.now)
        world.announceMembers()
        world.pulse()
        world.after(recovery, "accept") { [unowned self] in acceptIfRefused(since: world.now) }
    }
}

extension SimulatedNode {
    /// Whether this node has detected a rollback of the store.
    var refusesStore: Bool {
        do throws(StoreError) {
            try witness.check()
            return false
        } catch {
            return true
        }
    }
}
