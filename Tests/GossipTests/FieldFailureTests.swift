@testable import Gossip
import GossipSimulator
import TestSupport
import Testing
import Vocabulary

/// Failures of other gossip systems, each described after "Elsewhere:" in the comment of its test.
@Suite struct `Failures seen in other gossip systems` {
    private let stranger = PeerAddress("10.9.9.9:7946")

    private func joined(_ count: Int, seed: UInt64) -> Simulator {
        let cluster = Simulator(count, seed: seed, seeds: 2)
        cluster.startAll()
        cluster.run(for: .seconds(6))
        #expect(cluster.areViewsEqual)
        return cluster
    }

    private func statement(
        about name: String,
        at address: String = "10.9.9.8:7946",
        boot: UInt64 = 5,
        _ state: MemberState,
        by accuser: String = "n1",
        tags: [String: String] = [:]
    ) -> Frame {
        var member = Simulator.member(NodeName(name), PeerAddress(address), bootEpoch: boot)
        member.version.state = state
        member.tags = tags
        return .statement(Statement(member, by: NodeName(accuser)))
    }

    /// Elsewhere: a mass restart leaves members for ever dead in each other's eyes.
    @Test func `a simultaneous restart of all members, half undetected, leaves none failed`() {
        let cluster = joined(30, seed: 1)
        for index in 0..<30 { cluster.crash(index) }
        cluster.run(for: .seconds(2))
        for index in 0..<30 { cluster.restart(index, keepsList: index % 2 == 0) }
        #expect(cluster.run(until: \.areViewsEqual, atMost: .seconds(5)) != nil)
    }

    /// Elsewhere: an isolated node never returns, since nobody dials the forgotten.
    @Test func `a member forgotten after three days is still dialled, and rejoins`() {
        var tuning = GossipTuning()
        tuning.failedRetention = .seconds(90)  // Shortened from the default of three days.
        let cluster = Simulator(3, seed: 2, seeds: 1, tuning: tuning)
        cluster.startAll()
        cluster.run(for: .seconds(5))
        cluster.crash(2)
        cluster.run(for: .seconds(300))
        #expect(cluster.member(2, seenBy: 1) == nil)
        // Without contacts it must wait to be redialled, which happens at least every 10 s.
        cluster.restart(2, keepsList: true, contacts: [])
        #expect(cluster.run(until: \.areViewsEqual, atMost: .seconds(13)) != nil)
    }

    /// Elsewhere: the addresses of replaced hosts displace the only one that still answers.
    ///
    /// The second address is that of the first member to be forgotten, and so is known already.
    @Test(arguments: ["10.0.0.1:1", "10.1.0.0:1"])
    func `an address from the store is kept, however many members are forgotten`(address: String) {
        var tuning = GossipTuning()
        tuning.probesNewcomers = false
        tuning.failedRetention = .seconds(1)
        let me = Simulator.member(NodeName("me"), PeerAddress("10.0.0.0:1"), bootEpoch: 5)
        var machine = GossipMachine(me: me, contacts: [], position: .start, tuning: tuning, seed: 1)
        var now = MonotonicInstant(sinceBoot: .seconds(100))
        _ = machine.handle(.start, at: now)
        let (fromStore, hosts) = (PeerAddress(address), 200)
        for host in 0..<hosts {
            let failure = statement(about: "host\(host)", at: "10.1.0.\(host):1", .failed)
            _ = machine.handle(.packet([failure], from: stranger), at: now)
            // Failed members are forgotten once a minute.
            now = now.advanced(by: .seconds(61))
            _ = machine.handle(.wake, at: now)
            if host == 0 { _ = machine.handle(.addContacts([fromStore]), at: now) }
        }
        #expect(machine.contacts.contains(PeerAddress("10.1.0.\(hosts - 1):1")))
        #expect(machine.contacts.count < hosts)
        #expect(machine.contacts.contains(fromStore))
    }

    /// Elsewhere: members that left are never dialled again, although they have returned unnoticed.
    @Test func `members that left are rediscovered after an unnoticed return`() {
        let cluster = joined(5, seed: 3)
        for index in 0..<3 { cluster.sendEvent(.leave, on: index) }
        cluster.run(for: .seconds(3))
        // Members 3 and 4 are cut off, so they miss the return of the other three.
        for index in 3..<5 { cluster.nodes[index].partitionID = 1 }
        for index in 0..<3 { cluster.restart(index, keepsList: true) }
        cluster.run(for: .seconds(60))
        #expect(cluster.state(of: 0, seenBy: 3) == .left)
        for index in 3..<5 { cluster.nodes[index].partitionID = 0 }
        #expect(cluster.run(until: \.areViewsEqual, atMost: .seconds(13)) != nil)
    }

    /// Elsewhere: a half-dead node that can speak and not be spoken to poisons all others.
    @Test func `an unreachable new member is never gossiped`() {
        let cluster = Simulator(6, seed: 4, seeds: 2)
        for index in 0..<5 { cluster.start(index) }
        cluster.run(for: .seconds(5))
        for index in 0..<5 { cluster.cuts.insert(Link(from: index, to: 5)) }
        cluster.start(5)
        cluster.run(for: .seconds(30))
        for index in 0..<5 {
            #expect(cluster.member(5, seenBy: index) == nil)
            // An incarnation of 0 shows that no member has had to refute a suspicion.
            #expect(cluster.nodes[index].machine.members.allSatisfy { $0.incarnation == 0 })
        }
    }

    /// Elsewhere: a firewall that passes only TCP.
    @Test func `members without datagrams join, refute a suspicion and leave`() {
        let cluster = Simulator(3, seed: 4, seeds: 2)
        // All datagrams are lost, but streams still work.
        cluster.conditions.loss = 1
        for index in 0..<3 { cluster.start(index) }
        cluster.run(for: .seconds(30))
        #expect(cluster.member(2, seenBy: 0)?.isStreamOnly == true)
        guard var suspect = cluster.member(2, seenBy: 0) else {
            Issue.record("the member was not admitted")
            return
        }
        suspect.version.state = .suspect
        let rumour = Frame.statement(Statement(suspect, by: NodeName("other")))
        cluster.sendEvent(.packet([rumour], from: stranger), on: 0)
        #expect(cluster.state(of: 2, seenBy: 0) == .suspect)
        let failure = cluster.run(
            until: { $0.state(of: 2, seenBy: 0) == .failed },
            atMost: .seconds(30)
        )
        #expect(failure == nil && cluster.state(of: 2, seenBy: 0) == .alive)
        cluster.sendEvent(.leave, on: 2)
        cluster.run(for: .seconds(30))
        #expect(cluster.state(of: 2, seenBy: 0) == .left)
    }

    /// Elsewhere: an advertised address that only its owner can use, behind NAT or in a container.
    @Test func `a new member at a wrong address is reported as unreachable, not as a member`() {
        let cluster = joined(3, seed: 5)
        let lost = statement(about: "n9", at: "172.17.0.2:7946", .alive, by: "n9")
        cluster.sendEvent(.packet([lost], from: stranger), on: 0)
        cluster.run(for: .seconds(5))
        #expect(
            cluster.nodes[0].notes.contains(
                .unreachable(NodeName("n9"), at: PeerAddress("172.17.0.2:7946"))
            )
        )
        for node in cluster.nodes { #expect(node.machine.members.count == 3) }
        #expect(cluster.nodes[0].machine.gauges.newcomers == 0)
    }

    /// Elsewhere: rebroadcast storms and queues without bound.
    @Test func `ten thousand updates about five members queue at most one entry each`() {
        let cluster = joined(5, seed: 6)
        var chance = SeededGenerator(seed: 6)
        for round in 0..<10_000 {
            let states = [MemberState.alive, .suspect, .failed]
            let state = states[Int.random(in: 0..<3, using: &chance)]
            let frame = statement(
                about:
                    "n\(Int.random(in: 1..<5, using: &chance))",
                at: "10.0.0.1:7946",
                // A new boot epoch every 100 rounds keeps the updates from all being stale.
                boot: 1_000 + UInt64(round / 100),
                state
            )
            cluster.sendEvent(.packet([frame], from: stranger), on: 0)
        }
        #expect(cluster.nodes[0].machine.gauges.broadcasts <= 5)
    }

    /// Elsewhere: what is left is never forgotten, until newcomers cannot take the state in.
    @Test func `a bounded number of departed members is remembered, and sent to no member`() {
        let cluster = joined(3, seed: 7)
        for index in 0..<5_000 {
            let frame = statement(about: "gone-\(index)", at: "10.8.0.\(index):1", .left)
            cluster.sendEvent(.packet([frame], from: stranger), on: 0)
        }
        // Beside its two peers it keeps 64 departed members, and up to twice that between
        // clean-ups.
        #expect(cluster.nodes[0].machine.gauges.members <= 2 + 2 * 64)
        cluster.run(for: .seconds(130))
        #expect(cluster.nodes[0].machine.gauges.members <= 2 + 64)
        #expect(cluster.areViewsEqual)
    }

    /// Elsewhere: a message longer than a packet waits for ever, or is sent and never arrives.
    @Test func `an update too long for a packet is not queued, and spreads by state sync`() {
        let cluster = joined(3, seed: 8)
        let tags = Dictionary(
            uniqueKeysWithValues: (0..<4).map {
                ("key-\($0)", String(repeating: "x", count: 400))
            }
        )
        // The 1,600 bytes of tags exceed the 1,190 bytes of a packet.
        let frame = statement(about: "n9", .alive, by: "n1", tags: tags)
        cluster.sendEvent(.packet([frame], from: stranger), on: 0)
        cluster.run(for: .milliseconds(300))
        #expect(cluster.nodes[0].machine.gauges.broadcasts == 0)
        cluster.run(for: .seconds(3))
        #expect(cluster.nodes[2].machine.members.contains { $0.name == NodeName("n9") })
        #expect(cluster.violations.isEmpty)
    }

    /// Elsewhere: an outdated copy brings back what was deleted.
    @Test func `a member that left is not revived by a peer with stale state`() {
        let cluster = joined(4, seed: 9)
        guard let old = cluster.member(3, seenBy: 0) else { return #expect(Bool(false)) }
        cluster.sendEvent(.leave, on: 3)
        cluster.run(for: .seconds(2))
        for _ in 0..<50 {
            let frame = Frame.statement(Statement(old, by: NodeName("n1")))
            cluster.sendEvent(.packet([frame], from: stranger), on: 0)
        }
        cluster.run(for: .seconds(2))
        for index in 0..<3 { #expect(cluster.state(of: 3, seenBy: index) == .left) }
    }

    /// Elsewhere: heartbeats measured with a clock that people and machines set.
    @Test func `wall clock jumps of hours in either direction cause no suspicion`() {
        let cluster = joined(5, seed: 10)
        for round in 0..<20 {
            cluster.nodes[round % 5].clockOffset = .seconds(round % 2 == 0 ? 7_200 : -7_200)
            cluster.run(for: .seconds(1))
        }
        #expect(cluster.areViewsEqual)
        for node in cluster.nodes {
            #expect(node.machine.members.allSatisfy { $0.incarnation == 0 })
        }
    }

    /// Elsewhere: a cloned machine makes its name flap for ever.
    @Test func `of two processes with one name, one remains without flapping`() {
        // The copy's boot epoch is below, equal to or above the original's, which is 1,000.
        for epoch in [999, 1_000, 1_001] as [UInt64] {
            let cluster = joined(4, seed: 11)
            cluster.add(NodeName("n1"), at: PeerAddress("10.0.2.1:7946"), bootEpoch: epoch)
            cluster.start(4)
            cluster.run(for: .seconds(10))
            let before = cluster.live.map { $0.machine.members.map(\.version) }
            cluster.run(for: .seconds(20))
            #expect(cluster.live.map { $0.machine.members.map(\.version) } == before)
            let notes = cluster.nodes[1].notes + cluster.nodes[4].notes
            #expect(notes.contains { if case .nameTaken = $0 { true } else { false } })
            // The copy ends; the name goes back to the one that is left.
            cluster.crash(4)
            let took = cluster.run(until: \.areViewsEqual, atMost: .seconds(20))
            #expect(took != nil, "epoch \(epoch)")
            #expect(cluster.member(1, seenBy: 0)?.address == cluster.nodes[1].address)
        }
    }

    /// Elsewhere: a node that moves is refused, or its old address is dialled for ever.
    @Test func `a member that returns at a new address is found there`() {
        let cluster = joined(5, seed: 12)
        let address = PeerAddress("10.7.0.1:7946")
        cluster.restart(3, keepsList: true, at: address)
        #expect(cluster.run(until: \.areViewsEqual, atMost: .seconds(3)) != nil)
        for index in [0, 1, 2, 4] {
            #expect(cluster.member(3, seenBy: index)?.address == address)
        }
    }

    /// Elsewhere: heavy loss ends in everybody accusing everybody.
    @Test func `20 per cent packet loss causes few suspicions and no failures`() {
        let cluster = joined(30, seed: 13)
        cluster.conditions.loss = 0.2
        cluster.run(for: .seconds(60))
        #expect(cluster.failures == 0)
        #expect(cluster.violations.isEmpty)
    }

    /// Elsewhere: a process that hangs is never found out, since its host still answers.
    @Test func `a permanently stopped process is detected within fifteen seconds`() {
        let cluster = joined(10, seed: 15)
        cluster.freeze(4, for: .seconds(600))
        let took = cluster.run(
            until: { cluster in
                cluster.live.allSatisfy {
                    $0.index == 4 || cluster.state(of: 4, seenBy: $0.index) == .failed
                }
            },
            atMost: .seconds(15)
        )
        #expect(took != nil)
    }

    /// Elsewhere: members that cannot receive accuse healthy ones.
    @Test func `an accusation by a member that is itself unhealthy causes no suspicion`() {
        let cluster = joined(5, seed: 14)
        guard let accuser = cluster.member(1, seenBy: 0) else { return #expect(Bool(false)) }
        func accuse(_ healthScore: UInt8) -> MemberState? {
            var machine = cluster.nodes[0].machine
            let sender = Sender(
                name: accuser.name,
                bootEpoch: accuser.bootEpoch,
                position: .start,
                health: PeerHealth(healthScore: healthScore)
            )
            var accused = cluster.member(3, seenBy: 0)
            accused?.version.state = .suspect
            guard let accused else { return nil }
            let frames = [
                Frame.ping(1, target: NodeName("n0"), from: sender),
                .statement(Statement(accused, by: accuser.name)),
            ]
            _ = machine.handle(.packet(frames, from: accuser.address), at: cluster.time)
            return machine.members.first { $0.name == accused.name }?.state
        }
        // A member counts as unhealthy from a health score of 4.
        #expect(accuse(3) == .suspect)
        #expect(accuse(4) == .alive)
    }
}
