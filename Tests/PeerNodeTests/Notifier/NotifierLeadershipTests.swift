import Gossip
import LockLease
import Manifests
import Messages
import Testing
import Verdicts
import Vocabulary

@testable import Notifier
@testable import Operations

/// Guards against one node that suppresses all alerts, and against leadership that never settles.
@Suite struct `The notifier's leadership` {
    @Test
    func `costs an idle cluster under a wake-up a second, and all but three nodes one read`() {
        let fixture = NotifierFixture(nodes: 6, policy: ["when": "failed"])
        fixture.pass(seconds: 600)
        // A node ticks every 2 s, so about 300 times. Only the three top-ranked nodes keep polling.
        #expect(fixture.wakes.count == 6 && fixture.wakes.values.allSatisfy { $0 < 310 })
        #expect(fixture.storeReads.values.sorted().prefix(3) == [1, 1, 1])
    }

    @Test func `maintains the problem list without any channel or policy`() {
        let fixture = NotifierFixture(channels: [:], policy: nil)
        fixture.end(.failed)
        fixture.pass(seconds: 1)
        #expect(fixture.incidents.map(\.topic.kind) == [.failed] && fixture.requests.isEmpty)
        fixture.end(.succeeded)
        fixture.pass(seconds: 1)
        #expect(fixture.ledger.count == 1)  // Only the notifier's own record is left.
    }

    @Test func `moves to another node if a send fails for a local reason`() {
        let fixture = NotifierFixture(nodes: 3, policy: ["when": "failed"])
        fixture.pass(seconds: 3)
        let unable = fixture.notifier
        fixture.answer = { _, node in
            node == unable ? .hostFailure(.later, "no route") : Attempt(.sent, "")
        }
        fixture.end(.failed)
        fixture.pass(seconds: 10)
        #expect(fixture.arrived.map { $0.node == unable } == [false] && fixture.notifier != unable)
    }

    @Test func `is handed over again at once by a node that had to take it back`() throws {
        let fixture = NotifierFixture(nodes: 2, policy: ["when": "failed"])
        fixture.pass(seconds: 3)
        let unable = fixture.notifier
        let other = try #require(fixture.members.firstIndex { $0.name.text != unable })
        fixture.answer = { _, node in
            node == unable ? .hostFailure(.later, "no route") : Attempt(.sent, "")
        }
        fixture.end(.failed, of: "a")
        fixture.pass(seconds: 10)
        // The node that took over fails, so the one that cannot send has to lead again.
        fixture.stalled = [fixture.notifier]
        fixture.members[other].version.state = .failed
        fixture.pass(seconds: 20)
        #expect(fixture.notifier == unable)
        fixture.end(.failed, of: "b")
        fixture.pass(seconds: 10)
        fixture.stalled = []
        fixture.members[other].version.state = .alive
        fixture.pass(seconds: 8)
        #expect(fixture.arrived.map(\.message.alert?.subject) == ["a", "b"])
    }

    @Test func `alternates between two nodes that each reach one channel`() {
        let channels = ["hook": "webhook", "other": "webhook"]
        let fixture = NotifierFixture(nodes: 2, channels: channels, policy: ["when": "failed"])
        fixture.add(.policy, "second", ["when": "failed", "channel": "other"])
        fixture.answer = { message, node in
            (node == "n1") == (message.address.channel == "hook")
                ? Attempt(.sent, "") : .hostFailure(.later, "no route")
        }
        for (number, job) in ["a", "b", "c"].enumerated() {
            fixture.end(.failed, of: job)
            fixture.pass(seconds: 30)
            #expect(fixture.arrived.count == 2 * (number + 1))
        }
        let tries = fixture.requests.count
        fixture.pass(seconds: 600)
        #expect(fixture.requests.count == tries)
    }

    @Test func `is not offered repeatedly to a node that does not take it`() throws {
        let fixture = NotifierFixture(nodes: 2, policy: ["when": "failed"])
        fixture.stalled = ["n2"]
        fixture.members[0].tags = ["courier": "no"]  // n1 opts out of being the notifier.
        fixture.pass(seconds: 30)
        // n2 did not take over, so n1 leads again, and waits 300 s before its next hand-over.
        for _ in 0..<200 {
            fixture.pass(seconds: 1)
            try #require(fixture.notifier == "n1")
        }
    }

    @Test
    func `still moves for one tenant when another has a hundred unreachable channels`() {
        var record = NotifierRecord(nil)
        record.node = "n1"
        let channel = { ObjectKey(tenant: $0, kind: .channel, name: $1) }
        for number in 0..<100 {
            record.recordHostFailure(at: channel("greedy", "c\(number)"), at: .epoch)
        }
        // Only ten channels per tenant are recorded; its others count as failing on every node,
        // which prevents hand-overs for them.
        let faults = ["greedy", "shop"].map {
            record.hasHostFailure(NodeName("n2"), at: channel($0, "ops"), at: .epoch)
        }
        #expect(faults == [true, false])
    }

    @Test func `does not wait for a node without a session`() {
        let fixture = NotifierFixture(nodes: 5, policy: ["when": "failed"])
        fixture.pass(seconds: 20)
        // The three nodes that keep polling lose their sessions, so one of the other two must lead.
        let standbys = fixture.storeReads.filter { $1 > 1 }.map(\.key)
        fixture.stalled = Set(standbys)
        for place in fixture.members.indices
        where standbys.contains(fixture.members[place].name.text) {
            fixture.members[place].flags = .sessionLost
        }
        fixture.end(.failed)
        fixture.pass(seconds: 60)
        #expect(standbys.count == 3 && fixture.arrived.count == 1)
    }

    @Test func `reports a store outage alongside a notifier of release 0.2.0`() {
        let fixture = NotifierFixture(nodes: 2, policy: ["when": "store-trouble"])
        var election = LeaderElection(NodeName("n1"))
        election.rank(fixture.members)
        // Of the two nodes, `first` is the one that reports outages, and `1 - first` the other.
        let first = election.reportsOutages(isReadable: false) ? 0 : 1
        fixture.members[1 - first].release = "0.2.0"
        // Stalling `first` at the start lets the old node become the notifier.
        fixture.stalled = [fixture.members[first].name.text]
        fixture.pass(seconds: 1)
        fixture.stalled = []
        fixture.pass(seconds: 10)
        fixture.isStoreAway = true
        fixture.pass(seconds: 30)
        #expect(fixture.arrived.map(\.node) == [fixture.members[first].name.text])
    }

    @Test(arguments: [true, false], [true, false])
    func `has one node report a store outage while sessions expire`(hasOld: Bool, isReadable: Bool)
    {
        var members = NotifierFixture(nodes: 5, policy: ["when": "store-trouble"]).members
        func reportingNodes() -> [NodeName] {
            members.filter { member in
                var election = LeaderElection(member.name)
                election.rank(members)
                return member.release != "0.2.0" && election.pollsStore && election.watchesStore
                    && election.reportsOutages(isReadable: isReadable)
            }.map(\.name)
        }
        let first = reportingNodes()
        if hasOld, let other = members.firstIndex(where: { [$0.name] != first }) {
            members[other].release = "0.2.0"
        }
        // The reporting node loses its session first. A new reporter would repeat the alert.
        let places = members.indices.sorted { one, _ in [members[one].name] == first }
        for place in places where members[place].release != "0.2.0" {
            members[place].flags = .sessionLost
            #expect(reportingNodes() == first && first.count == 1)
        }
    }

    @Test func `leaves to a first node of release 0.2.0 only what that release detects`() {
        var members = NotifierFixture(nodes: 2, policy: ["when": "store-trouble"]).members
        var election = LeaderElection(members[0].name)
        election.rank(members)
        // The top-ranked node gets 0.2.0, which detects an outage only if reads fail too.
        let old = election.reportsOutages(isReadable: false) ? 0 : 1
        members[old].release = "0.2.0"
        election = LeaderElection(members[1 - old].name)
        election.rank(members)
        #expect(
            election.reportsOutages(isReadable: true) && !election.reportsOutages(isReadable: false)
        )
    }

    @Test func `causes no alert storm when the store is down every seven minutes`() {
        let fixture = NotifierFixture(policy: ["when": "store-trouble"])
        fixture.pass(seconds: 3)
        // Eight outages cause five messages. The titles are cut to four letters: STOR is the
        // outage, RECO is RECOVERED, and UNST is UNSTABLE, for a problem that has returned.
        for _ in 0..<8 {
            fixture.isStoreAway = true
            fixture.pass(seconds: 20)
            fixture.isStoreAway = false
            fixture.pass(seconds: 400)
        }
        #expect(
            fixture.arrived.map { $0.title.prefix(4) } == ["STOR", "RECO", "UNST", "RECO", "UNST"]
        )
    }

    @Test func `does not rotate for ever if no node can send`() {
        let fixture = NotifierFixture(nodes: 3, policy: ["when": "failed"])
        fixture.answer = { _, _ in .hostFailure(.later, "no route") }
        fixture.end(.failed)
        fixture.pass(seconds: 7_200)
        let nodes = fixture.requests.map(\.node)
        // Each node gets one turn, so the sender changes only twice.
        #expect(Set(nodes).count == 3 && zip(nodes, nodes.dropFirst()).count { $0 != $1 } == 2)
        #expect(fixture.incidents.contains { $0.topic.kind == .channelTrouble })
    }

    @Test func `is reacquired at once after its record was changed, and refuses nothing`() {
        let fixture = NotifierFixture(channels: ["hook": "slack"], policy: ["when": "failed"])
        fixture.end(.failed, of: "a")
        fixture.pass(seconds: 1)
        // A trailing space changes the record's bytes, as the removal of a tenant does.
        fixture.ledger[MessageKeys.notifier]?.append(0x20)
        fixture.end(.failed, of: "b")
        fixture.pass(seconds: 30)
        #expect(fixture.arrived.map(\.title) == ["2 FAILED"])  // Both alerts, in one digest.
    }

    @Test func `is given up by a node that should not be notifier, unless it is the last`() throws {
        let fixture = NotifierFixture(nodes: 2, policy: nil)
        fixture.pass(seconds: 3)
        let first = fixture.notifier
        let place = try #require(fixture.members.firstIndex { $0.name.text == first })
        fixture.members[place].tags = ["courier": "no"]
        fixture.pass(seconds: 10)
        #expect(![first, ""].contains(fixture.notifier))
        fixture.stalled = [fixture.notifier]
        fixture.members[1 - place].version.state = .failed
        fixture.pass(seconds: 20)
        #expect(fixture.notifier == first)
    }

    @Test
    func `is taken from a stalled node with a session, which then sends nothing`() {
        let fixture = NotifierFixture(nodes: 2, policy: ["when": "failed"])
        fixture.pass(seconds: 3)
        let former = fixture.notifier
        fixture.stalled = [former]
        fixture.end(.failed)
        // A notifier counts as stalled after 30 s.
        fixture.pass(seconds: 25)
        #expect(fixture.requests.isEmpty)
        fixture.pass(seconds: 10)
        fixture.stalled = []
        fixture.pass(seconds: 60)
        #expect(fixture.requests.map { $0.node == former } == [false])
        // A delivery times out after 10 s.
        let request = fixture.requests[0]
        #expect(request.deadline?.sinceBoot == .seconds(request.second + 10))
    }

    @Test func `reports a store that was down twice as recovered after five minutes`() {
        let fixture = NotifierFixture(policy: ["when": "store-trouble"])
        // The second outage follows within an hour, so it is UNSTABLE and its recovery is delayed.
        for secondsUp in [1_200, 310] {
            fixture.pass(seconds: 3)
            fixture.isStoreAway = true
            fixture.pass(seconds: 30)
            fixture.isStoreAway = false
            fixture.pass(seconds: secondsUp)
        }
        #expect(fixture.arrived.map { $0.title.prefix(4) } == ["STOR", "RECO", "UNST", "RECO"])
    }

    @Test func `reports a store outage from the node that reaches the channel`() {
        let fixture = NotifierFixture(nodes: 3, policy: ["when": ["failed", "store-trouble"]])
        fixture.pass(seconds: 3)
        // The rounds are over an hour apart, so that no outage counts as a return of the last.
        for unable in ["n1", "n2", "n3"] {
            fixture.answer = { _, node in
                node == unable ? .hostFailure(.later, "no route") : Attempt(.sent, "")
            }
            fixture.end(.failed, of: unable)
            fixture.pass(seconds: 30)
            let former = fixture.arrived.count
            fixture.isStoreAway = true
            fixture.pass(seconds: 30)
            #expect(fixture.arrived.dropFirst(former).map(\.message.alert?.kind) == [.storeTrouble])
            fixture.isStoreAway = false
            fixture.pass(seconds: 3_700)
        }
    }

    @Test(arguments: [true, false])
    func `keeps alerts firing without the store, unless another may have taken over`(
        areAllSessionsLost: Bool
    ) {
        let channels = ["hook": "alertmanager"]
        let fixture = NotifierFixture(nodes: 2, channels: channels, policy: ["when": "failed"])
        fixture.end(.failed)
        fixture.pass(seconds: 3)
        fixture.isStoreAway = true
        // If no other node has a session, none can have taken over, so the notifier goes on.
        for place in fixture.members.indices {
            fixture.members[place].flags[.sessionLost] = areAllSessionsLost
        }
        fixture.pass(seconds: 600)
        // The alert is sent once, and then again in each of the ten minutes.
        #expect(fixture.arrived.count == (areAllSessionsLost ? 11 : 1))
    }

    @Test func `reports a node without a session once, but not just after a store outage`() {
        let kinds: Value = ["session-lost", "ends-late", "list-diverged"]
        let fixture = NotifierFixture(nodes: 2, policy: ["when": kinds])
        // Six seconds are within the grace of five scans, so only the longer loss is reported:
        // once when it begins, and once when it ends.
        for seconds in [6, 60] {
            fixture.members[1].flags = [.sessionLost, .resultsDelayed, .stale]
            fixture.pass(seconds: seconds)
            fixture.members[1].flags = []
            fixture.pass(seconds: 200)
        }
        #expect(fixture.arrived.map(\.message.alert?.kind) == [.sessionLost, .sessionLost])
    }

    @Test(arguments: [true, false])
    func `reports an unavailable or full store once, whichever node is the notifier`(isFull: Bool) {
        for notifier in ["n1", "n2", "n3"] {
            let fixture = NotifierFixture(nodes: 3, policy: ["when": "store-trouble"])
            // Stalling the others for a second makes `notifier` the leader.
            fixture.stalled = Set(["n1", "n2", "n3"]).subtracting([notifier])
            fixture.pass(seconds: 1)
            fixture.stalled = []
            fixture.pass(seconds: 20)
            fixture.isStoreAway = !isFull
            fixture.isStoreFull = isFull
            fixture.pass(seconds: 90)
            #expect(
                fixture.arrived.map { $0.title.contains("cannot write") } == [isFull],
                "\(notifier)"
            )
            fixture.isStoreAway = false
            fixture.isStoreFull = false
            fixture.pass(seconds: 70)
            #expect(fixture.arrived.dropFirst().map(\.title) == ["RECOVERED store"], "\(notifier)")
        }
    }
}

/// Guards against work that is not done while nothing happens.
@Suite struct `A health scan` {
    /// A fixture whose scans see `etl` running, and an overdue start behind it for each cause.
    private func fixture(
        _ policy: Value?,
        job spec: JobSpec = NotifierFixture.job,
        nodes: Int = 1,
        starts causes: @escaping () -> [Cause]
    ) -> NotifierFixture {
        let fixture = NotifierFixture(nodes: nodes, policy: policy)
        fixture.snapshot = { [unowned fixture] now in
            let run = fixture.run(.open)
            var job = Job(spec: spec)
            if fixture.paused.contains("etl") {
                job = job.paused(reason: "", until: nil, at: .epoch)
            }
            let starts = causes().map { cause in
                PendingStart(
                    id: PendingStartID(1),
                    key: run.key,
                    name: run.name,
                    cause: cause,
                    notBefore: NotifierFixture.beginning
                )
            }
            var store = ClaimDryRun.Job(cursor: now, isRunning: true)
            store.starts = starts.map { .init($0, refusal: .overlap) }
            let nodes = NodeFacts(fixture.members)
            let waits = JobWaits(
                of: run.name,
                uid: run.key.job,
                job,
                store: store,
                nodes: nodes,
                at: now
            )
            var seen = JobSnapshot(run.name, uid: run.key.job, job, at: now)
            seen.record(waits.placement, among: fixture.members)
            seen.record(waits)
            var snapshot = ScanSnapshot()
            snapshot.jobs = [seen]
            return snapshot
        }
        return fixture
    }

    @Test(arguments: [Cause.schedule, .manual(by: "ada"), .retry(of: RunID("R")), .after, .queued])
    func `reports a late start, whatever it waits for`(cause: Cause) {
        let fixture = fixture(["when": "late", "late_by": "5s"]) { [cause] }
        fixture.pass(seconds: 10)
        #expect(fixture.arrived.map(\.message.alert?.kind) == [.late])
    }

    @Test func `reports a late start after 15 minutes without a policy, but no backfill`() {
        var causes = [Cause.backfill(by: "ada"), .shard(on: nil)]
        let fixture = fixture(nil) { causes }
        fixture.pass(seconds: 1_000)
        #expect(fixture.incidents.isEmpty)
        causes.append(.schedule)
        fixture.pass(seconds: 2)
        #expect(fixture.incidents.map(\.topic.kind) == [.late])
    }

    @Test(arguments: [Incident.Ending.ended, .paused, .recovered])
    func `reports a job without a node once, and describes the end accurately`(
        ending: Incident.Ending
    ) {
        var spec = NotifierFixture.job
        spec.selector.tags = ["room": "cellar"]
        var causes = [Cause.after]
        let fixture = fixture(["when": ["late", "no-node"], "late_by": "5s"], job: spec) { causes }
        fixture.pass(seconds: 60)
        #expect(fixture.incidents.count == 2)  // It is late and has no node; only one alerts.
        #expect(
            fixture.arrived.first?.title.hasSuffix(
                "n1 does not match the job's where field: room=cellar"
            ) == true
        )
        switch ending {
        case .ended, .deleted: causes = []
        case .paused: fixture.paused = ["etl"]
        case .recovered:
            fixture.members[0].tags = spec.selector.tags
            causes = []
            fixture.postFact(.started(fixture.run(.open)))
        }
        fixture.pass(seconds: 6)
        // The first message opens the incident, and the second ends it.
        #expect(fixture.arrived.map(\.message.alert?.kind) == [.noNode, .noNode])
        #expect(fixture.arrived.last?.message.alert?.ending == ending && fixture.incidents.isEmpty)
    }

    @Test(arguments: [4, 20])
    func `counts the lack of a node from when the node was lost`(secondsAway: Int) {
        var spec = NotifierFixture.job
        spec.selector.tags = ["room": "cellar"]
        let fixture = fixture(["when": "no-node"], job: spec) { [.queued] }
        for (tags, seconds) in [(spec.selector.tags, 60), ([:], secondsAway)] {
            fixture.members[0].tags = tags
            fixture.pass(seconds: seconds)
        }
        // The incident opens once no node has been able to run the job for 10 s.
        #expect(fixture.incidents.map(\.topic.kind) == (secondsAway > 10 ? [.noNode] : []))
    }

    @Test func `reports an app without workers after a minute, not each of its jobs`() {
        let spec = JobSpec(task: .worker(WorkerTask(app: "billing", handler: "pay")))
        var causes = [Cause.schedule]
        let fixture = fixture(["when": ["no-worker", "no-node"]], job: spec) { causes }
        // Its start has waited for a while when the node gives the worker up.
        fixture.members[0].tags = [AppName("billing", in: "default").tag: "9"]
        fixture.pass(seconds: 30)
        fixture.members[0].tags = [:]
        fixture.pass(seconds: 55)
        #expect(fixture.arrived.isEmpty)
        fixture.pass(seconds: 60)
        fixture.members[0].tags = [AppName("billing", in: "default").tag: "9"]
        causes = []
        fixture.pass(seconds: 6)
        let titles = [
            "NO WORKER billing: the app billing has jobs, and no worker", "RECOVERED billing",
        ]
        #expect(fixture.arrived.map(\.title) == titles)
    }

    @Test func `reports an unresponsive runner from another node, not the jobs that it blocks`() {
        var spec = NotifierFixture.job
        spec.selector.nodes = [NodeName("n1")]
        let fixture = fixture(["when": ["runner-silent", "no-node"]], job: spec, nodes: 2) {
            [.schedule]
        }
        // Stalling n2 at the start makes n1 the notifier, so n1 has to hand over.
        fixture.stalled = ["n2"]
        fixture.pass(seconds: 1)
        fixture.stalled = []
        fixture.members[0].flags = .runnerUnresponsive
        fixture.pass(seconds: 120)
        #expect(Set(fixture.incidents.map(\.topic.kind)) == [.runnerSilent, .noNode])
        #expect(fixture.requests.map(\.title) == ["RUNNER SILENT n1: its runner is not responding"])
        #expect(fixture.requests.map(\.node) == ["n2"])
        #expect(fixture.requests.first?.message.document.text.contains("rota status") == true)
    }

    @Test func `lists a waiting approval, and a long run only by a policy's threshold`() {
        for policy in [nil, ["when": "too-long", "longer_than": "5s"]] as [Value?] {
            let fixture = NotifierFixture(policy: policy)
            var run = fixture.run(.open)
            fixture.snapshot = { _ in
                var snapshot = ScanSnapshot()
                if run.state.isOpen {
                    snapshot.runs = [(run, JobSpec(task: .approval(ApprovalTask())))]
                }
                return snapshot
            }
            fixture.pass(seconds: 7_200)
            #expect(
                Set(fixture.incidents.map(\.topic.kind))
                    == (policy == nil ? [.approval] : [.approval, .tooLong])
            )
            run.state = .succeeded
            fixture.postFact(.ended(RunEnd(run, .finished(.succeeded), job: NotifierFixture.job)))
            fixture.pass(seconds: 2)
            #expect(fixture.incidents.isEmpty)
        }
    }

    @Test func `that fails delays no failure alert, and is listed if it keeps failing`() {
        let fixture = NotifierFixture(policy: ["when": "failed"])
        fixture.scanError = "no such table"
        fixture.end(.failed)
        // Failing scans are listed after 30 s, which lies between these checks at 20 s and 45 s.
        let codes = [20, 25].map { seconds in
            fixture.pass(seconds: seconds)
            return fixture.incidents.filter { $0.topic.kind == .checkFailed }.map(\.reason.code)
        }
        #expect(fixture.arrived.count == 1 && codes == [[], ["patrol-fails"]])
    }

    @Test(arguments: ["a hand-over", "failing patrols"])
    func `keeps one incident for lost events, until it is acknowledged, despite`(
        what: String
    ) throws {
        let fixture = NotifierFixture(nodes: 2, policy: ["when": "node-down"])
        fixture.hasLostEvents = true
        fixture.pass(seconds: 45)
        if what == "a hand-over" {
            fixture.stalled = [fixture.notifier]
        } else {
            fixture.scanError = "no such table"
        }
        fixture.pass(seconds: 3_700)
        let loss = try #require(fixture.incidents.first { $0.reason.code == "events-lost" })
        #expect(loss.closed == nil)
        var acknowledgement = Silence(incident: loss.id)
        acknowledgement.tenant = loss.topic.tenant
        acknowledgement.since = fixture.now
        acknowledgement.until = .endOfTime
        fixture.silences = [acknowledgement]
        fixture.pass(seconds: 70)
        #expect(NotifierRecord(fixture.ledger[MessageKeys.notifier]).eventLoss == nil)
        let told = fixture.arrived.map(\.message).filter {
            $0.alert?.subject == Incident.eventsSubject
        }
        #expect(told.count == 2)  // One message opens the incident, and one ends it.
        #expect(told.last?.document.text.contains("Missed alerts are not sent") == true)
    }

    @Test func `does not report the run of a deleted job`() {
        let fixture = NotifierFixture(policy: ["when": "too-long", "longer_than": "1s"])
        var snapshot = ScanSnapshot()
        snapshot.runs = [(fixture.run(.open), nil)]  // A deleted job has no spec.
        fixture.snapshot = { _ in snapshot }
        fixture.pass(seconds: 20)
        #expect(fixture.requests.isEmpty)
    }

    @Test func `tracks the current overlong run of a job that keeps running too long`() {
        let fixture = NotifierFixture(policy: ["when": "too-long", "longer_than": "1s"])
        for state in [RunState.succeeded, .succeeded, .timedOut] {
            var snapshot = ScanSnapshot()
            var run = fixture.run(.open)
            snapshot.runs = [(run, NotifierFixture.job)]
            fixture.snapshot = { _ in snapshot }
            fixture.pass(seconds: 10)
            snapshot.runs = []
            run.state = state
            run.finishedAt = fixture.now
            fixture.postFact(.ended(RunEnd(run, .finished(state), job: NotifierFixture.job)))
            fixture.pass(seconds: 10)
        }
        // The titles begin with TOO LONG, RECOVERED, UNSTABLE and CLOSED.
        #expect(fixture.arrived.map { $0.title.prefix(4) } == ["TOO ", "RECO", "UNST", "CLOS"])
    }

    @Test func `finds a failure that had no event, and reports it once`() {
        let fixture = NotifierFixture(policy: ["when": "failed"])
        var snapshot = ScanSnapshot()
        snapshot.failures = [
            RunEnd(fixture.run(.failed), .finished(.failed), job: NotifierFixture.job)
        ]
        fixture.snapshot = { _ in snapshot }
        fixture.pass(seconds: 20)
        #expect(fixture.arrived.count == 1 && fixture.incidents.map(\.count) == [1])
    }

    @Test func `keeps a dead node in the list without a policy, also once gossip has forgotten it`()
    {
        let fixture = NotifierFixture(nodes: 2, policy: nil)
        fixture.stalled = ["n2"]
        fixture.members[1].version.state = .failed
        fixture.pass(seconds: 5)
        fixture.members.removeLast()
        fixture.pass(seconds: 300)
        #expect(fixture.incidents.map(\.topic) == [.init(.nodeDown, "n2", in: "default")])
    }
}
