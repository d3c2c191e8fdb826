import Fields
import Testing
import Vocabulary
@testable import Messages

private let noon = Instant(unixSeconds: 20_000 * 86_400 + 43_200)
private let job = ObjectKey(tenant: "acme", kind: .job, name: "billing/close")
private let escalationLevels: Value = [
    ["after": "15m", "channel": "mail", "to": "bo@x.example"],
    ["after": "30m", "channel": "mail", "to": "{{owner}}"],
]

private func at(minute: Int) -> Instant { noon.advanced(by: .seconds(60 * minute)) }

private func rules(_ policy: [String: Value], in tenant: String = "acme") -> MessageRules {
    var rules = MessageRules()
    for (name, type) in ["ops": "slack", "mail": "mail"] {
        rules.add(
            ObjectKey(tenant: tenant, kind: .channel, name: name),
            body: ["spec": ["type": .string(type)]]
        )
    }
    let spec: Value = ["when": "failed", "channel": "ops"]
    rules.add(
        ObjectKey(tenant: tenant, kind: .policy, name: "all"),
        body: ["spec": spec.with(policy)]
    )
    return rules
}

/// The notifier's machine, with a failure of `job` at noon.
private func machine(_ policy: [String: Value], owner: String = "ada@x.example") -> AlertMachine {
    var incident = Incident(.init(.failed, of: job), since: noon, reason: "exit 1")
    incident[.owner] = owner
    incident.labels = ["Nightly"]
    var machine = AlertMachine([incident])
    machine.rules = rules(policy)
    return machine
}

extension AlertMachine {
    fileprivate mutating func messagesSent(atMinute minute: Int) -> [Message] {
        // The closure gives the offset of a time zone, which is always UTC in these tests.
        takeMessages(at: at(minute: minute), silences: []) { _, _ in 0 }
    }
}

@Suite struct `The audience of a job` {
    @Test(
        arguments: [
            // Each row has fields of the policy, and whether it applies to the failure of
            // `billing/close`, whose owner is `Ada` and whose only label is `Nightly`.
            ([:], true), (["jobs": "billing/*"], true), (["jobs": "billing"], false),
            (["owner": "Ada"], true), (["owner": "ada"], false),
            (["labels": "Nightly"], true), (["labels": ["Nightly", "db"]], false),
            (["when": "late"], false),
        ] as [([String: Value], Bool)]
    )
    func `matches the recipients that the notifier uses`(policy: [String: Value], isTold: Bool) {
        var machine = machine(policy, owner: "Ada")
        var coverage = AlertCoverage(machine.rules)
        let audience = machine.rules.audience(of: job, owner: "Ada", labels: ["Nightly"])
        let isCovered = coverage.covers(job, owner: "Ada", labels: ["Nightly"])
        #expect(audience.map(\.channel) == machine.messagesSent(atMinute: 0).map(\.address.channel))
        #expect(audience.isEmpty != isTold && isCovered == isTold)
    }

    @Test func `adds up the waits of an escalation`() {
        // The policy's own `after` counts failures in a row. Its first level is the chat `ops`,
        // which needs no recipient; the others follow after 15 and 15 + 30 minutes.
        let audience = rules(["escalate": escalationLevels, "after": 2]).audience(
            of: job,
            owner: "ada@x.example",
            labels: []
        )
        #expect(audience.map(\.wait) == [.zero, .seconds(900), .seconds(2_700)])
        #expect(audience.map(\.recipients) == [[], ["bo@x.example"], ["ada@x.example"]])
        #expect(audience.map(\.failuresInARow) == [2, 2, 2])
    }

    @Test func `is empty if mail goes to an owner without an address`() {
        var coverage = AlertCoverage(rules(["channel": "mail", "to": "{{owner}}"]))
        let covered = ["", "ada@x.example", "billing"].map {
            coverage.covers(job, owner: $0, labels: [])
        }
        #expect(covered == [false, true, false])
    }

    @Test func `includes no recipient of another tenant`() {
        #expect(rules([:], in: "shop").audience(of: job, owner: "", labels: []).isEmpty)
    }
}

@Suite struct `The alerts of an incident` {
    @Test(arguments: [
        // The quiet hours, and the minutes after noon of the alerts still to come. Quiet hours
        // postpone an alert, and the waits of 15 and 30 minutes each count from the previous one.
        // The first alert has been sent at noon, except in the last row, where noon is quiet.
        ("03:00-04:00", [15, 45]), ("12:10-13:00", [60, 90]), ("11:00-12:05", [5, 20, 50]),
    ])
    func `are sent at their planned times`(quiet: String, minutes: [Int]) throws {
        var machine = machine(["escalate": escalationLevels, "quiet": .string(quiet)])
        _ = machine.messagesSent(atMinute: 0)
        let incident = try #require(machine.incidents.values.first)
        let planned = machine.rules.plannedAlerts(of: incident, at: at(minute: 1)) { _, _ in 0 }
        let sent = (1...120).flatMap { machine.messagesSent(atMinute: $0) }
        #expect(planned.map(\.at) == minutes.map(at))
        #expect(planned.map(\.at) == sent.map(\.created))
        #expect(planned.map(\.address) == sent.map(\.address))
    }

    @Test func `are not planned while its job is paused`() throws {
        var machine = machine(["escalate": escalationLevels])
        _ = machine.messagesSent(atMinute: 0)
        var incident = try #require(machine.incidents.values.first)
        incident.isPaused = true
        #expect(machine.rules.plannedAlerts(of: incident, at: noon) { _, _ in 0 }.isEmpty)
    }

    @Test func `are found again, also one that was given up`() throws {
        var machine = machine(["escalate": escalationLevels])
        let sent = (0...20).flatMap { machine.messagesSent(atMinute: $0) }
        // The first alert at noon, and the first escalation 15 minutes later.
        try #require(sent.count == 2)
        machine.handleUndelivered(sent[0], at: at(minute: 20))
        let incident = try #require(machine.incidents.values.first)
        #expect(Set(machine.rules.addressees(of: incident)) == Set(sent.map(\.address)))
        // The ids are those of the last `count` rounds of alerts, newest first.
        #expect(incident.alertIDs(to: sent[0].address, count: 9).last == sent[0].id)
        #expect(incident.alertIDs(to: sent[1].address, count: 1) == [sent[1].id])
    }

    @Test func `link to its scheduled time if it has no run`() {
        let origin = AlertOrigin(name: nil, console: "https://r.example")
        let renderer = AlertRenderer(language: nil, origin: origin)
        let stored = "\(noon) was skipped (overlap); see rota why report"
        var incident = Incident(
            .init(.notStarted, "report", in: "acme"),
            since: noon,
            reason: stored
        )
        incident[.instant] = noon.description
        #expect(incident.reason.text == stored + " --at \(noon)")
        #expect(
            renderer.document(of: incident, by: nil).links.first?.value.hasSuffix("&at=\(noon)")
                == true
        )
        let page = "https://r.example/#/job/report?tenant=acme&at=\(noon)"
        #expect(renderer.closingDocument(of: incident).links.map(\.value) == [page])
    }

    @Test func `link to it while it is open, and else to its run`() throws {
        let renderer = AlertRenderer(
            language: nil,
            origin: AlertOrigin(name: nil, console: "https://r.example")
        )
        let incident = Incident.example(in: "acme", at: noon)
        let run = try #require(incident[.run])
        let page = "https://r.example/#/incident/\(incident.id)?tenant=acme&job=report&run=\(run)"
        #expect(renderer.document(of: incident, by: nil).links.map(\.value) == [page])
        for document in [
            renderer.closingDocument(of: incident),
            renderer.document(of: incident, by: nil, isNotice: true),
        ] {
            #expect(document.links.map(\.value) == ["https://r.example/#/run/\(run)?tenant=acme"])
        }
        let down = Incident(.init(.nodeDown, "n1", in: "acme"), since: noon, reason: "")
        #expect(
            renderer.document(of: down, by: nil).links.map(\.value) == [
                "https://r.example/#/incident/\(down.id)?tenant=acme"
            ]
        )
    }
}
