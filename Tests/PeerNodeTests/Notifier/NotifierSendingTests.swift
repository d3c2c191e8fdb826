import Documents
import Gossip
import Messages
import Operations
import Testing
import Vocabulary

@testable import Notifier
@testable import LockLease

/// Guards against an alert that is lost, or comes much later than it could.
@Suite struct `An alert` {
    private let escalating: Value = [
        "when": "failed", "escalate": [["after": "15m", "channel": "pager"]],
    ]
    private let channels = ["hook": "webhook", "pager": "pagerduty"]

    @Test(arguments: [Attempt.Outcome.refused, .later, .unknown])
    func `is tried every five minutes until it arrives`(outcome: Attempt.Outcome) {
        let fixture = NotifierFixture(policy: ["when": "failed"])
        fixture.answer = { _, _ in Attempt(outcome, "no") }
        fixture.end(.failed)
        fixture.pass(seconds: 7_200)
        let times = fixture.requests.map(\.second)
        #expect(times.count > 20 && zip(times, times.dropFirst()).allSatisfy { $1 - $0 <= 301 })
        #expect(fixture.ledger.keys.count { $0.contains("/try/") } == 21)  // 20 and the last one.
        fixture.answer = { _, _ in Attempt(.sent, "") }
        fixture.pass(seconds: 301)
        #expect(fixture.arrived.map(\.message.mayBeSent) == [outcome == .unknown])
        #expect(Set(fixture.requests.map(\.message.id)).count == 1)
    }

    @Test func `is sent once by a notifier that stops, and the next one by another`() throws {
        let fixture = NotifierFixture(nodes: 2, policy: ["when": "failed"])
        fixture.heldAnswers = []  // The notifier cannot stop until it has the provider's answer.
        fixture.end(.failed)
        for _ in 1...60 where fixture.requests.isEmpty { fixture.pass(seconds: 1) }
        let node = fixture.notifier
        fixture.handle(.stopping, on: node)
        fixture.end(.failed, of: "other")
        #expect(fixture.machines[node]?.hasStopped == false)
        let answers = exchange(&fixture.heldAnswers, with: nil)
        fixture.handle(try #require(answers?.first), on: node)
        #expect(fixture.machines[node]?.hasStopped == true)
        fixture.pass(seconds: 400)
        #expect(fixture.requests.map { $0.node == node } == [true, false])
        #expect(NotifierRecord(fixture.ledger[MessageKeys.notifier]).handOvers.isEmpty)
    }

    @Test func `is rewritten when it gets old, for as long as it is true`() {
        let fixture = NotifierFixture(channels: ["hook": "twilio-call"], policy: ["when": "failed"])
        fixture.answer = { _, _ in Attempt(.later, "503") }
        fixture.end(.failed)
        fixture.pass(seconds: 2_000)  // An unsent call expires after 15 minutes.
        fixture.answer = { _, _ in Attempt(.sent, "") }
        fixture.pass(seconds: 301)
        #expect(fixture.arrived.map(\.title) == ["FAILED etl: exit 1"])
    }

    @Test func `is sent at once when its channel accepts any message`() {
        let fixture = NotifierFixture(policy: ["when": "failed"])
        fixture.answer = { _, _ in Attempt(.later, "503") }
        fixture.end(.failed)
        fixture.pass(seconds: 180)
        fixture.answer = { _, _ in Attempt(.sent, "") }
        fixture.end(.failed, of: "newer")  // Its success ends the older alert's back-off.
        fixture.pass(seconds: 1)
        #expect(fixture.arrived.map(\.message.job) == ["newer", "etl"])
    }

    @Test func `that is refused escalates to the next level, however often its job fails`() {
        let fixture = NotifierFixture(channels: channels, policy: escalating)
        fixture.answer = { message, _ in
            Attempt(message.address.channel == "hook" ? .refused : .sent, "")
        }
        for _ in 0..<5 {
            fixture.end(.failed)
            fixture.pass(seconds: 4)
        }
        #expect(fixture.arrived.map(\.message.address.channel) == ["pager"])
        #expect(fixture.arrived.first?.second == 0)  // A refusal does not wait the 15 minutes.
    }

    @Test func `that was refused is dropped with its incident, and no recovery is sent`() {
        let fixture = NotifierFixture(policy: ["when": "failed"])
        fixture.answer = { _, _ in Attempt(.refused, "404") }
        fixture.end(.failed)
        fixture.pass(seconds: 1)
        fixture.answer = { _, _ in Attempt(.sent, "") }
        fixture.end(.succeeded)
        fixture.pass(seconds: 600)
        #expect(fixture.requests.count == 1)
    }

    @Test func `that is not answered escalates, and the call is repeated twice`() {
        let fixture = NotifierFixture(
            channels: ["hook": "twilio-call", "pager": "pagerduty"],
            policy: escalating
        )
        fixture.end(.failed)
        for _ in 0..<4 {
            fixture.pass(seconds: 190)
            fixture.post.unanswered = fixture.arrived.map(\.message).filter {
                $0.address.channel == "hook"
            }.suffix(1)  // Each round reports the latest call as unanswered.
        }
        fixture.pass(seconds: 10)
        let channels = fixture.arrived.map(\.message.address.channel)
        #expect(channels.sorted() == ["hook", "hook", "hook", "pager"])
    }

    @Test func `stays acknowledged when the notifier stores what a master has shown`() {
        let topic = Incident.Topic(.noNode, "etl", in: "default")
        let time = { NotifierFixture.beginning.advanced(by: .seconds($0 as Int)) }
        var taken = Silence(
            incident: Incident(seen: topic, detail: nil, since: time(0), reason: "").id
        )
        taken.tenant = "default"
        taken.since = time(5)  // Only an incident that began earlier is covered.
        taken.until = time(900)
        let stored = [0, 60].map {
            Incident(topic, since: time($0), seen: time($0 + 10), reason: "")
        }
        #expect(stored.map { taken.covers($0, at: time(100)) } == [true, false])
    }

    @Test func `precedes its recovery even if a notifier of an earlier release wrote it`() {
        let fixture = NotifierFixture(nodes: 2, policy: ["when": "failed"])
        fixture.answer = { _, _ in Attempt(.later, "503") }
        fixture.pass(seconds: 3)
        var run = fixture.run(.failed)
        run.finishedAt = NotifierFixture.beginning
        fixture.postFact(.ended(RunEnd(run, .finished(.failed), job: NotifierFixture.job)))
        fixture.pass(seconds: 1)
        fixture.end(.succeeded)
        fixture.pass(seconds: 1)
        for (key, bytes) in fixture.ledger where key.hasSuffix("/state") {
            let text = String(decoding: bytes, as: UTF8.self)  // Earlier releases wrote no `since`.
            guard text.contains(#""recovered":false"#) else { continue }
            fixture.ledger[key] = Array(text.replacing(#""since""#, with: #""other""#).utf8)
        }
        fixture.stalled = [fixture.notifier]  // The other node loads the messages.
        fixture.answer = { _, _ in Attempt(.sent, "") }
        fixture.pass(seconds: 120)
        #expect(fixture.arrived.map(\.message.isFiringAlert) == [true, false])
    }

    @Test(arguments: [1, 2])
    func `is not suppressed for a cause that is reported to nobody`(after: Int) {
        let fixture = NotifierFixture(policy: [
            "when": ["failed", "not-started"], "after": .of(after),
        ])
        fixture.end(.failed, of: "sync")  // With `after: 2`, this raises no alert.
        fixture.pass(seconds: 5)
        var job = NotifierFixture.job
        job.flow.after = ["sync": .succeeded]  // `pay` is skipped because `sync` failed.
        var step = FlowStep()
        step.phase = .passed
        step.state = .skipped
        let run = fixture.run(.open, of: "pay")
        let range = SkipRange(from: fixture.now, through: fixture.now, count: 1, reason: .after)
        fixture.postFact(
            .skipped(
                .init(
                    range,
                    of: run.name,
                    uid: run.key.job,
                    job: job,
                    step: step.end,
                    at: fixture.now
                )
            )
        )
        fixture.pass(seconds: 60)
        #expect(fixture.arrived.map(\.message.job) == [after == 1 ? "sync" : "pay"])
    }

    @Test func `is not suppressed for a node that returns too soon to be reported`() {
        let fixture = NotifierFixture(nodes: 2, policy: ["when": ["lost", "node-down"]])
        fixture.stalled = ["n2"]
        fixture.pass(seconds: 10)
        fixture.members[1].version.state = .failed
        fixture.end(.lost)
        fixture.pass(seconds: 6)
        fixture.members[1].version.state = .alive
        fixture.pass(seconds: 3)
        fixture.end(.succeeded)
        fixture.pass(seconds: 120)
        #expect(fixture.arrived.first?.message.alert?.kind == .lost)
    }

    @Test func `is not suppressed for a node that is silenced`() {
        let fixture = NotifierFixture(nodes: 2, policy: ["when": ["lost", "node-down"]])
        var silence = Silence(subject: "n2")
        silence.tenant = "default"
        silence.until = fixture.now.advanced(by: .seconds(3_600))
        fixture.silences = [silence]
        fixture.stalled = ["n2"]
        fixture.members[1].version.state = .failed
        fixture.end(.lost)
        fixture.pass(seconds: 30)
        #expect(fixture.arrived.map(\.message.alert?.kind) == [.lost])
    }

    @Test func `is not blocked by a refused recovery message`() {
        let fixture = NotifierFixture(policy: ["when": "failed"])
        fixture.answer = { message, _ in Attempt(message.isFiringAlert ? .sent : .refused, "") }
        for state in [RunState.failed, .succeeded, .failed] {
            fixture.end(state)
            fixture.pass(seconds: 200)
        }
        #expect(fixture.arrived.map(\.second) == [0, 400])  // The two alerts.
    }

    @Test(arguments: [("webhook", 399), ("pagerduty", 399), ("pagerduty", 500)])
    func `does not displace an earlier recovery message that was refused`(type: String, fixed: Int)
    {
        let fixture = NotifierFixture(channels: ["hook": type], policy: ["when": "failed"])
        fixture.answer = { [unowned fixture] message, _ in
            Attempt(message.isFiringAlert || fixture.second > fixed ? .sent : .refused, "")
        }
        for state in [RunState.failed, .succeeded, .failed] {
            fixture.end(state)
            fixture.pass(seconds: 200)
        }
        fixture.pass(seconds: 300)  // The second alert came at 400 s; refusals end at `fixed`.
        let order = fixed < 400 ? [true, false, true] : [true, true, false]
        #expect(fixture.arrived.map(\.message.isFiringAlert) == order)
    }

    @Test(arguments: ["webhook", "slack"])
    func `that never arrives leaves an earlier refused recovery message to be sent`(type: String) {
        let fixture = NotifierFixture(channels: ["hook": type], policy: ["when": "failed"])
        fixture.answer = { [unowned fixture] _, _ in
            Attempt((100..<1_500).contains(fixture.second) ? .refused : .sent, "")
        }
        for state in [RunState.failed, .succeeded, .failed, .succeeded] {
            fixture.end(state)
            fixture.pass(seconds: 200)
        }
        fixture.pass(seconds: 1_200)  // The second incident began and ended during the refusals.
        #expect(fixture.arrived.map(\.message.isFiringAlert) == [true, false])
    }

    @Test func `that has overtaken a refused recovery message is the last one sent`() {
        let fixture = NotifierFixture(policy: ["when": "failed"])
        fixture.answer = { [unowned fixture] message, _ in
            Attempt(message.isFiringAlert || fixture.second > 500 ? .sent : .refused, "")
        }
        for state in [RunState.failed, .succeeded, .failed] {
            fixture.end(state)
            fixture.pass(seconds: 200)
        }
        fixture.pass(seconds: 900)  // Unlike PagerDuty, a webhook never gets the outdated recovery.
        #expect(fixture.arrived.map(\.message.isFiringAlert) == [true, true])
        let tries = fixture.ledger.filter { $0.key.contains("/try/") }.values
        #expect(tries.count { String(decoding: $0, as: UTF8.self).contains(#""sent""#) } == 2)
    }

    @Test func `that a channel refuses lists the channel as a problem, and notifies others`() {
        let fixture = NotifierFixture(
            channels: channels,
            policy: ["when": ["failed", "channel-trouble"]]
        )
        fixture.add(.policy, "second", ["when": "channel-trouble", "channel": "pager"])
        fixture.answer = { message, _ in
            Attempt(message.address.channel == "hook" ? .refused : .sent, "404")
        }
        fixture.end(.failed)
        fixture.pass(seconds: 3)
        #expect(Set(fixture.incidents.map(\.topic.kind)) == [.failed, .channelTrouble])
        fixture.answer = { _, _ in Attempt(.sent, "") }
        fixture.pass(seconds: 10)
        #expect(fixture.incidents.map(\.topic.kind) == [.failed])
        let trouble = "CHANNEL FAILURE hook: the channel hook does not take messages: 404"
        #expect(fixture.arrived.map(\.title) == [trouble, "FAILED etl: exit 1", "RECOVERED hook"])
    }

    @Test func `goes to the channel's own address if the owner is not a valid recipient`() {
        let fixture = NotifierFixture(
            channels: ["hook": "mail"],
            policy: ["when": "failed", "to": "{{owner}}"]
        )
        for (name, owner) in ["a": "team-billing", "b": "ada@example.com, nobody"] {
            var job = NotifierFixture.job
            job.owner = owner
            fixture.end(.failed, of: name, job: job)
        }
        fixture.pass(seconds: 30)
        #expect(
            fixture.arrived.map(\.message.address.recipient).sorted() == [
                "ada@example.com", "ops@example.com",
            ]
        )
    }

    @Test func `names cluster and tenant, and keeps its link and id in a digest`() throws {
        let fixture = NotifierFixture(channels: ["hook": "slack"], policy: ["when": "failed"])
        var master = NotifierFixture.member("m1", .master)
        master.tags = AlertOrigin(name: "prod", console: "https://rota.example").tags
        fixture.members.append(master)
        for name in ["a", "b"] { fixture.end(.failed, of: name) }
        fixture.pass(seconds: 30)
        let digest = try #require(fixture.arrived.first?.message.document)
        #expect(digest.fields.prefix(2) == [.init("Cluster", "prod"), .init("Tenant", "default")])
        let commands = fixture.incidents.map { "rota incident ack \($0.id)" }
        #expect(Set(digest.fields.dropFirst(2).map(\.value)) == Set(commands))
        let pages = zip(
            fixture.incidents.sorted { $0.topic.subject < $1.topic.subject },
            ["job=a&run=R0", "job=b&run=R1"]
        )
        .map { "https://rota.example/#/incident/\($0.id)?tenant=default&\($1)" }
        #expect(digest.links.first?.value == "https://rota.example/#/?tenant=default")
        #expect(Set(digest.links.dropFirst().map(\.value)) == Set(pages))
    }

    @Test func `in a large digest links to the console, and says how to acknowledge it`() throws {
        let fixture = NotifierFixture(channels: ["hook": "telegram"], policy: ["when": "failed"])
        var master = NotifierFixture.member("m1", .master)
        master.tags = AlertOrigin(name: "prod", console: "https://rota.example").tags
        fixture.members.append(master)
        for number in 0..<6 { fixture.end(.failed, of: "job\(number)") }
        fixture.pass(seconds: 30)
        let digest = try #require(fixture.arrived.first?.message.document)
        #expect(digest.fields.last?.value == "rota incident ack NAME")
        #expect(digest.links.map(\.value) == ["https://rota.example/#/?tenant=default"])
    }

    @Test(arguments: [1, 6])
    func `does not report recovery for a job that starts again and still fails`(count: Int) throws {
        let fixture = NotifierFixture(
            channels: ["hook": "slack"],
            policy: ["when": ["failed", "not-started"]]
        )
        let names = (0..<count).map { "job\($0)" }
        for name in names { fixture.end(.failed, of: name) }
        fixture.pass(seconds: 1)
        for name in names { fixture.skip(.misfire, of: name) }
        fixture.pass(seconds: 30)
        for name in names { fixture.postFact(.started(fixture.run(.open, of: name))) }
        fixture.pass(seconds: 30)
        let last = try #require(fixture.arrived.last?.message.document)
        #expect(!(last.title + last.text).lowercased().contains("recovered"))
        #expect((last.title + last.text).contains("(was NOT STARTED, still FAILED)"))
    }

    @Test func `is sent to Alertmanager every minute, acknowledged or not, and stored once`() {
        let fixture = NotifierFixture(
            channels: ["hook": "alertmanager"],
            policy: ["when": "failed"]
        )
        fixture.end(.failed)
        fixture.pass(seconds: 1)
        fixture.acknowledgeAll()
        fixture.pass(seconds: 200)  // The alert is refreshed about every 60 s.
        fixture.end(.succeeded)  // The recovery is sent at once, at 201 s.
        fixture.pass(seconds: 200)
        #expect(fixture.arrived.map(\.second) == [0, 62, 122, 182, 201])
        #expect(fixture.ledger.keys.count { $0.hasSuffix("/state") } == 2)  // Alert and recovery.
    }

    @Test func `is acknowledged at PagerDuty once`() {
        let fixture = NotifierFixture(channels: ["hook": "pagerduty"], policy: ["when": "failed"])
        fixture.end(.failed)
        fixture.pass(seconds: 1)
        fixture.acknowledgeAll()
        fixture.pass(seconds: 60)
        #expect(fixture.arrived.map(\.message.alert?.isAcknowledgement) == [false, true])
    }

    @Test func `of a run that was killed comes if it is asked for, also after a refusal`() {
        let fixture = NotifierFixture(policy: ["when": ["killed", "failed"]])
        fixture.answer = { [unowned fixture] _, _ in
            Attempt(fixture.second < 3 ? .refused : .sent, "")
        }
        for state in [RunState.killed, .succeeded] { fixture.end(state) }
        fixture.pass(seconds: 10)
        #expect(fixture.arrived.map(\.message.alert?.kind) == [.killed])
        #expect(fixture.requests.count == 2 && fixture.incidents.isEmpty)
    }

    @Test func `comes for every end, if a policy asks for those that succeed`() throws {
        let fixture = NotifierFixture(policy: ["when": ["failed", "succeeded"]])
        for state in [RunState.succeeded, .failed, .failed, .killed, .succeeded] {
            fixture.end(state)
            fixture.pass(seconds: 1)
        }
        let ends = fixture.arrived.filter { $0.message.alert?.isRecovery == false }
        #expect(ends.map(\.message.run) == ["R0", "R1", "R2", "R4"])  // R3 was killed.
        #expect(ends.map(\.message.isOfIncident) == [false, true, false, false])
        let hook = try #require(fixture.rules.channel("hook", in: "default"))
        let types = try ends.map {
            try JSON.parse(hook.request($0.message, at: fixture.now).body).text("type")
        }
        #expect(types == ["run.succeeded", "incident.failed", "run.failed", "run.succeeded"])
    }
}

/// Guards against alert fatigue.
@Suite struct `No alert storm is caused` {
    @Test(arguments: ["webhook", "pagerduty", "slack", "mail", "twilio-sms", "twilio-call"])
    func `by a job that fails every other second for ten minutes`(type: String) {
        let fixture = NotifierFixture(channels: ["hook": type], policy: ["when": "failed"])
        for second in 0..<600 {
            fixture.end(second.isMultiple(of: 2) ? .failed : .succeeded)
            fixture.pass(seconds: 1)
        }
        #expect(fixture.incidents.map(\.isUnstable) == [true])
        fixture.pass(seconds: 900)  // A recovery follows, except by phone call.
        #expect(fixture.incidents.isEmpty && (1...5).contains(fixture.requests.count))
        #expect(fixture.requests.count { $0.title.contains("UNSTABLE") } == 1)
        #expect(fixture.requests.last?.message.isFiringAlert == (type == "twilio-call"))
    }

    @Test(arguments: ["slack", "mail", "twilio-sms", "twilio-call"])
    func `by twenty jobs that fail a second apart, and recover`(type: String) {
        let fixture = NotifierFixture(channels: ["hook": type], policy: ["when": "failed"])
        for state in [RunState.failed, .succeeded] {
            for number in 0..<20 {
                fixture.end(state, of: "job\(number)")
                fixture.pass(seconds: 1)
            }
            fixture.pass(seconds: 200)
        }
        #expect((2...5).contains(fixture.requests.count))
        let isTelephone = type.hasPrefix("twilio")  // A phone gets the first alert at once.
        let first =
            isTelephone ? ["FAILED job0: exit 1", "19 FAILED"] : ["20 FAILED", "20 RECOVERED"]
        #expect(fixture.requests.prefix(2).map(\.title) == first)
        #expect(fixture.requests.first?.second == (isTelephone ? 0 : 20))
    }

    @Test func `by a job that fails again only after an hour`() {
        let fixture = NotifierFixture(policy: ["when": "failed"])
        for state in [RunState.failed, .succeeded, .failed, .succeeded] {
            fixture.end(state)
            fixture.pass(seconds: 1_801)  // The failures are just over an hour apart.
        }
        #expect(fixture.arrived.map { $0.title.prefix(4) } == ["FAIL", "RECO", "FAIL", "RECO"])
    }

    @Test(arguments: [true, false])
    func `by a call about an incident that is over or acknowledged`(isOver: Bool) {
        let fixture = NotifierFixture(channels: ["hook": "twilio-call"], policy: ["when": "failed"])
        fixture.answer = { _, _ in Attempt(.later, "503") }
        fixture.end(.failed)
        fixture.pass(seconds: 1)
        fixture.answer = { _, _ in Attempt(.sent, "") }
        if isOver { fixture.end(.succeeded) } else { fixture.acknowledgeAll() }
        fixture.pass(seconds: 1_000)
        #expect(fixture.arrived.isEmpty)
    }

    @Test func `by a job that is paused`() {
        let policy: Value = [
            "when": "failed", "repeat": "1m", "escalate": [["after": "10s", "to": "bob"]],
        ]
        let fixture = NotifierFixture(policy: policy)
        fixture.end(.failed)
        fixture.pass(seconds: 3)
        fixture.paused = ["etl"]
        fixture.pass(seconds: 600)
        #expect(fixture.arrived.count == 1 && fixture.incidents.map(\.isPaused) == [true])
        fixture.paused = []
        fixture.pass(seconds: 3)
        #expect(fixture.arrived.last?.message.address.recipient == "bob")
    }

    @Test func `by the runs of a dead node, until it is back and the jobs still fail`() {
        let fixture = NotifierFixture(nodes: 2, policy: ["when": ["lost", "node-down"]])
        fixture.stalled = ["n2"]
        for number in 0..<12 { fixture.end(.lost, of: "job\(number)") }
        fixture.pass(seconds: 5)
        fixture.members[1].version.state = .failed
        fixture.pass(seconds: 300)  // The 12 jobs and the node each have an incident now.
        #expect(
            fixture.arrived.map(\.message.alert?.kind) == [.nodeDown]
                && fixture.incidents.count == 13
        )
        for number in 1..<12 { fixture.end(.succeeded, of: "job\(number)") }  // Not job0.
        fixture.members[1].version.state = .alive
        fixture.pass(seconds: 100)
        #expect(
            fixture.arrived.dropFirst().map { $0.title.prefix(9) } == ["RECOVERED", "LOST job0"]
        )
    }

    @Test func `by a node that was down before there was a policy`() {
        let fixture = NotifierFixture(nodes: 2, policy: nil)
        fixture.stalled = ["n2"]
        for state in [MemberState.failed, .alive] {
            fixture.members[1].version.state = state
            fixture.pass(seconds: 5)
        }
        let key = ObjectKey(tenant: "default", kind: .policy, name: "ops")
        let body: Value = ["spec": ["when": "node-down", "channel": "hook"]]
        fixture.rules.add(key, body: body, created: fixture.now)
        fixture.pass(seconds: 90)
        #expect(fixture.requests.isEmpty)
    }

    @Test(arguments: [8, 14])
    func `by a node that only restarts`(seconds: Int) {
        let fixture = NotifierFixture(nodes: 2, policy: ["when": "node-down"])
        fixture.stalled = ["n2"]
        fixture.members[1].version.state = .failed
        fixture.pass(seconds: seconds)  // A node is reported once it has been down for 10 s.
        fixture.members[1].version.state = .alive
        fixture.pass(seconds: 120)
        #expect(fixture.arrived.count == (seconds < 10 ? 0 : 2))  // Alert and recovery.
    }

    @Test func `by a job that a second outage has hit, and that has recovered`() {
        let fixture = NotifierFixture(policy: ["when": ["not-started", "store-trouble"]])
        for _ in 0..<2 {
            fixture.pass(seconds: 5)
            fixture.isStoreAway = true
            fixture.pass(seconds: 30)
            fixture.isStoreAway = false
            fixture.skip(.misfire)
            fixture.pass(seconds: 4)
            fixture.postFact(.started(fixture.run(.open)))
            fixture.pass(seconds: 200)
        }
        #expect(fixture.incidents.isEmpty)
        #expect(fixture.arrived.allSatisfy { $0.message.alert?.kind == .storeTrouble })
    }

    @Test func `by a channel that only one node has refused to reach`() {
        let fixture = NotifierFixture(nodes: 2, policy: ["when": "failed"])
        fixture.add(.channel, "chat", ["type": "webhook"])
        fixture.add(.policy, "second", ["when": "channel-trouble", "channel": "chat"])
        fixture.pass(seconds: 3)
        let closed = fixture.notifier
        fixture.answer = { _, node in
            node == closed ? .hostFailure(.refused, "denied") : Attempt(.sent, "")
        }
        fixture.end(.failed)
        fixture.pass(seconds: 60)
        #expect(fixture.arrived.map(\.message.alert?.kind) == [.failed])
    }

    @Test func `by a channel for which the only node's runner was too slow`() {
        let fixture = NotifierFixture(policy: ["when": "failed"])
        fixture.answer = { _, _ in Attempt.hostFailure(.unknown, "no answer").heldUp }
        fixture.end(.failed)
        fixture.pass(seconds: 600)
        #expect(fixture.requests.count > 3 && fixture.incidents.map(\.topic.kind) == [.failed])
    }

    @Test func `by missed starts of a job that has been paused since`() {
        let fixture = NotifierFixture(policy: ["when": "not-started"])
        fixture.skip(.misfire)
        fixture.pass(seconds: 3)
        fixture.paused = ["etl"]
        fixture.pass(seconds: 3)
        #expect(fixture.incidents.isEmpty && fixture.arrived.last?.message.alert?.ending == .paused)
    }

    @Test func `by a node that was removed`() {
        let fixture = NotifierFixture(nodes: 2, policy: ["when": "node-down", "repeat": "10s"])
        fixture.stalled = ["n2"]
        fixture.members[1].version.state = .failed
        fixture.pass(seconds: 15)
        fixture.members[1].version.state = .left
        fixture.pass(seconds: 3)
        #expect(fixture.arrived.map(\.title).dropFirst() == ["CLOSED n2 (was NODE DOWN)"])
    }

    @Test func `by runs that were missed during a store outage`() {
        let fixture = NotifierFixture(policy: ["when": ["not-started", "store-trouble"]])
        fixture.pass(seconds: 5)
        fixture.isStoreAway = true
        fixture.pass(seconds: 80)
        fixture.isStoreAway = false
        let run = fixture.run(.open)
        let range = SkipRange(
            from: NotifierFixture.beginning,
            through: fixture.now,
            count: 1,
            reason: .misfire
        )
        fixture.postFact(
            .skipped(
                .init(
                    range,
                    of: run.name,
                    uid: run.key.job,
                    job: NotifierFixture.job,
                    at: fixture.now
                )
            )
        )
        fixture.pass(seconds: 4)
        fixture.postFact(.started(fixture.run(.open)))
        fixture.pass(seconds: 120)
        #expect(fixture.arrived.map(\.message.alert?.kind) == [.storeTrouble, .storeTrouble])
    }
}
