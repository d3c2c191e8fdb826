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

extension Desk {
    /// The channels `ops` and `pager`, a policy for the job `a`, and a job `b` without one.
    fileprivate static func withAlerts(_ work: (Desk) async throws -> Void) async throws {
        try await with { desk in
            try await desk.save("channel", "ops", ["type": "sendmail", "to": "ada"])
            try await desk.save("channel", "pager", ["type": "pagerduty", "secret": "routing-key"])
            try await desk.save("policy", "nightly", policy)
            try await desk.save("job", "a", ["shell": "true", "labels": ["Nightly"]])
            try await desk.save(
                "job",
                "b",
                ["message": ["channel": "ops", "template": ["text": "Hi"]]]
            )
            try await desk.save("job", "theirs", ["shell": "true"], in: "shop")
            try await work(desk)
        }
    }

    /// Has `a` fail, and stores what a notifier would after so many `minutes`.
    fileprivate func alerts(
        minutes: [Int] = [0],
        change: (inout Message) -> Void = { $0.state = .sent }
    ) async throws -> [Message] {
        let parts = cluster.master.context
        let caller = Caller(name: "li", tenant: "default", role: .admin)
        let run = RunID(try await runs(1, of: "a", ending: .failed)[0])
        var machine = AlertMachine([
            try await parts.operations.messages.incident(about: run, caller)
        ])
        machine.rules = try await parts.operations.messages.messageRules(caller)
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
        try await Desk.withAlerts { desk in
            #expect(try await desk.get("jobs/a/audience").column("after_ms") == [0, 900_000])
            #expect(try await desk.get("jobs/b/audience")["items"] == [])
            #expect(
                await desk.done("job stats a").output.contains("ops (ada) at once, pager after 15m")
            )
            let token = await desk.done("token add app --app a --role reader").output.trimmed
            try await desk.catchUp()
            for (part, status) in [("stats", 200), ("audience", 403)] {
                #expect(
                    try await desk.cluster.ask("GET", "/v1/jobs/a/\(part)", token: String(token))
                        .status == status
                )
            }
        }
    }

    @Test func `lists an incident's alerts, and planned ones until acknowledged`() async throws {
        try await Desk.withAlerts { desk in
            let alert = try await desk.alerts { $0.wasRefused = true }[0]
            let path = "attention?incident=\(alert.thread)"
            let told: Value = [
                "channel": "ops", "to": "ada", "at": .of(alert.created), "state": "refused",
                "message": .string(alert.id),
            ]
            let next: Value = [
                "channel": "pager", "at": .of(alert.created.advanced(by: .seconds(900))),
                "state": "planned",
            ]
            #expect(try await desk.get(path).column("notices") == [[told, next]])
            #expect(try await desk.get(path + "&tenant=shop")["items"] == [])
            await desk.done("incident ack \(alert.thread)")
            // From here on the job is listed by the trouble that nobody has taken on.
            try await desk.incident(.late, of: "a", since: alert.created)
            #expect(
                try await !desk.get("attention").column("incident").contains(.string(alert.thread))
            )
            #expect(try await desk.get(path).column("notices") == [[told]])
            try await desk.runs(1, of: "a", ending: .succeeded)
            #expect(try await desk.get(path)["items"] == [])
        }
    }

    @Test func `simulates a policy that is not saved`() async throws {
        try await Desk.withAlerts { desk in
            for job in ["a", "b"] { try await desk.runs(1, of: job, ending: .failed) }
            func simulate(_ body: Value) async throws -> Value {
                try await desk.cluster.ask("POST", "/v1/policies:simulate", body).document
            }
            let draft: Value = ["when": "failed", "channel": "pager", "jobs": "b"]
            let added = try await simulate(["spec": draft])
            #expect(added["items"] == [["channel": "pager", "alerts": 1, "messages": 1]])
            #expect(added["unheard_count"] == 0)
            #expect(try await simulate(["name": "nightly", "spec": draft])["unheard"] == ["a"])
            #expect(await desk.done("policy simulate").errors.hasSuffix("failures of 1 job: b\n"))
            for field in ["when", "channel"] {
                let refusal = try await simulate(["spec": draft.with([field: "odd"])])
                #expect(refusal.column("pointer", of: "errors") == [.string("#/spec/" + field)])
            }
        }
    }

    @Test func `previews a template that is not saved`() async throws {
        try await Desk.withAlerts { desk in
            let run = Value.string(try await desk.runs(1, of: "a", ending: .failed)[0])
            let spec: Value = ["title": "{{state}} {{job}} {{node}}"]
            func preview(_ body: Value, in tenant: String = "default") async throws -> Value {
                try await desk.cluster.ask("POST", "/v1/templates:preview?tenant=\(tenant)", body)
                    .document
            }
            #expect(try await preview(["spec": spec])["document"]?["title"] == "FAILED report web1")
            let body: Value = ["spec": spec, "run": run, "language": "zh"]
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
        try await Desk.withAlerts { desk in
            for (alert, jobs) in zip(
                try await desk.alerts(minutes: [0, 20]),
                [["b"], []] as [Value]
            ) {
                let use = try await desk.get("channels/\(alert.address.channel)/use")
                #expect(use["policies"] == ["nightly"] && use["jobs"] == jobs)
                #expect(use["last"]?["id"] == .string(alert.id) && use["offer"] == .null)
            }
        }
    }

    @Test func `suggests the same policy that channel add creates`() async throws {
        try await Desk.with { desk in
            try await desk.save("channel", "ops", ["type": "sendmail"])
            try await desk.save("channel", "bot", ["type": "telegram", "secret": "1:token"])
            #expect(try await desk.get("channels/bot/use")["offer"] == .null)
            let offer = try await desk.get("channels/ops/use")["offer"]
            await desk.done("channel add ops --type sendmail --yes")
            #expect(try await desk.get("policies/ops")["spec"] == offer)
            #expect(offer?["to"] == "{{owner}}")
            var advice = ""
            for verb in ["list", "add chat --type slack --url https://chat.example/1", "show chat"]
            {
                advice = await desk.done("channel " + verb).errors
                #expect(advice.contains("rota policy add") && !advice.contains("channel/ops"))
            }
            let command = try #require(advice.firstMatch(of: /rota (policy add .*)/)).1
            await desk.done(String(command).replacing("'", with: ""))
            #expect(await !desk.done("channel show chat").errors.contains("no policy"))
        }
    }
}

@Suite(.tags(.integration)) struct `A message that is sent again` {
    @Test func `is a new one of the same run, audited and counted`() async throws {
        try await Desk.withAlerts { desk in
            let alert = try await desk.alerts()[0]
            await desk.done("message send ops Unrelated")
            await desk.done("tenant set default messages=1")
            let copy = await desk.done("message resend \(alert.id) -o json").document
            #expect(copy.column("title") == [.string(alert.document.title)])
            #expect(copy.column("alert") == [.null] && copy.column("state") == ["waiting"])
            #expect(
                try await desk.get("messages?run=\(alert.run)").column("id") == copy.column("id")
                    + [.string(alert.id)]
            )
            #expect(try await desk.get("messages?run=\(alert.run)&tenant=shop")["items"] == [])
            #expect(await desk.rota("message resend \(alert.id)").errors.contains("quota"))
            #expect(
                try await desk.get("audit").column("action").count { $0 == "message.resend" } == 1
            )
        }
    }

    @Test func `cannot be pending, private, a paging alert or another tenant's`() async throws {
        try await Desk.withAlerts { desk in
            let sent = try await desk.alerts(minutes: [0, 20])
            let waiting = try await desk.alerts { _ in }[0]
            let hidden = try await desk.alerts { message in
                message.state = .sent
                message.isPrivate = true
            }[0]
            let abridged = try await desk.alerts { message in
                message.state = .refused
                message = message.abridged
            }[0]
            for (message, code) in [
                (abridged, "message-text-not-kept"),
                (sent[1], "alert-not-repeatable"), (waiting, "message-on-its-way"),
                (hidden, "message-text-not-kept"),
            ] {
                let answer = try await desk.cluster.ask("POST", "/v1/messages/\(message.id):resend")
                #expect(answer.status == 409 && answer.document.text("code") == code)
            }
            try await desk.save("channel", "ops", ["type": "sendmail"], in: "shop")
            #expect(
                try await desk.cluster.ask("POST", "/v1/messages/\(sent[0].id):resend?tenant=shop")
                    .status == 404
            )
        }
    }
}
