// What providers' documents ask of a client, beyond a signature and a status.

import Documents
import Fields
import Sealing
import Testing
import Vocabulary

@testable import Messages

/// An alert of the job `backup`, written at `start`, with `fields` as the ledger has them.
private func alert(_ fields: Value = [:], links: [String] = []) -> Message {
    var alert = message("FAILED backup")
    alert.job = "backup"
    alert.alert = Message.Alert(lenient: fields.with(["incident": "3fa9", "kind": "failed"]))
    alert.document.links = links.map { .init("Run", $0) }
    return alert
}

private func body(_ type: ChannelType, _ message: Message, after seconds: Int = 0) throws -> Value {
    let request = channel(type, ["url": "http://127.0.0.1:9"])
        .request(message, at: start.advanced(by: .seconds(seconds)))
    return try JSON.parse(request.body)
}

@Suite struct `A provider's response` {
    private let hook = channel(.webhook, ["url": "http://127.0.0.1:9"])

    /// A pause counts from 2023-11-14T22:13:20Z and lasts 1 s to 1 h; an invalid date gives none.
    @Test(
        arguments: [
            ("Tue, 14 Nov 2023 22:15:20 GMT", 120), ("Tuesday, 14-Nov-23 22:15:20 GMT", 120),
            ("Tue Nov 14 22:15:20 2023", 120), ("Sun Nov  5 08:49:37 2023", 1),
            ("Fri, 31 Dec 9999 23:59:59 GMT", 3_600), ("Tue, 31 Nov 2023 22:15:20 GMT", nil),
            ("Tue, 14 Nov 9223372036854775807 22:15:20 GMT", nil), ("soon", nil),
        ] as [(String, Int?)]
    )
    func `may ask to retry after a date`(date: String, seconds: Int?) {
        let answer = ChannelResponse(status: 503, body: "", retryAfter: date, at: start)
        #expect(hook.outcome(answer).pause == seconds.map { .seconds($0) })
    }

    @Test(arguments: [
        ("<!DOCTYPE html>\n<TITLE>Not Found</TITLE><p>Sorry", "404 Not Found"),
        ("<html><p>Sorry", "404 (a web page)"), ("<Code>7</Code>", "404 <Code>7</Code>"),
    ])
    func `is quoted without the markup of a web page`(body: String, quoted: String) {
        #expect(hook.outcome(ChannelResponse(status: 404, body: body)).response == quoted)
    }

    @Test func `is final only if a webhook returns 410 Gone`() {
        let gone = ChannelResponse(status: 410, body: "")
        #expect(hook.outcome(gone).isFinal && hook.outcome(gone).outcome == .refused)
        #expect(!hook.outcome(ChannelResponse(status: 404, body: "")).isFinal)
        #expect(!channel(.slack, ["url": "http://127.0.0.1:9"]).outcome(gone).isFinal)
    }

    @Test func `of several replicas counts as the most successful one`() {
        let denied = Attempt.hostFailure(.refused, "denied")
        let taken = Attempt(ofReplicas: [denied, Attempt(.sent, "200")])
        #expect(taken == Attempt(.sent, "1 of 2 replicas accepted it: 200"))
        let untaken = Attempt(ofReplicas: [denied, Attempt(.later, "503")])
        #expect(untaken == .hostFailure(.later, "0 of 2 replicas accepted it: 503"))
    }
}

@Suite struct `An event for PagerDuty` {
    @Test func `triggers, acknowledges and resolves under one key`() throws {
        let events = try [[:], ["acknowledged": true], ["recovered": true, "acknowledged": true]]
            .map { try body(.pagerduty, alert($0)) }
        #expect(events.map { $0.text("event_action") } == ["trigger", "acknowledge", "resolve"])
        #expect(events.allSatisfy { $0["dedup_key"] == "3fa9" })
    }

    @Test func `has a severity, the cluster and the links`() throws {
        let links = ["https://rota.example/runs/1", "javascript:1"]
        let event = try body(.pagerduty, alert(["warning": true, "cluster": "eu"], links: links))
        #expect(event.text(at: "payload.severity") == "warning")
        #expect(event.text(at: "payload.source") == "rota/eu/acme")
        #expect(event["links"] == [["href": "https://rota.example/runs/1", "text": "Run"]])
        let plain = try body(.pagerduty, alert())
        #expect(plain.text(at: "payload.severity") == "critical")
        #expect(plain.text(at: "payload.source") == "rota/acme" && plain["links"] == nil)
    }

    @Test func `keeps to PagerDuty's rate limit`() {
        #expect(ChannelType.pagerduty.standardRate == 120)
        #expect(ChannelType.alertmanager.standardRate == 600)
    }
}

@Suite struct `An alert for Alertmanager` {
    /// Of the labels, `job=other` loses to the built-in one, and Prometheus forbids the last four.
    private let fields: Value = [
        "since": "2023-11-14T22:00:00Z", "cluster": "eu", "owner": "ada",
        "labels": ["team=shop", "tier:1", "nightly", "job=other", "a-b", "9x", "__name__=x", "é"],
    ]
    private let oldLabels: Value = [
        "alertname": "rota-failed", "tenant": "acme", "job": "backup", "incident": "3fa9",
    ]
    private var labels: Value {
        oldLabels.with([
            "severity": "critical", "cluster": "eu", "owner": "ada", "team": "shop", "tier": "1",
            "nightly": "true",
        ])
    }

    @Test func `fires for five minutes from each try, with labels to route by`() throws {
        let firing = alert(fields, links: ["https://rota.example/runs/1"])
        let alerts = try #require(try body(.alertmanager, firing, after: 60).array)
        #expect(alerts.map { $0["labels"] } == [labels])
        #expect(alerts.first?["startsAt"] == "2023-11-14T22:00:00Z")
        // The try is 60 s after `start`, which is 22:13:20.
        #expect(alerts.first?["endsAt"] == "2023-11-14T22:19:20Z")
        #expect(alerts.first?["generatorURL"] == "https://rota.example/runs/1")
    }

    @Test func `is resolved also under the labels of release 0.2.0`() throws {
        let ending = alert(fields.with(["recovered": true]))
        let alerts = try #require(try body(.alertmanager, ending, after: 60).array)
        #expect(alerts.map { $0["labels"] } == [labels, oldLabels])
        #expect(alerts.allSatisfy { $0["endsAt"]?.instant == start })
    }

    /// An alert without `since` comes from that release, which never resends: it fires for a year.
    @Test func `keeps its year and its labels while the notifier is of release 0.2.0`() throws {
        let alerts = try #require(try body(.alertmanager, alert()).array)
        #expect(alerts.map { $0["labels"] } == [oldLabels])
        #expect(alerts.first?["endsAt"] == "2024-11-13T22:13:20Z")
    }

    @Test(arguments: ["https://rota.example/100%", "https://rota.example:port/", "https://"])
    func `leaves out a link for which it would be refused`(link: String) throws {
        let first = try #require(try body(.alertmanager, alert(fields, links: [link])).array?.first)
        #expect(first["generatorURL"] == nil)
    }
}

@Suite struct `A webhook` {
    private static let key = Array("sixteen bytes!!!".utf8)

    private func signatures(by secret: String) -> [String] {
        channel(.webhook, ["url": "http://127.0.0.1:9", "secret": .string(secret)])
            .webhookSignature(id: "m", at: start, body: []).split(separator: " ").map(String.init)
    }

    /// The signature of `ID.TIMESTAMP.BODY`, for the id `m`, the time `start` and an empty body.
    private func signature(by key: [UInt8]) -> String {
        "v1," + Base64.text(Hashing.hmacSHA256(Array("m.1700000000.".utf8), key: key))
    }

    /// Each is `key` in base64: without the prefix, without padding, or with leftover bits set.
    @Test(arguments: [
        "c2l4dGVlbiBieXRlcyEhIQ==", "c2l4dGVlbiBieXRlcyEhIQ", "whsec_c2l4dGVlbiBieXRlcyEhIQ",
        "c2l4dGVlbiBieXRlcyEhIR",
    ])
    func `is signed with a secret both as text and as decoded base64`(secret: String) {
        #expect(signatures(by: secret) == [Array(secret.utf8), Self.key].map(signature))
    }

    @Test func `is signed once if a secret has only one interpretation`() {
        // A secret with both the prefix and its padding is read only as base64.
        #expect(signatures(by: "whsec_c2l4dGVlbiBieXRlcyEhIQ==") == [signature(by: Self.key)])
        // None of these can be decoded as base64.
        for secret in ["open-sesame", "abcde", "ab=c", "=="] {
            #expect(signatures(by: secret) == [signature(by: Array(secret.utf8))])
        }
    }

    @Test(arguments: Incident.Ending.allCases)
    func `has one type for every ending`(ending: Incident.Ending) throws {
        let word = Value.string(ending.rawValue)
        let event = try body(.webhook, alert(["recovered": true, "ending": word]))
        #expect(event["type"] == "incident.recovered")
        #expect(event["data"]?["alert"]?["ending"] == word)
    }
}

@Suite struct `The text of calls and chats` {
    private func twiML(_ message: Message) -> String {
        let request = channel(.twilioCall, ["url": "http://127.0.0.1:9"]).request(
            message,
            at: start
        )
        return String(decoding: request.body, as: UTF8.self)
    }

    @Test func `is said twice in a call, with the id of an open incident`() {
        let line = #"<Say loop="2">FAILED backup. Incident 3, F, A, 9.</Say>"#
        #expect(twiML(alert()).contains(line.inURL))
        let last = #"<Say loop="2">FAILED backup</Say>"#
        #expect(twiML(alert(["recovered": true])).contains(last.inURL))
    }

    @Test func `has no underscore or tilde that a chat would read as markup`() throws {
        var note = message("~~__init__.py of load_2_eu_")
        note.document.links = [.init("Run", "https://rota.example/a_b")]
        // Markup becomes full-width, except a single `_` inside a word, and the URL of a link.
        let shown = ["～～＿＿init＿＿.py of load_2_eu＿", "[Run](https://rota.example/a_b)"]
        #expect(
            try body(.wecom, note).text(at: "markdown.content") == shown.joined(separator: "\n")
        )
        #expect(
            try body(.dingtalk, note).text(at: "markdown.text") == shown.joined(separator: "\n\n")
        )
        // Feishu is sent plain text, which needs no replacement.
        #expect(try body(.feishu, note).text(at: "content.text")?.hasPrefix("~~__init__") == true)
    }
}
