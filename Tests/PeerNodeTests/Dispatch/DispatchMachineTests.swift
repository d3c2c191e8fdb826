// What is claimed and started, without a store and without a clock.

import CronEval
import JobList
import LockLease
import Platform
import Runner
import Scheduler
import Testing
import Vocabulary

@testable import PeerNode

@Suite struct `The decisions of a dispatcher` {
    private static let (a, b) = (UID("0011223344556677aa"), UID("0011223344556677bb"))
    private static let session = SessionID(7)

    /// A node with two jobs that are due every minute; it starts at Unix time 1_780_272_000.
    private struct Node {
        private let start = Instant(unixSeconds: 1_780_272_000)
        private let name = NodeName("n1")
        private var machine: DispatchMachine
        private var spec = JobSpec(
            task: .shell(ShellTask(command: "true")),
            schedule: "* * * * *"
        )

        init(
            storeLoss: StoreLossPolicy = .hold,
            slots: Int = 8,
            _ change: (inout JobSpec) -> Void = { _ in }
        ) {
            change(&spec)
            spec.storeLoss = storeLoss
            let scheduler = SchedulerMachine(
                me: name,
                settings: SchedulerSettings(),
                zones: ZoneCatalog(load: ZoneInfoFiles.bytes(named:)),
                seed: 1
            )
            machine = DispatchMachine(me: name, scheduler: scheduler, slots: slots)
            let hour = MonotonicInstant(sinceBoot: .seconds(3_600))
            let entries = [a, b].map { uid in
                JobEntry(
                    uid: uid,
                    name: ObjectKey(tenant: "default", kind: .job, name: uid.text),
                    revision: .zero,
                    job: Job(spec: spec),
                    createdAt: start
                )
            }
            _ = at(0, .began)
            _ = at(0, .trusted(session, until: hour))
            _ = at(0, .scheduler(.members([Candidate(name: name)])))
            _ = at(0, .scheduler(.put(entries)))
            _ = at(0, .scheduler(.cursors([a: start, b: start])))
        }

        /// Handles `event`, `seconds` after the start, and returns the machine's actions.
        mutating func at(
            _ seconds: Double,
            _ event: DispatchMachine.Event
        ) -> [DispatchMachine.Action] {
            let elapsed = Duration.seconds(seconds)
            let now = Moment(
                wall: start.advanced(by: elapsed),
                monotonic: MonotonicInstant(sinceBoot: elapsed)
            )
            return machine.handle(event, at: now)
        }

        /// Returns the id under which the claim of the first minute asks for its definitions.
        mutating func firstClaim() throws -> RequestID {
            let actions = at(60.1, .scheduler(.deadlineReached))
            let ids = actions.compactMap {
                if case .loadDefinitions(let id, _) = $0 { id } else { nil }
            }
            return try #require(ids.first)
        }

        /// Returns the id of the claim that is sent for both jobs after a minute.
        ///
        /// For jobs that use flows, this differs from the id that `firstClaim()` returns.
        mutating func sentClaim() throws -> RequestID {
            let actions = at(60.1, .definitionsLoaded(try firstClaim(), definitions([a, b])))
            let ids = actions.compactMap { if case .claim(let id, _, _) = $0 { id } else { nil } }
            return try #require(ids.first)
        }

        func definitions(_ uids: [UID]) -> [UID: JobDefinition] {
            Dictionary(
                uniqueKeysWithValues: uids.map { uid in
                    let key = ObjectKey(tenant: "default", kind: .job, name: uid.text)
                    return (uid, JobDefinition(name: key, digest: .zero, spec: spec))
                }
            )
        }

        var openCount: Int { machine.openCount }
    }

    /// The jobs that each claim among the actions names.
    private func claims(_ actions: [DispatchMachine.Action]) -> [[UID]] {
        actions.compactMap { action in
            if case .claim(_, let items, _) = action { items.map(\.job).sorted() } else { nil }
        }
    }

    private func grant(_ job: UID, digest: Digest = .zero) -> Grant {
        let instant = Instant(unixSeconds: 1_780_272_060)
        return Grant(
            run: RunID("run \(job.text)"),
            key: RunKey(job: job, scheduledTime: instant, shard: .whole, attempt: 1),
            cause: .schedule,
            fence: FencingToken(1),
            digest: digest
        )
    }

    @Test func `a job that cannot be read is left out of its claim`() throws {
        var node = Node()
        let id = try node.firstClaim()
        let actions = node.at(60.1, .definitionsLoaded(id, node.definitions([Self.b])))
        #expect(claims(actions) == [[Self.b]])
    }

    @Test func `nothing is claimed if no job can be read`() throws {
        var node = Node()
        let id = try node.firstClaim()
        #expect(claims(node.at(60.1, .definitionsLoaded(id, [:]))) == [])
    }

    @Test func `a store outage before the claim counts as an outage`() throws {
        // Applies `failure` to the first claim, and returns what is claimed at second 90.
        func subjects(after failure: (inout Node, RequestID) -> Void) throws -> [ClaimItem.Subject]
        {
            var node = Node(storeLoss: .skip)
            failure(&node, try node.firstClaim())
            let start = Instant(unixSeconds: 1_780_272_000)
            // Wake the node, give it the unchanged cursors, and wake it again, so that it claims.
            var options = node.at(90, .scheduler(.deadlineReached))
            options += node.at(90, .scheduler(.cursors([Self.a: start, Self.b: start])))
            options += node.at(90, .scheduler(.deadlineReached))
            guard
                case .loadDefinitions(let id, let uids)? = options.first(where: \.isLoadDefinitions)
            else {
                return []
            }
            return node.at(90, .definitionsLoaded(id, node.definitions(uids))).flatMap {
                action -> [ClaimItem.Subject] in
                guard case .claim(_, let items, _) = action else { return [] }
                return items.map(\.subject)
            }
        }
        let ofClaim = try subjects { node, id in
            _ = node.at(60.1, .definitionsLoaded(id, node.definitions([Self.a, Self.b])))
            _ = node.at(60.2, .failed(id, isUnknown: false))
        }
        // Both jobs are skipped for the outage, whether the claim or the earlier read has failed.
        #expect(ofClaim.count == 2 && "\(ofClaim)".contains("SkipReason.store"), "\(ofClaim)")
        #expect(
            try subjects { node, id in _ = node.at(60.2, .definitionsUnavailable(id)) } == ofClaim
        )
    }

    @Test func `a claim that may have been committed is resent with the same jobs`() throws {
        var node = Node()
        let id = try node.firstClaim()
        let jobs = [Self.a, Self.b]
        #expect(claims(node.at(60.1, .definitionsLoaded(id, node.definitions(jobs)))) == [jobs])
        // The first outcome is unknown. The second attempt is definitely refused, but the first may
        // still have been committed, so the claim is sent a third time.
        var sent = claims(node.at(60.2, .failed(id, isUnknown: true)))
        sent += claims(node.at(65, .scheduler(.deadlineReached)))
        #expect(sent == [jobs])
        sent = claims(node.at(65.1, .failed(id, isUnknown: false)))
        sent += claims(node.at(75, .scheduler(.deadlineReached)))
        #expect(sent == [jobs])
    }

    @Test func `a run with a missing result or wrong parameter fails finally, and names it`() throws
    {
        var node = Node { spec in
            var task = ShellTask(command: "true")
            task.environment = ["N": "{{after.x.rows}}"]
            spec.task = .shell(task)
            spec.retries.limit = 3
            spec.flow.parameters["day"] = JobParameter()
            spec.flow.parameters["day"]?.choices = ["monday"]
        }
        let id = try node.sentClaim()
        var grants = [grant(Self.a), grant(Self.b)]
        // The first run lacks a result that was too long; the second has a day that is no choice.
        grants[0].withheld = ["after.x.rows": .length]
        grants[1].inputs = ["after.x.rows": "1", "parameters.day": "friday"]
        var reasons: [String] = []
        for action in node.at(60.2, .claimed(id, grants.map { .won([$0]) })) {
            if case .start = action { Issue.record("it has started") }
            guard case .finish(let run) = action else { continue }
            #expect(run.report.state == .failed && run.report.retry == .never)
            reasons.append(run.report.reason)
        }
        try #require(reasons.count == 2)
        #expect(reasons[0].contains("{{after.x.rows}} \(ResultLoss.length.reason.text)"))
        #expect(reasons[1].contains("friday") && reasons[1].contains("monday"))
    }

    @Test func `an approval takes no slot`() throws {
        func claimsAgainWithTwoOpenRuns(of task: TaskSpec) throws -> Bool {
            var node = Node(slots: 2) { $0.task = task }
            let id = try node.sentClaim()
            _ = node.at(60.2, .claimed(id, [Self.a, Self.b].map { .won([grant($0)]) }))
            return node.at(120.1, .scheduler(.deadlineReached)).contains(where: \.isLoadDefinitions)
        }
        #expect(try claimsAgainWithTwoOpenRuns(of: .approval(ApprovalTask())))
        #expect(try !claimsAgainWithTwoOpenRuns(of: .shell(ShellTask(command: "true"))))
    }

    @Test func `a job's catch-up and its waiting start are claimed together`() throws {
        var node = Node(slots: 50) { $0.misfire = .all(limit: 2) }
        let time = Instant(unixSeconds: 1_780_272_001)
        let name = ObjectKey(tenant: "default", kind: .job, name: Self.a.text)
        let start = PendingStart(
            id: PendingStartID(1),
            key: RunKey(job: Self.a, scheduledTime: time),
            name: name,
            cause: .manual(by: "ann"),
            notBefore: time
        )
        _ = node.at(1, .runner(isOutdated: true))
        _ = node.at(60.1, .scheduler(.deadlineReached))
        // The outdated runner has held up all claims, so the job now also has times to catch up.
        _ = node.at(200, .pendingStarts([start], waiting: [Self.a: 1]))
        var claims: [[ClaimItem]] = []
        for case .loadDefinitions(let id, let jobs) in node.at(201, .runner(isOutdated: false)) {
            for case .claim(_, let items, _) in node.at(
                201,
                .definitionsLoaded(id, node.definitions(Array(Set(jobs))))
            ) {
                claims.append(items.filter { $0.job == Self.a })
            }
        }
        // There is one claim, with two items for the job: its catch-up and its waiting start.
        #expect(claims.map(\.count) == [2] && claims.joined().count { $0.catchUp != nil } == 1)
    }

    @Test func `nothing is claimed while the runner is outdated`() {
        var node = Node()
        _ = node.at(1, .runner(isOutdated: true))
        #expect(node.at(60.1, .scheduler(.deadlineReached)).filter(\.isLoadDefinitions).isEmpty)
        #expect(node.at(60.2, .runner(isOutdated: false)).filter(\.isLoadDefinitions).count == 1)
    }

    @Test func `an order says when a run that it must exclude could begin`() throws {
        let next = Instant(unixSeconds: 1_780_272_120)
        // A successor is a run that must not overlap with this one. `endOfTime` means that none can
        // begin, and `epoch` that one could begin as soon as the node is declared dead.
        let table: [((inout JobSpec) -> Void, Instant)] = [
            ({ _ in }, next),
            ({ $0.overlap = .queue }, next),
            ({ $0.overlap = .allow(limit: 2) }, next),
            ({ $0.overlap = .allow(limit: nil) }, .endOfTime),
            ({ $0.schedule = "@at 1780272060" }, .endOfTime),
            ({ $0.task = .approval(ApprovalTask()) }, .endOfTime),
            ({ $0.nodeLoss = .retry(limit: 1) }, .epoch),
            ({ $0.flow.pool = "warehouse" }, .epoch),
        ]
        for (row, (change, expected)) in table.enumerated() {
            var node = Node(storeLoss: .hold, change)
            _ = node.at(1, .pendingStarts([], waiting: [:]))
            let id = try node.sentClaim()
            let actions = node.at(60.2, .claimed(id, [Self.a, Self.b].map { .won([grant($0)]) }))
            let orders = actions.compactMap {
                if case .start(let order) = $0 { order } else { nil }
            }
            #expect(orders.map(\.successorAt) == [expected, expected], "row \(row)")
        }
    }

    @Test func `the runner is told of pending starts and edits that move a successor`() throws {
        var node = Node()
        _ = node.at(1, .pendingStarts([], waiting: [:]))
        let id = try node.sentClaim()
        _ = node.at(60.2, .claimed(id, [Self.a, Self.b].map { .won([grant($0)]) }))
        let (atOnce, nextMinute, nextHour): (Int64, Int64, Int64) = (
            0, 1_780_272_120, 1_780_275_600
        )
        func successorTimes(after event: DispatchMachine.Event) -> [Int64] {
            node.at(61, event).compactMap {
                if case .successor(_, let time) = $0 { time.unixSeconds } else { nil }
            }
        }
        // A waiting start could begin at once. Without it, the next scheduled time counts again.
        #expect(successorTimes(after: .pendingStarts([], waiting: [Self.a: 1])) == [atOnce])
        #expect(successorTimes(after: .pendingStarts([], waiting: [:])) == [nextMinute])
        var entry = JobEntry(
            uid: Self.a,
            name: ObjectKey(tenant: "default", kind: .job, name: Self.a.text),
            revision: Revision(epoch: 1, sequence: 1),
            job: Job(spec: JobSpec(task: .shell(ShellTask(command: "true")), schedule: "@hourly")),
            createdAt: .epoch
        )
        #expect(successorTimes(after: .scheduler(.put([entry]))) == [nextHour])
        // From here on it follows the other job, which is due every minute.
        entry.job.spec.schedule = nil
        entry.job.spec.flow.after = ["b": .succeeded]
        entry.job.links.after = ["b": Self.b]
        var survey = JobSurvey(
            revisions: [Self.a: entry.revision],
            requestedAt: Instant(unixSeconds: 1_780_272_061)
        )
        survey.definitions = node.definitions([Self.b])
        survey.definitions[Self.a] = JobDefinition(
            name: entry.name,
            digest: .zero,
            spec: entry.job.spec,
            links: entry.job.links
        )
        #expect(successorTimes(after: .surveyed(survey)) == [nextMinute])
        // While the job that it follows is running, it could be started at any moment.
        survey.running = [Self.b]
        #expect(successorTimes(after: .surveyed(survey)) == [atOnce])
        survey.running = []
        // One idle survey changes nothing, since the chain may just be between two jobs.
        #expect(successorTimes(after: .surveyed(survey)) == [])
        #expect(successorTimes(after: .surveyed(survey)) == [nextMinute])
        entry.job.spec.nodeLoss = .retry(limit: 1)
        #expect(successorTimes(after: .scheduler(.put([entry]))) == [atOnce])
    }

    @Test(arguments: RequiredOutcome.allCases, RequiredOutcome.allCases)
    func `the runner is told if a follower would start after the run is lost`(
        second: RequiredOutcome,
        third: RequiredOutcome
    ) throws {
        var node = Node()
        _ = node.at(1, .pendingStarts([], waiting: [:]))
        let id = try node.sentClaim()
        _ = node.at(60.2, .claimed(id, [Self.a, Self.b].map { .won([grant($0)]) }))
        let chain = [Self.a, UID("second"), UID("third")]
        var survey = JobSurvey(revisions: [Self.a: .zero], requestedAt: .epoch)
        for (index, uid) in chain.enumerated() {
            let job = try #require(node.definitions([uid])[uid])
            var (spec, links) = (job.spec, JobLinks())
            links.followers["next"] = chain.dropFirst(index + 1).first
            if index > 0 {
                links.after = ["before": chain[index - 1]]
                spec.flow.after = ["before": index == 1 ? second : third]
            }
            survey.definitions[uid] = JobDefinition(
                name: job.name,
                digest: .zero,
                spec: spec,
                links: links
            )
        }
        let told = node.at(61, .surveyed(survey)).compactMap {
            if case .successor(_, let time) = $0 { time } else { nil }
        }
        // A lost run meets every requirement but `succeeded`. In that case the second job is
        // skipped, which meets only `ended` for the third.
        let wouldStartFollower = second != .succeeded || third == .ended
        #expect(told == (wouldStartFollower ? [.epoch] : []))
    }

    @Test func `after an outage, ends have time to reach the store before claims`() {
        var node = Node()
        _ = node.at(1, .trusted(Self.session, until: .boot + .seconds(7)))
        _ = node.at(60.1, .scheduler(.deadlineReached))
        // The session lapsed at second 7. Claims wait for two seconds after the renewal at 70.
        let isAtWork = [70, 70.1, 72.5].map { second in
            !node.at(second, .trusted(Self.session, until: .boot + .seconds(second + 6))).isEmpty
        }
        #expect(isAtWork == [false, false, true])
    }

    @Test func `runs whose job differs from the store's copy are given back, the rest start`()
        throws
    {
        var node = Node()
        let id = try node.firstClaim()
        _ = node.at(60.1, .definitionsLoaded(id, node.definitions([Self.a, Self.b])))
        let grants = [grant(Self.a, digest: Digest(high: 1, low: 1)), grant(Self.b)]
        let actions = node.at(60.2, .claimed(id, grants.map { .won([$0]) }))
        var told: [String] = []
        for action in actions {
            switch action {
            case .start(let order): told.append("start \(order.grant.run.text)")
            case .refuse(let grant, let why): told.append("refuse \(grant.run.text): \(why)")
            case .finish(let run): told.append("finish \(run.report.run.text) \(run.report.state)")
            default: break
            }
        }
        #expect(
            told == [
                "start run \(Self.b.text)", "refuse run \(Self.a.text): differs",
                "finish run \(Self.a.text) returned",
            ]
        )
        #expect(node.openCount == 1)
    }

    @Test func `a node that cannot start tasks claims nothing until it can`() throws {
        var node = Node { $0.retries.backoff = .seconds(60) }
        let id = try node.sentClaim()
        _ = node.at(60.2, .claimed(id, [Self.a, Self.b].map { .won([grant($0)]) }))
        _ = node.at(60.3, .host(canStart: false))
        let ending = RunEnding(Reasons.endings.journalUnwritable("no space"))
        let actions = node.at(60.3, .ended([RunReport(grant(Self.a), .returned, nil, ending)]))
        let ends = actions.compactMap { if case .finish(let run) = $0 { run } else { nil } }
        // The run that was given back may be claimed at once, despite the backoff of 60 seconds.
        #expect(ends.map { $0.completion(chance: 0.5).retryDelay } == [.zero])
        let whileFull = node.at(120.1, .scheduler(.deadlineReached)).filter(\.isLoadDefinitions)
        let afterwards = node.at(120.2, .host(canStart: true)).filter(\.isLoadDefinitions)
        #expect(whileFull.isEmpty && !afterwards.isEmpty)
    }

    @Test func `runs won by a former session are not started`() throws {
        var node = Node()
        let id = try node.firstClaim()
        _ = node.at(60.1, .definitionsLoaded(id, node.definitions([Self.a, Self.b])))
        _ = node.at(60.2, .trusted(nil, until: nil))
        let actions = node.at(60.3, .claimed(id, [.won([grant(Self.a)]), .won([grant(Self.b)])]))
        let starts = actions.filter { if case .start = $0 { true } else { false } }
        #expect(starts.isEmpty)
        #expect(node.openCount == 0)
    }
}

extension DispatchMachine.Action {
    fileprivate var isLoadDefinitions: Bool {
        if case .loadDefinitions = self { true } else { false }
    }
}
