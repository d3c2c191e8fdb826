import Documents
import Gossip
import Messages
import Operations
import Testing
import Vocabulary

@testable import Courier
@testable import LockLease

/// What these are to catch: an alert that is lost, or comes much later than it could.
@Suite struct `An alert` {
    private let escalating: Value = [
        "when": "failed", "escalate": [["after": "15m", "channel": "pager"]],
    ]
    private let channels = ["hook": "webhook", "pager": "pagerduty"]

    @Test(arguments: [Attempt.Outcome.refused, .later, .unknown])
    func `is tried every five minutes until it arrives`(outcome: Attempt.Outcome) {
        let office = PostOffice(policy: ["when": "failed"])
        office.answer = { _, _ in Attempt(outcome, "no") }
        office.end(.failed)
        office.pass(seconds: 7_200)
        let times = office.requests.map(\.second)
        #expect(times.count > 20 && zip(times, times.dropFirst()).allSatisfy { $1 - $0 <= 301 })
        #expect(office.ledger.keys.count { $0.contains("/try/") } == 21)
        office.answer = { _, _ in Attempt(.sent, "") }
        office.pass(seconds: 301)
        #expect(office.arrived.map(\.message.mayBeSent) == [outcome == .unknown])
        #expect(Set(office.requests.map(\.message.id)).count == 1)
    }

    @Test func `is sent once by a courier that stops, and the next one by another`() throws {
        let office = PostOffice(nodes: 2, policy: ["when": "failed"])
        office.heldAnswers = []
        office.end(.failed)
        for _ in 1...60 where office.requests.isEmpty { office.pass(seconds: 1) }
        let node = office.courier
        office.handle(.stopping, on: node)
        office.end(.failed, of: "other")
        #expect(office.machines[node]?.hasStopped == false)
        let answers = exchange(&office.heldAnswers, with: nil)
        office.handle(try #require(answers?.first), on: node)
        #expect(office.machines[node]?.hasStopped == true)
        office.pass(seconds: 400)
        #expect(office.requests.map { $0.node == node } == [true, false])
        #expect(CourierRecord(office.ledger[MessageKeys.courier]).handOvers.isEmpty)
    }

    @Test func `is written anew when it has grown old, for as long as it is true`() {
        let office = PostOffice(channels: ["hook": "twilio-call"], policy: ["when": "failed"])
        office.answer = { _, _ in Attempt(.later, "503") }
        office.end(.failed)
        office.pass(seconds: 2_000)
        office.answer = { _, _ in Attempt(.sent, "") }
        office.pass(seconds: 301)
        #expect(office.arrived.map(\.title) == ["FAILED etl: exit 1"])
    }

    @Test func `goes at once when its channel takes anything`() {
        let office = PostOffice(policy: ["when": "failed"])
        office.answer = { _, _ in Attempt(.later, "503") }
        office.end(.failed)
        office.pass(seconds: 180)
        office.answer = { _, _ in Attempt(.sent, "") }
        office.end(.failed, of: "newer")
        office.pass(seconds: 1)
        #expect(office.arrived.map(\.message.job) == ["newer", "etl"])
    }

    @Test func `that is refused goes on to the next level, however often its job fails`() {
        let office = PostOffice(channels: channels, policy: escalating)
        office.answer = { message, _ in
            Attempt(message.address.channel == "hook" ? .refused : .sent, "")
        }
        for _ in 0..<5 {
            office.end(.failed)
            office.pass(seconds: 4)
        }
        #expect(office.arrived.map(\.message.address.channel) == ["pager"])
        #expect(office.arrived.first?.second == 0)
    }

    @Test func `that was refused is given up with its incident, and no end is told`() {
        let office = PostOffice(policy: ["when": "failed"])
        office.answer = { _, _ in Attempt(.refused, "404") }
        office.end(.failed)
        office.pass(seconds: 1)
        office.answer = { _, _ in Attempt(.sent, "") }
        office.end(.succeeded)
        office.pass(seconds: 600)
        #expect(office.requests.count == 1)
    }

    @Test func `that nobody has answered goes to the next level, and is called twice more`() {
        let office = PostOffice(
            channels: ["hook": "twilio-call", "pager": "pagerduty"],
            policy: escalating
        )
        office.end(.failed)
        for _ in 0..<4 {
            office.pass(seconds: 190)
            office.post.unanswered = office.arrived.map(\.message).filter {
                $0.address.channel == "hook"
            }.suffix(1)
        }
        office.pass(seconds: 10)
        let channels = office.arrived.map(\.message.address.channel)
        #expect(channels.sorted() == ["hook", "hook", "hook", "pager"])
    }

    @Test func `stays taken on when the courier stores what a master has shown`() {
        let topic = Incident.Topic(.noNode, "etl", in: "default")
        let time = { PostOffice.beginning.advanced(by: .seconds($0 as Int)) }
        var taken = Silence(
            incident: Incident(seen: topic, detail: nil, since: time(0), reason: "").id
        )
        taken.tenant = "default"
        taken.since = time(5)
        taken.until = time(900)
        let stored = [0, 60].map {
            Incident(topic, since: time($0), seen: time($0 + 10), reason: "")
        }
        #expect(stored.map { taken.covers($0, at: time(100)) } == [true, false])
    }

    @Test func `comes before its end also where a courier of an earlier release has written it`() {
        let office = PostOffice(nodes: 2, policy: ["when": "failed"])
        office.answer = { _, _ in Attempt(.later, "503") }
        office.pass(seconds: 3)
        var run = office.run(.failed)
        run.finishedAt = PostOffice.beginning
        office.tell(.ended(RunEnd(run, .over(.failed), job: PostOffice.job)))
        office.pass(seconds: 1)
        office.end(.succeeded)
        office.pass(seconds: 1)
        for (key, bytes) in office.ledger where key.hasSuffix("/state") {
            let text = String(decoding: bytes, as: UTF8.self)
            guard text.contains(#""recovered":false"#) else { continue }
            office.ledger[key] = Array(text.replacing(#""since""#, with: #""other""#).utf8)
        }
        office.stalled = [office.courier]
        office.answer = { _, _ in Attempt(.sent, "") }
        office.pass(seconds: 120)
        #expect(office.arrived.map(\.message.isBadNews) == [true, false])
    }

    @Test(arguments: [1, 2])
    func `is not left out for a cause that nobody hears of`(after: Int) {
        let office = PostOffice(policy: ["when": ["failed", "not-started"], "after": .of(after)])
        office.end(.failed, of: "sync")
        office.pass(seconds: 5)
        var job = PostOffice.job
        job.flow.after = ["sync": .succeeded]
        var step = FlowStep()
        step.phase = .passed
        step.state = .skipped
        let run = office.run(.open, of: "pay")
        let range = SkipRange(from: office.now, through: office.now, count: 1, reason: .after)
        office.tell(
            .skipped(
                .init(range, of: run.name, uid: run.key.job, job: job, step: step, at: office.now)
            )
        )
        office.pass(seconds: 60)
        #expect(office.arrived.map(\.message.job) == [after == 1 ? "sync" : "pay"])
    }

    @Test func `is not left out for a node that is back too soon to be told of`() {
        let office = PostOffice(nodes: 2, policy: ["when": ["lost", "node-down"]])
        office.stalled = ["n2"]
        office.pass(seconds: 10)
        office.members[1].standing.state = .failed
        office.end(.lost)
        office.pass(seconds: 6)
        office.members[1].standing.state = .alive
        office.pass(seconds: 3)
        office.end(.succeeded)
        office.pass(seconds: 120)
        #expect(office.arrived.first?.message.alert?.kind == .lost)
    }

    @Test func `is not left out for a node that is silenced`() {
        let office = PostOffice(nodes: 2, policy: ["when": ["lost", "node-down"]])
        var silence = Silence(subject: "n2")
        silence.tenant = "default"
        silence.until = office.now.advanced(by: .seconds(3_600))
        office.silences = [silence]
        office.stalled = ["n2"]
        office.members[1].standing.state = .failed
        office.end(.lost)
        office.pass(seconds: 30)
        #expect(office.arrived.map(\.message.alert?.kind) == [.lost])
    }

    @Test func `is not kept back by an end that is refused`() {
        let office = PostOffice(policy: ["when": "failed"])
        office.answer = { message, _ in Attempt(message.isBadNews ? .sent : .refused, "") }
        for state in [RunState.failed, .succeeded, .failed] {
            office.end(state)
            office.pass(seconds: 200)
        }
        #expect(office.arrived.map(\.second) == [0, 400])
    }

    @Test(arguments: [("webhook", 399), ("pagerduty", 399), ("pagerduty", 500)])
    func `does not displace the end before it, which was refused`(type: String, mended: Int) {
        let office = PostOffice(channels: ["hook": type], policy: ["when": "failed"])
        office.answer = { [unowned office] message, _ in
            Attempt(message.isBadNews || office.second > mended ? .sent : .refused, "")
        }
        for state in [RunState.failed, .succeeded, .failed] {
            office.end(state)
            office.pass(seconds: 200)
        }
        office.pass(seconds: 300)
        let order = mended < 400 ? [true, false, true] : [true, true, false]
        #expect(office.arrived.map(\.message.isBadNews) == order)
    }

    @Test(arguments: ["webhook", "slack"])
    func `that never arrives leaves the refused end before it to be sent`(type: String) {
        let office = PostOffice(channels: ["hook": type], policy: ["when": "failed"])
        office.answer = { [unowned office] _, _ in
            Attempt((100..<1_500).contains(office.second) ? .refused : .sent, "")
        }
        for state in [RunState.failed, .succeeded, .failed, .succeeded] {
            office.end(state)
            office.pass(seconds: 200)
        }
        office.pass(seconds: 1_200)
        #expect(office.arrived.map(\.message.isBadNews) == [true, false])
    }

    @Test func `that has overtaken a refused end is the last word`() {
        let office = PostOffice(policy: ["when": "failed"])
        office.answer = { [unowned office] message, _ in
            Attempt(message.isBadNews || office.second > 500 ? .sent : .refused, "")
        }
        for state in [RunState.failed, .succeeded, .failed] {
            office.end(state)
            office.pass(seconds: 200)
        }
        office.pass(seconds: 900)
        #expect(office.arrived.map(\.message.isBadNews) == [true, true])
        let tries = office.ledger.filter { $0.key.contains("/try/") }.values
        #expect(tries.count { String(decoding: $0, as: UTF8.self).contains(#""sent""#) } == 2)
    }

    @Test func `that a channel refuses puts the channel in the list, and others hear of that`() {
        let office = PostOffice(
            channels: channels,
            policy: ["when": ["failed", "channel-trouble"]]
        )
        office.add(.policy, "second", ["when": "channel-trouble", "channel": "pager"])
        office.answer = { message, _ in
            Attempt(message.address.channel == "hook" ? .refused : .sent, "404")
        }
        office.end(.failed)
        office.pass(seconds: 3)
        #expect(Set(office.incidents.map(\.topic.kind)) == [.failed, .channelTrouble])
        office.answer = { _, _ in Attempt(.sent, "") }
        office.pass(seconds: 10)
        #expect(office.incidents.map(\.topic.kind) == [.failed])
        let trouble = "CHANNEL TROUBLE hook: the channel hook does not take messages: 404"
        #expect(office.arrived.map(\.title) == [trouble, "FAILED etl: exit 1", "RECOVERED hook"])
    }

    @Test func `goes to the channel's own address for an owner who is none`() {
        let office = PostOffice(
            channels: ["hook": "mail"],
            policy: ["when": "failed", "to": "{{owner}}"]
        )
        for (name, owner) in ["a": "team-billing", "b": "ada@example.com, nobody"] {
            var job = PostOffice.job
            job.owner = owner
            office.end(.failed, of: name, job: job)
        }
        office.pass(seconds: 30)
        #expect(
            office.arrived.map(\.message.address.recipient).sorted() == [
                "ada@example.com", "ops@example.com",
            ]
        )
    }

    @Test func `names cluster and tenant, and keeps its link and id in a digest`() throws {
        let office = PostOffice(channels: ["hook": "slack"], policy: ["when": "failed"])
        var master = PostOffice.member("m1", .master)
        master.tags = AlertOrigin(name: "prod", console: "https://rota.example").tags
        office.members.append(master)
        for name in ["a", "b"] { office.end(.failed, of: name) }
        office.pass(seconds: 30)
        let digest = try #require(office.arrived.first?.message.document)
        #expect(digest.fields.prefix(2) == [.init("Cluster", "prod"), .init("Tenant", "default")])
        let commands = office.incidents.map { "rota incident ack \($0.id)" }
        #expect(Set(digest.fields.dropFirst(2).map(\.value)) == Set(commands))
        let pages = zip(
            office.incidents.sorted { $0.topic.subject < $1.topic.subject },
            ["job=a&run=R0", "job=b&run=R1"]
        )
        .map { "https://rota.example/#/incident/\($0.id)?tenant=default&\($1)" }
        #expect(digest.links.first?.value == "https://rota.example/#/?tenant=default")
        #expect(Set(digest.links.dropFirst().map(\.value)) == Set(pages))
    }

    @Test func `leads from a digest of many to the console, and says how to take one on`() throws {
        let office = PostOffice(channels: ["hook": "telegram"], policy: ["when": "failed"])
        var master = PostOffice.member("m1", .master)
        master.tags = AlertOrigin(name: "prod", console: "https://rota.example").tags
        office.members.append(master)
        for number in 0..<6 { office.end(.failed, of: "job\(number)") }
        office.pass(seconds: 30)
        let digest = try #require(office.arrived.first?.message.document)
        #expect(digest.fields.last?.value == "rota incident ack NAME")
        #expect(digest.links.map(\.value) == ["https://rota.example/#/?tenant=default"])
    }

    @Test(arguments: [1, 6])
    func `calls no job recovered that starts again and still fails`(count: Int) throws {
        let office = PostOffice(
            channels: ["hook": "slack"],
            policy: ["when": ["failed", "not-started"]]
        )
        let names = (0..<count).map { "job\($0)" }
        for name in names { office.end(.failed, of: name) }
        office.pass(seconds: 1)
        for name in names { office.skip(.misfire, of: name) }
        office.pass(seconds: 30)
        for name in names { office.tell(.started(office.run(.open, of: name))) }
        office.pass(seconds: 30)
        let last = try #require(office.arrived.last?.message.document)
        #expect(!(last.title + last.text).lowercased().contains("recovered"))
        #expect((last.title + last.text).contains("(was NOT STARTED, still FAILED)"))
    }

    @Test func `is sent to Alertmanager every minute, taken on or not, and stored once`() {
        let office = PostOffice(channels: ["hook": "alertmanager"], policy: ["when": "failed"])
        office.end(.failed)
        office.pass(seconds: 1)
        office.acknowledgeAll()
        office.pass(seconds: 200)
        office.end(.succeeded)
        office.pass(seconds: 200)
        #expect(office.arrived.map(\.second) == [0, 62, 122, 182, 201])
        #expect(office.ledger.keys.count { $0.hasSuffix("/state") } == 2)
    }

    @Test func `is acknowledged at PagerDuty once`() {
        let office = PostOffice(channels: ["hook": "pagerduty"], policy: ["when": "failed"])
        office.end(.failed)
        office.pass(seconds: 1)
        office.acknowledgeAll()
        office.pass(seconds: 60)
        #expect(office.arrived.map(\.message.alert?.isAcknowledgement) == [false, true])
    }

    @Test func `of a run that was killed comes if it is asked for, also after a refusal`() {
        let office = PostOffice(policy: ["when": ["killed", "failed"]])
        office.answer = { [unowned office] _, _ in Attempt(office.second < 3 ? .refused : .sent, "")
        }
        for state in [RunState.killed, .succeeded] { office.end(state) }
        office.pass(seconds: 10)
        #expect(office.arrived.map(\.message.alert?.kind) == [.killed])
        #expect(office.requests.count == 2 && office.incidents.isEmpty)
    }

    @Test func `comes for every end, if a policy asks for those that succeed`() throws {
        let office = PostOffice(policy: ["when": ["failed", "succeeded"]])
        for state in [RunState.succeeded, .failed, .failed, .killed, .succeeded] {
            office.end(state)
            office.pass(seconds: 1)
        }
        let ends = office.arrived.filter { $0.message.alert?.isRecovery == false }
        #expect(ends.map(\.message.run) == ["R0", "R1", "R2", "R4"])
        #expect(ends.map(\.message.isOfIncident) == [false, true, false, false])
        let hook = try #require(office.rules.channel("hook", in: "default"))
        let types = try ends.map {
            try JSON.parse(hook.request($0.message, at: office.now).body).text("type")
        }
        #expect(types == ["run.succeeded", "incident.failed", "run.failed", "run.succeeded"])
    }
}

/// What these are to catch: people who learn to look away.
@Suite struct `Nobody is flooded` {
    @Test(arguments: ["webhook", "pagerduty", "slack", "mail", "twilio-sms", "twilio-call"])
    func `by a job that fails every other second for ten minutes`(type: String) {
        let office = PostOffice(channels: ["hook": type], policy: ["when": "failed"])
        for second in 0..<600 {
            office.end(second.isMultiple(of: 2) ? .failed : .succeeded)
            office.pass(seconds: 1)
        }
        #expect(office.incidents.map(\.isUnstable) == [true])
        office.pass(seconds: 900)
        #expect(office.incidents.isEmpty && (1...5).contains(office.requests.count))
        #expect(office.requests.count { $0.title.contains("UNSTABLE") } == 1)
        #expect(office.requests.last?.message.isBadNews == (type == "twilio-call"))
    }

    @Test(arguments: ["slack", "mail", "twilio-sms", "twilio-call"])
    func `by twenty jobs that fail a second apart, and recover`(type: String) {
        let office = PostOffice(channels: ["hook": type], policy: ["when": "failed"])
        for state in [RunState.failed, .succeeded] {
            for number in 0..<20 {
                office.end(state, of: "job\(number)")
                office.pass(seconds: 1)
            }
            office.pass(seconds: 200)
        }
        #expect((2...5).contains(office.requests.count))
        let isTelephone = type.hasPrefix("twilio")
        let first =
            isTelephone ? ["FAILED job0: exit 1", "19 FAILED"] : ["20 FAILED", "20 RECOVERED"]
        #expect(office.requests.prefix(2).map(\.title) == first)
        #expect(office.requests.first?.second == (isTelephone ? 0 : 20))
    }

    @Test func `by a job that fails again only after an hour`() {
        let office = PostOffice(policy: ["when": "failed"])
        for state in [RunState.failed, .succeeded, .failed, .succeeded] {
            office.end(state)
            office.pass(seconds: 1_801)
        }
        #expect(office.arrived.map { $0.title.prefix(4) } == ["FAIL", "RECO", "FAIL", "RECO"])
    }

    @Test(arguments: [true, false])
    func `by a call about what is over or taken on`(isOver: Bool) {
        let office = PostOffice(channels: ["hook": "twilio-call"], policy: ["when": "failed"])
        office.answer = { _, _ in Attempt(.later, "503") }
        office.end(.failed)
        office.pass(seconds: 1)
        office.answer = { _, _ in Attempt(.sent, "") }
        if isOver { office.end(.succeeded) } else { office.acknowledgeAll() }
        office.pass(seconds: 1_000)
        #expect(office.arrived.isEmpty)
    }

    @Test func `by a job that is paused`() {
        let policy: Value = [
            "when": "failed", "repeat": "1m", "escalate": [["after": "10s", "to": "bob"]],
        ]
        let office = PostOffice(policy: policy)
        office.end(.failed)
        office.pass(seconds: 3)
        office.paused = ["etl"]
        office.pass(seconds: 600)
        #expect(office.arrived.count == 1 && office.incidents.map(\.isPaused) == [true])
        office.paused = []
        office.pass(seconds: 3)
        #expect(office.arrived.last?.message.address.recipient == "bob")
    }

    @Test func `by the runs of a dead node, until that is back and they still stand badly`() {
        let office = PostOffice(nodes: 2, policy: ["when": ["lost", "node-down"]])
        office.stalled = ["n2"]
        for number in 0..<12 { office.end(.lost, of: "job\(number)") }
        office.pass(seconds: 5)
        office.members[1].standing.state = .failed
        office.pass(seconds: 300)
        #expect(
            office.arrived.map(\.message.alert?.kind) == [.nodeDown] && office.incidents.count == 13
        )
        for number in 1..<12 { office.end(.succeeded, of: "job\(number)") }
        office.members[1].standing.state = .alive
        office.pass(seconds: 100)
        #expect(
            office.arrived.dropFirst().map { $0.title.prefix(9) } == ["RECOVERED", "LOST job0"]
        )
    }

    @Test func `by a node that was down before there was a policy`() {
        let office = PostOffice(nodes: 2, policy: nil)
        office.stalled = ["n2"]
        for state in [MemberState.failed, .alive] {
            office.members[1].standing.state = state
            office.pass(seconds: 5)
        }
        let key = ObjectKey(tenant: "default", kind: .policy, name: "ops")
        let body: Value = ["spec": ["when": "node-down", "channel": "hook"]]
        office.rules.add(key, body: body, created: office.now)
        office.pass(seconds: 90)
        #expect(office.requests.isEmpty)
    }

    @Test(arguments: [8, 14])
    func `by a node that only starts again`(seconds: Int) {
        let office = PostOffice(nodes: 2, policy: ["when": "node-down"])
        office.stalled = ["n2"]
        office.members[1].standing.state = .failed
        office.pass(seconds: seconds)
        office.members[1].standing.state = .alive
        office.pass(seconds: 120)
        #expect(office.arrived.count == (seconds < 10 ? 0 : 2))
    }

    @Test func `by a job that an outage has hit for the second time, and that is well again`() {
        let office = PostOffice(policy: ["when": ["not-started", "store-trouble"]])
        for _ in 0..<2 {
            office.pass(seconds: 5)
            office.isStoreAway = true
            office.pass(seconds: 30)
            office.isStoreAway = false
            office.skip(.misfire)
            office.pass(seconds: 4)
            office.tell(.started(office.run(.open)))
            office.pass(seconds: 200)
        }
        #expect(office.incidents.map(\.isUnstable) == [true])
        #expect(office.arrived.allSatisfy { $0.message.alert?.kind == .storeTrouble })
    }

    @Test func `by a channel that only one node has refused to reach`() {
        let office = PostOffice(nodes: 2, policy: ["when": "failed"])
        office.add(.channel, "chat", ["type": "webhook"])
        office.add(.policy, "second", ["when": "channel-trouble", "channel": "chat"])
        office.pass(seconds: 3)
        let closed = office.courier
        office.answer = { _, node in
            node == closed ? .hostFault(.refused, "denied") : Attempt(.sent, "")
        }
        office.end(.failed)
        office.pass(seconds: 60)
        #expect(office.arrived.map(\.message.alert?.kind) == [.failed])
    }

    @Test func `by a channel for which the only node's runner was too slow`() {
        let office = PostOffice(policy: ["when": "failed"])
        office.answer = { _, _ in Attempt.hostFault(.unknown, "no answer").heldUp }
        office.end(.failed)
        office.pass(seconds: 600)
        #expect(office.requests.count > 3 && office.incidents.map(\.topic.kind) == [.failed])
    }

    @Test func `by missed starts of a job that has been paused since`() {
        let office = PostOffice(policy: ["when": "not-started"])
        office.skip(.misfire)
        office.pass(seconds: 3)
        office.paused = ["etl"]
        office.pass(seconds: 3)
        #expect(office.incidents.isEmpty && office.arrived.last?.message.alert?.ending == .paused)
    }

    @Test func `by a node that was removed`() {
        let office = PostOffice(nodes: 2, policy: ["when": "node-down", "repeat": "10s"])
        office.stalled = ["n2"]
        office.members[1].standing.state = .failed
        office.pass(seconds: 15)
        office.members[1].standing.state = .left
        office.pass(seconds: 3)
        #expect(office.arrived.map(\.title).dropFirst() == ["CLOSED n2 (was NODE DOWN)"])
    }

    @Test func `by what was missed while the store was away`() {
        let office = PostOffice(policy: ["when": ["not-started", "store-trouble"]])
        office.pass(seconds: 5)
        office.isStoreAway = true
        office.pass(seconds: 80)
        office.isStoreAway = false
        let run = office.run(.open)
        let range = SkipRange(
            from: PostOffice.beginning,
            through: office.now,
            count: 1,
            reason: .misfire
        )
        office.tell(
            .skipped(
                .init(range, of: run.name, uid: run.key.job, job: PostOffice.job, at: office.now)
            )
        )
        office.pass(seconds: 4)
        office.tell(.started(office.run(.open)))
        office.pass(seconds: 120)
        #expect(office.arrived.map(\.message.alert?.kind) == [.storeTrouble, .storeTrouble])
    }
}

extension PostOffice {
    fileprivate func acknowledgeAll() {
        silences = incidents.map { incident in
            var silence = Silence(incident: incident.id)
            silence.tenant = "default"
            silence.until = now.advanced(by: .seconds(86_400))
            return silence
        }
    }
}
