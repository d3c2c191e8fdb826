import Documents
import Testing
import Vocabulary

@testable import Messages

/// `shop` has `policies` of 50 recipients each and a long template; `bank` has one recipient.
private func rules(policies: Int, text: Int) -> MessageRules {
    var rules = MessageRules()
    func add(_ tenant: String, _ kind: ObjectKind, _ name: String, _ spec: Value) {
        rules.add(ObjectKey(tenant: tenant, kind: kind, name: name), body: ["spec": spec])
    }
    let policy: Value = ["when": "failed", "channel": "ops"]
    for tenant in ["shop", "bank"] { add(tenant, .channel, "ops", ["type": "webhook"]) }
    add("bank", .policy, "ops", policy.with(["to": "ada"]))
    add("shop", .template, "long", ["text": .string(String(repeating: "x", count: text))])
    for number in 0..<policies {
        let recipients = Value.of((0..<50).map { "r\(number)-\($0)" })
        add("shop", .policy, "p\(number)", policy.with(["to": recipients, "template": "long"]))
    }
    return rules
}

private func failure(of job: String, in tenant: String, second: Int) -> RunRecord {
    RunRecord(
        id: RunID("R\(second)"),
        key: RunKey(job: UID(job), scheduledTime: start, shard: .whole, attempt: 1),
        name: ObjectKey(tenant: tenant, kind: .job, name: job),
        cause: .schedule,
        fence: FencingToken(Int64(second)),
        revision: .zero,
        node: NodeName("n1"),
        session: SessionID(1),
        state: .failed,
        claimedAt: start,
        finishedAt: start.advanced(by: .seconds(second)),
        ending: RunEnding(legacyText: "exit 1")
    )
}

extension AlertMachine {
    fileprivate init(policies: Int, text: Int = 4_000) {
        self.init()
        rules = MessagesTests.rules(policies: policies, text: text)
    }

    fileprivate mutating func fail(_ job: String, in tenant: String, second: Int = 0) {
        let spec = JobSpec(task: .shell(ShellTask(command: "true")))
        ended(failure(of: job, in: tenant, second: second), of: spec)
    }

    /// What each call sends until nothing is left; a new notifier makes every call.
    fileprivate mutating func rounds(atMost limit: Int = 100) -> [[Message]] {
        let now = start.advanced(by: .seconds(60))
        var rounds: [[Message]] = []
        // The closures give every time zone the offset 0.
        while rounds.count < limit, hasDueMessages(at: now, offset: { _, _ in 0 }) {
            rounds.append(takeMessages(at: now, silences: []) { _, _ in 0 })
            // Simulate a change of notifier: only the stored incidents and the rules survive.
            let known = rules
            self = Self(incidents.values.compactMap { Incident($0.value) })
            rules = known
        }
        return rounds
    }
}

@Suite struct `A tenant's share of alerts` {
    @Test func `blocks no other tenant, and every recipient is eventually notified once`() {
        var alerts = AlertMachine(policies: 8)
        alerts.fail("backup", in: "shop")
        alerts.fail("payroll", in: "bank", second: 1)
        let rounds = alerts.rounds()
        #expect(rounds.first?.contains { $0.tenant == "bank" } == true)
        for round in rounds {
            // The message that exhausts the budget is still sent, and so is that of `bank`.
            #expect(round.reduce(0) { $0 + $1.size } < AlertMachine.tenantByteBudget + 10_000)
        }
        let told = rounds.joined().filter { $0.tenant == "shop" }.map(\.address.recipient)
        // Each of the 8 policies has 50 recipients.
        #expect(told.count == 400 && Set(told).count == 400)
    }

    @Test func `sends every alert before its recovery, even if that comes halfway`() {
        var alerts = AlertMachine(policies: 4)
        alerts.fail("backup", in: "shop")
        var messages = Array(alerts.rounds(atMost: 2).joined())
        // Only some of the 200 recipients (4 policies of 50) have had the alert so far.
        #expect((1..<200).contains(messages.count))
        alerts.close(Incident.Topic(.failed, "backup", in: "shop"), as: .recovered, at: start)
        messages += alerts.rounds().joined()
        let ends = messages.map { $0.alert?.isRecovery == true }
        #expect(ends == Array(repeating: false, count: 200) + Array(repeating: true, count: 200))
        #expect(Set(messages.map(\.id)).count == 400 && alerts.incidents.isEmpty)
    }

    @Test func `keeps an incident small however many policies there are, and says so`() throws {
        var alerts = AlertMachine(policies: 200, text: 10)
        alerts.fail("backup", in: "shop")
        let told = alerts.rounds(atMost: 30).joined().count
        let incident = try #require(alerts.incidents.values.first)
        // Of the 10,000 recipients, only those that fit into `audienceBytes` are notified.
        #expect(incident.isAudienceFull && (1_000..<2_000).contains(told))
        #expect(JSON.bytes(incident.value).count < Incident.audienceBytes + 1_000)
        #expect(alerts.rounds().isEmpty)
    }

    @Test func `stores repeated failures in batches, and forgets none`() {
        var alerts = AlertMachine(policies: 1)
        for second in 0...1 {
            _ = alerts.takeChanges()
            for number in 0..<300 { alerts.fail("j\(number)", in: "shop", second: second) }
            alerts.fail("payroll", in: "bank", second: second)
        }
        // The first failures were taken above. The repetitions of `shop` exceed its budget for one
        // call, so they take several, and `bank` does not wait for them.
        let portions = (0..<4).map { _ in alerts.takeChanges() }
        // An incident counts as over 1,000 bytes, so fewer than 150 fit into the 128 KiB.
        #expect(portions[0].count < 150 && portions[0].contains { $0.tenant == "bank" })
        // Each of the 301 jobs has one incident, with both of its failures.
        #expect(portions.joined().map { $0.incident?.count } == Array(repeating: 2, count: 301))
    }
}
