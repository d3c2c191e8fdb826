import API
import CronEval
import Fields
import Manifests
import MemberAPI
import Operations
import Platform
import TestSupport
import Testing
import Vocabulary

@testable import LockLease
@testable import Master
@testable import Verdicts

/// A job that is due every second; times are in seconds since it was created.
@Suite struct `A job's history` {
    private static let origin: Int64 = 1_767_225_600
    private let name = ObjectKey(tenant: "t", kind: .job, name: "j")

    private func at(_ second: Int64) -> Instant { Instant(unixSeconds: Self.origin + second) }

    /// The facts at the second `now`, when the nodes have dealt with all times up to `handled`.
    private func facts(now: Int64 = 10, handled: Int64 = 10) -> HistoryFacts {
        let job = Job(spec: JobSpec(task: .shell(ShellTask(command: "x")), schedule: "* * * * * *"))
        let record = ObjectRecord(
            key: name,
            uid: UID("u"),
            version: Version(1),
            revision: .zero,
            isDeleted: false,
            body: [],
            digest: .zero,
            createdAt: at(0),
            updatedAt: at(0),
            author: "li"
        )
        let zones = ZoneCatalog { ZoneInfoFiles.bytes(named: $0) }
        let timeline = JobTimeline(record: record, job: job, zones: zones)
        let schedule = timeline.scheduleInForce(at: at(now), of: job)
        var common = WhyFacts(of: record, job, at: at(now), by: schedule, now: at(now))
        (common.cursor, common.liveSessions) = (at(handled), [SessionID(1)])
        common.waits = JobWaits(
            of: name,
            uid: record.uid,
            job,
            store: ClaimDryRun.Job(cursor: at(handled), isRunning: false),
            nodes: NodeFacts([]),
            at: at(now)
        )
        return HistoryFacts(common, along: timeline)
    }

    /// The runs for one scheduled time: its attempts in order, or its shards.
    private func runs(
        _ states: [RunState],
        at second: Int64,
        areShards: Bool = false,
        cause: Cause = .schedule,
        delay: Int64 = 0
    ) -> [RunRecord] {
        zip(1..., states).map { number, state in
            let shard = areShards ? Shard(index: number, of: states.count) : .whole
            let key = RunKey(
                job: UID("u"),
                scheduledTime: at(second),
                shard: shard,
                attempt: areShards ? 1 : number
            )
            return RunRecord(
                id: RunID("\(second)-\(number)"),
                key: key,
                name: name,
                cause: areShards ? .shard(on: nil) : cause,
                fence: FencingToken(Int64(number)),
                revision: .zero,
                node: NodeName("n1"),
                session: SessionID(1),
                state: state,
                claimedAt: at(second + delay)
            )
        }
    }

    private func entries(_ facts: HistoryFacts) -> [HistoryEntryView] {
        JobHistory(facts, from: HistoryCursor(facts.common.now), limit: 50).entries
    }

    /// An entry as its second, its outcome or kind, and the number of scheduled times in it.
    private func line(_ entry: HistoryEntryView) -> String {
        let word = entry.outcome?.text ?? entry.kind.text
        return "\(entry.at.unixSeconds - Self.origin) \(word) \(entry.count)"
    }

    @Test(arguments: [
        // Of attempts, the last one decides. Of shards, an open one does, then a failed one.
        ([RunState.failed, .succeeded], false, "succeeded"), ([.failed, .open], false, "running"),
        ([.failed, .timedOut], false, "failed"), ([.killed], false, "killed"),
        ([.failed, .succeeded], true, "failed"), ([.open, .failed], true, "running"),
    ])
    func `has one outcome for all runs of a time`(
        states: [RunState],
        areShards: Bool,
        outcome: String
    ) {
        var facts = facts()
        facts.runs[at(5)] = runs(states, at: 5, areShards: areShards)
        #expect(entries(facts).map(line) == ["5 \(outcome) 1"])
    }

    @Test func `lists the failed one of 10,000 shards`() throws {
        var facts = facts()
        let states = (1...10_000).map { $0 == 77 ? RunState.failed : .succeeded }
        facts.runs[at(5)] = runs(states, at: 5, areShards: true)
        let entry = try #require(entries(facts).first)
        // An entry lists at most 10 runs.
        #expect(entry.runCount == 10_000 && entry.runs.count == 10)
        #expect(entry.run == RunID("5-77") && entry.runs.contains { $0.id == entry.run })
    }

    @Test(arguments: SkipReason.allCases)
    func `explains a skip as rota why does`(reason: SkipReason) throws {
        var facts = facts()
        facts.skips = [SkipRange(from: at(2), through: at(6), count: 4, reason: reason)]
        let report = WhyReport(facts.facts(at: at(6)))
        #expect(entries(facts).map(line) == ["6 \(report.verdict.word) 4"])
        let text = try #require(entries(facts).first?.reasonText)
        #expect(report.lines.contains { $0.contains(text) })
    }

    @Test func `has one entry for a month of unclaimed times`() throws {
        // After 30 days, the count is capped at 1,000.
        let found = entries(facts(now: 2_592_000))
        #expect(found.map(line) == ["2592000 waiting 1000"])
        let entry = try #require(found.first)
        #expect(entry.isCountCapped && entry.first == at(11))
        #expect(entry.reasonText?.hasSuffix("no nodes are known") == true)
    }

    @Test func `leaves out the pruned times of a chain`() {
        var facts = facts()
        facts.common.chainRoot = (name: "first", isExpected: false)
        facts.common.job.spec.flow.after = ["first": .succeeded]
        // The first job skipped 8 and 9, and has begun 10. It has handled the earlier times too,
        // but no record of them is left, so they get no entry.
        facts.chainSkips = [SkipRange(from: at(7), through: at(9), count: 2, reason: .misfire)]
        facts.chainTimes = [at(10)]
        #expect(entries(facts).map(line) == ["10 waiting 1", "9 skipped 2"])
    }

    /// Two reasons are left out: a pause has its own sentence, and a first job waits for no other.
    @Test(arguments: Set(SkipReason.allCases).subtracting([.paused, .after]))
    func `says why the first job skipped a time, to those who may read it`(reason: SkipReason) {
        var facts = facts()
        facts.common.chainRoot = (name: "first", isExpected: false)
        facts.common.job.spec.flow.after = ["first": .succeeded]
        facts.chainSkips = [SkipRange(from: at(7), through: at(9), count: 2, reason: reason)]
        let withCause = WhyReport(facts.facts(at: at(9))).causes
        facts.common.mayReadFirstJob = false
        let withoutCause = [Reasons.why.chainNotBegun("first")]
        #expect(withCause.count == 1 && withCause != withoutCause)
        #expect(WhyReport(facts.facts(at: at(9))).causes == withoutCause)
    }

    @Test func `folds the steps that waited for their turn, however long`() {
        var facts = facts()
        facts.common.chainRoot = (name: "first", isExpected: false)
        facts.common.job.spec.flow.after = ["first": .succeeded]
        for (second, minutes) in [(Int64(4), Int64(0)), (5, 17), (6, 23)] {
            facts.runs[at(second)] = runs(
                [.succeeded],
                at: second,
                cause: .after,
                delay: minutes * 60
            )
        }
        // Newest first: the two late steps have the same cause, and the punctual one does not.
        #expect(entries(facts).map(\.continues) == [false, true, false])
        #expect(entries(facts).first?.reasonText?.contains("23m") == true)
    }

    @Test func `waits for an upstream job that no node has claimed`() {
        var facts = facts(handled: 7)
        facts.common.chainRoot = (name: "extract", isExpected: false)
        facts.common.job.spec.flow.after = ["extract": .succeeded]
        #expect(entries(facts).map(line) == ["10 waiting 3"])
        #expect(entries(facts).first?.reasonText?.hasPrefix("waiting for extract") == true)
    }

    @Test(arguments: [
        (false, "which is still recorded as running on n1, although"),
        (true, "which is running on n1"),
    ])
    func `says once what a stuck chain is waiting for`(isNodeAlive: Bool, words: String) throws {
        var facts = facts()
        facts.common.chainRoot = (name: "first", isExpected: false)
        facts.common.job.spec.flow.after = ["first": .succeeded]
        facts.chainTimes = [at(10)]
        var chain = ChainState(cursor: at(10))
        let first = Job(spec: JobSpec(task: .shell(ShellTask(command: "x"))))
        chain.steps = [
            .init("first", uid: UID("u"), first), .init("j", uid: UID("v"), facts.common.job),
        ]
        chain.addOpenRuns(among: RecentRuns(runs([.open], at: 10), sessions: []))
        if isNodeAlive { chain.steps[0].lostRuns = [] }
        facts.common.chain = chain
        let entry = try #require(entries(facts).first)
        #expect(entry.reasonText?.hasPrefix("the chain is waiting for first, \(words)") == true)
        #expect(entry.waitsFor?.reasonText == (isNodeAlive ? nil : entry.reasonText))
    }

    @Test func `names the nodes that are ineligible for one reason together`() {
        var facts = facts(handled: 9)
        let (silent, left) = (Reasons.ineligibility.nodeSilent(), Reasons.ineligibility.nodeLeft())
        facts.common.waits?.placement = Placement(
            (1...11).map { .init(node: NodeName("n\($0)"), ineligibility: $0 == 2 ? left : silent) }
        )
        let expected = """
            waiting for an eligible node: n1 \(silent) (the same for n3, n4, n5, n6, n7, n8, n9 \
            and 2 more); n2 \(left)
            """
        #expect(entries(facts).first?.reasonText == expected)
    }

    @Test func `reports unrecorded times as missed unless they may have been pruned`() {
        var facts = facts()
        facts.common.job.spec.keep.age = .seconds(4)
        #expect(
            JobHistory(facts, from: HistoryCursor(at(10)), limit: 50).unrecordedTimes == [at(10)]
        )
        // Without newer runs, only age can prune, so the times of the last 4 seconds were missed.
        facts.newerRuns[at(10)] = 0
        #expect(entries(facts).map(line) == ["10 missed 4"])
    }

    @Test(arguments: [false, true])
    func `has a planned pause once it has begun`(isEditedMeanwhile: Bool) {
        var facts = facts()
        let pause = Pause(reason: "disk", since: at(3), until: at(6))
        let future = Pause(reason: "move", since: at(30), until: at(60))
        var version = JobVersionView()
        (version.head.version, version.head.updated) = (1, at(0))
        version.plannedPauses = [pause.encoded, future.encoded]
        facts.versions = [version]
        // Version 2 is an edit during the pause, which stores the pause as active.
        (version.head.version, version.head.updated) = (2, at(4))
        (version.pause, version.plannedPauses) = (pause.activated.encoded, nil)
        if isEditedMeanwhile { facts.versions.insert(version, at: 0) }
        let found = entries(facts).filter { $0.kind != .edit }
        #expect(found.map(\.kind.text) == ["resume", "pause"])
        #expect(found.last?.at == at(3) && found.last?.reasonText == "disk")
    }

    /// With `readFrom`, pages that start at or after that second treat older records as unread.
    @Test(arguments: [1, 2, 3, 50], [Int64?.none, 4])
    func `has every entry once, however it is paged`(limit: Int, readFrom: Int64?) {
        var all = facts(handled: 8)
        all.skips = [SkipRange(from: at(1), through: at(8), count: 7, reason: .paused)]
        all.runs[at(4)] = runs([.succeeded], at: 4)
        let pause = Pause(reason: "disk", since: at(1), until: at(8))
        // Version 1 is from second 0. Versions 2 and 3 are from second 1, and have the pause.
        all.versions = [3, 2, 1].map { (number: Int64) in
            JobVersionView { version in
                (version.head.version, version.head.updated) = (number, at(min(number - 1, 1)))
                version.pause = number > 1 ? pause.encoded : nil
            }
        }
        var found: [String] = []
        var cursor = Optional(HistoryCursor(at(10)))
        while let start = cursor, found.count < 20 {
            var facts = all
            if let readFrom, start.time >= at(readFrom) { facts.markUnread(before: at(readFrom)) }
            let page = JobHistory(facts, from: start, limit: limit)
            found += page.entries.map(line)
            cursor = page.next.flatMap { HistoryCursor(text: $0.text) }
        }
        // The run at second 4 splits the skipped times 2 to 8. Nobody has handled 9 and 10.
        let expected = [
            "10 waiting 2", "8 resume 0", "8 skipped 4", "4 succeeded 1", "3 skipped 2", "1 edit 0",
            "1 pause 0", "0 edit 0",
        ]
        #expect(found == expected)
    }

    @Test func `is grouped with others by the last line, but not by a bare exit code`() {
        func key(_ line: String?) -> String? {
            CommonCause.key(exit: .code(1), reason: .relaying("exit 1"), lastLine: line)
        }
        // A line that has only a time gives no key, and times in a line make no difference.
        #expect(key(nil) == nil && key("12:00") == nil)
        #expect(key("12:00 disk full") == key("12:07 disk full"))
        #expect(key("disk full") != key("access denied"))
    }
}

@Suite(.tags(.integration)) struct `A long range of skipped times` {
    @Test func `is found behind the single skips inside it`() async throws {
        try await TestCLI.with { cli in
            await cli.done("job add tick --schedule '* * * * * *' --shell true")
            let key = ObjectKey(tenant: "default", kind: .job, name: "tick")
            let job = try await cli.cluster.master.context.editor.record(key)
            let (start, time) = (job.createdAt, Instant(unixSeconds: job.createdAt.unixSeconds + 1))
            // Skips are ordered by their ends, so the hour-long range comes after the 30 single
            // skips. That is more than the 10 that `why` reads at first.
            let skips =
                [SkipRange(from: start, through: start + .seconds(3_600), count: 0, reason: .store)]
                + (100..<130).map { .single(start + .seconds($0), because: .superseded) }
            try await cli.cluster.store.restore(past: skips.map { .skipped(job.uid, key, $0) })
            try await requireEventually { cli.cluster.master.context.clock.now > time }
            for command in ["why tick --at \(time)", "run list --job tick --times --to \(time)"] {
                #expect(await cli.done(command).output.contains("the store was unavailable"))
            }
        }
    }
}
