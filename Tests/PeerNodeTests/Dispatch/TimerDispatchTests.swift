import StoreFixtures
import LockLease
import Runner
import RunnerFixtures
import Scheduler
import Testing
import Vocabulary

@testable import PeerNode

/// Unless a test says otherwise, the node has 8 slots, of which timers may take 6.
@Suite struct `A node with timers` {
    @Test(arguments: [Duration.zero, .seconds(3_600), .seconds(-3_600)], [true, false])
    func `starts one at its time by the store's clock`(skew: Duration, isAnnounced: Bool) throws {
        var node = try TimerNode(skew: skew)
        // An unannounced timer is due later, so that a read of the summary finds it in time.
        try node.set(in: .milliseconds(isAnnounced ? 700 : 60_700), isAnnounced: isAnnounced)
        try node.wait(.seconds(70))
        let timer = try #require(node.timers(.running).first)
        #expect(timer.run?.claimedAt == timer.plan.due && node.started.count == 1)
        #expect(node.claims == 1)
    }

    @Test func `gives each timer of one claim its own local time`() throws {
        var node = try TimerNode()
        try node.handle(.draining(true))
        // The node is drained until all four timers are due, so that one claim takes them all.
        for seconds in 1...2 { try node.set(2, in: .seconds(seconds)) }
        try node.wait(.seconds(3))
        try node.handle(.draining(false))
        let times = node.started.map(\.localTime?.time)
        #expect(times == ["00:00:01", "00:00:01", "00:00:02", "00:00:02"])
    }

    @Test func `finds one that is already due, even if its announcement is lost`() throws {
        var node = try TimerNode()
        try node.set(in: .zero, isAnnounced: false)
        try node.wait(.seconds(2))
        #expect(node.started.count == 1)
    }

    @Test func `claims nothing while none is due, and does not poll without timer jobs`() throws {
        var node = try TimerNode()
        try node.set(100, in: .seconds(600))
        try node.wait(.seconds(60))
        // The summary is read at the start, and then every two seconds.
        #expect(node.claims == 0 && node.summaries == 31)
        var plain = try TimerNode { $0.spec.timers = nil }
        try plain.wait(.seconds(60))
        #expect(plain.summaries == 0)
    }

    @Test func `leaves a quarter of its slots to other runs, and goes on as runs end`() throws {
        var node = try TimerNode()
        try node.set(20, in: .zero)
        #expect(node.started.count == 6)
        for index in 0..<20 { try node.end(try #require(node.started.dropFirst(index).first)) }
        #expect(node.timers(.done).count == 20)
    }

    @Test func `refills half of a backlog's slots at once, and a single one soon`() throws {
        var node = try TimerNode(slots: 64)
        try node.set(200, in: .zero)
        for order in node.started.prefix(24) { try node.end(order) }
        // Timers may take 48 slots, less a reserve of a sixteenth, so the first claim starts 45.
        // The second refills the slots of 23, which is half of them, and the 24th has to wait.
        #expect(node.claims == 2 && node.started.count == 45 + 23)
        #expect(node.timers(.done).count == 24)
        try node.wait(CompletionBatch.maxDelay)
        #expect(node.started.count == 45 + 24)
        try node.end(try #require(node.started.last))
        #expect(node.started.count == 45 + 25)
    }

    // Timers leave a quarter of the slots free, rounded up, but may always take one.
    @Test(arguments: [(1, 1), (2, 1), (3, 2), (7, 5)])
    func `leaves a slot free unless it has only one`(slots: Int, taken: Int) throws {
        var node = try TimerNode(slots: slots)
        try node.set(20, in: .zero)
        #expect(node.started.count == taken)
    }

    private func nodeWithDueCalls(slowCallLimit: Int = 20) throws -> TimerNode {
        var node = try TimerNode(slowCallLimit: slowCallLimit) {
            $0.spec.task = .http(HTTPTask(url: "http://localhost/"))
        }
        try node.set(100, in: .zero)
        return node
    }

    // Of 20 places for slow calls, one is a reserve. Six more calls run in the slots for timers.
    @Test(arguments: [(true, 20, 19 + 6), (true, 0, 6), (false, 20, 6)])
    func `frees the slots of some slow calls`(areSlow: Bool, limit: Int, open: Int) throws {
        var node = try nodeWithDueCalls(slowCallLimit: limit)
        for _ in 0..<6 {
            try node.wait(.milliseconds(250))
            if areSlow { try node.handle(.slowCalls(node.started.map(\.grant.run))) }
        }
        #expect(node.started.count == open)
    }

    @Test func `has no more quick calls open in the store than its share of slots`() throws {
        var node = try nodeWithDueCalls()
        for round in 0..<10 {
            try node.wait(.milliseconds(125))
            #expect(node.timers(.running).count == 6)
            for order in node.started.dropFirst(6 * round) { try node.end(order) }
        }
    }

    @Test func `claims nothing while slow calls' unrecorded ends fill its share`() throws {
        var node = try nodeWithDueCalls()
        try node.wait(.milliseconds(250))
        try node.handle(.slowCalls(node.started.map(\.grant.run)))
        node.confirmsEnds = false
        let ended = node.started.prefix(6)
        for order in ended { try node.end(order) }
        try node.handle(.slowCalls(node.started.map(\.grant.run)))
        try node.wait(.seconds(1))
        // Six more started when the first six became slow. The unrecorded ends block the next six.
        #expect(node.started.count == 12)
        try node.handle(.timers(.recorded(TimerNode.uid, runs: ended.map(\.grant.run))))
        #expect(node.started.count == 18)
    }

    @Test func `is not blocked by the unrecorded ends of another job`() throws {
        var node = try TimerNode(slowCallLimit: 20)
        // These are six timer runs of another job. They become slow, and end without a record.
        let orders = (0..<6).map { number in
            var order = RunOrder.order(.http(HTTPTask(url: "http://localhost/")))
            order.grant = Grant(
                run: order.grant.run,
                key: order.grant.key,
                cause: .timer(TimerKey("\(number)")),
                fence: order.grant.fence,
                digest: order.grant.digest
            )
            return order
        }
        node.confirmsEnds = false
        try node.handle(.adopted(orders))
        try node.handle(.slowCalls(orders.map(\.grant.run)))
        for order in orders { try node.end(order) }
        try node.set(100, in: .zero)
        #expect(node.started.count == 6)
    }

    @Test func `leaves other buckets to their nodes for a moment`() throws {
        var node = try TimerNode(slots: 100, beside: ["n2", "n3"])
        try node.set(60, in: .seconds(1))
        // It first starts those in its own buckets, about a third, and the rest 250 ms later.
        try node.wait(.milliseconds(1_249))
        #expect((5..<40).contains(node.started.count))
        try node.wait(.milliseconds(1))
        #expect(node.started.count == 60)
    }

    @Test func `starts none while it is drained or the job is paused`() throws {
        var node = try TimerNode {
            $0.pause = Pause(
                reason: "",
                since: .epoch,
                until: TimerNode.start.advanced(by: .seconds(10))
            )
        }
        try node.set(in: .zero)
        try node.wait(.seconds(9))
        try node.handle(.draining(true))
        try node.wait(.seconds(9))
        #expect(node.started.isEmpty)
        try node.handle(.draining(false))
        #expect(node.started.count == 1)
    }

    @Test func `gives back timers whose claim response was lost, and starts each once`() throws {
        var node = try TimerNode()
        node.losesAnswer = true
        try node.set(3, in: .zero)
        #expect(node.started.isEmpty && node.timers(.running).count == 3)
        try node.wait(.seconds(10))
        // The attempts that were given back count as the first.
        #expect(node.started.map(\.grant.key.attempt) == [2, 2, 2])
    }

    @Test func `also gives them back if the job is deleted before the check`() throws {
        var node = try TimerNode()
        node.losesAnswer = true
        try node.set(3, in: .zero)
        try node.handle(.scheduler(.removed([TimerNode.uid])))
        try node.wait(.seconds(10))
        #expect(node.started.isEmpty && node.timers(.running).isEmpty)
        // With nothing left to give back, the node stops reading the summary.
        try node.wait(.seconds(30))
        let summaries = node.summaries
        try node.wait(.seconds(60))
        #expect(node.summaries == summaries)
    }

    @Test func `gives them back while it stops, and cannot be undrained then`() throws {
        var node = try TimerNode()
        node.losesAnswer = true
        try node.set(3, in: .zero)
        try node.handle(.stopping)
        try node.handle(.draining(false))
        try node.wait(.seconds(10))
        #expect(node.started.isEmpty && node.timers(.waiting).count == 3)
    }

    @Test func `gives back its previous process's claims, but no run that it cannot explain`()
        throws
    {
        var node = try TimerNode()
        try node.set(in: .zero, isAnnounced: false)
        // A claim in the node's session that it knows nothing of stands for a previous process's.
        try node.claim(as: node.session)
        try node.wait(.seconds(10))
        // The first attempt was given back, and the second is running.
        #expect(node.timers(.running).map { $0.attempts.map(\.state) } == [[.returned, .open]])
        // A failover forgets the end of the run.
        let standby = node.store
        let order = try #require(node.started.first)
        try node.end(order)
        node.store = standby
        try node.wait(.seconds(10))
        // The store shows the run as open again. It is closed as lost, and not started twice.
        #expect(node.timers(.failed).map(\.run?.state) == [.lost] && node.started.count == 1)
    }

    @Test(arguments: 0..<6)
    func `soon gives back what its previous process claimed, whatever its buckets`(
        peers: Int
    ) throws {
        let names = (0..<peers).map { "peer-\($0)" }
        var node = try TimerNode(beside: names)
        try node.set(in: .zero, isAnnounced: false)
        try node.claim(as: node.session)
        // Each change of its tags, as when workers reconnect, causes another read of the summary.
        for count in 1...3 {
            let own = Candidate(name: NodeName("n1"), tags: ["apps": "\(count)"])
            try node.handle(.scheduler(.members([own] + names.map { .init(name: NodeName($0)) })))
        }
        try node.wait(.seconds(5))
        let timers = node.timers(.waiting) + node.timers(.running)
        #expect(timers.map(\.attempts.first?.state) == [.returned])
    }

    @Test func `closes another node's run only once that node is dead`() throws {
        var node = try TimerNode { $0.spec.nodeLoss = .retry(limit: 1) }
        let other = try node.store.openSession(
            TimerNode.identity("n2"),
            term: .seconds(10),
            at: node.clock
        )
        try node.set(in: .zero, isAnnounced: false)
        try node.claim(as: other)
        try node.wait(.seconds(60))
        #expect(node.started.isEmpty)
        try node.store.closeSession(other, at: node.clock)
        try node.wait(.seconds(2))
        #expect(node.started.map(\.grant.key.attempt) == [2])
    }

    @Test func `tells the runner while a replacement waits for a run`() throws {
        var node = try TimerNode()
        try node.set(in: .zero)
        let key = try #require(node.started.first?.grant.cause.timer)
        var setting = TimerSetting(.after(.seconds(1)), requestToken: 99)
        setting.replaces = true
        for options in [TimerChange.Request.set(setting), .cancel] {
            try node.order(
                .change([TimerChange(options, key)], revision: node.revision, capacity: 1)
            )
            try node.wait(.seconds(2))
        }
        // The next run could begin at once (`epoch`), and after the cancellation never.
        #expect(node.successors == [.epoch, .endOfTime])
    }

    // `epoch` tells the runner that a successor could begin at once, and `endOfTime` never.
    @Test(arguments: [(1, .epoch), (nil, .endOfTime)] as [(Int?, Instant)])
    func `stops a run in an outage if the next of its group could start`(
        groupLimit: Int?,
        successor: Instant
    ) throws {
        var node = try TimerNode { $0.spec.timers?.groupLimit = groupLimit }
        try node.set(in: .zero)
        #expect(node.started.map(\.successorAt) == [successor])
    }

    @Test func `learns of a kill that gossip has not delivered`() throws {
        var node = try TimerNode()
        try node.set(in: .zero)
        let grant = try #require(node.started.first).grant
        let order = KillOrder(run: grant.run, author: "ann", grace: nil, requestedAt: node.clock)
        try node.order(.kill(try #require(grant.cause.timer), order))
        try node.wait(.seconds(2))
        #expect(node.killed == [grant.run])
    }

    @Test func `gives defaults, and fails one that lacks a parameter which has none`() throws {
        var optional = JobParameter()
        optional.defaultValue = "north"
        var node = try TimerNode { $0.spec.flow.parameters = ["shop": optional] }
        try node.set(in: .zero)
        #expect(node.started.map(\.grant.inputs) == [["parameters.shop": "north"]])
        var strict = try TimerNode { $0.spec.flow.parameters = ["shop": JobParameter()] }
        try strict.set(in: .zero)
        #expect(
            strict.started.isEmpty
                && strict.timers(.failed).first?.run?.ending.text.contains("shop") == true
        )
    }
}
