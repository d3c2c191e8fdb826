import API
import Fields
import Gossip
import LockLease
import TestSupport
import Manifests
import Testing
import Vocabulary

@testable import Verdicts
@testable import Master

/// One job that is due every minute, and what may have become of 00:10 on 1 January 2026.
@Suite struct `Why` {
    let job = UID("00000000000000000000000000000001")
    let day = Instant(unixSeconds: 1_767_225_600)

    private func at(_ minutes: Int64, _ milliseconds: Int64 = 0) -> Instant {
        day.advanced(by: .milliseconds(minutes * 60_000 + milliseconds))
    }

    /// The facts at 00:20 about 00:10, without a run or a skip, as modified by `change`.
    ///
    /// `before` and `after` are the scheduled times around `at`, and `next` is the one after `now`.
    /// All times up to `cursor` have been run or skipped.
    private func facts(_ change: (inout WhyFacts) -> Void = { _ in }) -> WhyFacts {
        let spec = JobSpec(task: .shell(ShellTask(command: "true")), schedule: "* * * * *")
        var facts = WhyFacts(
            now: at(20),
            at: at(10),
            name: "etl/orders",
            job: Job(spec: spec),
            createdAt: at(0),
            updatedAt: at(0),
            author: "li",
            effective: WhyFacts.EffectiveSchedule(
                schedule: "* * * * *",
                zone: "UTC",
                summary: "every minute"
            ),
            before: at(9),
            after: at(11),
            next: at(21),
            cursor: at(19),
            liveSessions: [SessionID(1)],
            placement: Placement(
                [
                    .init(node: NodeName("n2"), ineligibility: nil),
                    .init(node: NodeName("n3"), ineligibility: nil),
                    .init(
                        node: NodeName("n4"),
                        ineligibility: Reasons.ineligibility.nodeNotSelected("gpu=1")
                    ),
                    .init(node: NodeName("n1"), ineligibility: Reasons.ineligibility.nodeFailed()),
                ],
                ranking: ["n1", "n2", "n3", "n4"].map(NodeName.init)
            )
        )
        change(&facts)
        // Some cases move `now` back, and the cursor must not be ahead of it.
        facts.cursor = facts.cursor.map { min($0, facts.now) }
        return facts
    }

    /// A run for 00:10 that was claimed `delay` milliseconds after that time.
    private func run(
        _ state: RunState,
        on node: String = "n1",
        attempt: Int = 1,
        after delay: Int64 = 12,
        cause: Cause = .schedule
    ) -> RunRecord {
        RunRecord(
            id: RunID("01R\(attempt)"),
            key: RunKey(job: job, scheduledTime: at(10), attempt: attempt),
            name: ObjectKey(tenant: "default", kind: .job, name: "etl/orders"),
            cause: cause,
            fence: FencingToken(1),
            revision: Revision(epoch: 1, sequence: 1),
            node: NodeName(node),
            session: SessionID(1),
            state: state,
            claimedAt: at(10, delay),
            finishedAt: state.isOpen ? nil : at(10, delay + 500),
            exit: state == .succeeded ? .code(0) : nil
        )
    }

    /// A skip of 00:09, 00:10 and 00:11; a range excludes its `from`.
    private func skip(_ reason: SkipReason, count: Int = 3) -> SkipRange {
        SkipRange(from: at(8), through: at(11), count: count, reason: reason)
    }

    private func pendingStart(
        _ cause: Cause,
        attempt: Int = 1,
        from start: Instant? = nil
    ) -> PendingStart {
        PendingStart(
            id: PendingStartID(1),
            key: RunKey(job: job, scheduledTime: at(10), attempt: attempt),
            name: ObjectKey(tenant: "default", kind: .job, name: "etl/orders"),
            cause: cause,
            notBefore: start ?? at(21)
        )
    }

    @Test func `does not count an attempt that was given back as a start`() {
        let cause = Cause.nodeLoss(of: RunID("01R1"))
        var returned = facts { $0.runs = [run(.returned)] }
        returned.waiting = [pendingStart(cause, attempt: 2)]
        #expect(WhyReport(returned).verdict == .waiting)
        returned.waiting = []
        returned.runs.append(run(.succeeded, attempt: 2, after: 30_000, cause: cause))
        // The second attempt is the first real start, and it is 30 s late.
        #expect(WhyReport(returned).verdict == .late)
    }

    @Test func `does not blame a start deadline that had not passed`() {
        let missed = facts { facts in
            facts.job.spec.startDeadline = .seconds(3_600)
            facts.skip = skip(.misfire)
        }
        // The next time, 00:11, came long before the deadline of an hour, so it is the cause.
        let text = WhyReport(missed).lines.joined()
        #expect(text.contains("due again at 2026-01-01T00:11:00Z") && !text.contains("deadline"))
    }

    @Test func `says that a retry waits for its turn once its delay is over`() {
        let retry = pendingStart(.retry(of: RunID("01R1")), attempt: 2)
        #expect(retry.formerWait(at: at(20)).text == "until 2026-01-01T00:21:00Z for attempt 2")
        #expect(retry.formerWait(at: at(21)).text == "for its turn to start attempt 2")
    }

    @Test func `names each node's obstacle, once, when a start waits and no node is able`() {
        var stuck = facts { $0.waiting = [pendingStart(.retry(of: RunID("01R1")), attempt: 2)] }
        #expect(!WhyReport(stuck).lines.contains("nodes     no node is eligible to run it"))
        stuck.placement = Placement([
            .init(node: NodeName("n1"), ineligibility: Reasons.ineligibility.nodeDraining())
        ])
        // The start's own instant, an earlier one, and one to come.
        for minute: Int64 in [10, 5, 30] {
            stuck.at = at(minute)
            let lines = WhyReport(stuck).lines
            #expect(lines.filter { $0 == "nodes     no node is eligible to run it" }.count == 1)
            #expect(lines.contains("          not eligible: n1 is draining"))
        }
    }

    /// Every verdict there is, as people read it.
    @Test func `has a text for each verdict`() throws {
        var text = ""
        var seen: Set<WhyVerdict> = []
        func appendReport(_ title: String, _ change: (inout WhyFacts) -> Void) {
            let report = WhyReport(facts(change))
            seen.insert(report.verdict)
            let late = report.lateness.map { ", \(DurationText.format($0)) late" } ?? ""
            let setting = report.setting.map { ", by \($0)" } ?? ""
            text += "# \(title): \(report.verdict.rawValue)\(late)\(setting)\n"
            text += report.lines.joined(separator: "\n") + "\n\n"
        }
        for (title, change) in startedCases + waitingCases + notRunCases + prunedOrDeletedCases {
            appendReport(title, change)
        }
        for reason in SkipReason.allCases {
            appendReport("skipped as \(reason.rawValue)") { facts in
                // Times that a restore has skipped are not counted. Other reasons need a setting.
                facts.skip = skip(reason, count: reason == .history ? 0 : 3)
                if reason == .cancelled { facts.skip?.author = "li" }
                if reason == .limit { facts.job.spec.misfire = .all(limit: 3) }
                if reason == .store { facts.job.spec.storeLoss = .skip }
                if reason == .superseded { facts.job.spec.overlap = .replace }
            }
        }
        for (title, change) in overlapCases { appendReport(title, change) }
        #expect(seen == Set(WhyVerdict.allCases))
        try expectGolden(text, named: "why.txt")
    }

    private typealias Case = (title: String, change: (inout WhyFacts) -> Void)

    private var startedCases: [Case] {
        [
            ("on time", { $0.runs = [run(.succeeded)] }),
            ("still under way", { $0.runs = [run(.open)] }),
            ("by the second in the ranking", { $0.runs = [run(.succeeded, on: "n2", after: 271)] }),
            (
                "caught up",
                { $0.runs = [run(.succeeded, on: "n2", after: 200_000, cause: .catchUp)] }
            ),
            (
                "lost and tried again",
                {
                    $0.runs = [
                        run(.lost),
                        run(
                            .failed,
                            on: "n2",
                            attempt: 2,
                            after: 9_000,
                            cause: .nodeLoss(of: RunID("01R1"))
                        ),
                    ]
                    $0.waiting = [pendingStart(.retry(of: RunID("01R2")), attempt: 3)]
                }
            ),
            (
                "with its node gone",
                {
                    $0.runs = [run(.open)]
                    $0.liveSessions = []
                }
            ),
            (
                "skipped, and backfilled since",
                {
                    $0.skip = skip(.misfire)
                    $0.runs = [
                        run(.succeeded, on: "n3", after: 500_000, cause: .backfill(by: "ann"))
                    ]
                }
            ),
        ]
    }

    private var waitingCases: [Case] {
        [
            ("in the queue", { $0.waiting = [pendingStart(.queued, from: at(10))] }),
            ("in a cooldown", { $0.waiting = [pendingStart(.queued)] }),
            ("in a backfill", { $0.waiting = [pendingStart(.backfill(by: "ann"), from: at(10))] }),
            (
                "to come",
                {
                    $0.now = at(5)
                    $0.next = at(6)
                }
            ),
            (
                "to come, with nobody to run it",
                {
                    $0.now = at(5)
                    $0.placement = Placement([
                        .init(
                            node: NodeName("n1"),
                            ineligibility: Reasons.ineligibility.nodeDraining()
                        )
                    ])
                }
            ),
            (
                "to come, and paused",
                {
                    $0.now = at(5)
                    $0.job.pause = Pause(reason: "schema change", since: at(4))
                    $0.effective.isPaused = true
                    $0.next = nil
                }
            ),
            (
                "no longer declared",
                {
                    $0.now = at(5)
                    $0.job.pause = Pause([.undeclared(by: "shop")], since: at(4))
                    $0.effective.isPaused = true
                    $0.next = nil
                }
            ),
            (
                "due and not claimed",
                {
                    $0.now = at(10, 700)
                    $0.cursor = at(9)
                }
            ),
        ]
    }

    private var notRunCases: [Case] {
        [
            (
                "nothing was due",
                {
                    $0.dueStatus = .notDue
                    $0.at = at(10, 30_000)
                    $0.before = at(10)
                }
            ),
            (
                "only by hand",
                {
                    $0.dueStatus = .noSchedule
                    $0.effective = WhyFacts.EffectiveSchedule(
                        schedule: nil,
                        zone: "UTC",
                        summary: "only by hand"
                    )
                    $0.before = nil
                    $0.after = nil
                    $0.next = nil
                }
            ),
            (
                "taken out by a calendar",
                {
                    $0.dueStatus = .excluded
                    $0.calendars = [
                        Reasons.why.calendarDay(
                            "freeze",
                            "Thu",
                            CivilDate(daysSinceEpoch: 20_454),  // 1 January 2026.
                            true,  // The day is in the calendar.
                            Reasons.why.dayExcluded()
                        )
                    ]
                    $0.skip = skip(.misfire)
                }
            ),
            (
                "before the job",
                {
                    $0.at = at(-10)
                    $0.before = nil
                }
            ),
            (
                "in an era that an edit ended",
                {
                    $0.effective.until = at(15)
                    $0.effective.isGuessed = true
                    $0.updatedAt = at(15)
                    $0.skip = skip(.limit)
                }
            ),
            (
                "skipped in a pause that lasts",
                {
                    $0.job.pause = Pause(reason: "", since: at(4), until: at(30))
                    $0.skip = skip(.paused)
                }
            ),
            (
                "in a pause, and not decided yet",
                {
                    $0.effective.isPaused = true
                    $0.cursor = at(3)
                }
            ),
        ]
    }

    @Test func `blames the pause, and no node, for an instant that was left over when it began`() {
        func report(until: Instant?) -> WhyReport {
            WhyReport(
                facts {
                    $0.cursor = at(9)
                    $0.job.pause = Pause(reason: "", since: at(12), until: until)
                }
            )
        }
        #expect(report(until: nil).verdict == .paused)
        #expect(report(until: nil).remedies.map(\.text) == ["rota job resume etl/orders"])
        #expect(report(until: at(30)).verdict == .paused)
        // It is now 00:20, so this pause has ended.
        #expect(report(until: at(15)).verdict == .pending)
    }

    @Test func `blames no limit for a record that it would have kept`() {
        func verdict(_ newer: Int?) -> WhyVerdict {
            WhyReport(facts { $0.newerRuns = newer }).verdict
        }
        // By default a job keeps its newest 100 runs.
        #expect(verdict(nil) == .pruned && verdict(100) == .pruned)
        // With fewer newer runs, a record would still exist, so the time never ran. That happens
        // if an edit makes a time due that the cursor has already passed.
        #expect(verdict(99) == .missed && verdict(0) == .missed)
    }

    private var prunedOrDeletedCases: [Case] {
        [
            ("pruned for their number", { _ in }),
            ("pruned for its age", { $0.now = at(60 * 24 * 40) }),
            (
                "of a deleted job",
                {
                    $0.isDeleted = true
                    $0.dueStatus = .noSchedule
                    $0.effective.schedule = nil
                    $0.updatedAt = at(15)
                    $0.next = nil
                }
            ),
            (
                "run before its job was deleted",
                {
                    $0.isDeleted = true
                    $0.dueStatus = .noSchedule
                    $0.effective.schedule = nil
                    $0.runs = [run(.succeeded)]
                    $0.next = nil
                }
            ),
        ]
    }

    private var overlapCases: [Case] {
        let policies: [OverlapPolicy] = [.queue, .allow(limit: 3), .replace]
        return policies.map { policy in
            (
                "skipped under \(policy)",
                { facts in
                    facts.job.spec.overlap = policy
                    facts.skip = SkipRange(
                        from: at(10, -1),
                        through: at(10),
                        count: 1,
                        reason: .overlap
                    )
                    facts.overlappingRun = run(.succeeded)
                }
            )
        }
    }

    @Test(arguments: [true, false])
    func `a start that has waited for its pool was not under way`(hasStarted: Bool) {
        let report = WhyReport(
            facts { facts in
                facts.job.spec.flow.pool = "shop"
                facts.at = at(11)
                facts.skip = SkipRange(from: at(10), through: at(11), count: 1, reason: .overlap)
                // The run for 00:10 begins only at 00:11:30, or is still waiting.
                let earlier = run(.succeeded, after: 90_000)
                facts.overlappingRun = hasStarted ? earlier : nil
                let start = PendingStart(
                    id: PendingStartID(1),
                    key: earlier.key,
                    name: earlier.name,
                    cause: .schedule,
                    notBefore: at(10)
                )
                facts.waiting = hasStarted ? [] : [start]
            }
        )
        let words = "the run due at 2026-01-01T00:10:00Z was still waiting for the pool shop"
        #expect(report.lines.contains { $0.contains(words) }, "\(report.lines)")
        #expect(report.remedies.first?.command == "rota pool list")
    }

    @Test func `counts a start as on time up to 200 ms, and as late after that`() {
        let punctual = facts { $0.runs = [run(.succeeded, after: 200)] }
        #expect(WhyReport(punctual).verdict == .ran)
        let late = facts { $0.runs = [run(.succeeded, after: 201)] }
        #expect(WhyReport(late).verdict == .late)
        #expect(WhyReport(late).lateness == .milliseconds(201))
    }
}

@Suite struct `A placement` {
    private func member(_ name: String, _ change: (inout Member) -> Void = { _ in }) -> Member {
        var member = Member(
            name: NodeName(name),
            role: .node,
            address: PeerAddress("127.0.0.1:1"),
            tags: ["gpu": "1"],
            version: MemberVersion(bootEpoch: 1, incarnation: 0, state: .alive)
        )
        change(&member)
        return member
    }

    @Test(
        arguments: [
            // Each row has a job's spec, a release that is too old, and the release that it needs.
            (["shell": ["script": "#!/bin/sh\n"]], "0.2.0", "0.3.0"),
            (["shell": ["command": "x", "files": ["a": ""]], "after": "a"], "0.1.0", "0.3.0"),
            (
                ["http": ["url": "http://a/", "method": "POST", "body": "{{json.job}}"]], "0.2.0",
                "0.3.0"
            ),
            (["shell": "x", "after": "a"], "0.1.0", "0.2.0"),
        ] as [(Value, String, String)]
    )
    func `leaves out a node whose release is too old for the job`(
        written: Value,
        release: String,
        needed: String
    ) throws {
        let job = UID("00000000000000000000000000000001")
        let spec = try JobSpec(checking: written)
        let members = [member("n1") { $0.release = release }, member("n2") { $0.release = needed }]
        let words = Placement(of: job, spec, among: members)
        #expect(words.eligibleSummary?.text == "n2")
        #expect(
            words.ineligibleSummary?.text
                == "n1 runs release \(release), but the job needs \(needed)"
        )
        let isMet = members.map {
            JobRequirements(of: spec).areMet(byOneOf: [Candidate(name: $0.name)], among: members)
        }
        #expect(isMet == [false, true])
        let plain = JobSpec(task: .shell(ShellTask(command: "true")))
        #expect(Placement(of: job, plain, among: members).eligible.count == 2)
    }

    @Test func `ranks as the nodes do, and says what keeps the others out`() {
        let job = UID("00000000000000000000000000000001")
        var spec = JobSpec(task: .shell(ShellTask(command: "true")))
        spec.selector.tags = ["gpu": "1"]
        let members = [
            member("n1"), member("n2") { $0.flags = .draining },
            member("n3") { $0.tags = [:] }, member("n4") { $0.version.state = .failed },
            member("n5"), member("m1") { $0.role = .master },
        ]
        let placement = Placement(of: job, spec, among: members)
        let ranked = VirtualShard(of: job).ranked(["n1", "n5"].map(NodeName.init))
        #expect(placement.eligible == ranked)
        #expect(Set(placement.entries.map(\.node.text)) == ["n1", "n2", "n3", "n4", "n5"])
        let ineligibleSummary = placement.ineligibleSummary?.text ?? ""
        for words in [
            "n2 is draining", "n3 does not match the job's where field: gpu=1", "n4 is not alive",
        ] {
            #expect(ineligibleSummary.contains(words))
        }
        #expect(
            placement.eligibleSummary?.text
                == "\(placement.eligible[0]) (first of 2), then \(placement.eligible[1])"
        )
        spec.selector.nodes = [NodeName("n5")]
        #expect(Placement(of: job, spec, among: members).eligibleSummary?.text == "n5")
    }
}
