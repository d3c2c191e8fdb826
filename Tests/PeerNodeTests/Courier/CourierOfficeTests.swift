import Gossip
import LockLease
import Manifests
import Messages
import Testing
import Vocabulary

@testable import Courier
@testable import Operations

/// What these are to catch: a fleet that one node can silence, and one that never rests.
@Suite struct `The courier's office` {
    @Test
    func `costs an idle cluster less than a wake a second, and all but three nodes one question`() {
        let office = PostOffice(nodes: 6, policy: ["when": "failed"])
        office.pass(seconds: 600)
        #expect(office.wakes.count == 6 && office.wakes.values.allSatisfy { $0 < 310 })
        #expect(office.questions.values.sorted().prefix(3) == [1, 1, 1])
    }

    @Test func `keeps the list without any channel or policy`() {
        let office = PostOffice(channels: [:], policy: nil)
        office.end(.failed)
        office.pass(seconds: 1)
        #expect(office.incidents.map(\.topic.kind) == [.failed] && office.requests.isEmpty)
        office.end(.succeeded)
        office.pass(seconds: 1)
        #expect(office.ledger.count == 1)
    }

    @Test func `goes to another node if a try fails by this one's own fault`() {
        let office = PostOffice(nodes: 3, policy: ["when": "failed"])
        office.pass(seconds: 3)
        let unable = office.courier
        office.answer = { _, node in
            node == unable ? .hostFault(.later, "no route") : Attempt(.sent, "")
        }
        office.end(.failed)
        office.pass(seconds: 10)
        #expect(office.arrived.map { $0.node == unable } == [false] && office.courier != unable)
    }

    @Test func `is handed on again at once by a node that has had to come back`() throws {
        let office = PostOffice(nodes: 2, policy: ["when": "failed"])
        office.pass(seconds: 3)
        let closed = office.courier
        let other = try #require(office.members.firstIndex { $0.name.text != closed })
        office.answer = { _, node in
            node == closed ? .hostFault(.later, "no route") : Attempt(.sent, "")
        }
        office.end(.failed, of: "a")
        office.pass(seconds: 10)
        office.stalled = [office.courier]
        office.members[other].standing.state = .failed
        office.pass(seconds: 20)
        #expect(office.courier == closed)
        office.end(.failed, of: "b")
        office.pass(seconds: 10)
        office.stalled = []
        office.members[other].standing.state = .alive
        office.pass(seconds: 8)
        #expect(office.arrived.map(\.message.alert?.subject) == ["a", "b"])
    }

    @Test func `goes back and forth between two nodes that each reach one channel`() {
        let channels = ["hook": "webhook", "other": "webhook"]
        let office = PostOffice(nodes: 2, channels: channels, policy: ["when": "failed"])
        office.add(.policy, "second", ["when": "failed", "channel": "other"])
        office.answer = { message, node in
            (node == "n1") == (message.address.channel == "hook")
                ? Attempt(.sent, "") : .hostFault(.later, "no route")
        }
        for (number, job) in ["a", "b", "c"].enumerated() {
            office.end(.failed, of: job)
            office.pass(seconds: 30)
            #expect(office.arrived.count == 2 * (number + 1))
        }
        let tries = office.requests.count
        office.pass(seconds: 600)
        #expect(office.requests.count == tries)
    }

    @Test func `is not offered over and over to a node that does not take it`() throws {
        let office = PostOffice(nodes: 2, policy: ["when": "failed"])
        office.stalled = ["n2"]
        office.members[0].tags = ["courier": "no"]
        office.pass(seconds: 30)
        for _ in 0..<200 {
            office.pass(seconds: 1)
            try #require(office.courier == "n1")
        }
    }

    @Test
    func `still moves for one tenant when another has a hundred channels that nobody reaches`() {
        var record = CourierRecord(nil)
        record.node = "n1"
        let channel = { ObjectKey(tenant: $0, kind: .channel, name: $1) }
        for number in 0..<100 { record.noteFault(at: channel("greedy", "c\(number)"), at: .epoch) }
        let faults = ["greedy", "shop"].map {
            record.hasFault(NodeName("n2"), at: channel($0, "ops"), at: .epoch)
        }
        #expect(faults == [true, false])
    }

    @Test func `does not wait for a node without a session`() {
        let office = PostOffice(nodes: 5, policy: ["when": "failed"])
        office.pass(seconds: 20)
        let standbys = office.questions.filter { $1 > 1 }.map(\.key)
        office.stalled = Set(standbys)
        for place in office.members.indices where standbys.contains(office.members[place].name.text)
        {
            office.members[place].flags = .sessionLost
        }
        office.end(.failed)
        office.pass(seconds: 60)
        #expect(standbys.count == 3 && office.arrived.count == 1)
    }

    @Test func `tells of the store beside a courier of release 0.2.0`() {
        let office = PostOffice(nodes: 2, policy: ["when": "store-trouble"])
        var candidacy = Candidacy(NodeName("n1"))
        candidacy.rank(office.members)
        let first = candidacy.tellsOfStore(isReadable: false) ? 0 : 1
        office.members[1 - first].release = "0.2.0"
        office.stalled = [office.members[first].name.text]
        office.pass(seconds: 1)
        office.stalled = []
        office.pass(seconds: 10)
        office.isStoreAway = true
        office.pass(seconds: 30)
        #expect(office.arrived.map(\.node) == [office.members[first].name.text])
    }

    @Test(arguments: [true, false], [true, false])
    func `has one node tell of the store while sessions lapse`(hasOld: Bool, isReadable: Bool) {
        var members = PostOffice(nodes: 5, policy: ["when": "store-trouble"]).members
        func tellers() -> [NodeName] {
            members.filter { member in
                var candidacy = Candidacy(member.name)
                candidacy.rank(members)
                return member.release != "0.2.0" && candidacy.holds && candidacy.watches
                    && candidacy.tellsOfStore(isReadable: isReadable)
            }.map(\.name)
        }
        let first = tellers()
        if hasOld, let other = members.firstIndex(where: { [$0.name] != first }) {
            members[other].release = "0.2.0"
        }
        let places = members.indices.sorted { one, _ in [members[one].name] == first }
        for place in places where members[place].release != "0.2.0" {
            members[place].flags = .sessionLost
            #expect(tellers() == first && first.count == 1)
        }
    }

    @Test func `leaves to a first node of release 0.2.0 only what that notices`() {
        var members = PostOffice(nodes: 2, policy: ["when": "store-trouble"]).members
        var candidacy = Candidacy(members[0].name)
        candidacy.rank(members)
        let old = candidacy.tellsOfStore(isReadable: false) ? 0 : 1
        members[old].release = "0.2.0"
        candidacy = Candidacy(members[1 - old].name)
        candidacy.rank(members)
        #expect(
            candidacy.tellsOfStore(isReadable: true) && !candidacy.tellsOfStore(isReadable: false)
        )
    }

    @Test func `floods nobody with a store that is away every seven minutes`() {
        let office = PostOffice(policy: ["when": "store-trouble"])
        office.pass(seconds: 3)
        for _ in 0..<8 {
            office.isStoreAway = true
            office.pass(seconds: 20)
            office.isStoreAway = false
            office.pass(seconds: 400)
        }
        #expect(
            office.arrived.map { $0.title.prefix(4) } == ["STOR", "RECO", "UNST", "RECO", "UNST"]
        )
    }

    @Test func `does not go round for ever where no node can send`() {
        let office = PostOffice(nodes: 3, policy: ["when": "failed"])
        office.answer = { _, _ in .hostFault(.later, "no route") }
        office.end(.failed)
        office.pass(seconds: 7_200)
        let nodes = office.requests.map(\.node)
        #expect(Set(nodes).count == 3 && zip(nodes, nodes.dropFirst()).count { $0 != $1 } == 2)
        #expect(office.incidents.contains { $0.topic.kind == .channelTrouble })
    }

    @Test func `is taken again at once after its record was changed, and refuses nothing`() {
        let office = PostOffice(channels: ["hook": "slack"], policy: ["when": "failed"])
        office.end(.failed, of: "a")
        office.pass(seconds: 1)
        // As the removal of a tenant does.
        office.ledger[MessageKeys.courier]?.append(0x20)
        office.end(.failed, of: "b")
        office.pass(seconds: 30)
        #expect(office.arrived.map(\.title) == ["2 FAILED"])
    }

    @Test func `is left by a node that is to be no courier, unless it is the last`() throws {
        let office = PostOffice(nodes: 2, policy: nil)
        office.pass(seconds: 3)
        let first = office.courier
        let place = try #require(office.members.firstIndex { $0.name.text == first })
        office.members[place].tags = ["courier": "no"]
        office.pass(seconds: 10)
        #expect(![first, ""].contains(office.courier))
        office.stalled = [office.courier]
        office.members[1 - place].standing.state = .failed
        office.pass(seconds: 20)
        #expect(office.courier == first)
    }

    @Test
    func `is taken from a node that has a session and does nothing, which then sends nothing`() {
        let office = PostOffice(nodes: 2, policy: ["when": "failed"])
        office.pass(seconds: 3)
        let former = office.courier
        office.stalled = [former]
        office.end(.failed)
        office.pass(seconds: 25)
        #expect(office.requests.isEmpty)
        office.pass(seconds: 10)
        office.stalled = []
        office.pass(seconds: 60)
        #expect(office.requests.map { $0.node == former } == [false])
        let request = office.requests[0]
        #expect(request.deadline?.sinceBoot == .seconds(request.second + 10))
    }

    @Test func `calls a store that was away twice well after five minutes`() {
        let office = PostOffice(policy: ["when": "store-trouble"])
        for calm in [1_200, 310] {
            office.pass(seconds: 3)
            office.isStoreAway = true
            office.pass(seconds: 30)
            office.isStoreAway = false
            office.pass(seconds: calm)
        }
        #expect(office.arrived.map { $0.title.prefix(4) } == ["STOR", "RECO", "UNST", "RECO"])
    }

    @Test func `tells of the store from the node that reaches the channel`() {
        let office = PostOffice(nodes: 3, policy: ["when": ["failed", "store-trouble"]])
        office.pass(seconds: 3)
        for unable in ["n1", "n2", "n3"] {
            office.answer = { _, node in
                node == unable ? .hostFault(.later, "no route") : Attempt(.sent, "")
            }
            office.end(.failed, of: unable)
            office.pass(seconds: 30)
            let former = office.arrived.count
            office.isStoreAway = true
            office.pass(seconds: 30)
            #expect(office.arrived.dropFirst(former).map(\.message.alert?.kind) == [.storeTrouble])
            office.isStoreAway = false
            office.pass(seconds: 3_700)
        }
    }

    @Test(arguments: [true, false])
    func `keeps alerts firing without the store, unless another may have taken over`(isAlone: Bool)
    {
        let channels = ["hook": "alertmanager"]
        let office = PostOffice(nodes: 2, channels: channels, policy: ["when": "failed"])
        office.end(.failed)
        office.pass(seconds: 3)
        office.isStoreAway = true
        for place in office.members.indices { office.members[place].flags[.sessionLost] = isAlone }
        office.pass(seconds: 600)
        #expect(office.arrived.count == (isAlone ? 11 : 1))
    }

    @Test func `tells of a node without a session once, and not when the store has just come back`()
    {
        let kinds: Value = ["session-lost", "ends-late", "list-diverged"]
        let office = PostOffice(nodes: 2, policy: ["when": kinds])
        for seconds in [6, 60] {
            office.members[1].flags = [.sessionLost, .endsLate, .stale]
            office.pass(seconds: seconds)
            office.members[1].flags = []
            office.pass(seconds: 200)
        }
        #expect(office.arrived.map(\.message.alert?.kind) == [.sessionLost, .sessionLost])
    }

    @Test(arguments: [true, false])
    func `tells of a store that is away or full, once, whoever is the courier`(isFull: Bool) {
        for courier in ["n1", "n2", "n3"] {
            let office = PostOffice(nodes: 3, policy: ["when": "store-trouble"])
            office.stalled = Set(["n1", "n2", "n3"]).subtracting([courier])
            office.pass(seconds: 1)
            office.stalled = []
            office.pass(seconds: 20)
            office.isStoreAway = !isFull
            office.isStoreFull = isFull
            office.pass(seconds: 90)
            #expect(
                office.arrived.map { $0.title.contains("cannot write") } == [isFull],
                "\(courier)"
            )
            office.isStoreAway = false
            office.isStoreFull = false
            office.pass(seconds: 70)
            #expect(office.arrived.dropFirst().map(\.title) == ["RECOVERED store"], "\(courier)")
        }
    }
}

/// What these are to catch: work that is not done while nothing happens.
@Suite struct `A patrol` {
    private func office(
        _ policy: Value?,
        job spec: JobSpec = PostOffice.job,
        nodes: Int = 1,
        starts causes: @escaping () -> [Cause]
    ) -> PostOffice {
        let office = PostOffice(nodes: nodes, policy: policy)
        office.sight = { [unowned office] now in
            let run = office.run(.open)
            var job = Job(spec: spec)
            if office.paused.contains("etl") {
                job = job.paused(reason: "", until: nil, at: .epoch)
            }
            let starts = causes().map { cause in
                Trigger(
                    id: TriggerID(1),
                    key: run.key,
                    name: run.name,
                    cause: cause,
                    notBefore: PostOffice.beginning
                )
            }
            var seen = JobSight(
                run.name,
                uid: run.key.job,
                job,
                unclaimed: nil,
                starts: starts,
                at: now
            )
            seen.place(among: office.members)
            var sight = Sight()
            sight.jobs = [seen]
            return sight
        }
        return office
    }

    @Test(arguments: [Cause.schedule, .manual(by: "ada"), .retry(of: RunID("R")), .after, .queued])
    func `finds a start late, whatever it waits for`(cause: Cause) {
        let office = office(["when": "late", "late_by": "5s"]) { [cause] }
        office.pass(seconds: 10)
        #expect(office.arrived.map(\.message.alert?.kind) == [.late])
    }

    @Test func `finds one late after a quarter of an hour without a policy, and no backfill`() {
        var causes = [Cause.backfill(by: "ada"), .part(on: nil)]
        let office = office(nil) { causes }
        office.pass(seconds: 1_000)
        #expect(office.incidents.isEmpty)
        causes.append(.schedule)
        office.pass(seconds: 2)
        #expect(office.incidents.map(\.topic.kind) == [.late])
    }

    @Test(arguments: [Incident.Ending.ended, .paused, .recovered])
    func `tells of a job without a node once, and calls the end what it is`(ending: Incident.Ending)
    {
        var spec = PostOffice.job
        spec.selector.tags = ["room": "cellar"]
        var causes = [Cause.after]
        let office = office(["when": ["late", "no-node"], "late_by": "5s"], job: spec) { causes }
        office.pass(seconds: 60)
        #expect(office.incidents.count == 2)
        #expect(
            office.arrived.first?.title.hasSuffix("n1 does not match where: room=cellar") == true
        )
        switch ending {
        case .ended, .deleted: causes = []
        case .paused: office.paused = ["etl"]
        case .recovered:
            office.members[0].tags = spec.selector.tags
            causes = []
            office.tell(.started(office.run(.open)))
        }
        office.pass(seconds: 6)
        #expect(office.arrived.map(\.message.alert?.kind) == [.noNode, .noNode])
        #expect(office.arrived.last?.message.alert?.ending == ending && office.incidents.isEmpty)
    }

    @Test(arguments: [4, 20])
    func `counts the lack of a node from when the node went`(secondsAway: Int) {
        var spec = PostOffice.job
        spec.selector.tags = ["room": "cellar"]
        let office = office(["when": "no-node"], job: spec) { [.queued] }
        for (tags, seconds) in [(spec.selector.tags, 60), ([:], secondsAway)] {
            office.members[0].tags = tags
            office.pass(seconds: seconds)
        }
        #expect(office.incidents.map(\.topic.kind) == (secondsAway > 10 ? [.noNode] : []))
    }

    @Test func `tells of an app without workers after a minute, and not of each of its jobs`() {
        let spec = JobSpec(task: .worker(WorkerTask(app: "billing", handler: "pay")))
        var causes = [Cause.schedule]
        let office = office(["when": ["no-worker", "no-node"]], job: spec) { causes }
        // Its start has waited for a while when the node gives the worker up.
        office.members[0].tags = [AppName("billing", in: "default").tag: "9"]
        office.pass(seconds: 30)
        office.members[0].tags = [:]
        office.pass(seconds: 55)
        #expect(office.arrived.isEmpty)
        office.pass(seconds: 60)
        office.members[0].tags = [AppName("billing", in: "default").tag: "9"]
        causes = []
        office.pass(seconds: 6)
        let titles = [
            "NO WORKER billing: the app billing has jobs, and no worker", "RECOVERED billing",
        ]
        #expect(office.arrived.map(\.title) == titles)
    }

    @Test func `tells of a silent runner by another node, and not of the jobs that it stops`() {
        var spec = PostOffice.job
        spec.selector.nodes = [NodeName("n1")]
        let office = office(["when": ["runner-silent", "no-node"]], job: spec, nodes: 2) {
            [.schedule]
        }
        office.stalled = ["n2"]
        office.pass(seconds: 1)
        office.stalled = []
        office.members[0].flags = .runnerSilent
        office.pass(seconds: 120)
        #expect(Set(office.incidents.map(\.topic.kind)) == [.runnerSilent, .noNode])
        #expect(office.requests.map(\.title) == ["RUNNER SILENT n1: its runner does not answer"])
        #expect(office.requests.map(\.node) == ["n2"])
        #expect(office.requests.first?.message.document.text.contains("rota status") == true)
    }

    @Test func `lists an approval that waits, and a long run only by a policy's measure`() {
        for policy in [nil, ["when": "too-long", "longer_than": "5s"]] as [Value?] {
            let office = PostOffice(policy: policy)
            var run = office.run(.open)
            office.sight = { _ in
                var sight = Sight()
                if run.state.isOpen {
                    sight.runs = [(run, JobSpec(task: .approval(ApprovalTask())))]
                }
                return sight
            }
            office.pass(seconds: 7_200)
            #expect(
                Set(office.incidents.map(\.topic.kind))
                    == (policy == nil ? [.approval] : [.approval, .tooLong])
            )
            run.state = .succeeded
            office.tell(.ended(RunEnd(run, .over(.succeeded), job: PostOffice.job)))
            office.pass(seconds: 2)
            #expect(office.incidents.isEmpty)
        }
    }

    @Test func `that fails holds up no failure, and is in the list once that has lasted`() {
        let office = PostOffice(policy: ["when": "failed"])
        office.patrolError = "no such table"
        office.end(.failed)
        let codes = [20, 25].map { seconds in
            office.pass(seconds: seconds)
            return office.incidents.filter { $0.topic.kind == .checkFailed }.map(\.reason.code)
        }
        #expect(office.arrived.count == 1 && codes == [[], ["patrol-fails"]])
    }

    @Test(arguments: ["a hand-over", "failing patrols"])
    func `keeps one incident for lost events, until it is acknowledged, despite`(
        what: String
    ) throws {
        let office = PostOffice(nodes: 2, policy: ["when": "node-down"])
        office.hasLostEvents = true
        office.pass(seconds: 45)
        if what == "a hand-over" {
            office.stalled = [office.courier]
        } else {
            office.patrolError = "no such table"
        }
        office.pass(seconds: 3_700)
        let loss = try #require(office.incidents.first { $0.reason.code == "events-lost" })
        #expect(loss.closed == nil)
        var acknowledgement = Silence(incident: loss.id)
        acknowledgement.tenant = loss.topic.tenant
        acknowledgement.since = office.now
        acknowledgement.until = .endOfTime
        office.silences = [acknowledgement]
        office.pass(seconds: 70)
        #expect(CourierRecord(office.ledger[MessageKeys.courier]).eventLoss == nil)
        let told = office.arrived.map(\.message).filter {
            $0.alert?.subject == Incident.eventsSubject
        }
        #expect(told.count == 2)
        #expect(told.last?.document.text.contains("Missed alerts are not sent") == true)
    }

    @Test func `says nothing of the run of a deleted job`() {
        let office = PostOffice(policy: ["when": "too-long", "longer_than": "1s"])
        var sight = Sight()
        sight.runs = [(office.run(.open), nil)]
        office.sight = { _ in sight }
        office.pass(seconds: 20)
        #expect(office.requests.isEmpty)
    }

    @Test func `follows the run that is too long now, in a job that keeps being so`() {
        let office = PostOffice(policy: ["when": "too-long", "longer_than": "1s"])
        for state in [RunState.succeeded, .succeeded, .timedOut] {
            var sight = Sight()
            var run = office.run(.open)
            sight.runs = [(run, PostOffice.job)]
            office.sight = { _ in sight }
            office.pass(seconds: 10)
            sight.runs = []
            run.state = state
            run.finishedAt = office.now
            office.tell(.ended(RunEnd(run, .over(state), job: PostOffice.job)))
            office.pass(seconds: 10)
        }
        #expect(office.arrived.map { $0.title.prefix(4) } == ["TOO ", "RECO", "UNST", "CLOS"])
    }

    @Test func `finds a failure of which no event has told, and tells it once`() {
        let office = PostOffice(policy: ["when": "failed"])
        var sight = Sight()
        sight.failures = [RunEnd(office.run(.failed), .over(.failed), job: PostOffice.job)]
        office.sight = { _ in sight }
        office.pass(seconds: 20)
        #expect(office.arrived.count == 1 && office.incidents.map(\.count) == [1])
    }

    @Test func `keeps a dead node in the list without a policy, also once gossip has forgotten it`()
    {
        let office = PostOffice(nodes: 2, policy: nil)
        office.stalled = ["n2"]
        office.members[1].standing.state = .failed
        office.pass(seconds: 5)
        office.members.removeLast()
        office.pass(seconds: 300)
        #expect(office.incidents.map(\.topic) == [.init(.nodeDown, "n2", in: "default")])
    }
}
