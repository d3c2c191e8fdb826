import API
import CronEval
import Fields
import LockLease
import Manifests
import MemberAPI
import Platform
import TestSupport
import Testing
import Vocabulary

@testable import Operations
@testable import Verdicts
@testable import Master

/// Which instant a time stands for, along a job's life.
@Suite struct `A question about a time` {
    private let zones = ZoneCatalog { ZoneInfoFiles.bytes(named: $0) }

    private func at(_ text: String) throws -> Instant { try #require(Instant(rfc3339: text)) }

    /// Made at 00:00, hourly until an edit at 06:30, every half hour since, paused from 09:00 on.
    private func timeline(editedTo schedule: String = "*/30 * * * *") throws -> JobTimeline {
        let spec = JobSpec(task: .shell(ShellTask(command: "x")), schedule: schedule)
        let era = Era(
            schedule: "0 * * * *",
            timeZone: "UTC",
            isPaused: false,
            until: try at("2026-01-01T06:30:00Z")
        )
        let pause = Pause(reason: "", since: try at("2026-01-01T09:00:00Z"))
        return try timeline(of: Job(spec: spec, pause: pause, eras: [era]))
    }

    private func timeline(of job: Job) throws -> JobTimeline {
        let born = try at("2026-01-01T00:00:00Z")
        let record = ObjectRecord(
            key: ObjectKey(tenant: "t", kind: .job, name: "j"),
            uid: UID("u"),
            version: Version(1),
            revision: Revision(epoch: 1, sequence: 1),
            isDeleted: false,
            body: [],
            digest: .zero,
            createdAt: born,
            updatedAt: born,
            author: "li"
        )
        return JobTimeline(record: record, job: job, zones: zones)
    }

    private func question(
        _ asked: String?,
        now: String = "2026-01-01T08:10:00Z"
    ) throws
        -> WhyQuestion
    {
        WhyQuestion(try asked.map(at), at: try at(now), along: try timeline())
    }

    @Test func `finds a time that was edited while it was waiting out its jitter`() throws {
        var spec = JobSpec(task: .shell(ShellTask(command: "x")), schedule: "0 2 * * *")
        spec.rules.jitter = .seconds(3_600)
        let (time, now) = try (at("2026-01-02T02:00:00Z"), at("2026-01-02T04:00:00Z"))
        let start = try #require(try timeline(of: Job(spec: spec)).instant(after: time))
        let editedAt = time.advanced(by: .seconds(1))
        // An edit withdraws the time unless 02:00 on that day is still on the schedule.
        let edits: [(change: (inout JobSpec) -> Void, isWithdrawn: Bool)] = [
            ({ $0.schedule = "0 1 * * *" }, true),
            ({ $0.schedule = nil }, true),
            ({ $0.timeZone = "Asia/Tokyo" }, true),
            ({ $0.rules.bounds.last = .instant(.epoch) }, true),
            ({ $0.schedule = "0 2,14 * * *" }, false),
            ({ $0.rules.jitter = .zero }, false),
        ]
        for (row, edit) in edits.enumerated() {
            var edited = spec
            edit.change(&edited)
            let timeline = try timeline(of: Job(spec: spec).edited(with: edited, at: editedAt))
            // No time, the delayed start and the scheduled time all mean the same run.
            for asked in [nil, start, time] {
                let question = WhyQuestion(asked, at: now, along: timeline)
                #expect(question.at == start, "row \(row)")
                #expect(
                    question.dueStatus
                        == (edit.isWithdrawn ? .withdrawn(editedAt: editedAt) : .due),
                    "row \(row)"
                )
            }
        }
    }

    @Test func `stays with a paused time that an old release's edit of the jitter reached`() throws
    {
        var spec = JobSpec(task: .shell(ShellTask(command: "x")), schedule: "0 * * * *")
        let (asked, now) = try (at("2026-01-01T06:59:00Z"), at("2026-01-02T12:00:00Z"))
        var job = try Job(spec: spec).paused(reason: "", at: at("2026-01-01T05:30:00Z"))
            .resumed(at: at("2026-01-01T06:59:30Z"))
        (spec.schedule, spec.rules.jitter) = ("* * * * *", .seconds(86_400))
        job = try job.edited(with: spec, at: at("2026-01-01T06:59:31Z"))
        // Releases up to 0.3.0 applied a new jitter to the times before the edit as well.
        for index in job.eras.indices { job.eras[index].keepsDelay = false }
        let timeline = try timeline(of: job)
        // Under the new jitter, 06:59 would start later. It had passed during the pause, however,
        // so the question is about 06:59 itself.
        let delayedStart = try #require(timeline.start(scheduledIn: asked...asked))
        #expect(delayedStart > asked)
        #expect(WhyQuestion(asked, at: now, along: timeline).at == asked)
    }

    @Test func `stays with a skipped time whose jitter the job has forgotten`() throws {
        var spec = JobSpec(task: .shell(ShellTask(command: "x")), schedule: "0 * * * *")
        spec.rules.jitter = .seconds(1_800)
        var job = Job(spec: spec)
        // So many pauses push the job's first period out of its bounded schedule history.
        for day in 2...9 {
            job = try job.paused(reason: "", at: at("2026-01-0\(day)T01:00:00Z"))
                .resumed(at: at("2026-01-0\(day)T02:00:00Z"))
        }
        let (asked, now) = try (at("2026-01-01T06:00:00Z"), at("2026-01-10T00:00:00Z"))
        let timeline = try timeline(of: job)
        let start = try #require(timeline.start(scheduledIn: asked...asked))
        // Each row has the beginning of a skip and the time that the question then means. A skip
        // begins at a start time, so one on the hour shows that there was no jitter then, and one
        // an hour before `start` shows that the jitter was the same as now.
        for (first, wanted) in [(asked, asked), (start - .seconds(3_600), start)] {
            let skip = SkipRange(
                from: first,
                through: first + .seconds(7_200),
                count: 3,
                reason: .paused
            )
            #expect(WhyQuestion(asked, at: now, along: timeline, within: skip).at == wanted)
        }
    }

    @Test func `is answered by a master with the help of the recorded skip`() async throws {
        var spec = JobSpec(task: .shell(ShellTask(command: "x")), schedule: "0 * * * *")
        spec.rules.jitter = .seconds(1_800)
        var job = Job(spec: spec)
        // As above, the job forgets its first period; the skip shows that it had no jitter.
        for day in 2...9 {
            job = try job.paused(reason: "", at: at("2100-01-0\(day)T01:00:00Z"))
                .resumed(at: at("2100-01-0\(day)T02:00:00Z"))
        }
        let (asked, key) = (
            "2100-01-01T06:00:00Z", ObjectKey(tenant: "default", kind: .job, name: "j")
        )
        let skip = try SkipRange(
            from: at("2100-01-01T05:00:00Z"),
            through: at("2100-01-01T08:00:00Z"),
            count: 3,
            reason: .paused
        )
        let cluster = try await MasterCluster()
        try await cluster.store.restore(past: [.skipped(UID("u"), key, skip)])
        let edit = ObjectEdit(key: key, expecting: .absent, uid: UID("u"), change: .storing(job))
        _ = try await cluster.store.commit([edit], id: .random, author: "li")
        try await requireEventually { try await cluster.names() == ["j"] }
        #expect(
            try await cluster.ask("GET", "/v1/jobs/j/why?at=\(asked)").document.text("at") == asked
        )
        try await cluster.end()
    }

    @Test func `means the whole second itself if the job is due then and again within it`() throws {
        let timeline = try timeline(editedTo: "@every 200ms")
        let asked = try at("2026-01-01T07:00:00Z")
        let question = WhyQuestion(asked, at: try at("2026-01-01T08:00:00Z"), along: timeline)
        #expect(question.at == asked && question.dueStatus == .due)
    }

    @Test func `defaults to the latest scheduled time, or else the first upcoming one`() throws {
        #expect(try question(nil).at == at("2026-01-01T08:00:00Z"))
        #expect(try question(nil, now: "2026-01-01T00:00:30Z").at == at("2026-01-01T01:00:00Z"))
    }

    @Test func `finds the instant in the second that was named`() throws {
        let due = try question("2026-01-01T08:00:00Z")
        #expect(due.dueStatus == .due)
        #expect(try due.before == at("2026-01-01T07:30:00Z"))
        #expect(try due.after == at("2026-01-01T08:30:00Z"))
        #expect(try question("2026-01-01T06:00:00Z").dueStatus == .due)
    }

    @Test func `uses the schedule that was in force at that time`() throws {
        let old = try question("2026-01-01T05:30:00Z")
        #expect(old.dueStatus == .notDue)
        #expect(try old.at == at("2026-01-01T05:30:00Z"))
        #expect(try old.before == at("2026-01-01T05:00:00Z"))
        #expect(try old.after == at("2026-01-01T06:00:00Z"))
        let effective = try timeline().scheduleInForce(
            at: old.at,
            of: Job(spec: JobSpec(task: .shell(.init(command: ""))))
        )
        #expect(effective.schedule == "0 * * * *")
        #expect(try effective.until == at("2026-01-01T06:30:00Z"))
    }

    @Test func `finds future scheduled times, even during a pause`() throws {
        let future = try question("2026-01-01T10:30:00Z")
        #expect(future.dueStatus == .due)
        #expect(try timeline().span(at: future.at)?.period.isPaused == true)
        #expect(
            try timeline().next(after: at("2026-01-01T08:45:00Z")) == at("2026-01-01T09:00:00Z")
        )
    }

    @Test func `before the job was created uses its current schedule`() throws {
        #expect(try question("2025-12-31T23:30:00Z").dueStatus == .due)
        #expect(try question("2025-12-31T23:31:00Z").dueStatus == .notDue)
    }

    @Test func `finds a manual start that is not on the schedule`() throws {
        let byHand = try at("2026-01-01T07:11:03.001Z")
        let asked = try at("2026-01-01T07:11:03Z")
        let now = try at("2026-01-01T08:10:00Z")
        let question = WhyQuestion(asked, at: now, along: try timeline(), besides: [byHand])
        #expect(question.at == byHand)
        #expect(question.dueStatus == .notDue)
    }

    @Test func `lists each scheduled time of a range once, in order`() throws {
        let found = try timeline().scheduledTimes(
            from: at("2025-12-31T23:00:00Z"),
            through: at("2026-01-01T10:00:00Z"),
            limit: 100
        )
        // The current half-hourly schedule also applies before the creation at 00:00. The hourly
        // one applies from then until 06:30, and paused times are included.
        let expected = try [
            "2025-12-31T23:00:00Z", "2025-12-31T23:30:00Z", "2026-01-01T00:00:00Z",
            "2026-01-01T01:00:00Z", "2026-01-01T02:00:00Z", "2026-01-01T03:00:00Z",
            "2026-01-01T04:00:00Z", "2026-01-01T05:00:00Z", "2026-01-01T06:00:00Z",
            "2026-01-01T07:00:00Z", "2026-01-01T07:30:00Z", "2026-01-01T08:00:00Z",
            "2026-01-01T08:30:00Z", "2026-01-01T09:00:00Z", "2026-01-01T09:30:00Z",
            "2026-01-01T10:00:00Z",
        ].map(at)
        #expect(found == expected)
        let some = try timeline().scheduledTimes(
            from: at("2026-01-01T05:00:00.001Z"),
            through: at("2026-01-01T10:00:00Z"),
            limit: 2
        )
        #expect(try some == [at("2026-01-01T06:00:00Z"), at("2026-01-01T07:00:00Z")])
    }
}

@Suite struct `A backfill request` {
    private let now = Instant(unixSeconds: 1_800_000_000)

    private func refusal(_ document: Value) -> String? {
        do {
            try BackfillOptions(BackfillRequest(checking: document)).check(at: now)
            return nil
        } catch {
            return error.problem.detail
        }
    }

    @Test(
        arguments: [
            ([:], "from must be a time such as 2026-12-01T06:00:00Z."),
            (
                ["from": "2026-12-02T00:00:00Z", "to": "2026-12-01T00:00:00Z"],
                "to (2026-12-01T00:00:00Z) is earlier than from (2026-12-02T00:00:00Z)."
            ),
            (
                ["from": "2026-12-02T00:00:00Z", "to": "2028-12-01T00:00:00Z"],
                """
                to (2028-12-01T00:00:00Z) is in the future; the current time is \
                2027-01-15T08:00:00Z.
                """
            ),
            (
                ["from": "2026-12-01T00:00:00Z", "to": "2026-12-01T00:00:00Z", "limit": 10_001],
                "limit must be a number from 1 to 10000."
            ),
            (
                ["from": "2026-12-01T00:00:00Z", "to": "2026-12-01T00:00:00Z", "again": "yes"],
                #"this is "yes"; write true or false"#
            ),
        ] as [(Value, String)]
    )
    func `that is invalid is refused with a clear message`(_ document: Value, _ sentence: String) {
        #expect(refusal(document) == sentence)
    }
}
