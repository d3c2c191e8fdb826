// Sends signals between members: kill orders until acknowledged, and scheduling hints only once.

internal import Vocabulary

/// Tracks unacknowledged kill orders, received ones already handled, and acks of this peer's leave.
struct ReliableSends: Equatable, Sendable {
    struct Order: Equatable, Sendable {
        let number: UInt64
        let kill: KillOrder
        let target: Member
        let sent: MonotonicInstant
        var resends = 0
    }

    private struct ReceivedOrder: Equatable, Sendable {
        let number: UInt64
        let origin: NodeName
    }

    private static let receivedLimit = 1_024

    var open: [Order] = []
    private var received: [ReceivedOrder] = []
    /// The recipient of each leave message by its number, the peers that acked, and how many must.
    var leaveMessages: [UInt64: PeerAddress] = [:]
    var leaveAcks: [PeerAddress] = []
    var requiredLeaveAcks = 0

    func hasAckedLeave(_ address: PeerAddress) -> Bool { leaveAcks.contains(address) }

    /// When to resend `order`; after the last resend, when to give up (at twice its delay).
    func due(_ order: Order, _ tuning: GossipTuning) -> MonotonicInstant {
        let delays = tuning.killResends
        guard order.resends >= delays.count else { return order.sent + delays[order.resends] }
        return order.sent + (delays.last ?? .zero) * 2
    }

    func nextDue(_ tuning: GossipTuning) -> MonotonicInstant? {
        open.map { due($0, tuning) }.min()
    }

    mutating func close(_ number: UInt64) {
        open.removeAll { $0.number == number }
    }

    /// Records an order, and returns whether this is the first time it was received.
    mutating func recordIfNew(_ number: UInt64, by origin: NodeName) -> Bool {
        let order = ReceivedOrder(number: number, origin: origin)
        guard !received.contains(order) else { return false }
        if received.count >= Self.receivedLimit { received.removeFirst() }
        received.append(order)
        return true
    }
}

extension GossipMachine {
    private static let shardsPerFrame = 100
    /// How many "job last ran on this node" entries fit in one frame.
    private static let lastNodesPerFrame = 10

    /// Sends `signal` to the member `name`, or to all present ones if that is `nil` or unknown.
    mutating func sendSignal(_ signal: Signal, to name: NodeName?, at now: MonotonicInstant) {
        if name == me.name { return outbox.append(.deliver(signal, from: me.name)) }
        let known = name.flatMap { roster[$0]?.member }
        let targets = known.map { [$0] } ?? roster.present
        let parts: [Signal]
        switch signal {
        case .kill(let order):
            for target in targets { dispatch(order, to: target, at: now) }
            return
        case .settled(let shards):
            parts = shards.slices(ofAtMost: Self.shardsPerFrame).map { .settled(Array($0)) }
        case .passed(let shards):
            parts = shards.slices(ofAtMost: Self.shardsPerFrame).map { .passed(Array($0)) }
        case .ran(let nodes):
            parts = nodes.slices(ofAtMost: Self.lastNodesPerFrame).map { .ran(Array($0)) }
        case .pendingStarts, .notifier, .timers, .outageQuestion, .outagePromise: parts = [signal]
        }
        // The number 0 asks for no acknowledgement.
        for part in parts { send([.signal(0, part, from: me.name)], to: targets.map(\.address)) }
    }

    private mutating func dispatch(_ kill: KillOrder, to target: Member, at now: MonotonicInstant) {
        if orders.open.count >= tuning.killLimit {
            let oldest = orders.open.removeFirst()
            outbox.append(.report(.killUnacknowledged(oldest.kill.run, by: oldest.target.name)))
        }
        let number = nextNumber()
        orders.open.append(.init(number: number, kill: kill, target: target, sent: now))
        send([.signal(number, .kill(kill), from: me.name)], to: target.address)
    }

    mutating func resendKillsIfDue(at now: MonotonicInstant) {
        for order in orders.open where orders.due(order, tuning) <= now {
            guard order.resends < tuning.killResends.count else {
                orders.close(order.number)
                outbox.append(.report(.killUnacknowledged(order.kill.run, by: order.target.name)))
                continue
            }
            guard let index = orders.open.firstIndex(of: order) else { continue }
            orders.open[index].resends += 1
            // The target's address may have changed.
            let address = (roster[order.target.name]?.member ?? order.target).address
            send([.signal(order.number, .kill(order.kill), from: me.name)], to: address)
        }
    }

    /// Delivers a signal, first acknowledging and deduplicating it unless `number` is 0.
    mutating func receive(
        _ signal: Signal,
        number: UInt64,
        by origin: NodeName,
        from address: PeerAddress
    ) {
        guard origin != me.name else { return }
        if number != 0 {
            send([.signalAck(number)], to: address)
            guard orders.recordIfNew(number, by: origin) else { return }
        }
        outbox.append(.deliver(signal, from: origin))
    }
}
