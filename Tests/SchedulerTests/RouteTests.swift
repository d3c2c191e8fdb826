import LockLease
import Scheduler
import Testing
import Vocabulary

/// Which node goes first, as one scheduler sees it: routes, unhealthy nodes, passes, the stagger.
///
/// `at` hands a node an event at that second, and returns its actions as text. By default a job is
/// created at 1 and due every 10 s. `claim c1: job 1→10 +10` moves its cursor from 1 to 10 and runs
/// 10; `wake 11` asks to be woken then. `read job` reads its cursor from the store, and `pass 10`
/// leaves that time to the others. Each rank waits one more stagger, by default about 250 ms.
@Suite struct `One scheduler among others` {
    private let uid = UID("job")
    private let shard = VirtualShard(of: UID("job"))
    private let names = (0..<3).map { NodeName("node-\($0)") }

    private var ranked: [NodeName] { shard.ranked(names) }

    private func time(_ seconds: Double) -> Instant { Transcript.instant(seconds) }

    private func entry(_ change: @escaping (inout JobSpec) -> Void = { _ in }) -> JobEntry {
        Transcript.entry { change(&$0.spec) }
    }

    /// The node of `rank` in the plain order, with the job, and the others as `change` makes them.
    private func node(
        _ rank: Int,
        slots: Int = 10,
        _ entry: JobEntry,
        _ change: (inout [NodeName: Candidate]) -> Void = { _ in }
    ) -> Transcript {
        var node = Transcript.node(rank, of: 3, slots: slots)
        var members = Dictionary(uniqueKeysWithValues: names.map { ($0, Candidate(name: $0)) })
        change(&members)
        _ = node.at(0.5, .members(Array(members.values)))
        _ = node.at(1, .put([entry]))
        return node
    }

    private func claims(_ line: String) -> Bool { line.hasPrefix("claim") }

    // MARK: Doubts

    @Test func `with clock skew stops claiming, and the next node goes first`() {
        let off: (inout [NodeName: Candidate]) -> Void = { $0[ranked[0]]?.isClockSkewed = true }
        var first = node(0, entry(), off)
        #expect(first.at(10, .deadlineReached) == "wake 20")
        var second = node(1, entry(), off)
        #expect(claims(second.at(10, .deadlineReached)))
        // If every clock is skewed, no node is left out.
        var alone = node(0, entry()) { for name in names { $0[name]?.isClockSkewed = true } }
        #expect(claims(alone.at(10, .deadlineReached)))
    }

    @Test func `with other time zone data leaves jobs with a zone to others`() {
        let differs: (inout [NodeName: Candidate]) -> Void = {
            for name in names { $0[name]?.zoneData = "2026a" }
            $0[ranked[0]]?.zoneData = "2026b"
        }
        let zoned = Transcript.entry {
            $0.spec.timeZone = "Etc/UTC"
            $0.spec.schedule = "@every 10s"
        }
        var first = node(0, zoned, differs)
        #expect(first.at(10, .deadlineReached) == "wake 20")
        var second = node(1, zoned, differs)
        #expect(claims(second.at(10, .deadlineReached)))
        var plain = node(0, entry(), differs)
        #expect(claims(plain.at(10, .deadlineReached)))
    }

    @Test func `trusts announcements about a job with a zone, unless other nodes may run it`() {
        let zoned = Transcript.entry { $0.spec.timeZone = "Etc/UTC" }
        let note = VirtualShardProgressReport(shard: shard, through: time(10))
        for isSplit in [false, true] {
            var second = node(1, zoned) {
                for name in names { $0[name]?.zoneData = "2026a" }
                if isSplit { $0[ranked[2]]?.zoneData = "2026b" }
            }
            _ = second.at(10, .deadlineReached)
            _ = second.at(10.05, .settled([note]))
            // After its stagger, the node checks the store only if the nodes' zone data differ.
            let line = second.at(10.32, .deadlineReached)
            #expect(line.hasPrefix("read") == isSplit, "\(line)")
        }
    }

    // MARK: Passing

    @Test func `without a free slot passes a due job to the others at once`() {
        var full = node(0, slots: 0, entry())
        // While the job waits for a slot, the node asks to be woken a second after each event.
        #expect(full.at(10, .deadlineReached) == "pass 10; wake 11")
        // The pass is announced only once.
        #expect(full.at(10.1, .deadlineReached) == "wake 11.100")
        // Others have had their turn, so it reads before it claims.
        #expect(full.at(10.15, .slots(free: 1)) == "read job; wake 11.150")
        #expect(claims(full.at(10.16, .cursors([uid: time(1)]))))
    }

    @Test(arguments: [0, 1])
    func `gives a free slot to its own job before one that was passed to it`(rank: Int) throws {
        let pair = Array(names.prefix(2))
        let order = shard.ranked(pair)
        let other = try #require(
            (0..<99).map { "other\($0)" }.first { VirtualShard(of: UID($0)).ranked(pair) != order }
        )
        // The two jobs rank the nodes in opposite orders, so this node is first for `jobs[rank]`.
        let jobs = ["job", other]
        var full = Transcript.node(rank, of: 2, slots: 0)
        _ = full.at(1, .put(jobs.map { Transcript.entry($0) }))
        _ = full.at(10, .deadlineReached)
        let note = VirtualShardProgressReport(
            shard: VirtualShard(of: UID(jobs[1 - rank])),
            through: time(10)
        )
        _ = full.at(10.01, .passed([note], by: order[1 - rank]))
        #expect(full.at(10.15, .slots(free: 1)).hasPrefix("read \(jobs[rank]);"))
    }

    @Test func `does not pass when it is the only node`() {
        var full = Transcript.node(slots: 0)
        _ = full.at(1, .put([entry()]))
        #expect(full.at(10, .deadlineReached) == "wake 11")
        #expect(claims(full.at(12, .slots(free: 1))))
    }

    @Test func `claims at once when the first node passes, and sooner when another does`() {
        let note = VirtualShardProgressReport(shard: shard, through: time(10))
        var second = node(1, entry())
        _ = second.at(10, .deadlineReached)
        let claim = second.at(10.02, .passed([note], by: ranked[0]))
        #expect(claim == "claim c1: job 1→10 +10; wake 11.020")
        // A pass that arrives before the job is due counts as well.
        var early = node(1, entry())
        _ = early.at(9.99, .passed([note], by: ranked[0]))
        #expect(claims(early.at(10, .deadlineReached)))
        var third = node(2, entry())
        // The third node waits two staggers; each pass by a node ahead of it takes one off.
        #expect(third.at(10, .deadlineReached).hasPrefix("wake 10.5"))
        let wake = third.at(10.01, .passed([note], by: ranked[1]))
        #expect(wake.hasPrefix("wake 10.2") || wake.hasPrefix("wake 10.3"), "\(wake)")
        #expect(claims(third.at(10.02, .passed([note], by: ranked[0]))))
    }

    @Test func `ignores passes by lower-ranked nodes or for an earlier scheduled time`() {
        var second = node(1, entry())
        let wake = second.at(10, .deadlineReached)
        let old = VirtualShardProgressReport(shard: shard, through: time(9))
        #expect(second.at(10.01, .passed([old], by: ranked[0])) == wake)
        let note = VirtualShardProgressReport(shard: shard, through: time(10))
        #expect(second.at(10.02, .passed([note], by: ranked[2])) == wake)
        #expect(second.at(10.03, .passed([note], by: NodeName("stranger"))) == wake)
    }

    // MARK: Routes

    @Test func `goes first for a job that last ran here, and not for one that ran elsewhere`() {
        let sticky = entry { $0.route = .sticky }
        var second = node(1, sticky)
        _ = second.at(2, .ran([LastNode(job: uid, node: ranked[1], fence: FencingToken(5))]))
        #expect(claims(second.at(10, .deadlineReached)))
        let line = second.at(10.02, won: "c1")
        #expect(line.contains("start job 10"), "\(line)")
        var first = node(0, sticky)
        _ = first.at(2, .ran([LastNode(job: uid, node: ranked[1], fence: FencingToken(5))]))
        // An older announcement changes nothing.
        _ = first.at(3, .ran([LastNode(job: uid, node: ranked[0], fence: FencingToken(4))]))
        #expect(first.at(10, .deadlineReached).hasPrefix("wake 10."))
        // The node of the last run leaves, so this node takes over, after reading the cursor.
        _ = first.at(10.05, .members(ranked.filter { $0 != ranked[1] }.map { Candidate(name: $0) }))
        #expect(first.at(10.4, .deadlineReached).hasPrefix("read job"))
    }

    @Test func `lets others go first for a sticky job whose last node is unknown`() {
        var first = node(0, entry { $0.route = .sticky })
        #expect(first.at(10, .deadlineReached).hasPrefix("wake 10."))
        #expect(first.at(10.4, .deadlineReached) == "read job; wake 11.400")
        #expect(claims(first.at(10.41, .cursors([uid: time(1)]))))
        let line = first.at(10.42, won: "c1") { _ in
            [
                .won([
                    Grant(
                        run: RunID("r"),
                        key: RunKey(job: uid, scheduledTime: time(10)),
                        cause: .schedule,
                        fence: FencingToken(9),
                        digest: .zero
                    )
                ])
            ]
        }
        // The node announces the run, and goes first next time, now that it is the last node.
        #expect(line.contains("ran job@\(ranked[0])"), "\(line)")
        #expect(claims(first.at(20, .deadlineReached)))
    }

    @Test func `takes its turn in a round robin`() {
        let robin = entry { $0.route = .roundRobin }
        var turns: [Int] = []
        for rank in 0..<3 {
            var node = node(rank, robin)
            var line = ""
            var count = 0
            for second in stride(from: 10.0, through: 60, by: 10) {
                line = node.at(second, .deadlineReached)
                if claims(line) {
                    turns.append(Int(second))
                    count += 1
                    _ = node.at(second + 0.5, won: "c\(count)")
                }
                // If it was another node's turn, the cursor shows that the time is already taken.
                _ = node.at(second + 1.5, .deadlineReached)
                _ = node.at(second + 1.6, .cursors([uid: time(second)]))
            }
        }
        // Each time was claimed without delay by exactly one of the three nodes.
        #expect(turns.sorted() == [10, 20, 30, 40, 50, 60])
    }

    @Test func `goes first when it is the least loaded, by the gossiped loads`() {
        let least = entry { $0.route = .leastLoaded }
        var second = node(1, least) {
            for name in names { $0[name]?.slots = 10 }
            $0[ranked[0]]?.running = 9
            $0[ranked[2]]?.running = 5
        }
        #expect(claims(second.at(10, .deadlineReached)))
        // A later update of loads counts, without a change of members.
        var busy = ranked.map { Candidate(name: $0) }
        for index in busy.indices { busy[index].slots = 10 }
        busy[1].running = 10
        _ = second.at(11, .members(busy))
        _ = second.at(11.1, won: "c1")
        // It is now the most loaded, so it is neither second (one stagger) nor first.
        #expect(second.at(20, .deadlineReached).hasPrefix("wake 20.2") == false)
        #expect(!claims(second.at(20, .deadlineReached)))
    }

    @Test func `never touches a job that names another node`() {
        var second = node(1, entry { $0.route = .node(ranked[0]) })
        #expect(second.at(10, .deadlineReached) == "wake 20")
        var named = node(1, entry { $0.route = .node(ranked[1]) })
        #expect(claims(named.at(10, .deadlineReached)))
    }

    // MARK: The stagger

    @Test func `waits longer when claims take long or clocks differ, within a limit`() {
        var slow = node(0, slots: 100, entry())
        for number in 1...20 {
            let instant = Double(number * 10)
            #expect(claims(slow.at(instant, .deadlineReached)))
            _ = slow.at(instant + 0.15, won: "c\(number)")
        }
        // Four times the 150 ms that a claim takes.
        #expect(slow.machine.status.stagger == .milliseconds(600))
        var slower = node(0, slots: 100, entry())
        for number in 1...20 {
            _ = slower.at(Double(number * 10), .deadlineReached)
            _ = slower.at(Double(number * 10) + 5, won: "c\(number)")
        }
        // Four times 5 s would exceed the limit of 2 s.
        #expect(slower.machine.status.stagger == .seconds(2))
        let apart = node(1, entry()) {
            $0[ranked[0]]?.clockOffset = .milliseconds(180)
            $0[ranked[2]]?.clockOffset = .milliseconds(-20)
        }
        // Twice the 200 ms between the clocks that are furthest apart.
        #expect(apart.machine.status.stagger == .milliseconds(400))
        let wild = node(1, entry()) {
            $0[ranked[0]]?.clockOffset = .seconds(900)
            $0[ranked[0]]?.isClockSkewed = true
        }
        // A clock that is known to be skewed does not count, which leaves the default.
        #expect(wild.machine.status.stagger == .milliseconds(250))
    }
}
