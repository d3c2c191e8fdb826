// Messages and incidents as the ledger has them, whichever release wrote them.

import Documents
import Testing
import Vocabulary

@testable import Messages

private func text(_ value: Value) -> String { String(decoding: JSON.bytes(value), as: UTF8.self) }
private func parsed(_ text: String) throws -> Value { try JSON.parse(Array(text.utf8)) }
private func second(_ number: Int64) -> Instant { Instant(unixSeconds: number) }

@Suite struct `The stored form` {
    private let address = MessageAddress(channel: "mail", recipient: "ada")

    @Test func `of a message has all but its document`() throws {
        var message = Message(key: [], tenant: "shop", to: address, .init(), at: second(1))
        message.source = "policy/p"
        message.job = "etl"
        message.run = "R1"
        message.alert = .init(incident: "i1", kind: .tooLong, subject: "s", isRecovery: true)
        message.showsOutput = true
        message.due = second(2)
        message.tries = 3
        message.response = "503"
        message.receiptURL = "u"
        let stored = #"""
            {"alert":{"incident":"i1","kind":"too-long","recovered":true,"subject":"s"},\#
            "answer":"503","channel":"mail","created":"1970-01-01T00:00:01Z",\#
            "due":"1970-01-01T00:00:02Z","id":"\#(message.id)","job":"etl","output":true,\#
            "receipt":"u","run":"R1","source":"policy/p","state":"waiting","tenant":"shop",\#
            "to":"ada","tries":3}
            """#
        #expect(text(message.value) == stored)
        #expect(Message(try parsed(stored), document: .null) == message)
    }

    @Test func `of a message has a name for each flag`() {
        let flags: [String: KeyPath<Message, Bool>] = [
            "output": \.showsOutput, "private": \.isPrivate, "test": \.isTest,
            "possibly_sent_before": \.mayBeSent,
        ]
        for name in flags.keys {
            let message = Message(.object([name: true]), document: .null)
            #expect(flags.filter { message[keyPath: $1] }.map(\.key) == [name])
            #expect(message.value[name] == true)
        }
    }

    @Test func `of a message is read whatever it holds`() throws {
        func rewritten(_ stored: String) throws -> String {
            text(Message(try parsed(stored), document: .null).value)
        }
        // Invalid or missing fields get their defaults, and unknown fields are dropped.
        let least = #"{"created":"1970-01-01T00:00:00Z","state":"unknown","tries":0}"#
        let odd = #"""
            {"id":1,"to":null,"created":"x","state":"new","tries":"2","test":1,"more":1}
            """#
        for stored in [least, odd, "{}", "null", "[]"] { #expect(try rewritten(stored) == least) }
        // A null alert gets default fields, and an invalid `due` becomes the creation time.
        let waiting = #"""
            {"alert":null,"created":"1970-01-01T00:00:01Z","due":2,"state":"waiting"}
            """#
        let completed = #"""
            {"alert":{"incident":"","kind":"failed","recovered":false,"subject":""},\#
            "created":"1970-01-01T00:00:01Z","due":"1970-01-01T00:00:01Z","state":"waiting",\#
            "tries":0}
            """#
        #expect(try rewritten(waiting) == completed)
        // A recipient is truncated to 300 bytes.
        let long = String(repeating: "a", count: 400)
        #expect(Message(["to": .string(long)], document: .null).address.recipient.utf8.count == 300)
    }

    @Test func `of a document has every part`() throws {
        var document = MessageDocument(title: "t", text: "x")
        document.fields = [.init("Node", "")]
        document.code = "c"
        document.links = [.init("Log", "u")]
        document.people = ["ada", "ada", ""]
        document.table = [["a", "b"], []]
        document.attachment = "f.csv"
        let stored = #"""
            {"attach":"f.csv","code":"c","fields":[{"name":"Node","value":""}],\#
            "links":[{"name":"Log","value":"u"}],"people":["ada","ada",""],"table":[["a","b"],\#
            []],"text":"x","title":"t"}
            """#
        #expect(text(document.value) == stored)
        #expect(MessageDocument(try parsed(stored)) == document)
        #expect(text(MessageDocument().value) == "{}")
        let odd = #"""
            {"fields":[1],"links":{},"people":"ada","table":[1,["a",2]],"title":3}
            """#
        let fixed = #"""
            {"fields":[{"name":"","value":""}],"people":["ada"],"table":[[],["a"]]}
            """#
        #expect(text(MessageDocument(try parsed(odd)).value) == fixed)
    }

    @Test func `of an attempt has an outcome, even if that is unknown`() throws {
        var attempt = Attempt(.later, "429")
        attempt.pause = .seconds(90)
        attempt.providerID = "p"
        attempt.request = "r"
        let stored = #"""
            {"answer":"429","outcome":"later","pause":"1m30s","provider_id":"p","request":"r"}
            """#
        #expect(text(attempt.value) == stored)
        #expect(Attempt(try parsed(stored)) == attempt)
        #expect(text(Attempt(Value.null).value) == #"{"outcome":"unknown"}"#)
        let long = "a\nb" + String(repeating: "c", count: 500)
        let odd: Value = ["outcome": "new", "answer": .string(long), "pause": 5]
        #expect(Attempt(odd) == Attempt(.unknown, long))
    }

    @Test func `of a delivery needs a channel of a known type, and a message`() throws {
        let stored = #"""
            {"channel":{"type":"webhook","url":"http://h/"},"document":{"title":"t"},\#
            "message":{"created":"1970-01-01T00:00:00Z","id":"m","state":"sent","tries":1}}
            """#
        let value = try parsed(stored)
        let delivery = try #require(MessageDelivery(value))
        #expect(delivery.message.id == "m" && delivery.message.document.title == "t")
        #expect(text(delivery.value) == stored)
        #expect(MessageDelivery(value.with(["channel": ["type": "pigeon"]])) == nil)
        // The key `message` must be present, but any value of it can be read.
        #expect(MessageDelivery(["channel": ["type": "webhook"]]) == nil)
        #expect(MessageDelivery(["channel": ["type": "webhook"], "message": .null]) != nil)
    }

    @Test func `of a delivery has its deadline, and for another host what is left of it`() throws {
        func uptime(_ seconds: Int) -> MonotonicInstant { .init(sinceBoot: .seconds(seconds)) }
        var delivery = MessageDelivery(message(), by: .sendmail)
        #expect(
            MessageDelivery(delivery.value(leavingAt: uptime(1)), arrivingAt: uptime(2)) == delivery
        )
        #expect(delivery.expiredAttempt(at: uptime(1)) == nil)
        delivery.deadline = uptime(100)
        #expect(
            delivery.value["deadline"] == 100_000 && MessageDelivery(delivery.value) == delivery
        )
        let passed = MessageDelivery(
            delivery.value(leavingAt: uptime(94)),
            arrivingAt: uptime(5_000)
        )
        // Six seconds were left on departure, and they count from the arrival on the other clock.
        #expect(passed?.deadline == uptime(5_006))
        #expect(delivery.expiredAttempt(at: uptime(99)) == nil)
        #expect(delivery.expiredAttempt(at: uptime(100))?.outcome == .later)
    }

    @Test func `of an incident lists the recipients that were notified`() throws {
        var incident = Incident(.init(.noNode, "etl", in: "shop"), since: second(1), reason: "why")
        incident.labels = ["l"]
        incident.count = 2
        incident.closed = second(2)
        incident.progress = ["p": .init(levels: 4, notifiedAt: second(3))]
        incident.listeners = [.init(address: address, policy: "p", since: second(4))]
        incident.pendingListeners = [.init(address: address, policy: "q", since: second(5))]
        incident.isAudienceFull = true
        incident.rounds = 3
        let stored = #"""
            {"closed":"1970-01-01T00:00:02Z","count":2,"facts":{"reason":"why"},"full":true,\#
            "id":"\#(incident.id)","kind":"no-node","labels":["l"],\#
            "policies":{"p":{"at":"1970-01-01T00:00:03Z","levels":4}},"rounds":3,\#
            "since":"1970-01-01T00:00:01Z","subject":"etl","tenant":"shop",\#
            "told":[{"at":"1970-01-01T00:00:04Z","channel":"mail","policy":"p","to":"ada"}],\#
            "untold":[{"at":"1970-01-01T00:00:05Z","channel":"mail","policy":"q","to":"ada"}]}
            """#
        #expect(text(incident.value) == stored)
        #expect(Incident(try parsed(stored)) == incident)
    }

    @Test func `of an incident needs a known kind and a beginning`() throws {
        let least: Value = ["kind": "lost", "since": .of(second(1))]
        let stored = #"""
            {"count":1,"facts":{},"kind":"lost","policies":{},"rounds":0,\#
            "since":"1970-01-01T00:00:01Z"}
            """#
        #expect(Incident(least).map { text($0.value) } == stored)
        for change: [String: Value] in [["kind": "new"], ["kind": .null], ["since": 1]] {
            #expect(Incident(least.with(change)) == nil)
        }
        #expect(Incident(.null) == nil)
        // Invalid values are dropped or get defaults, and a missing time becomes `since`.
        let odd = least.with([
            "facts": ["a": 1, "b": "c"], "labels": "l", "count": "2", "closed": 2, "more": 1,
            "policies": ["p": .null, "q": ["levels": 2]], "told": [1], "untold": [["at": 1]],
        ])
        let fixed = #"""
            {"count":1,"facts":{"b":"c"},"kind":"lost","labels":["l"],\#
            "policies":{"p":{"at":"1970-01-01T00:00:01Z","levels":0},\#
            "q":{"at":"1970-01-01T00:00:01Z","levels":2}},"rounds":0,\#
            "since":"1970-01-01T00:00:01Z","told":[{"at":"1970-01-01T00:00:01Z"}],\#
            "untold":[{"at":"1970-01-01T00:00:01Z"}]}
            """#
        #expect(Incident(odd).map { text($0.value) } == fixed)
    }
}
