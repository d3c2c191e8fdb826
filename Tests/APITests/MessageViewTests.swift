import API
import Fields
import Messages
import Testing
import Vocabulary

@Suite struct `The API view of messages` {
    private let noon = Instant(unixSeconds: 1_800_000_000)

    private func message(to recipient: String = "ada") -> Message {
        var document = MessageDocument(title: "Sales", text: "See below.")
        document.table = [["day"], ["Monday"], ["Tuesday"]]
        let address = MessageAddress(channel: "ops", recipient: recipient)
        return Message(key: ["k"], tenant: "shop", to: address, document, at: noon)
    }

    @Test func `has every stored field, with its stored value`() throws {
        var message = message()
        message.source = "job/report"
        message.job = "report"
        message.run = "01RUN"
        message.showsOutput = true
        message.isTest = true
        message.tries = 2
        message.mayBeSent = true
        message.response = "HTTP 503"
        let shown = MessageView(message).value
        for (name, stored) in try #require(message.value.object) {
            #expect(shown[name] == stored, "\(name)")
        }
    }

    @Test func `has the length of a table and not its rows`() {
        let view = MessageView(message())
        // The first of the three rows is the header, which is not counted.
        #expect(view.rows == 2 && view.title == "Sales")
        #expect(view.document.value == ["title": "Sales", "text": "See below."])
    }

    @Test func `has no content of a private message`() {
        var message = message()
        message.isPrivate = true
        let view = MessageView(message)
        #expect(view.title.isEmpty && view.rows == 0 && view.document.value == [:])
    }

    @Test func `of one request lists the unsent one first`() {
        var sent = message(to: "ada")
        sent.state = .sent
        let views = [sent, message(to: "bob")].map(MessageView.init)
        // The view inlines the fields of the first unsent message, or of the first if all are sent.
        #expect(SendingView(views).value["to"] == "bob")
        #expect(SendingView([views[0]]).value["to"] == "ada")
    }

    @Test func `is chosen by every filter that is given`() throws {
        let view = MessageView(message())
        func admits(_ name: String, _ value: String) throws -> Bool {
            try MessagesQuery(query: [(name, value)]).matches(view)
        }
        // `q` searches the view, ignoring case. "Monday" is only in the table, which the view
        // omits.
        #expect(try admits("channel", "ops") && admits("state", "waiting") && admits("q", "SEE"))
        #expect(try !admits("channel", "x") && !admits("state", "sent") && !admits("q", "Monday"))
        #expect(try !admits("job", "report"))
        #expect(throws: Problem.self) { try admits("state", "bogus") }
    }

    // `1` and `true` mean the default wait of 30 seconds.
    @Test(arguments: [("1", 30), ("true", 30), ("0", 0), ("45s", 45)])
    func `accepts a duration or a Boolean for wait, up to 60 s`(text: String, seconds: Int) throws {
        #expect(try SendingQuery(query: [("wait", text)]).wait == .seconds(seconds))
        #expect(throws: Problem.self) { try SendingQuery(query: [("wait", "61s")]) }
    }

    @Test func `of an attempt is what earlier releases store`() {
        var attempt = Attempt(.later, "HTTP 429")
        attempt.pause = .seconds(5)
        attempt.providerID = "SM7"
        let stored = attempt.value.with(["at": .of(noon), "node": "n1"])
        #expect(MessageView.Try(attempt, on: NodeName("n1"), at: noon).value == stored)
    }

    @Test func `of a silence is what earlier releases store`() {
        let stored: Value = [
            "id": "a1", "tenant": "shop", "subject": "etl/*", "until": .of(noon), "by": "ada",
            "reason": "",
        ]
        let silence = Silence(lenient: stored)
        #expect(silence.encoded == stored && SilenceView(silence).value == stored)
    }

    @Test func `of an incident has every stored field, with its stored value`() throws {
        let told: Value = [["channel": "ops", "to": "ada", "policy": "p", "at": .of(noon)]]
        let stored: Value = [
            "id": "i1", "tenant": "shop", "kind": "lost", "subject": "etl", "since": .of(noon),
            "facts": ["reason": "gone"], "labels": ["a"], "count": 2, "rounds": 3, "full": true,
            "policies": ["p": ["levels": 1, "at": .of(noon)]], "told": told, "untold": told,
        ]
        let incident = try #require(Incident(stored))
        #expect(incident.value == stored)
        #expect(IncidentView(incident, silence: nil).value == stored.with(["silence": .null]))
    }
}
