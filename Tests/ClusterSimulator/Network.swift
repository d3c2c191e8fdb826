// The simulated network between members, and between members and the store.

/// Which links are cut, and how the others delay or lose messages.
struct Network {
    /// Nodes that cannot reach the store.
    var cutFromStore: Set<Int> = []
    /// Nodes that cannot reach the other nodes, nor the master.
    var cutFromPeers: Set<Int> = []
    /// The percentages of messages between members that are lost, and that arrive twice.
    var loss = 0
    var duplication = 0
    /// The longest a note takes, in milliseconds.
    var noteDelay: Int64 = 30

    func connects(_ one: Int, _ other: Int) -> Bool {
        !cutFromPeers.contains(one) && !cutFromPeers.contains(other)
    }
}

extension World {
    /// Sends a message, which does `run` on `node`; the network may lose or duplicate it.
    func carry(
        from sender: Int,
        to node: SimulatedNode,
        _ tag: StaticString,
        _ run: @escaping () -> Void
    ) {
        guard network.connects(sender, node.index), !happens(network.loss) else { return }
        let times = happens(network.duplication) ? 2 : 1
        for _ in 0..<times {
            after(skewed(1...network.noteDelay), on: node, tag, run)
        }
    }

    /// Sends the membership to every node, each with its own delay.
    func announceMembers() {
        judgeClocks()
        for node in nodes where node.isUp { announceMembers(to: node) }
    }

    /// Records whether most clocks are wrong in the same way, which counts as a fault of all nodes.
    private func judgeClocks() {
        let errors = nodes.filter { node in
            node.isUp && !node.isFrozen && !network.cutFromPeers.contains(node.index)
        }.map { $0.clock.error(at: now) }
        // A clock is wrong if it is off by over 500 ms, and two agree if they are within a second.
        let wrong = errors.filter { abs($0) > 500 }
        let largestAgreeingGroup =
            wrong.map { one in wrong.count { abs($0 - one) <= 1_000 } }.max() ?? 0
        evidence.noteClockMajority(
            2 * largestAgreeingGroup > errors.count,
            at: now,
            recovery: setup.term * 3 + 5_000
        )
    }

    private func announceMembers(to node: SimulatedNode) {
        let isSlow = setup.has(.members) && happens(30)
        let delay = isSlow ? draw(setup.term...setup.term * 8) : draw(500...4_000)
        after(delay, on: node, "members") { [unowned self, unowned node] in
            node.learnMembers(
                nodes.filter { other in
                    let isActive = other.isUp && !other.isFrozen && !other.isLeaving
                    let isVisible = isActive && network.connects(node.index, other.index)
                    return other === node || isVisible
                }
            )
            node.lookAtClock()
        }
    }
}
