import Documents
import LockLease
import Messages
import Operations
import RotaCLI
import MemberAPI
import TestSupport
import Testing
import Vocabulary
@testable import Master

private let policy: Value = [
    "when": "failed", "channel": "ops", "labels": "Nightly",
    "escalate": [["after": "15m", "channel": "pager"]],
]

extension TestCLI {
    /// The channels `ops` and `pager`, a policy for the job `a`, and a job `b` without one.
    fileprivate static func withAlerts(_ work: (TestCLI) async throws -> Void) async throws {
        try await with { cli in
            try await cli.save("channel", "ops", ["type": "sendmail", "to": "ada"])
            try await cli.save("channel", "pager", ["type": "pagerduty", "secret": "routing-key"])
            try await cli.save("policy", "nightly", policy)
            try await cli.save("job", "a", ["shell": "true", "labels": ["Nightly"]])
            try await cli.save(
                "job",
                "b",
                ["message": ["channel": "ops", "template": ["text": "Hi"]]]
            )
            try await cli.save("job", "theirs", ["shell": "true"], in: "shop")
            try await work(cli)
        }
    }

    /// Lets `a` fail, and stores the one alert that a notifier would send after each of `minutes`.
    fileprivate func alerts(
        minutes: [Int] = [0],
        change: (inout Message) -> Void = { $0.state = .sent }
    ) async throws -> [Message] {
        let parts = cluster.master.context
        let caller = Caller(name: "li", tenant: "default", role: .admin)
        let run = RunID(try await makeRuns(1, of: "a", ending: .failed)[0])
        var machine = AlertMachine([
            try await parts.operations.messages.incident(about: run, caller)
        ])
        machine.rules = try await parts.operations.messages.messageRules(caller)
        // The inner closure gives the offset of a time zone, which is always 0 here.
        var alerts = minutes.flatMap {
            machine.takeMessages(at: parts.clock.now.advanced(by: .seconds(60 * $0)), silences: [])
            {
                _,
                _ in 0
            }
        }
        try #require(alerts.count == minutes.count)
        for index in alerts.indices { change(&alerts[index]) }
        var writes = alerts.flatMap { MessageKeys.writes(adding: $0, keep: nil) }
        writes += machine.incidents.map { .put(MessageKeys.incidents + $0, JSON.bytes($1.value)) }
        try await cluster.store.post(writes)
        return alerts
    }
}

@Suite(.tags(.integration)) struct `The alerting API` {
    @Test func `lists a job's recipients, but not for an app's token`() async throws {
        try await TestCLI.withAlerts { cli in
            // The policy alerts `ops` at once, and `pager` after 15 minutes.
            #expect(try await cli.get("jobs/a/audience").column("after_ms") == [0, 900_000])
            #expect(try await cli.get("jobs/b/audience")["items"] == [])
            #expect(
                await cli.done("job stats a").output.contains("ops (ada) at once, pager after 15m")
            )
            let token = await cli.done("token add app --app a --role reader").output.trimmed
            try await cli.catchUp()
            for (part, status) in [("stats", 200), ("audience", 403)] {
                #expect(
                    try await cli.cluster.ask("GET", "/v1/jobs/a/\(part)", token: String(token))
                        .status == status
                )
            }
        }
    }

    @Test func `lists an incident's alerts, and planned ones until acknowledged`() async throws {
        try await TestCLI.withAlerts { cli in
            let alert = try await cli.alerts { $0.wasRefused = true }[0]
            let path = "attention?incident=\(alert.thread)"
            let sentNotice: Value = [
                "channel": "ops", "to": "ada", "at": .of(alert.created), "state": "refused",
                "message": .string(alert.id),
            ]
            let plannedNotice: Value = [
                "channel": "pager", "at": .of(alert.created.advanced(by: .seconds(900))),
                "state": "planned",
            ]
            #expect(try await cli.get(path).column("notices") == [[sentNotice, plannedNotice]])
            #expect(try await cli.get(path + "&tenant=shop")["items"] == [])
            await cli.done("incident ack \(alert.thread)")
            // From here on, the job is listed under the incident that is not acknowledged.
            try await cli.openIncident(.late, of: "a", since: alert.created)
            #expect(
                try await !cli.get("attention").column("incident").contains(.string(alert.thread))
            )
            #expect(try await cli.get(path).column("notices") == [[sentNotice]])
            try await cli.makeRuns(1, of: "a", ending: .succeeded)
            #expect(try await cli.get(path)["items"] == [])
        }
    }

    @Test func `simulates a policy that is not saved`() async throws {
        try await TestCLI.withAlerts { cli in
            for job in ["a", "b"] { try await cli.makeRuns(1, of: job, ending: .failed) }
            func simulate(_ body: Value) async throws -> Value {
                try await cli.cluster.ask("POST", "/v1/policies:simulate", body).document
            }
            // Added to `nightly`, the draft covers `b`. In its place, it leaves `a` without alerts.
            let draft: Value = ["when": "failed", "channel": "pager", "jobs": "b"]
            let added = try await simulate(["spec": draft])
            #expect(added["items"] == [["channel": "pager", "alerts": 1, "messages": 1]])
            #expect(added["unheard_count"] == 0)
            #expect(try await simulate(["name": "nightly", "spec": draft])["unheard"] == ["a"])
            #expect(await cli.done("policy simulate").errors.hasSuffix("failures of 1 job: b\n"))
            for field in ["when", "channel"] {
                let refusal = try await simulate(["spec": draft.with([field: "odd"])])
                #expect(refusal.column("pointer", of: "errors") == [.string("#/spec/" + field)])
            }
        }
    }

    @Test func `previews a template that is not saved`() async throws {
        try await TestCLI.withAlerts { cli in
            let run = Value.string(try await cli.makeRuns(1, of: "a", ending: .failed)[0])
            let spec: Value = ["title": "{{state}} {{job}} {{node}}"]
            func preview(_ body: Value, in tenant: String = "default") async throws -> Value {
                try await cli.cluster.ask("POST", "/v1/templates:preview?tenant=\(tenant)", body)
                    .document
            }
            // Without a run, the preview uses a sample: a failure of the job `report` on `web1`.
            #expect(try await preview(["spec": spec])["document"]?["title"] == "FAILED report web1")
            let body: Value = ["spec": spec, "run": run, "language": "zh"]
            // `makeRuns` claims its runs as the node `n9`.
            #expect(try await preview(body)["document"]?["title"] == "失败 a n9")
            #expect(try await preview(body, in: "shop")["status"] == 404)
            #expect(
                try await preview(["spec": ["text": "{{odd"]]).column("pointer", of: "errors") == [
                    "#/spec/text"
                ]
            )
        }
    }
}

@Suite(.tags(.integration)) struct `A channel's use` {
    @Test func `has its policies, its jobs and its last message`() async throws {
        try await TestCLI.withAlerts { cli in
            // The first alert goes to `ops`, which `b` uses, and the escalation goes to `pager`.
            for (alert, jobs) in zip(
                try await cli.alerts(minutes: [0, 20]),
                [["b"], []] as [Value]
            ) {
                let use = try await cli.get("channels/\(alert.address.channel)/use")
                #expect(use["policies"] == ["nightly"] && use["jobs"] == jobs)
                #expect(use["last"]?["id"] == .string(alert.id) && use["offer"] == .null)
            }
        }
    }

    @Test func `suggests the same policy that channel add creates`() async throws {
        try await TestCLI.with { cli in
            try await cli.save("channel", "ops", ["type": "sendmail"])
            try await cli.save("channel", "bot", ["type": "telegram", "secret": "1:token"])
            #expect(try await cli.get("channels/bot/use")["offer"] == .null)
            let offer = try await cli.get("channels/ops/use")["offer"]
            await cli.done("channel add ops --type sendmail --yes")
            #expect(try await cli.get("policies/ops")["spec"] == offer)
            #expect(offer?["to"] == "{{owner}}")
            // Each command advises adding a policy, though not for `ops`, which now has one. The
            // last advice is then run as a command.
            var advice = ""
            for verb in ["list", "add chat --type slack --url https://chat.example/1", "show chat"]
            {
                advice = await cli.done("channel " + verb).errors
                #expect(advice.contains("rota policy add") && !advice.contains("channel/ops"))
            }
            let command = try #require(advice.firstMatch(of: /rota (policy add .*)/)).1
            await cli.done(String(command).replacing("'", with: ""))
            #expect(await !cli.done("channel show chat").errors.contains("no policy"))
        }
    }
}

@Suite(.tags(.integration)) struct `A message that is sent again` {
    @Test func `is a new one of the same run, audited and counted`() async throws {
        try await TestCLI.withAlerts { cli in
            let alert = try await cli.alerts()[0]
            await cli.done("message send ops Unrelated")
            // The quota admits the first resend, and refuses the second.
            await cli.done("tenant set default messages=1")
            let copy = await cli.done("message resend \(alert.id) -o json").document
            #expect(copy.column("title") == [.string(alert.document.title)])
            #expect(copy.column("alert") == [.null] && copy.column("state") == ["waiting"])
            #expect(
                try await cli.get("messages?run=\(alert.run)").column("id") == copy.column("id")
                    + [.string(alert.id)]
            )
            #expect(try await cli.get("messages?run=\(alert.run)&tenant=shop")["items"] == [])
            #expect(await cli.rota("message resend \(alert.id)").errors.contains("quota"))
            #expect(
                try await cli.get("audit").column("action").count { $0 == "message.resend" } == 1
            )
        }
    }

    @Test func `cannot be pending, private, a paging alert or another tenant's`() async throws {
        try await TestCLI.withAlerts { cli in
            let sent = try await cli.alerts(minutes: [0, 20])
            let waiting = try await cli.alerts { _ in }[0]
            let hidden = try await cli.alerts { message in
                message.state = .sent
                message.isPrivate = true
            }[0]
            let abridged = try await cli.alerts { message in
                message.state = .refused
                message = message.abridged
            }[0]
            for (message, code) in [
                (abridged, "message-text-not-kept"),
                // `sent[1]` is the escalation to `pager`.
                (sent[1], "alert-not-repeatable"), (waiting, "message-on-its-way"),
                (hidden, "message-text-not-kept"),
            ] {
                let answer = try await cli.cluster.ask("POST", "/v1/messages/\(message.id):resend")
                #expect(answer.status == 409 && answer.document.text("code") == code)
            }
            try await cli.save("channel", "ops", ["type": "sendmail"], in: "shop")
            #expect(
                try await cli.cluster.ask("POST", "/v1/messages/\(sent[0].id):resend?tenant=shop")
                    .status == 404
            )
        }
    }
}
